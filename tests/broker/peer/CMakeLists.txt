sluice_test(peer_test PCH broker_test DEPENDS sluice_peer sluice_sim_net sluice_sim_disk COVERS protocol/peer)
