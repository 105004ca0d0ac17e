# libsluice. Its public headers are in include/sluice.
file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/core/*.cc)
add_library(sluice_client STATIC ${sources})
target_link_libraries(sluice_client PRIVATE sluice_flags sluice_native sluice_net)
target_include_directories(sluice_client PUBLIC ${CMAKE_CURRENT_SOURCE_DIR}/include)
set_target_properties(sluice_client PROPERTIES POSITION_INDEPENDENT_CODE ON)

if(SLUICE_BROKER)
  # sluice::testing::Broker: a whole node on a simulated disk, for users' unit tests. Who links it links a libsluice too.
  file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/testing/*.cc)
  add_library(sluice_testing STATIC ${sources})
  target_link_libraries(sluice_testing PRIVATE sluice_flags sluice_app sluice_sim)
  target_include_directories(sluice_testing PUBLIC ${CMAKE_CURRENT_SOURCE_DIR}/include)
  set_target_properties(sluice_testing PROPERTIES POSITION_INDEPENDENT_CODE ON)
  add_subdirectory(examples)
endif()
