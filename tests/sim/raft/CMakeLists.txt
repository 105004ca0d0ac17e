sluice_test(raft_sim_test PCH base LEVEL small DEPENDS sluice_sim_seeds sluice_raft LABELS sim)
