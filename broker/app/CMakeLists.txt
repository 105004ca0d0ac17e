# The node is a library, so that tests can build whole nodes from their own seams.
sluice_library(sluice_app PCH service EXCLUDE main.cc program.cc
  DEPENDS sluice_peer sluice_kafka_listener sluice_native_listener sluice_http_api sluice_console tomlplusplus::tomlplusplus
          sluice_curl sluice_process PkgConfig::PROMETHEUS
  FAST thread_turn.cc
  PLAIN "settings directory"
  SMALL "archive recover")
sluice_library(sluice_program LEVEL plain FILES program.cc DEPENDS sluice_app sluice_s3 sluice_pages sluice_allocator PRIVATE CLI11::CLI11)
sluice_program(sluiced LEVEL small FILES main.cc DEPENDS sluice_program)
# The line table of this unit would have the checksum of a generated file, which names the checkout. That changes the build id.
target_compile_options(sluiced PRIVATE $<$<CONFIG:Release>:-g0>)
# The kernel maps nearly all of the program, so unused and identical functions would cost memory.
target_link_options(sluiced PRIVATE $<$<CONFIG:Release>:LINKER:--gc-sections>)
if(SLUICE_MOLD)
  target_link_options(sluiced PRIVATE $<$<CONFIG:Release>:LINKER:--icf=safe>)
endif()
include(GNUInstallDirs)
set(manual ${PROJECT_BINARY_DIR}/sluiced.8)
add_custom_command(TARGET sluiced POST_BUILD COMMAND sluiced __manual ${manual} VERBATIM)
install(FILES ${manual} DESTINATION ${CMAKE_INSTALL_MANDIR}/man8 COMPONENT broker)
