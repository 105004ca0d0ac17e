# Benchmarks: run by ./dev bench, never by the test suite. The floor shares no code with the broker.
add_executable(bench_floor floor.cc)
target_link_libraries(bench_floor PRIVATE PkgConfig::URING PkgConfig::ISAL)
add_library(bench_client STATIC kafka_client.cc)
target_link_libraries(bench_client PUBLIC sluice_base PRIVATE OpenSSL::SSL)
add_executable(bench_produce produce.cc)
target_link_libraries(bench_produce PRIVATE bench_client)
add_executable(bench_fetch fetch.cc)
target_link_libraries(bench_fetch PRIVATE bench_client)
add_executable(bench_crowd crowd.cc)
target_link_libraries(bench_crowd PRIVATE bench_client sluice_net)
add_executable(bench_sender sender.cc)

# One load program of messages, linked with Sluice's library or with a peer's; peers' packages are installed by ./dev bench.
add_executable(bench_messaging messaging_load.cc messaging_sluice.cc)
target_link_libraries(bench_messaging PRIVATE bench_client sluice_client)
pkg_check_modules(NATS QUIET IMPORTED_TARGET libnats)
if(NATS_FOUND)
  add_executable(bench_messaging_nats messaging_load.cc messaging_nats.cc)
  target_link_libraries(bench_messaging_nats PRIVATE bench_client PkgConfig::NATS)
endif()

add_executable(bench_sdk sdk_sluice.cc)
target_link_libraries(bench_sdk PRIVATE bench_client sluice_client)
pkg_check_modules(RDKAFKA QUIET IMPORTED_TARGET rdkafka)
if(RDKAFKA_FOUND)
  add_executable(bench_sdk_rdkafka sdk_rdkafka.cc)
  target_link_libraries(bench_sdk_rdkafka PRIVATE bench_client PkgConfig::RDKAFKA)
endif()

# Its package is installed by ./dev bench, and not needed for anything else.
find_package(benchmark QUIET)
if(benchmark_FOUND)
  file(GLOB micro CONFIGURE_DEPENDS micro/*.cc)
  add_executable(bench_micro ${micro})
  target_link_libraries(bench_micro PRIVATE sluice_kafka sluice_shard sluice_net benchmark::benchmark
    benchmark::benchmark_main)
endif()
