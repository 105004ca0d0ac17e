sluice_test(console_test DEPENDS sluice_search COVERS broker/core/console broker/service/search)
