# The power-loss layer over real disks: a library that storage and simulator tests link, with the simulated disk (storage/sim).
sluice_library(sluice_sim_disk LEVEL fast FILES power_loss_disk.cc DEPENDS sluice_io sluice_sim)
sluice_test(sim_disk_test FILES sim_disk_test.cc COVERS storage/sim DEPENDS sluice_sim_disk sluice_sim_clock)
