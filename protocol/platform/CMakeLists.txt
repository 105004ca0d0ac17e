sluice_library(sluice_platform DEPENDS sluice_base FAST route_choice.cc)
