sluice_library(sluice_search PCH service DEPENDS sluice_service sluice_figures FAST scan.cc)
