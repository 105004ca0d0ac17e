# The broker judges the routes and webhooks that gateways serve, so both must read them alike.
sluice_library(sluice_routes PCH json DEPENDS sluice_platform sluice_web_text nlohmann_json::nlohmann_json)
