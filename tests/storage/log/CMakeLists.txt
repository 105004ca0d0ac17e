sluice_test(log_test LEVEL small DEPENDS sluice_log sluice_sim_disk sluice_sim_clock LABELS sim)
