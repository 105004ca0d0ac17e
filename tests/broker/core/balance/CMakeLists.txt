sluice_test(balance_test COVERS broker/core DEPENDS sluice_core)
