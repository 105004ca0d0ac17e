sluice_library(sluice_dns DEPENDS sluice_core sluice_net PkgConfig::LDNS)
