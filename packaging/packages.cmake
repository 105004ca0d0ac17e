# The Debian packages, one a component.
set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_NAME sluice)
set(CPACK_PACKAGE_VERSION ${PROJECT_VERSION})
set(CPACK_PACKAGE_CONTACT "The Sluice project <sluice@localhost>")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "Log-structured message broker")
set(CPACK_SET_DESTDIR ON)  # so that the settings go to /etc
set(CPACK_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_PROJECT_CONFIG_FILE ${CMAKE_CURRENT_SOURCE_DIR}/package_time.cmake)
set(CPACK_COMPONENTS_ALL broker library dev)
if(SLUICE_GATEWAY)
  list(APPEND CPACK_COMPONENTS_ALL gateway)
endif()
if(TARGET sluice)
  list(APPEND CPACK_COMPONENTS_ALL cli)
endif()
set(CPACK_COMPONENTS_GROUPING IGNORE)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
# Each release of Debian has packages of its own, because their dependencies differ. The next release's count as newer.
cmake_host_system_information(RESULT system QUERY DISTRIB_ID DISTRIB_VERSION_ID)
if(system MATCHES "^debian;(.+)$")
  set(for_release "~deb${CMAKE_MATCH_1}")
endif()
set(CPACK_DEBIAN_PACKAGE_RELEASE 1${for_release})
set(CPACK_DEBIAN_PACKAGE_PRIORITY optional)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS_PRIVATE_DIRS ${PROJECT_BINARY_DIR}/lib)
if(CMAKE_CROSSCOMPILING)
  set(CPACK_DEBIAN_PACKAGE_ARCHITECTURE arm64)
  list(APPEND CPACK_DEBIAN_PACKAGE_SHLIBDEPS_PRIVATE_DIRS ${CMAKE_SYSROOT}/usr/lib/${CMAKE_LIBRARY_ARCHITECTURE})
endif()
set(CPACK_DEBIAN_PACKAGE_GENERATE_SHLIBS ON)
set(version "${PROJECT_VERSION}-${CPACK_DEBIAN_PACKAGE_RELEASE}")

# Snapshots after this release of libraft free memory in other places (broker/raft/library_check.h). Debian's revisions of it fit.
set(libraft "libraft0 (>= 0.22.1), libraft0 (<< 0.22.1+)")

set(CPACK_DEBIAN_BROKER_PACKAGE_NAME sluice-broker)
set(CPACK_DEBIAN_BROKER_PACKAGE_SECTION net)
set(CPACK_DEBIAN_BROKER_PACKAGE_DEPENDS "${libraft}, systemd | systemd-standalone-sysusers")
# The command line creates the first user. Checks of https addresses trust the system's CAs.
set(CPACK_DEBIAN_BROKER_PACKAGE_RECOMMENDS "sluice-cli, ca-certificates")
set(CPACK_COMPONENT_BROKER_DESCRIPTION
  "Log-structured message broker\n A publish/subscribe broker that keeps acknowledged events on stable storage\n and speaks Kafka's protocol and one of its own.")
file(GLOB CPACK_DEBIAN_BROKER_PACKAGE_CONTROL_EXTRA ${CMAKE_CURRENT_SOURCE_DIR}/debian/*)
set(CPACK_DEBIAN_BROKER_PACKAGE_CONTROL_STRICT_PERMISSION ON)

set(CPACK_DEBIAN_GATEWAY_PACKAGE_NAME sluice-gateway)
set(CPACK_DEBIAN_GATEWAY_PACKAGE_SECTION net)
set(CPACK_DEBIAN_GATEWAY_PACKAGE_DEPENDS "systemd | systemd-standalone-sysusers")
# Webhooks trust the system's CAs.
set(CPACK_DEBIAN_GATEWAY_PACKAGE_RECOMMENDS "sluice-cli, ca-certificates")
set(CPACK_COMPONENT_GATEWAY_DESCRIPTION
  "HTTP gateway of the Sluice message broker\n Routes callers to services and topics, streams events, and posts webhooks.")
file(GLOB CPACK_DEBIAN_GATEWAY_PACKAGE_CONTROL_EXTRA ${CMAKE_CURRENT_SOURCE_DIR}/gateway/debian/*)
set(CPACK_DEBIAN_GATEWAY_PACKAGE_CONTROL_STRICT_PERMISSION ON)

set(CPACK_DEBIAN_CLI_PACKAGE_NAME sluice-cli)
set(CPACK_DEBIAN_CLI_PACKAGE_SECTION net)
set(CPACK_COMPONENT_CLI_DESCRIPTION
  "Command line of the Sluice message broker\n Publishes, consumes and administers topics.")

# Named after its soname, so that programs built with different versions can be installed together.
set(library_package libsluice${PROJECT_VERSION_MAJOR}.${PROJECT_VERSION_MINOR})
set(CPACK_DEBIAN_LIBRARY_PACKAGE_NAME ${library_package})
set(CPACK_DEBIAN_LIBRARY_PACKAGE_SECTION libs)
set(CPACK_COMPONENT_LIBRARY_DESCRIPTION
  "Client library of the Sluice message broker\n What programs that use it run with.")

set(CPACK_DEBIAN_DEV_PACKAGE_NAME libsluice-dev)
set(CPACK_DEBIAN_DEV_PACKAGE_SECTION libdevel)
set(CPACK_DEBIAN_DEV_PACKAGE_DEPENDS "${library_package} (= ${version}), ${libraft}")
set(CPACK_DEBIAN_DEV_PACKAGE_SUGGESTS libasio-dev)
set(CPACK_COMPONENT_DEV_DESCRIPTION
  "Client library of the Sluice message broker, for development\n Headers, files for CMake and pkg-config, examples, and a broker that lives in\n the process of a unit test.")

if(NOT LLHTTP_LIBRARY)
  execute_process(COMMAND dpkg-query --show [[--showformat=${source:Package} (= ${source:Version})]] node-llhttp
    OUTPUT_VARIABLE llhttp_source ERROR_QUIET)
endif()
set(copyright ${CMAKE_CURRENT_BINARY_DIR}/copyright)
configure_file(${PROJECT_SOURCE_DIR}/LICENSE ${copyright} COPYONLY)
foreach(pair broker:sluice-broker gateway:sluice-gateway cli:sluice-cli library:${library_package} dev:libsluice-dev)
  string(REPLACE ":" ";" pair ${pair})
  list(GET pair 0 component)
  list(GET pair 1 package)
  if(component IN_LIST CPACK_COMPONENTS_ALL)
    install(FILES ${copyright} DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/${package} COMPONENT ${component})
  endif()
  # Their programs contain llhttp where Debian has only its sources. So does the broker for unit tests.
  if(llhttp_source AND component MATCHES "^(broker|cli|gateway|dev)$")
    # Scanners learn its version from Built-Using. CPack has no variable for that field, so it follows the section's line.
    string(TOUPPER ${component} upper)
    string(APPEND CPACK_DEBIAN_${upper}_PACKAGE_SECTION "\nBuilt-Using: ${llhttp_source}")
    file(REAL_PATH ${LLHTTP_SOURCES}/../doc/node-llhttp/copyright notice)
    install(FILES ${notice} RENAME copyright.llhttp DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/${package} COMPONENT ${component})
  endif()
endforeach()
include(CPack)
