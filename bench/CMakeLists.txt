# Benchmarks: run by ./dev bench, never by the test suite. The floor shares no code with the broker.
add_executable(bench_floor floor.cc)
target_link_libraries(bench_floor PRIVATE PkgConfig::URING sluice_with_isal)
add_executable(bench_sender sender.cc)
target_link_libraries(bench_sender PRIVATE sluice_with_isal)

function(sluice_bench name)
  sluice_program(${name} LEVEL fast ${ARGN})
endfunction()

sluice_library(sluice_bench_client LEVEL fast FILES kafka_client.cc fetch_messages.cc DEPENDS sluice_base PRIVATE OpenSSL::SSL)
sluice_bench(bench_produce FILES produce.cc tail_reader.cc DEPENDS sluice_bench_client)
sluice_bench(bench_fetch FILES fetch.cc DEPENDS sluice_bench_client)
sluice_bench(bench_crowd FILES crowd.cc DEPENDS sluice_bench_client sluice_net)

# One load program of messages, linked with Sluice's library or with a peer's; peers' packages are installed by ./dev bench.
sluice_bench(bench_messaging FILES messaging_load.cc messaging_sluice.cc DEPENDS sluice_bench_client sluice_client)
pkg_check_modules(NATS QUIET IMPORTED_TARGET libnats)
if(NATS_FOUND)
  sluice_bench(bench_messaging_nats FILES messaging_load.cc messaging_nats.cc DEPENDS sluice_bench_client PkgConfig::NATS)
endif()

# The same for jobs.
sluice_bench(bench_jobs FILES jobs_load.cc jobs_sluice.cc DEPENDS sluice_bench_client sluice_client)
if(NATS_FOUND)
  sluice_bench(bench_jobs_nats FILES jobs_load.cc jobs_nats.cc DEPENDS sluice_bench_client PkgConfig::NATS)
endif()
pkg_check_modules(RABBITMQ QUIET IMPORTED_TARGET librabbitmq)
if(RABBITMQ_FOUND)
  sluice_bench(bench_jobs_rabbitmq FILES jobs_load.cc jobs_rabbitmq.cc DEPENDS sluice_bench_client PkgConfig::RABBITMQ)
endif()

sluice_bench(bench_sdk FILES sdk_sluice.cc DEPENDS sluice_bench_client sluice_client)
pkg_check_modules(RDKAFKA QUIET IMPORTED_TARGET rdkafka)
if(RDKAFKA_FOUND)
  sluice_bench(bench_sdk_rdkafka FILES sdk_rdkafka.cc DEPENDS sluice_bench_client PkgConfig::RDKAFKA)
endif()

sluice_program(bench_stuck_process LEVEL plain FILES stuck_process.cc DEPENDS sluice_client)

# Its package is installed by ./dev bench, and not needed for anything else.
find_package(benchmark QUIET)
if(benchmark_FOUND)
  sluice_bench(bench_micro FILES micro DEPENDS sluice_kafka_peer sluice_shard sluice_net benchmark::benchmark benchmark::benchmark_main)
endif()

# test_bench.py runs these, in a slower tier than `./dev test`.
add_dependencies(process_test_programs bench_floor bench_sender bench_produce bench_fetch bench_messaging)
