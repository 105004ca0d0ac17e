# libsluice. Its public headers are in include/sluice.
add_library(sluice_headers INTERFACE)
target_include_directories(sluice_headers INTERFACE ${CMAKE_CURRENT_SOURCE_DIR}/include)
add_subdirectory(core)

if(SLUICE_BROKER)
  # sluice::testing::Broker: a whole node on a simulated disk, for users' unit tests. Who links it links a libsluice too.
  sluice_library(sluice_testing PCH service FILES testing DEPENDS sluice_headers PRIVATE sluice_app sluice_sim)
endif()
