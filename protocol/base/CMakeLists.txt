sluice_library(sluice_base LEVEL fast
  DEPENDS fmt::fmt PkgConfig::LZ4 PkgConfig::ZSTD PkgConfig::DEFLATE PkgConfig::ISAL ${SNAPPY_LIBRARY})
configure_file(version.h.in ${PROJECT_BINARY_DIR}/protocol/base/version.h @ONLY)
