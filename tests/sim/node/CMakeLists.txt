# One life of a node, which other simulations run as well.
add_library(sluice_sim_node STATIC node_life.cc replica_state.cc)
target_link_libraries(sluice_sim_node PUBLIC sluice_flags sluice_app sluice_sim_disk sluice_sim_net)
file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cc)
list(FILTER sources EXCLUDE REGEX "/(node_life|replica_state).cc$")
sluice_test(node_sim_test SOURCES ${sources} DEPENDS sluice_sim_seeds sluice_sim_node LABELS sim)
