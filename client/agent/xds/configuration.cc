#include "client/agent/xds/configuration.h"

#include <charconv>

#include "client/agent/xds/names.h"
#include "client/agent/xds/resources.h"
#include "protocol/base/words.h"

namespace sluice::agent::xds {
namespace {

std::optional<std::string> service_in(Kind kind, const std::string& name) {
  const std::string_view prefix = kind == Kind::routes                    ? kOutboundPrefix
                                  : name.starts_with(kPlainClusterPrefix) ? kPlainClusterPrefix
                                                                          : kMeshClusterPrefix;
  return name.starts_with(prefix) ? std::optional(name.substr(prefix.size())) : std::nullopt;
}

/// A program may keep the port or the DNS name that its target had before the mesh.
std::string service_of_target(std::string_view target) {
  std::string name = lower_cased(target.substr(0, target.find(':')));
  if (const std::string suffix = sluice_discovery::mesh_server_name(""); name.ends_with(suffix))
    name.resize(name.size() - suffix.size());
  return name;
}

}  // namespace

Configuration::Configuration(Options given) : options(std::move(given)) {}

Names Configuration::upstream_services() const {
  Names services;
  for (const Upstream& upstream : options.upstreams) services.insert(lower_cased(upstream.service));
  return services;
}

Names Configuration::services_of(const AdsStream& stream) {
  Names services;
  for (const Kind kind : {Kind::endpoints, Kind::routes})
    for (const std::string& name : stream.wanted(kind))
      if (auto service = service_in(kind, name)) services.insert(std::move(*service));
  return services;
}

Names Configuration::all(Kind kind) const {
  Names names;
  if (options.mode == Mode::grpc) return names;
  for (const Upstream& upstream : options.upstreams) {
    const std::string service = lower_cased(upstream.service);
    if (kind == Kind::listeners)
      names.insert(listener_name(upstream));
    else if (kind == Kind::routes)
      names.insert(routes_name(service));
    else
      names.insert({cluster_name(service, true), cluster_name(service, false)});
  }
  if (kind == Kind::clusters && options.mesh_port != 0) names.insert({kProgramCluster, kGrpcProgramCluster});
  if (kind == Kind::listeners && options.mesh_port != 0 && admits) names.insert(kInbound);
  if (kind == Kind::listeners && options.metrics_port != 0) names.insert(kMetricsListener);
  return names;
}

bool Configuration::is_complete_at(const AdsStream& stream) const {
  if (options.mode == Mode::grpc)
    return stream.has_accepted(Kind::routes, options.program_port != 0 ? Names{kInbound} : Names());
  for (const Kind kind : kKinds) {
    Names needed = all(kind);
    needed.erase(kInbound);
    if ((kind == Kind::listeners || !needed.empty()) && !stream.has_accepted(kind, needed)) return false;
  }
  return true;
}

std::optional<Proto> Configuration::find(Kind kind, const std::string& name, Library library) const {
  if (kind == Kind::clusters) return find_cluster(name, library);
  if (kind == Kind::routes) return find_routes(name, library);
  if (kind == Kind::listeners) return options.mode == Mode::grpc ? find_grpc_listener(name) : find_envoy_listener(name);
  const std::vector<Part>* const parts = find_parts(name);
  return parts != nullptr ? std::optional(endpoints_of(name, *parts)) : std::nullopt;
}

const std::vector<Part>* Configuration::find_parts(const std::string& cluster) const {
  const auto service = service_in(Kind::endpoints, cluster);
  const auto found = service ? destinations.find(*service) : destinations.end();
  if (found == destinations.end()) return nullptr;
  return cluster.starts_with(kPlainClusterPrefix) ? &found->second.plain : &found->second.mesh;
}

std::optional<Proto> Configuration::find_cluster(const std::string& name, Library library) const {
  if ((name == kProgramCluster || name == kGrpcProgramCluster) && options.mesh_port != 0)
    return program_cluster(options, name);
  const auto service = service_in(Kind::clusters, name);
  if (!service) return std::nullopt;
  const bool tls = !name.starts_with(kPlainClusterPrefix);
  if (options.mode == Mode::envoy) return envoy_cluster(options, *service, tls);
  // With ejections, Java throws an exception if a call meets the removal of its endpoint. That call never ends.
  const std::vector<Part>* const parts = library == Library::grpc_java ? nullptr : find_parts(name);
  return grpc_cluster(options, *service, tls, parts != nullptr ? count_members(*parts) : 0);
}

std::optional<Proto> Configuration::find_envoy_listener(const std::string& name) const {
  if (name == kInbound && options.mesh_port != 0 && admits) return inbound_listener(options);
  if (name == kMetricsListener && options.metrics_port != 0) return metrics_listener(options);
  for (const Upstream& upstream : options.upstreams)
    if (name == listener_name(upstream)) return outbound_listener(upstream);
  return std::nullopt;
}

/// A server compares the listener's address with its own, so the answer keeps the server's spelling.
std::optional<Proto> Configuration::find_grpc_listener(std::string_view name) const {
  if (!name.starts_with(kGrpcServerPrefix)) return grpc_client_listener(name, service_of_target(name));
  const std::string_view address = name.substr(kGrpcServerPrefix.size());
  const std::size_t colon = address.rfind(':');
  std::uint16_t port = 0;
  if (colon == std::string_view::npos ||
      std::from_chars(address.begin() + colon + 1, address.end(), port).ec != std::errc())
    return std::nullopt;
  std::string_view host = address.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  return grpc_server_listener(options, name, host, port);
}

std::optional<Proto> Configuration::find_routes(const std::string& name, Library library) const {
  if (name == kInbound) return turns_away ? closed_inbound_routes(callers) : inbound_routes(options.mode, callers);
  const auto service = service_in(Kind::routes, name);
  const auto found = service ? destinations.find(*service) : destinations.end();
  if (found == destinations.end()) return std::nullopt;
  if (options.mode == Mode::envoy) return envoy_routes(found->first, found->second);
  // gRPC's core counts a route's deadline from 1 to 2 s before the call (github.com/grpc/grpc/issues/40633).
  ServicePolicy policy = found->second.policy;
  if (library == Library::grpc_core && policy.deadline.count() != 0) policy.deadline += std::chrono::seconds(2);
  return grpc_routes(found->first, found->second, policy);
}

}  // namespace sluice::agent::xds
