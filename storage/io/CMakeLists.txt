sluice_library(sluice_io LEVEL fast DEPENDS sluice_base PkgConfig::URING Threads::Threads)
