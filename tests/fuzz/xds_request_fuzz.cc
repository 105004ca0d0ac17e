// Fuzzes the agent's side of a stream of ADS. The input is what the peer sends.
#include <cstdint>
#include <cstdlib>

#include "client/agent/xds/configuration.h"

namespace {

using namespace sluice::agent::xds;

void talk(Mode mode, std::string_view bytes, std::size_t piece_bytes) {
  Configuration configuration({.mode = mode,
                               .service = "shop",
                               .instance = {},
                               .paths = {},
                               .program_port = 1,
                               .mesh_port = 2,
                               .upstreams = {{"pay", 3}}});
  configuration.destinations["pay"] = {.mesh = {{.members = {{{"::1"}, 4}}}}};
  AdsReader reader;
  AdsStream stream;
  for (std::size_t at = 0; at < bytes.size(); at += piece_bytes) {
    const auto requests = reader.add(bytes.substr(at, piece_bytes));
    if (!requests) return;
    for (const AdsRequest& request : *requests) stream.take(request);
    for (const AdsResponse& response : stream.respond(configuration)) framed(response);
  }
  Configuration::services_of(stream);
  stream.outdate();
  if (!stream.respond(configuration).empty()) std::abort();  // nothing has changed
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  talk(Mode::grpc, bytes, 7);
  talk(Mode::envoy, bytes, 200);
  return 0;
}
