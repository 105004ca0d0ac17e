# Chooses the compiler of the programs, which need clang 19 or later. CMake reads this file before project().
# CMAKE_CXX_COMPILER overrides the choice, and so does the variable CXX if it names such a clang.

function(sluice_check_clang result program)
  execute_process(COMMAND ${program} --version OUTPUT_VARIABLE version ERROR_QUIET)
  if(NOT version MATCHES "clang version ([0-9]+)" OR CMAKE_MATCH_1 LESS 19)
    set(${result} FALSE PARENT_SCOPE)
  endif()
endfunction()

function(sluice_choose_clang)
  set(names $ENV{CXX} clang++-19 clang++)  # the tests run with clang 19
  foreach(version RANGE 20 40)
    list(APPEND names clang++-${version})
  endforeach()
  find_program(clang_cxx NAMES ${names} VALIDATOR sluice_check_clang NO_CACHE)
  if(clang_cxx)
    set(CMAKE_CXX_COMPILER ${clang_cxx} CACHE FILEPATH "C++ compiler")
    string(REPLACE clang++ clang clang_c ${clang_cxx})
    if(EXISTS ${clang_c} AND NOT clang_c STREQUAL clang_cxx)
      set(CMAKE_C_COMPILER ${clang_c} CACHE FILEPATH "C compiler")
    endif()
  endif()
endfunction()

# A build directory keeps its first compiler. After this call, the next run finds the one that the user has installed meanwhile.
function(sluice_forget_compiler)
  unset(CMAKE_C_COMPILER CACHE)
  unset(CMAKE_CXX_COMPILER CACHE)
  unset(CMAKE_PLATFORM_INFO_INITIALIZED CACHE)
endfunction()

if(NOT CMAKE_CXX_COMPILER AND NOT PROJECT_NAME AND (SLUICE_BROKER OR SLUICE_CLI OR NOT DEFINED SLUICE_BROKER))
  sluice_choose_clang()
endif()
