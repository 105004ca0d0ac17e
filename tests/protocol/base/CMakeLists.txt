find_package(rapidcheck REQUIRED)
sluice_test(base_test SHARDS 2 DEPENDS sluice_base rapidcheck)
