# What is installed, and the Debian packages: `cmake --install build/packaged --prefix DIR`, `./dev package`.
# tests/install looks at all of it.
include(GNUInstallDirs)

# ---- The broker and the gateway: with prefix /usr their settings are in /etc ----
function(sluice_install_service component program folder user settings)
  install(TARGETS ${program} RUNTIME COMPONENT ${component})
  install(CODE "
    set(from \"${CMAKE_CURRENT_SOURCE_DIR}/${folder}\")
    set(made \"${CMAKE_CURRENT_BINARY_DIR}\")
    set(bindir \"${CMAKE_INSTALL_BINDIR}\")
    set(program ${program})
    set(user ${user})
    set(settings ${settings})
    include(\"${CMAKE_CURRENT_SOURCE_DIR}/install_service.cmake\")" COMPONENT ${component})
endfunction()
sluice_install_service(broker sluiced . sluice sluiced.toml)
if(SLUICE_GATEWAY)
  sluice_install_service(gateway sluice-gateway gateway sluice-gateway gateway.env)
endif()
install(DIRECTORY prometheus DESTINATION ${CMAKE_INSTALL_DATADIR}/sluice COMPONENT broker)

# ---- The manual. The library and the command line have their rules in their own folders, because they build without the broker. ----
install(FILES ${PROJECT_SOURCE_DIR}/README.md DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/libsluice-dev COMPONENT dev)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/docs DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/libsluice-dev COMPONENT dev
  PATTERN Doxyfile EXCLUDE)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/client/examples DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/libsluice-dev COMPONENT dev
  FILES_MATCHING REGEX "\\.(cc|h|py|yaml)$" PATTERN __pycache__ EXCLUDE PATTERN .pytest_cache EXCLUDE)
# The manual links to the examples by their path in the sources.
file(CREATE_LINK ../examples ${CMAKE_CURRENT_BINARY_DIR}/examples SYMBOLIC)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/examples DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/libsluice-dev/client COMPONENT dev)

add_subdirectory(archive)
include(packages.cmake)
