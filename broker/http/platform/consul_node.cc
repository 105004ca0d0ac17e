// Consul's calls about the node and the cluster. Many clients make them before anything else.
#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "broker/core/cluster/cluster_health.h"
#include "broker/core/registry/catalog_nodes.h"
#include "broker/http/platform/call.h"
#include "broker/http/platform/consul_shapes.h"
#include "protocol/base/version.h"
#include "protocol/base/words.h"
#include "protocol/transport/net/address.h"

namespace sluice::broker {
namespace {

/// Tools choose their calls by the version. So it is that of the Consul whose API this follows.
constexpr std::string_view kConsulVersion = "1.7.3";

NodeInfo node_info(const PlatformCall& call, NodeId id) {
  const auto& nodes = call.cluster().nodes();
  const auto found = nodes.find(id);
  return found == nodes.end() ? NodeInfo{} : found->second;
}

/// Returns "" for a node that is not known, as Consul does without a leader.
std::string address_json(const NodeInfo& node) {
  return json_string(node.kafka_host.empty() ? "" : host_port_text(node.kafka_host, node.kafka_port));
}

void answer_read(PlatformCall& call, std::string json, int status = 200) {
  HttpReply reply = json_reply(std::move(json));
  reply.status = status;
  reply.headers = index_headers(kEmptyRevision, call.views);
  call.done(std::move(reply));
}

/// A broker, as a server of Consul.
struct ConsulServer {
  NodeInfo node;
  std::string name, id;
  bool alive = true, leads = false, votes = true, healthy = true;
};

std::vector<ConsulServer> consul_servers(const PlatformCall& call) {
  const ClusterView& cluster = call.cluster();
  const GroupReplicas replicas = cluster.replicas(kControllerGroup, call.broker.self());
  std::vector<ConsulServer> servers;
  for (const auto& [id, node] : cluster.node_rows()) {
    if (node.state == NodeState::removed || node.joining()) continue;
    std::string host = lower_cased(node.kafka_host);
    if (std::ranges::find(servers, node_id(host), &ConsulServer::id) != servers.end())
      host += fmt::format("-{}", id.value);
    const bool is_named =
        !node.name.empty() && std::ranges::find(servers, node.name, &ConsulServer::name) == servers.end();
    servers.push_back({.node = node,
                       .name = is_named ? node.name : host,
                       .id = node_id(host),
                       .alive = !cluster.is_down(id),
                       .leads = cluster.leadership(kControllerGroup).leader == id,
                       .votes = replicas.voters.empty() || std::ranges::binary_search(replicas.voters, id),
                       .healthy = !cluster.is_down(id) && std::ranges::binary_search(replicas.in_sync, id)});
  }
  return servers;
}

template <class Show>
std::string servers_json(const PlatformCall& call, Show show) {
  std::string json;
  for (const ConsulServer& server : consul_servers(call)) json += (json.empty() ? "" : ",") + show(server);
  return "[" + json + "]";
}

std::string member_json(const ConsulServer& server, const std::string& datacenter, bool of_wan = false) {
  constexpr int kAlive = 1, kFailed = 4;
  return fmt::format(R"({{"Name":{0},"Addr":{1},"Port":{2},"Status":{3},"Tags":{{"role":"consul","dc":{4},"id":"{5}",)"
                     R"("port":"{2}","build":"{6}:sluice","vsn":"2","segment":""}}}})",
                     json_string(of_wan ? server.name + "." + datacenter : server.name),
                     json_string(server.node.kafka_host), server.node.kafka_port, server.alive ? kAlive : kFailed,
                     json_string(datacenter), server.id, kConsulVersion);
}

}  // namespace

std::string PlatformCall::own_host() const { return node_info(*this, broker.self()).kafka_host; }

/// Clients take NodeName for the name of their own host. The Member is the broker.
void get_agent_self(PlatformCall& call) {
  const std::string& datacenter = call.discovery.datacenter.name;
  const NodeId leader = call.cluster().leadership(kControllerGroup).leader;
  std::string member = "{}";
  for (const ConsulServer& server : consul_servers(call))
    if (server.node.id == call.broker.self()) member = member_json(server, datacenter);
  answer_read(call,
              fmt::format(R"({{"Config":{{"Datacenter":{},"NodeName":{},"NodeID":"{}","Server":true,"Version":"{}",)"
                          R"("Revision":"sluice-{}"}},"DebugConfig":{{}},"Coord":null,"Member":{},"Meta":{{}},)"
                          R"("Stats":{{"consul":{{"server":"true","leader":"{}","leader_addr":{}}}}}}})",
                          json_string(datacenter), json_string(shown_node_name(call.cluster(), call.callers_node())),
                          node_id(call.callers_node()), kConsulVersion, kVersion, member, leader == call.broker.self(),
                          address_json(node_info(call, leader))));
}

void get_members(PlatformCall& call) {
  const auto wan = flag_parameter(call.request, "wan");
  if (!wan) return call.done(http_error(wan.error()));
  answer_read(call, servers_json(call, [&](const ConsulServer& one) {
                return member_json(one, call.discovery.datacenter.name, wan->value_or(false));
              }));
}

void get_raft_configuration(PlatformCall& call) {
  const std::string servers = servers_json(call, [](const ConsulServer& one) {
    return fmt::format(R"({{"ID":"{}","Node":{},"Address":{},"Leader":{},"Voter":{}}})", one.id, json_string(one.name),
                       address_json(one.node), one.leads, one.votes);
  });
  answer_read(call, fmt::format(R"({{"Servers":{},"Index":0}})", servers));
}

void get_autopilot_health(PlatformCall& call) {
  bool healthy = call.views.has_leader();
  int voters = 0, healthy_voters = 0;
  const std::string servers = servers_json(call, [&](const ConsulServer& one) {
    healthy &= one.healthy;
    voters += one.votes ? 1 : 0;
    healthy_voters += one.votes && one.healthy ? 1 : 0;
    return fmt::format(R"({{"ID":"{}","Name":{},"Address":{},"SerfStatus":"{}","Leader":{},"Voter":{},"Healthy":{}}})",
                       one.id, json_string(one.name), address_json(one.node), one.alive ? "alive" : "failed", one.leads,
                       one.votes, one.healthy);
  });
  // Tools stop so many servers. The controller's five voters outlive two, but the groups of topics have only three.
  const int most_lost = call.cluster().member_count() <= kMostVoters ||
                                health_of(call.cluster(), call.broker.self()).without_failover == 0
                            ? 1
                            : 0;
  answer_read(call,
              fmt::format(R"({{"Healthy":{},"FailureTolerance":{},"Servers":{}}})", healthy,
                          std::clamp(healthy_voters - voters / 2 - 1, 0, most_lost), servers),
              healthy ? 200 : 429);
}

/// The broker measures no distances, so no node has coordinates.
void get_node_coordinates(PlatformCall& call) { answer_read(call, "[]"); }
void get_datacenter_coordinates(PlatformCall& call) {
  answer_read(call, fmt::format(R"([{{"Datacenter":{},"AreaID":"wan","Coordinates":[]}}])",
                                json_string(call.discovery.datacenter.name)));
}

void get_leader(PlatformCall& call) {
  answer_read(call, address_json(node_info(call, call.cluster().leadership(kControllerGroup).leader)));
}

/// Consul's peers are its voters. The nodes of a cluster that is too small to vote are all listed.
void get_peers(PlatformCall& call) {
  const std::vector<NodeId> voters = call.cluster().replicas(kControllerGroup, call.broker.self()).voters;
  std::string peers;
  for (const auto& [id, node] : call.cluster().nodes())
    if (voters.size() < kMostVoters || std::ranges::binary_search(voters, id))
      peers += (peers.empty() ? "" : ",") + address_json(node);
  answer_read(call, "[" + peers + "]");
}

void get_datacenters(PlatformCall& call) { answer_read(call, "[" + json_string(call.discovery.datacenter.name) + "]"); }

}  // namespace sluice::broker
