sluice_test(sasl_test DEPENDS sluice_sasl)
