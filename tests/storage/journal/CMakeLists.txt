sluice_test(journal_test LEVEL small DEPENDS sluice_journal sluice_sim_disk sluice_sim_clock LABELS sim)
