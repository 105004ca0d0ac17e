# The parts that scripts/archive adds to the programs. They are not built by default, because not every system has a static libc.
add_executable(sluice_launcher EXCLUDE_FROM_ALL launcher.c)
target_link_options(sluice_launcher PRIVATE -static)
add_library(sluice_preload MODULE EXCLUDE_FROM_ALL preload.c)
target_link_libraries(sluice_preload PRIVATE OpenSSL::Crypto)
set_target_properties(sluice_launcher sluice_preload PROPERTIES COMPILE_OPTIONS "-Wall;-Wextra"
  RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR})
file(GENERATE OUTPUT target.txt CONTENT "${PROJECT_VERSION}\n${CMAKE_LIBRARY_ARCHITECTURE}\n${CMAKE_SYSROOT}\n")
