sluice_library(sluice_sasl DEPENDS sluice_base OpenSSL::Crypto nlohmann_json::nlohmann_json ${CJOSE_LIBRARY})
