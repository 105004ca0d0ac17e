sluice_test(gateway_sim_test PCH broker_test SHARDS 2 DEPENDS sluice_sim_seeds sluice_sim_premises sluice_gateway LABELS sim)
