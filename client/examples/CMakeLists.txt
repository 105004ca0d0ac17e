# One program a file, as a user would write it: tests/process/test_examples.py runs them, tests/install builds them
# against what is installed.
file(GLOB examples CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cc)
foreach(file ${examples})
  get_filename_component(name ${file} NAME_WE)
  sluice_program(example_${name} FILES ${file} DEPENDS sluice_client)
  set_target_properties(example_${name} PROPERTIES OUTPUT_NAME examples/${name})
  add_dependencies(process_test_programs example_${name})
endforeach()

# Only `./dev interop telemetry` and `./dev shop` build these. The SDK's own files for CMake would also demand gRPC's headers,
# and Debian's file for pkg-config names folders that don't exist.
pkg_check_modules(OPENTELEMETRY QUIET opentelemetry_trace)
if(OPENTELEMETRY_FOUND)
  sluice_program(example_traced_billing FILES tracing/traced_billing.cc PCH none DEPENDS sluice_client ${OPENTELEMETRY_LIBRARIES}
    opentelemetry_exporter_otlp_http opentelemetry_exporter_otlp_grpc opentelemetry_otlp_recordable)
  target_compile_options(example_traced_billing PRIVATE ${OPENTELEMETRY_CFLAGS_OTHER})
  set_target_properties(example_traced_billing PROPERTIES OUTPUT_NAME examples/traced_billing EXCLUDE_FROM_ALL ON)
  sluice_program(shop-billing FILES shop/billing.cc PCH none DEPENDS sluice_client nlohmann_json::nlohmann_json
    ${OPENTELEMETRY_LIBRARIES} opentelemetry_exporter_otlp_http opentelemetry_otlp_recordable)
  target_compile_options(shop-billing PRIVATE ${OPENTELEMETRY_CFLAGS_OTHER})
  set_target_properties(shop-billing PROPERTIES EXCLUDE_FROM_ALL ON)
endif()
