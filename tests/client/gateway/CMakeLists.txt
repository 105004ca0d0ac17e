sluice_test(gateway_test FILES . ../../broker/web COVERS broker/web DEPENDS sluice_gateway sluice_sim_net)
