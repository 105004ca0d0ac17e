# The clients of work queues, which the simulations of a node and of a cluster share.
set(history history.cc history_leases.cc)
sluice_library(sluice_sim_job_history FILES ${history} DEPENDS sluice_base)
sluice_library(sluice_sim_queues PCH broker_test EXCLUDE ${history} history_test.cc DEPENDS sluice_sim_job_history sluice_sim_stage)
sluice_test(sim_job_history_test FILES history_test.cc DEPENDS sluice_sim_job_history)
