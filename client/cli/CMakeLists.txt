# The command line. It uses libsluice through its public headers; sluice_cli is all of it but main(), for the tests.
# `sluice auth` shares the rows of `_auth` and the hashing of secrets with the broker.
sluice_library(sluice_cli LEVEL plain PCH client FILES *.cc */*.cc apply/kinds EXCLUDE main.cc
  DEPENDS sluice_agent sluice_client sluice_figures PRIVATE sluice_native sluice_sasl CLI11::CLI11 nlohmann_json::nlohmann_json
  PkgConfig::YAML sluice_gateway_definitions sluice_images sluice_telemetry simdjson::simdjson
  FAST "records/consume.cc records/consume_group.cc records/reading.cc records/record_*.cc base/output.cc
        records/produce.cc records/input_warnings.cc base/line_reader.cc bench/bench_request.cc bench/bench_topics.cc bench/load.cc"
       "logs/line_*.cc telemetry/range_reader.cc traces/span.cc traces/trace_search.cc rollout/call_counter.cc"
  SMALL "backup/backup_copy.cc backup/backup_partition.cc backup/batch_packer.cc backup/restore_topic.cc"
  PLAIN "apply apply/kinds config owners sandbox" "auth gateway mesh services run rollout"
        "backup bench groups images key_value locks logs objects queues records telemetry traces")
sluice_program(sluice PCH client FILES main.cc DEPENDS sluice_cli)
# It uses few of the libraries that sluice_core and sluice_sasl name.
target_link_options(sluice PRIVATE LINKER:--as-needed)
target_compile_definitions(sluice PRIVATE SLUICE_VERSION="${PROJECT_VERSION}")
# Manual pages and completion scripts come out of the same table, and are installed with it.
set(files ${PROJECT_BINARY_DIR}/cli)
add_custom_command(TARGET sluice POST_BUILD COMMAND sluice __files ${files} VERBATIM)
include(GNUInstallDirs)
install(TARGETS sluice RUNTIME COMPONENT cli)
install(DIRECTORY ${files}/man1 DESTINATION ${CMAKE_INSTALL_MANDIR} COMPONENT cli)
install(FILES ${files}/bash/sluice DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions COMPONENT cli)
install(FILES ${files}/zsh/_sluice DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/vendor-completions COMPONENT cli)
install(FILES ${files}/fish/sluice.fish DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d COMPONENT cli)
