sluice_test(core_test FILES . balance groups transactions DEPENDS sluice_core rapidcheck)
