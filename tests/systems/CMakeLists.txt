# What depends on the system that Sluice is built on, and the scripts that set it up.
if(NOT SLUICE_SANITIZE)  # a sanitizer replaces the allocator, and holds freed memory back
  sluice_test(allocator_test DEPENDS sluice_allocator)
endif()
foreach(script bench_chart dev guarantees links setup proto_messages release run_tests soak_checks structure tidy tiers units word_budgets)
  add_test(NAME ${script}_script_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_${script}.py)
  set_tests_properties(${script}_script_test PROPERTIES LABELS "covers:systems;covers:scripts;covers:cmake"
    ENVIRONMENT SLUICE_TEST_BUILD=${PROJECT_BINARY_DIR})
endforeach()
add_test(NAME configure_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_configure.py)
set_tests_properties(configure_test PROPERTIES LABELS "rest;covers:systems;covers:cmake")
