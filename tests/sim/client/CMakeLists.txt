# With three shards, the two tests that go through all seeds run in different processes.
sluice_test(client_sim_test PCH broker_test SHARDS 3 LEVEL small DEPENDS sluice_sim_seeds sluice_client sluice_sim_machine sluice_sim_net LABELS sim)
