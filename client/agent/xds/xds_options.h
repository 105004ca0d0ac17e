// These options describe the program to its xDS server. They never change while the server runs.
// Owner: the agent.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace sluice::agent::xds {

enum class Mode : std::uint8_t { envoy, grpc };

/// Envoy listens at 127.0.0.1:`port`, and passes the calls to `service`.
struct Upstream {
  std::string service;
  std::uint16_t port = 0;
};

/// Absolute paths, as Envoy or the program sees them. The agent renames each file into place.
struct Paths {
  std::string socket;  ///< of the xDS server
  std::string certificate, key, bundle;
  /// Only for Envoy. The names of the SDS files end in ".json".
  std::string certificate_sds, bundle_sds, admin_socket;
};

struct Options {
  Mode mode = Mode::envoy;
  std::string service;
  std::string instance;  ///< only a label
  Paths paths;
  std::uint16_t program_port = 0;  ///< 0 if the program only calls

  /// Only for Envoy. Hosts are numeric and have no brackets. "::" also takes IPv4.
  std::string program_host = "127.0.0.1";
  std::string listen_host = "0.0.0.0";  ///< of mesh_port and metrics_port
  std::uint16_t mesh_port = 0;          ///< 0 if the program only calls
  std::uint16_t metrics_port = 0;       ///< 0 for none
  std::vector<Upstream> upstreams;
};

}  // namespace sluice::agent::xds
