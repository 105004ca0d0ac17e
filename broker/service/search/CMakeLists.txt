sluice_library(sluice_search PCH service DEPENDS sluice_service sluice_figures simdjson::simdjson
  FAST "scan.cc record_filter.cc")
