// One request to the platform's HTTP interfaces, as a handler sees it. It is valid only inside the handler.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "broker/api/access_api.h"
#include "broker/api/broker_api.h"
#include "broker/core/registry/discovery_options.h"
#include "broker/http/platform/queries.h"

namespace sluice::broker {

struct PlatformCall {
  const HttpRequest& request;
  std::string rest;  ///< the decoded path behind the route's
  CallerPtr caller;
  BrokerApi& broker;
  TableViews& views;
  Queries& queries;
  Clock& clock;
  const DiscoveryOptions& discovery;
  HttpDone done;

  const RegistryView& registry() const { return views.registry(caller); }
  const ClusterView& cluster() const { return broker.cluster(caller); }
  /// The host under which this node is advertised.
  std::string own_host() const;
  /// The NODE of the caller's instances.
  std::string callers_node() const { return node_of(caller->host(), own_host()); }
  /// The node whose instances the calls of `/v1/agent` reach; nullopt: all nodes.
  std::optional<std::string> agents_node() const {
    return discovery.unique_ids ? std::nullopt : std::optional(callers_node());
  }

  /// Answers with the error, if there is one.
  bool refuses(const Result<void>& allowed) {
    if (!allowed) done(http_error(allowed.error()));
    return !allowed;
  }
  /// Refuses the request unless the caller may ask for the rows below these prefixes.
  bool refuses_to_list(std::string_view table, std::span<const std::string> prefixes) {
    return refuses(broker.access().require_to_list(*caller, table, prefixes));
  }
  /// What a response may show. The id of its query begins with `id`, so only callers with the same rights share it.
  struct Sight {
    Access rights;
    std::string id;
    bool shows(std::string_view table, std::string_view key) const {
      return rights.administrator() || right_to_read(table, key).is_held_by(rights);
    }
  };
  Sight sight() const {
    const AccessApi& access = broker.access();
    const Access& rights = access.of(*caller);
    return {rights, rights.administrator()
                        ? ""
                        : "as " + caller->login.holder() + "\t" + std::to_string(access.view().changes()) + " "};
  }

  /// Whether the caller may change an instance. Users on one host may choose the same ids, so each finds its own first.
  std::function<bool(const Row&)> is_own() const {
    return [&rights = broker.access().of(*caller)](const Row& row) {
      return right_to_write(kDiscoveryTable, row.key).is_held_by(rights);
    };
  }
  /// The instance of agents_node() whose id is in the path; nullptr: there is none.
  const Row* instance_in_path() const {
    const std::vector<const Row*> rows =
        discovery.unique_ids ? registry().rows_with_id(rest) : registry().rows_of(callers_node(), rest);
    const auto own = std::ranges::find_if(rows, [is = is_own()](const Row* row) { return is(*row); });
    return own != rows.end() ? *own : rows.empty() ? nullptr : rows.front();
  }

  /// Answers a read, or waits as its `index` and `wait` say.
  void answer_blocking(Query query) {
    const auto blocking = blocking_of(request);
    if (!blocking) return done(http_error(blocking.error()));
    queries.answer(request, caller, std::move(query), *blocking, std::move(done));
  }
};

inline HttpReply json_reply(std::string json) {
  HttpReply reply;
  reply.content_type = kJsonType;
  reply.text = std::move(json);
  return reply;
}

// consul_kv.cc
void get_kv(PlatformCall& call);
void put_kv(PlatformCall& call);
void delete_kv(PlatformCall& call);
// consul_node.cc
void get_agent_self(PlatformCall& call);
void get_leader(PlatformCall& call);
void get_peers(PlatformCall& call);
void get_members(PlatformCall& call);
void get_raft_configuration(PlatformCall& call);
void get_autopilot_health(PlatformCall& call);
void get_node_coordinates(PlatformCall& call);
void get_datacenter_coordinates(PlatformCall& call);
void get_datacenters(PlatformCall& call);
// consul_agent.cc
void put_register(PlatformCall& call);
void put_deregister(PlatformCall& call);
void put_maintenance(PlatformCall& call);
void put_node_maintenance(PlatformCall& call);
void put_check_register(PlatformCall& call);
void put_check_deregister(PlatformCall& call);
void put_check_pass(PlatformCall& call);
void put_check_warn(PlatformCall& call);
void put_check_fail(PlatformCall& call);
void put_check_update(PlatformCall& call);
// consul_catalog.cc
void get_services(PlatformCall& call);
void get_no_services(PlatformCall& call);
void get_catalog_service(PlatformCall& call);
void get_nodes(PlatformCall& call);
void get_catalog_node(PlatformCall& call);
void get_node_services(PlatformCall& call);
void get_mesh_instances(PlatformCall& call);
void get_health_service(PlatformCall& call);
void get_health_checks(PlatformCall& call);
void get_health_state(PlatformCall& call);
void get_health_node(PlatformCall& call);
void get_agent_services(PlatformCall& call);
void get_agent_service(PlatformCall& call);
void get_agent_checks(PlatformCall& call);
// consul_agent_health.cc
void get_agent_health_by_name(PlatformCall& call);
void get_agent_health_by_id(PlatformCall& call);
// consul_catalog_changes.cc
void put_catalog_register(PlatformCall& call);
void put_catalog_deregister(PlatformCall& call);
// consul_events.cc
void put_event(PlatformCall& call);
void get_events(PlatformCall& call);
// oauth.cc
void get_openid_configuration(PlatformCall& call);
void get_jwks(PlatformCall& call);
void post_token(PlatformCall& call);
// prometheus_targets.cc
void get_prometheus_targets(PlatformCall& call);
// spring_config.cc
void get_spring_config(PlatformCall& call);

}  // namespace sluice::broker
