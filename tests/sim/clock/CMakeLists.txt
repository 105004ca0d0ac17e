# The simulated clock is a library that every simulated test links; sim_clock_test tests it itself.
sluice_library(sluice_sim_clock LEVEL fast FILES sim_clock.cc DEPENDS sluice_base)
sluice_test(sim_clock_test FILES sim_clock_test.cc DEPENDS sluice_sim_clock)
