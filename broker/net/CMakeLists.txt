sluice_library(sluice_net DEPENDS sluice_base sluice_asio OpenSSL::SSL)
