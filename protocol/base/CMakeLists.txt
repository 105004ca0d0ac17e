sluice_library(sluice_base LEVEL fast
  DEPENDS fmt::fmt sluice_with_lz4 sluice_with_zstd sluice_with_libdeflate sluice_with_isal sluice_with_snappy)
configure_file(version.h.in ${PROJECT_BINARY_DIR}/protocol/base/version.h @ONLY)
