sluice_library(sluice_core FOLDERS access groups registry DEPENDS sluice_base nlohmann_json::nlohmann_json PkgConfig::RE2)
