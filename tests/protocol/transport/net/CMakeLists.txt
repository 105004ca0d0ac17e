sluice_test(net_test DEPENDS sluice_net sluice_sim_clock LABELS threads waits)
