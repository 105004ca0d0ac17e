# A machine of a cluster, which the simulation of clients runs as well.
sluice_library(sluice_sim_machine PCH broker_test FILES machine.cc DEPENDS sluice_sim_node)
sluice_test(nodes_sim_test PCH broker_test LEVEL small EXCLUDE machine.cc DEPENDS sluice_sim_seeds sluice_sim_machine sluice_sim_transactions sluice_sim_queues LABELS sim)
