// Consul's calls about the node and the cluster. Many clients make them before anything else.
#include <fmt/core.h>

#include "broker/http/platform/call.h"
#include "broker/net/address.h"

namespace sluice::broker {
namespace {

NodeInfo node_info(const PlatformCall& call, NodeId id) {
  const auto& nodes = call.broker.cluster(call.caller).nodes();
  const auto found = nodes.find(id);
  return found == nodes.end() ? NodeInfo{} : found->second;
}

/// Returns "" for a node that is not known, as Consul does without a leader.
std::string address_json(const NodeInfo& node) {
  return json_string(node.kafka_host.empty() ? "" : host_port_text(node.kafka_host, node.kafka_port));
}

void answer_read(PlatformCall& call, std::string json) {
  HttpReply reply = json_reply(std::move(json));
  reply.headers = index_headers(kEmptyRevision, call.views);
  call.done(std::move(reply));
}

}  // namespace

std::string PlatformCall::own_host() const { return node_info(*this, broker.self()).kafka_host; }

/// Clients take this name for that of their own host.
void get_agent_self(PlatformCall& call) {
  answer_read(call, fmt::format(R"({{"Config":{{"Datacenter":{},"NodeName":{}}},"Member":{{}}}})",
                                json_string(call.discovery.datacenter.name), json_string(call.callers_node())));
}

void get_leader(PlatformCall& call) {
  answer_read(call,
              address_json(node_info(call, call.broker.cluster(call.caller).leadership(kControllerGroup).leader)));
}

void get_peers(PlatformCall& call) {
  std::string peers;
  for (const auto& [id, node] : call.broker.cluster(call.caller).nodes())
    peers += (peers.empty() ? "" : ",") + address_json(node);
  answer_read(call, "[" + peers + "]");
}

void get_datacenters(PlatformCall& call) { answer_read(call, "[" + json_string(call.discovery.datacenter.name) + "]"); }

}  // namespace sluice::broker
