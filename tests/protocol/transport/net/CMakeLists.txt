sluice_test(net_test DEPENDS sluice_net LABELS threads waits)
