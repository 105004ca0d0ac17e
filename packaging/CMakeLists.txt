# What is installed, and the Debian packages: `cmake --install build/packaged --prefix DIR`, `./dev package`.
# tests/install looks at all of it.
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)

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

# ---- The command line, where it is built ----
if(TARGET sluice)
  install(TARGETS sluice RUNTIME COMPONENT cli)
endif()

# ---- The library ----
install(TARGETS sluice_shared EXPORT SluiceTargets LIBRARY COMPONENT library NAMELINK_COMPONENT dev)
install(TARGETS sluice_testing_shared EXPORT SluiceTargets LIBRARY COMPONENT dev)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/client/include/sluice DESTINATION ${CMAKE_INSTALL_INCLUDEDIR} COMPONENT dev
  FILES_MATCHING PATTERN *.h)
set(config_directory ${CMAKE_INSTALL_LIBDIR}/cmake/Sluice)
install(EXPORT SluiceTargets NAMESPACE Sluice:: DESTINATION ${config_directory} COMPONENT dev)
# Programs written against 0.1 compile with later versions, though they have to be built again.
write_basic_package_version_file(${CMAKE_CURRENT_BINARY_DIR}/SluiceConfigVersion.cmake COMPATIBILITY SameMajorVersion)
install(FILES SluiceConfig.cmake ${CMAKE_CURRENT_BINARY_DIR}/SluiceConfigVersion.cmake
  DESTINATION ${config_directory} COMPONENT dev)
# From where the file lies, so that what is installed may be moved.
file(RELATIVE_PATH include_from_pkgconfig /${CMAKE_INSTALL_LIBDIR}/pkgconfig /${CMAKE_INSTALL_INCLUDEDIR})
foreach(name sluice sluice-testing)
  configure_file(${name}.pc.in ${CMAKE_CURRENT_BINARY_DIR}/${name}.pc @ONLY)
  install(FILES ${CMAKE_CURRENT_BINARY_DIR}/${name}.pc DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig COMPONENT dev)
endforeach()
install(FILES ${PROJECT_SOURCE_DIR}/README.md DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/libsluice-dev COMPONENT dev)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/docs DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/libsluice-dev COMPONENT dev
  PATTERN Doxyfile EXCLUDE)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/client/examples DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/libsluice-dev COMPONENT dev
  FILES_MATCHING REGEX "\\.(cc|h|py|yaml)$" PATTERN __pycache__ EXCLUDE PATTERN .pytest_cache EXCLUDE)
# The manual links to the examples by their path in the sources.
file(CREATE_LINK ../examples ${CMAKE_CURRENT_BINARY_DIR}/examples SYMBOLIC)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/examples DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/libsluice-dev/client COMPONENT dev)

include(packages.cmake)
