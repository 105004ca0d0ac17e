// The instances that no route can reach, for the gateway and for the command line's warning. Pure. Owner: client/gateway.
#pragma once

#include <map>
#include <string>

namespace sluice::gateway {

/// `sluice service run --mesh MODE` notes its mode in the instance's metadata.
inline bool speaks_only_grpc(const std::map<std::string, std::string>& meta) {
  const auto mode = meta.find("mesh");
  return mode != meta.end() && mode->second == "grpc";
}

inline std::string grpc_only_text(const std::string& service) {
  return "the service '" + service + "' runs with --mesh grpc, and the gateway calls services only by HTTP/1.1";
}

inline constexpr const char* kGrpcOnlyAdvice = "Lead the route to an HTTP service that calls it, or remove the route";

}  // namespace sluice::gateway
