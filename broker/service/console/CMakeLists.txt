sluice_library(sluice_console PCH service DEPENDS sluice_search)
