sluice_library(sluice_raft LEVEL fast DEPENDS sluice_base PkgConfig::RAFT)
