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
void get_services(PlatformCall& call);
// spring_config.cc
void get_spring_config(PlatformCall& call);

}  // namespace sluice::broker
