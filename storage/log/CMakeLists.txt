sluice_library(sluice_log LEVEL fast DEPENDS sluice_io OpenSSL::Crypto SMALL repair)
