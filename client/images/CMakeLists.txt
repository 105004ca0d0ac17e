# The images in the bucket `oci`, which the gateway shares with the command line.
sluice_library(sluice_images PCH client DEPENDS sluice_client sluice_platform PRIVATE OpenSSL::Crypto nlohmann_json::nlohmann_json)
