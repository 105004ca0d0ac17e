# OTLP's export requests. Only this library needs libprotobuf and OpenTelemetry's schema.
set(schemas trace/v1/trace.proto logs/v1/logs.proto metrics/v1/metrics.proto)
list(TRANSFORM schemas PREPEND opentelemetry/proto/)
list(TRANSFORM schemas PREPEND ${SLUICE_OTLP_SCHEMAS}/)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${schemas})

set(descriptors ${CMAKE_CURRENT_BINARY_DIR}/descriptors)
execute_process(COMMAND ${SLUICE_PROTOC} -I ${SLUICE_OTLP_SCHEMAS} --include_imports --descriptor_set_out=${descriptors}.bin ${schemas}
  COMMAND_ERROR_IS_FATAL ANY)
file(READ ${descriptors}.bin bytes HEX)
string(REGEX REPLACE "(..)" "0x\\1," bytes ${bytes})
file(CONFIGURE OUTPUT ${descriptors}.h CONTENT
  "#pragma once\nnamespace sluice::gateway::otlp {\ninline constexpr unsigned char kDescriptors[] = {${bytes}};\n}\n")

sluice_library(sluice_gateway_exports LEVEL fast SMALL schema.cc DEPENDS sluice_telemetry PkgConfig::PROTOBUF PRIVATE sluice_with_libdeflate)
