sluice_library(sluice_net LEVEL fast DEPENDS sluice_base sluice_asio OpenSSL::SSL
  SMALL "*certificate*.cc handshake_thread.cc host_resolver.cc name_cache.cc openssl.cc resolve.cc tls_client.cc tls_key.cc tls_server.cc tls_inspection.cc")
