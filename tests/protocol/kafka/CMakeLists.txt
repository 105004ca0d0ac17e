# rapidcheck comes from Debian's package, which has no CMake configuration.
find_library(RAPIDCHECK_LIBRARY rapidcheck REQUIRED)
sluice_test(kafka_test FILES . ../base/counted_memory.cc DEPENDS sluice_kafka_peer ${RAPIDCHECK_LIBRARY}
  UNITS round_trip_property_test.cc)
