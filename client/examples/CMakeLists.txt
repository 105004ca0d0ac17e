# One program a file, as a user would write it: tests/process/test_examples.py runs them, tests/install builds them
# against what is installed.
file(GLOB examples CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cc)
foreach(file ${examples})
  get_filename_component(name ${file} NAME_WE)
  sluice_program(example_${name} FILES ${file} DEPENDS sluice_client)
  set_target_properties(example_${name} PROPERTIES OUTPUT_NAME examples/${name})
  add_dependencies(process_test_programs example_${name})
endforeach()
