sluice_library(sluice_s3 PCH json DEPENDS sluice_base
  PRIVATE sluice_curl sluice_sasl sluice_with_libcurl sluice_with_pugixml OpenSSL::Crypto nlohmann_json::nlohmann_json)
