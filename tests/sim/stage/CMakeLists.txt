# The parts of all workloads that run both on a simulated node and in a simulated cluster.
sluice_library(sluice_sim_stage PCH broker_test DEPENDS sluice_sim_node)
