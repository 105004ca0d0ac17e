sluice_test(cluster_sim_test PCH broker_test LEVEL small DEPENDS sluice_sim_seeds sluice_sim_node LABELS sim)
