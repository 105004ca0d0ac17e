sluice_test(objects_test DEPENDS sluice_testing sluice_client sluice_base LABELS threads waits COVERS client/core)
