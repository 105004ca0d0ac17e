sluice_test(client_sim_test SHARDS 2 LEVEL small DEPENDS sluice_sim_seeds sluice_client sluice_sim_machine sluice_sim_net LABELS sim)
