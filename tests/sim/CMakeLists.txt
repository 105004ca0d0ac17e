# One program has all simulated worlds. The clock, the disk and the network are libraries, because other tests use them too.
sluice_test(sim_test PCH broker_test LEVEL small SHARDS 6 LABELS sim
  FILES archive client client/gateway client/objects cluster combined definitions node nodes queues raft seeds stage transactions
  UNITS "archive" "client" "client/gateway client/objects" "combined" "node" "nodes" "queues transactions"
  DEPENDS sluice_app sluice_gateway sluice_sim_disk sluice_sim_net)
