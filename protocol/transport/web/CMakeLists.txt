# The command line checks URLs and fields, and links no more of HTTP.
sluice_library(sluice_web_text LEVEL fast FILES fields.cc url.cc DEPENDS sluice_base PRIVATE PkgConfig::URIPARSER)
# The broker only reads requests. So the server is a unit of its own, which the broker does not link.
sluice_library(sluice_web LEVEL fast EXCLUDE curl fields.cc url.cc DEPENDS sluice_web_text sluice_net PRIVATE sluice_llhttp PkgConfig::NGHTTP2
  FAST server)
# Loading libcurl costs each start 8 ms, so only the programs that call the outside link this.
if(SLUICE_BROKER)
  sluice_library(sluice_curl FILES curl DEPENDS sluice_web PRIVATE sluice_with_libcurl)
endif()
