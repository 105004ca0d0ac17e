# Settings, the data directory, whole nodes in this process, and loss of power below a real broker on the real disk engines.
sluice_test(app_test DEPENDS sluice_app sluice_sim_disk sluice_sim_clock LABELS threads)

# It stands for the next release in the tests of upgrades.
add_executable(sluiced_next ${PROJECT_SOURCE_DIR}/broker/app/main.cc)
target_compile_definitions(sluiced_next PRIVATE SLUICE_NEXT_LEVEL)
target_link_libraries(sluiced_next PRIVATE sluice_app sluice_pages sluice_allocator)
