sluice_library(sluice_kafka LEVEL fast DEPENDS sluice_base EXCLUDE peer_codec.cc
  SMALL codec.cc)
# The clients' side of the codec, for tests and benchmarks.
sluice_library(sluice_kafka_peer LEVEL plain DEPENDS sluice_kafka FILES peer_codec.cc)
