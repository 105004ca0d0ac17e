# The command line needs no tokens. They have their own unit, so it does not depend on cjose.
sluice_library(sluice_sasl PCH json DEPENDS sluice_base OpenSSL::Crypto nlohmann_json::nlohmann_json sluice_with_cjose
  SMALL "jwt.cc outside_token.cc signing_key.cc")
