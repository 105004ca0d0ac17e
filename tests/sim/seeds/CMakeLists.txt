# How every simulation goes through its seeds.
sluice_library(sluice_sim_seeds LEVEL plain PCH test DEPENDS sluice_base GTest::gtest)
