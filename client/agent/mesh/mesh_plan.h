// The checked options of `sluice service run` for the mesh. Plain values. Owner: the verb.
#pragma once

#include "client/agent/run_options.h"
#include "client/agent/xds/xds_options.h"
#include "protocol/platform/check_text.h"

namespace sluice::agent {

enum class Mode : std::uint8_t { none, envoy, grpc, files };

/// Envoy calls its program here.
inline constexpr char kProgramHost[] = "127.0.0.1";
inline constexpr char kBootstrapVariable[] = "GRPC_XDS_BOOTSTRAP";

struct MeshPlan {
  Mode mode = Mode::none;
  std::string service, host;
  std::string directory;  ///< absolute; empty: the agent makes a temporary one
  bool is_sidecar = false;
  bool verbose = false;  ///< Envoy's whole log is shown
  int port = 0;          ///< of the program; 0: it only calls
  int mesh_port = 0;     ///< of the endpoint `mesh`; 0: there is none, or the agent has yet to choose it
  int metrics_port = 0;
  std::vector<xds::Upstream> upstreams;
  std::map<int, std::string> named_ports;  ///< each with its flag
  std::optional<CheckText> check;
  std::chrono::milliseconds check_every{0};
};

}  // namespace sluice::agent
