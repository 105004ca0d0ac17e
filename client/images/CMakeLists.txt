# The images in the bucket `oci`, which the gateway shares with the command line.
sluice_library(sluice_images DEPENDS sluice_client sluice_platform PRIVATE OpenSSL::Crypto nlohmann_json::nlohmann_json
  SMALL "digest.cc fault.cc manifest.cc names.cc"
  PLAIN "collector.cc index.cc push.cc referrers.cc store.cc")
