sluice_library(sluice_sim_runtime FILES sim_runtime.cc DEPENDS sluice_client sluice_sim_net)
sluice_library(sluice_sim_premises PCH broker_test FILES premises.cc DEPENDS sluice_sim_runtime sluice_sim_machine)
# With three shards, the two tests that go through all seeds run in different processes.
sluice_test(client_sim_test PCH broker_test SHARDS 3 LEVEL small EXCLUDE premises.cc sim_runtime.cc DEPENDS sluice_sim_seeds sluice_sim_runtime sluice_sim_machine LABELS sim)
