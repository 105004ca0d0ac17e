# libFuzzer targets, one *_fuzz.cc each, built only by `cmake --preset asan`. To run one:
#   build/asan/record_batch_fuzz -max_total_time=60 NEW_CORPUS tests/fuzz/corpus/record_batch
# New inputs go to the first folder; seeds and inputs that once failed are kept in corpus/NAME.
if(NOT SLUICE_FUZZ)
  return()
endif()

add_custom_target(fuzzers)

# sluice_fuzz(NAME library...): the fuzzer of NAME.cc, once that file is there.
function(sluice_fuzz name)
  if(NOT EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${name}.cc)
    return()
  endif()
  sluice_program(${name} FILES ${name}.cc DEPENDS ${ARGN})
  add_dependencies(fuzzers ${name})
  target_compile_options(${name} PRIVATE -fsanitize-coverage=inline-8bit-counters,pc-table,trace-cmp)
  target_link_options(${name} PRIVATE -fsanitize=fuzzer)
  # The seeds alone are a test: none of them may fail again.
  string(REGEX REPLACE "_fuzz$" "" subject ${name})
  if(IS_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${subject})
    add_test(NAME ${name} COMMAND ${name} -runs=0 ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${subject})
    set_tests_properties(${name} PROPERTIES LABELS program:${name})
  endif()
endfunction()

sluice_fuzz(record_batch_fuzz sluice_base)
sluice_fuzz(kafka_frame_fuzz sluice_kafka_peer)
sluice_fuzz(native_frame_fuzz sluice_native)
sluice_fuzz(journal_fuzz sluice_journal sluice_sim_disk sluice_sim_clock)
sluice_fuzz(entry_fuzz sluice_core)
sluice_fuzz(segment_fuzz sluice_log sluice_sim_disk sluice_sim_clock)
sluice_fuzz(kafka_session_fuzz sluice_kafka_listener sluice_sim_net)
sluice_fuzz(native_session_fuzz sluice_native_listener sluice_sim_net)
sluice_fuzz(http_request_fuzz sluice_http)
sluice_fuzz(checkpoint_fuzz sluice_shard)
sluice_fuzz(registry_fuzz sluice_http)
sluice_fuzz(dns_fuzz sluice_dns)
sluice_fuzz(access_fuzz sluice_core sluice_sasl)
sluice_fuzz(tls_stream_fuzz sluice_net)
sluice_fuzz(peer_fuzz sluice_peer sluice_sim_net)
# The whole command line would take minutes to build with the sanitizers.
set(readers base/moment.cc base/output.cc base/terminal.cc base/status_line.cc
  logs/line_picker.cc traces/span.cc traces/trace_json.cc traces/trace_text.cc traces/trace_tree.cc)
list(TRANSFORM readers PREPEND ${PROJECT_SOURCE_DIR}/client/cli/)
sluice_library(sluice_cli_readers FILES ${readers} DEPENDS sluice_agent sluice_figures sluice_native simdjson::simdjson)
sluice_fuzz(cli_telemetry_fuzz sluice_cli_readers)
sluice_fuzz(search_fuzz sluice_search)
sluice_fuzz(otlp_split_fuzz sluice_gateway_exports)
sluice_fuzz(web_server_fuzz sluice_web sluice_sim_net)
sluice_fuzz(gateway_route_fuzz sluice_gateway)
sluice_fuzz(image_manifest_fuzz sluice_images)
set(documents apply/document.cc apply/yaml_text.cc config/config_nested_json.cc config/config_tree.cc config/config_yaml.cc
  config/yaml_scalar.cc)
list(TRANSFORM documents PREPEND ${PROJECT_SOURCE_DIR}/client/cli/)
sluice_library(sluice_cli_documents FILES ${documents} DEPENDS sluice_client sluice_base nlohmann_json::nlohmann_json PkgConfig::YAML)
sluice_fuzz(apply_file_fuzz sluice_cli_documents)
sluice_fuzz(xds_request_fuzz sluice_agent sluice_web)
