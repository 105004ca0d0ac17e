# The command line. It uses libsluice through its public headers; sluice_cli is all of it but main(), for the tests.
# `sluice auth` shares the rows of `_auth` and the hashing of secrets with the broker.
file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cc)
list(REMOVE_ITEM sources ${CMAKE_CURRENT_SOURCE_DIR}/main.cc)
add_library(sluice_cli STATIC ${sources})
target_link_libraries(sluice_cli PUBLIC sluice_flags sluice_client sluice_figures fmt::fmt
  PRIVATE sluice_native sluice_sasl CLI11::CLI11 nlohmann_json::nlohmann_json)
add_executable(sluice main.cc)
target_link_libraries(sluice PRIVATE sluice_cli)
# It uses few of the libraries that sluice_core and sluice_sasl name.
target_link_options(sluice PRIVATE LINKER:--as-needed)
target_compile_definitions(sluice PRIVATE SLUICE_VERSION="${PROJECT_VERSION}")
# Manual pages and completion scripts come out of the same table, and are installed with it.
set(files ${PROJECT_BINARY_DIR}/cli)
add_custom_command(TARGET sluice POST_BUILD COMMAND sluice __files ${files} VERBATIM)
include(GNUInstallDirs)
install(DIRECTORY ${files}/man1 DESTINATION ${CMAKE_INSTALL_MANDIR} COMPONENT cli)
install(FILES ${files}/bash/sluice DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions COMPONENT cli)
install(FILES ${files}/zsh/_sluice DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/vendor-completions COMPONENT cli)
install(FILES ${files}/fish/sluice.fish DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d COMPONENT cli)
