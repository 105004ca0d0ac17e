# The forms that the gateway shares with `sluice gateway`.
sluice_library(sluice_gateway_definitions PCH json DEPENDS sluice_routes nlohmann_json::nlohmann_json)
