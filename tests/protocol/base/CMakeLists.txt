sluice_test(base_test SHARDS 2 FILES . ../platform COVERS protocol/platform DEPENDS sluice_platform rapidcheck)
