sluice_test(client_test SHARDS 4 DEPENDS sluice_client sluice_app sluice_core sluice_sasl sluice_native sluice_net sluice_asio LABELS threads waits
  UNITS "c*_test.cc")
