sluice_test(transactions_test COVERS broker/core DEPENDS sluice_core)
