# One life of a node, which other simulations run as well.
set(life node_life.cc replica_state.cc)
sluice_library(sluice_sim_node PCH broker_test FILES ${life} DEPENDS sluice_app sluice_sim_disk sluice_sim_net)
sluice_test(node_sim_test PCH broker_test LEVEL small EXCLUDE ${life} DEPENDS sluice_sim_seeds sluice_sim_transactions sluice_sim_queues LABELS sim)
