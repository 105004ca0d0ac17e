sluice_library(sluice_sasl DEPENDS sluice_base OpenSSL::Crypto nlohmann_json::nlohmann_json ${CJOSE_LIBRARY})
# The command line needs none of these, and so does not depend on cjose.
set_source_files_properties(jwt.cc signing_key.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
