#The simulated disk : what simulators stand on, and sluice::testing::Broker, which users have.
sluice_library(sluice_sim LEVEL fast DEPENDS sluice_io)
