sluice_test(console_test DEPENDS sluice_search)
