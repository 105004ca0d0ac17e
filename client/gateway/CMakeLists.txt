# The gateway uses libsluice through its public headers. sluice_gateway is all of it but the process, for the tests.
add_subdirectory(exports)
sluice_library(sluice_gateway LEVEL fast EXCLUDE program
  DEPENDS sluice_gateway_definitions sluice_gateway_exports sluice_client sluice_core sluice_images sluice_sasl sluice_telemetry sluice_web
  FAST "base logins metering visits routing" nats
  SMALL "otlp registry" "nats/bus_topic.cc nats/hub.cc nats/json_bodies.cc nats/port.cc nats/tail.cc nats/topics.cc nats/users.cc" ". alerts outcomes webhooks streams/topic_survey.cc targets/backend.cc targets/cloud_events.cc targets/mesh_identity.cc")
sluice_program(sluice-gateway FILES program UNITS program/flags.cc DEPENDS sluice_gateway sluice_curl sluice_process sluice_allocator CLI11::CLI11 PkgConfig::PROMETHEUS)
include(GNUInstallDirs)
set(manual ${PROJECT_BINARY_DIR}/sluice-gateway.8)
add_custom_command(TARGET sluice-gateway POST_BUILD COMMAND sluice-gateway __manual ${manual} VERBATIM)
install(FILES ${manual} DESTINATION ${CMAKE_INSTALL_MANDIR}/man8 COMPONENT gateway)
