# Settings, the data directory, whole nodes in this process, and loss of power below a real broker on the real disk engines.
sluice_test(app_test PCH broker_test SHARDS 3 DEPENDS sluice_app sluice_kafka_peer sluice_sim_disk sluice_sim_clock LABELS threads waits)

sluice_program(sluiced_next LEVEL small FILES next DEPENDS sluice_program)
add_dependencies(quick_test_programs sluiced_next)
