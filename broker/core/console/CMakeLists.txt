sluice_library(sluice_figures DEPENDS sluice_core sluice_native PRIVATE simdjson::simdjson
  FAST "record_filter.cc conditions.cc")
