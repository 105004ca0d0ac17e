# The simulated network is a library that simulated tests link; sim_net_test tests it itself.
sluice_library(sluice_sim_net LEVEL fast EXCLUDE sim_net_test.cc DEPENDS sluice_net sluice_sim_clock)
sluice_test(sim_net_test FILES sim_net_test.cc DEPENDS sluice_sim_net)
