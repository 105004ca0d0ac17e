# rapidcheck comes from Debian's package, which has no CMake configuration.
find_library(RAPIDCHECK_LIBRARY rapidcheck REQUIRED)
sluice_test(native_test FILES . ../base/counted_memory.cc DEPENDS sluice_native ${RAPIDCHECK_LIBRARY})
