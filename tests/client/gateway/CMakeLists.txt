sluice_test(gateway_test FILES . ../../protocol/transport/web COVERS protocol/transport/web DEPENDS sluice_curl sluice_gateway sluice_sim_net)
