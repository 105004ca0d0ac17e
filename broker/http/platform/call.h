// One request to the platform's HTTP interfaces, as a handler sees it. It is valid only inside the handler.
#pragma once

#include <string>
#include <utility>

#include "broker/api/broker_api.h"
#include "broker/http/platform/queries.h"

namespace sluice::broker {

struct PlatformCall {
  const HttpRequest& request;
  std::string rest;  ///< the decoded path behind the route's
  CallerPtr caller;
  BrokerApi& broker;
  TableViews& views;
  Queries& queries;
  HttpDone done;

  const RegistryView& registry() const { return views.registry(caller); }
  /// The host under which this node is advertised.
  std::string own_host() const;
  /// The NODE of the caller's instances.
  std::string callers_node() const { return node_of(caller->host(), own_host()); }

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
void get_datacenters(PlatformCall& call);
// consul_agent.cc
void put_register(PlatformCall& call);
void put_deregister(PlatformCall& call);
void put_maintenance(PlatformCall& call);
void put_check_pass(PlatformCall& call);
void put_check_warn(PlatformCall& call);
void put_check_fail(PlatformCall& call);
void put_check_update(PlatformCall& call);
// consul_catalog.cc
void get_services(PlatformCall& call);
void get_catalog_service(PlatformCall& call);
void get_nodes(PlatformCall& call);
void get_catalog_node(PlatformCall& call);
void get_health_service(PlatformCall& call);
void get_health_checks(PlatformCall& call);
void get_health_state(PlatformCall& call);
void get_health_node(PlatformCall& call);
void get_agent_services(PlatformCall& call);
void get_agent_service(PlatformCall& call);
void get_agent_checks(PlatformCall& call);
// prometheus_targets.cc
void get_prometheus_targets(PlatformCall& call);
// spring_config.cc
void get_spring_config(PlatformCall& call);

}  // namespace sluice::broker
