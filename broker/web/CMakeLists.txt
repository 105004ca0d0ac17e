# The broker only reads requests and fetches keys. So the server is a unit of its own, which the broker does not link.
# The command line links only the unit with URLs.
sluice_library(sluice_web LEVEL fast DEPENDS sluice_net PRIVATE sluice_llhttp PkgConfig::NGHTTP2 PkgConfig::URIPARSER
  FAST "fields.cc url.cc")
