sluice_test(objects_sim_test PCH broker_test SHARDS 2 DEPENDS sluice_sim_seeds sluice_sim_premises sluice_images LABELS sim)
