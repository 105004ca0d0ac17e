# A machine of a cluster, which the simulation of clients runs as well.
add_library(sluice_sim_machine STATIC machine.cc)
target_link_libraries(sluice_sim_machine PUBLIC sluice_sim_node)
file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cc)
list(FILTER sources EXCLUDE REGEX /machine.cc$)
sluice_test(nodes_sim_test SOURCES ${sources} DEPENDS sluice_sim_seeds sluice_sim_machine LABELS sim)
