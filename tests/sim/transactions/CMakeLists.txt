# The clients of transactions and compacted topics, which the simulations of a node and of a cluster share.
sluice_library(sluice_sim_history FILES history.cc DEPENDS sluice_base)
sluice_library(sluice_sim_transactions PCH broker_test EXCLUDE history.cc history_test.cc DEPENDS sluice_sim_history sluice_sim_stage)
sluice_test(sim_history_test FILES history_test.cc DEPENDS sluice_sim_history)
