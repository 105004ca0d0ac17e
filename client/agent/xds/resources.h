// Writes the resources of xDS. docs/internals/mesh.md shows how they refer to each other.
//
// Invariants: a listener depends only on the options, because a changed one drains its connections. A cluster never
// changes its transport. Pure. Owner: client/agent/xds.
#pragma once

#include <sluice/mesh.h>

#include "client/agent/xds/destination.h"
#include "client/agent/xds/proto.h"

namespace sluice::agent::xds {

std::string cluster_name(std::string_view service, bool tls);
Proto envoy_cluster(const Options& options, std::string_view service, bool tls);
Proto grpc_cluster(const Options& options, std::string_view service, bool tls, std::size_t ejectable);
Proto program_cluster(const Options& options, std::string_view name);
Proto endpoints_of(std::string_view cluster, const std::vector<Part>& parts);

std::string listener_name(const Upstream& upstream);
Proto outbound_listener(const Upstream& upstream);
Proto inbound_listener(const Options& options);
Proto metrics_listener(const Options& options);
Proto grpc_client_listener(std::string_view name, std::string_view service);
Proto grpc_server_listener(const Options& options, std::string_view name, std::string_view host, std::uint16_t port);

std::string routes_name(std::string_view service);
Proto grpc_routes(std::string_view service, const Destination& destination, const ServicePolicy& policy);
Proto envoy_routes(std::string_view service, const Destination& destination);
Proto inbound_routes(Mode mode, const std::vector<MeshCaller>& callers);
/// They answer each call as if the program were gone, so that the caller's Envoy repeats it at another instance.
Proto closed_inbound_routes(const std::vector<MeshCaller>& callers);
Proto metrics_routes();
/// The configuration of the RBAC filter. An empty list admits nobody.
Proto admit_only(const std::vector<MeshCaller>& callers);

}  // namespace sluice::agent::xds
