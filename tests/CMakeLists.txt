# Tests mirror the sources: the tests of storage/journal are in tests/storage/journal. A folder without a
# CMakeLists.txt of its own holds no C++ tests.
if(SLUICE_LEVELS)
  add_compile_options(-g0)  # line tables take a sixth of the compiler's time here, and a failed assertion names its line itself
endif()
file(GLOB_RECURSE folders RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*/CMakeLists.txt)
list(SORT folders)
foreach(file ${folders})
  get_filename_component(folder ${file} DIRECTORY)
  if(SLUICE_BROKER OR folder MATCHES "^(main|protocol/(base|kafka|native)|storage|sim/clock|sim/disk)")
    add_subdirectory(${folder})
  endif()
endforeach()
