# The code of docs/guide.md: compiled, its program run by tests/process/test_examples.py, its test by ctest, and its
# CMakeLists.txt by tests/install.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
set(guide ${PROJECT_SOURCE_DIR}/docs/guide.md)
set(made ${PROJECT_BINARY_DIR}/guide)
add_custom_command(OUTPUT ${made}/guide.cc ${made}/guide_test.cc ${made}/guide_coroutine.cc ${made}/CMakeLists.txt
  COMMAND Python3::Interpreter ${PROJECT_SOURCE_DIR}/scripts/guide_blocks.py ${guide} ${made}
  DEPENDS ${guide} ${PROJECT_SOURCE_DIR}/scripts/guide_blocks.py
  COMMENT "Taking the code out of docs/guide.md" VERBATIM)
sluice_program(example_guide PCH none FILES ${made}/guide.cc ${made}/guide_coroutine.cc DEPENDS sluice_client sluice_asio)
set_target_properties(example_guide PROPERTIES OUTPUT_NAME examples/guide)
add_dependencies(process_test_programs example_guide)
sluice_test(guide_test PCH none FILES ${made}/guide_test.cc DEPENDS sluice_testing sluice_client LABELS threads)
