# The code of docs/develop: compiled, its program run by tests/process/test_examples.py, its test by ctest, and its
# CMakeLists.txt by tests/install.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
# The pages make up one program, the guide, in this order.
set(guide linking connecting publishing consuming failures queues threads types memory-topics requests configuration discovery locks transactions key-value objects testing)
list(TRANSFORM guide REPLACE ".+" "${PROJECT_SOURCE_DIR}/docs/develop/\\0.md")
set(made ${PROJECT_BINARY_DIR}/guide)
add_custom_command(OUTPUT ${made}/guide.cc ${made}/guide_test.cc ${made}/guide_coroutine.cc ${made}/CMakeLists.txt
  COMMAND Python3::Interpreter ${PROJECT_SOURCE_DIR}/scripts/guide_blocks.py ${made} ${guide}
  DEPENDS ${guide} ${PROJECT_SOURCE_DIR}/scripts/guide_blocks.py
  COMMENT "Taking the code out of docs/develop" VERBATIM)
sluice_program(example_guide PCH none FILES ${made}/guide.cc ${made}/guide_coroutine.cc DEPENDS sluice_client sluice_asio)
set_target_properties(example_guide PROPERTIES OUTPUT_NAME examples/guide)
add_dependencies(process_test_programs example_guide)
sluice_test(guide_test PCH none FILES ${made}/guide_test.cc DEPENDS sluice_testing sluice_client LABELS threads)
if(TARGET sluice_testing_shared)
  add_dependencies(process_test_programs sluice_testing_shared)  # for tests/process/test_first_service.py
endif()
