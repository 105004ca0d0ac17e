# The library as its users have it: its headers alone, in programs that both compilers take without a warning.
sluice_test(users_test PCH none DEPENDS sluice_testing sluice_client LABELS threads)
set_target_properties(users_test PROPERTIES UNITY_BUILD OFF)  # each file is a program of somebody else
target_compile_options(users_test PRIVATE -Werror)
file(GLOB programs CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cc)
foreach(compiler g++-12 clang++-19)
  find_program(USERS_${compiler} ${compiler} REQUIRED)
  add_test(NAME wrong_handlers_${compiler}
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/wrong_handlers.py ${USERS_${compiler}} ${CMAKE_SOURCE_DIR}/client/include)
  set_tests_properties(wrong_handlers_${compiler} PROPERTIES LABELS rest)
  if(USERS_${compiler} STREQUAL CMAKE_CXX_COMPILER)
    continue()  # it compiles users_test
  endif()
  add_test(NAME users_${compiler} COMMAND ${USERS_${compiler}} -std=c++20 -Wall -Wextra -Werror -fsyntax-only
    -I ${CMAKE_SOURCE_DIR}/client/include ${programs})
  # It is long, so it belongs to CI's tier, and must not start last.
  set_tests_properties(users_${compiler} PROPERTIES LABELS rest COST 50 ENVIRONMENT GLIBC_TUNABLES=${SLUICE_COMPILER_HEAP})
endforeach()
