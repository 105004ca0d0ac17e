# The libraries that users link, by the names that find_package(Sluice) gives them, too: Sluice::sluice and Sluice::testing.
#
# They are made of the project's static libraries and show the public names alone (exported.map). So what is in them, Asio for
# example, never meets another version of it in a user's program.
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)

function(sluice_shared_library name of)
  file(GENERATE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/${name}.cc CONTENT "")
  add_library(${name} SHARED ${CMAKE_CURRENT_BINARY_DIR}/${name}.cc)
  target_link_libraries(${name} PRIVATE ${of})
  sluice_link_by_level(${name} WHOLE ${of})
  target_include_directories(${name} INTERFACE $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>
    $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/client/include>)
  target_compile_features(${name} INTERFACE cxx_std_20)
  target_compile_definitions(${name} INTERFACE ASIO_HAS_THREAD_KEYWORD_EXTENSION)  # see cmake/SluiceDependencies.cmake
  target_link_options(${name} PRIVATE -Wl,--version-script=${PROJECT_SOURCE_DIR}/packaging/exported.map -Wl,-z,defs)
  set_target_properties(${name} PROPERTIES LINK_DEPENDS ${PROJECT_SOURCE_DIR}/packaging/exported.map
    VERSION ${PROJECT_VERSION} SOVERSION ${PROJECT_VERSION_MAJOR}.${PROJECT_VERSION_MINOR}
    LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib)
endfunction()

sluice_shared_library(sluice_shared sluice_client)
set_target_properties(sluice_shared PROPERTIES OUTPUT_NAME sluice EXPORT_NAME sluice)
add_library(Sluice::sluice ALIAS sluice_shared)
if(SLUICE_BROKER)
  sluice_shared_library(sluice_testing_shared sluice_testing)
  target_link_libraries(sluice_testing_shared PUBLIC sluice_shared)
  set_target_properties(sluice_testing_shared PROPERTIES OUTPUT_NAME sluice_testing EXPORT_NAME testing INSTALL_RPATH $ORIGIN)
  add_library(Sluice::testing ALIAS sluice_testing_shared)
endif()

if(NOT SLUICE_INSTALL)
  # The programs of an outer project need the shared library where they are installed.
  install(TARGETS sluice_shared LIBRARY NAMELINK_SKIP)
  return()
endif()

install(TARGETS sluice_shared EXPORT SluiceTargets LIBRARY COMPONENT library NAMELINK_COMPONENT dev)
set(modules sluice)
if(SLUICE_BROKER)
  install(TARGETS sluice_testing_shared EXPORT SluiceTargets LIBRARY COMPONENT dev)
  list(APPEND modules sluice-testing)
endif()
install(DIRECTORY ${PROJECT_SOURCE_DIR}/client/include/sluice DESTINATION ${CMAKE_INSTALL_INCLUDEDIR} COMPONENT dev
  FILES_MATCHING PATTERN *.h)
set(config_directory ${CMAKE_INSTALL_LIBDIR}/cmake/Sluice)
install(EXPORT SluiceTargets NAMESPACE Sluice:: DESTINATION ${config_directory} COMPONENT dev)
# Programs written against 0.1 compile with later versions, though they have to be built again.
write_basic_package_version_file(${CMAKE_CURRENT_BINARY_DIR}/SluiceConfigVersion.cmake COMPATIBILITY SameMajorVersion)
install(FILES SluiceConfig.cmake ${CMAKE_CURRENT_BINARY_DIR}/SluiceConfigVersion.cmake
  DESTINATION ${config_directory} COMPONENT dev)
# The path is relative to the .pc file, so that the installed folder can be moved.
file(RELATIVE_PATH include_from_pkgconfig ${CMAKE_INSTALL_FULL_LIBDIR}/pkgconfig ${CMAKE_INSTALL_FULL_INCLUDEDIR})
foreach(name ${modules})
  configure_file(${name}.pc.in ${name}.pc @ONLY)
  install(FILES ${CMAKE_CURRENT_BINARY_DIR}/${name}.pc DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig COMPONENT dev)
endforeach()
