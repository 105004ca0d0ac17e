sluice_library(sluice_base LEVEL fast SMALL "bucket_names.cc image_rows.cc object_row.cc"
  DEPENDS fmt::fmt PkgConfig::LZ4 PkgConfig::ZSTD PkgConfig::DEFLATE PkgConfig::ISAL ${SNAPPY_LIBRARY})
configure_file(version.h.in ${PROJECT_BINARY_DIR}/protocol/base/version.h @ONLY)
