sluice_test(cli_test FILES . ../agent COVERS client/agent DEPENDS sluice_cli nlohmann_json::nlohmann_json)
