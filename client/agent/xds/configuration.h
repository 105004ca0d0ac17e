// All that the agent knows for its program, and the resource that each name stands for.
//
// Invariants: listeners and clusters never wait for the broker. The routes and endpoints of a service wait for its
// destination, because an empty first answer would fail the program's first calls. Pure. Owner: the XdsServer.
#pragma once

#include <sluice/mesh.h>

#include "client/agent/xds/ads_stream.h"
#include "client/agent/xds/destination.h"

namespace sluice::agent::xds {

class Configuration final : public ResourceSource {
 public:
  explicit Configuration(Options given);

  Names all(Kind kind) const override;
  std::optional<Proto> find(Kind kind, const std::string& name, Library library) const override;

  /// The services of the upstreams, and those whose routes or endpoints a stream wants.
  Names upstream_services() const;
  static Names services_of(const AdsStream& stream);
  /// Whether the stream's peer has accepted all that the program needs at its start.
  bool is_complete_at(const AdsStream& stream) const;

  const Options options;
  std::map<std::string, Destination> destinations;  ///< by the service's name in lower case
  std::vector<MeshCaller> callers;
  bool admits = false;      ///< Envoy has the inbound listener
  bool turns_away = false;  ///< calls on its open connections don't reach the program either

 private:
  std::optional<Proto> find_cluster(const std::string& name, Library library) const;
  std::optional<Proto> find_envoy_listener(const std::string& name) const;
  std::optional<Proto> find_grpc_listener(std::string_view name) const;
  std::optional<Proto> find_routes(const std::string& name, Library library) const;
  const std::vector<Part>* find_parts(const std::string& cluster) const;
};

}  // namespace sluice::agent::xds
