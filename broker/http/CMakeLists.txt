sluice_library(sluice_http PCH json
  DEPENDS sluice_core sluice_connection sluice_kafka sluice_native sluice_dns sluice_sasl PkgConfig::PROMETHEUS
    PkgConfig::RE2 sluice_web)
