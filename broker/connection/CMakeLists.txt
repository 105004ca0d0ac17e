sluice_library(sluice_connection LEVEL fast DEPENDS sluice_net)
