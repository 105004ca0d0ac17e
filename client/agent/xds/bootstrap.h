// The JSON files that lead Envoy and gRPC to the agent's socket and certificates. Pure: the agent writes them once.
// Owner: the agent.
#pragma once

#include <string>

#include "client/agent/xds/xds_options.h"

namespace sluice::agent::xds {

std::string envoy_bootstrap(const Options& options);  ///< for `envoy -c FILE.json`
std::string grpc_bootstrap(const Options& options);   ///< for GRPC_XDS_BOOTSTRAP

/// With these two, Envoy reads a PEM file again when it is renamed into place.
std::string certificate_sds(const Paths& paths);
std::string bundle_sds(const Paths& paths);

}  // namespace sluice::agent::xds
