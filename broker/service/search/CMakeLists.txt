sluice_library(sluice_search DEPENDS sluice_service sluice_figures simdjson::simdjson)
