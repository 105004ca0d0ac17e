#include "broker/core/cluster/node_changes.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/core/cluster/levels.h"
#include "protocol/base/words.h"

namespace sluice::broker {

namespace {

/// The members that have finished joining.
std::vector<NodeInfo> joined_members(const NodeRows& rows) {
  std::vector<NodeInfo> members;
  for (const auto& [id, row] : rows)
    if (row.state == NodeState::member && !row.joining()) members.push_back(row);
  return members;
}

tl::unexpected<Error> no_member(NodeId node) {
  return fail(Errc::not_found,
              fmt::format("the cluster has no member {}; `sluice cluster status` lists the nodes", node.value));
}

}  // namespace

Result<std::vector<NodeInfo>> admit_node(const NodeRows& rows, NodeInfo node, const std::set<NodeId>& silent,
                                         std::uint32_t level) {
  node.id = rows.empty() ? NodeId(1) : rows.rbegin()->first.next();
  std::vector<NodeInfo> changed;
  std::size_t others = 0;
  for (const auto& [id, row] : rows) {
    if (row.state == NodeState::removed) continue;
    if (row.state == NodeState::member && row.joining() && row.instance == node.instance) {
      node.id = id;
    } else if (row.peer_host != node.peer_host || row.peer_port != node.peer_port) {
      ++others;
    } else if (!silent.contains(id)) {
      return fail(Errc::busy, fmt::format("node {} has the address {}:{}, and has not been silent for 10 seconds; each "
                                          "node needs a kafka.advertise of its own",
                                          id.value, row.peer_host, row.peer_port));
    } else {
      NodeInfo& replaced = changed.emplace_back(row);
      replaced.state = NodeState::leaving;
      replaced.peer_port = 0;
    }
  }
  if (level < kLevelOfGroupRows && others >= kMostFullCopies)
    return fail(Errc::limit_reached, fmt::format("a cluster below level {} has at most {} nodes; upgrade all of them, "
                                                 "and run `sluice cluster upgrade --finish`",
                                                 kLevelOfGroupRows, kMostFullCopies));
  if (others >= kMostNodes)
    return fail(Errc::limit_reached,
                fmt::format("a cluster has at most {} nodes; `sluice node remove` makes room", kMostNodes));
  changed.insert(changed.begin(), std::move(node));
  return changed;
}

Result<void> check_client_addresses(const NodeRows& up, const NodeInfo& node) {
  for (const auto& [id, other] : up) {
    const bool same_machine = other.peer_host == node.peer_host && other.peer_port == node.peer_port;
    if (other.state != NodeState::member || other.instance == node.instance || same_machine) continue;
    const auto taken = [owner = other.id](std::string_view protocol, const std::string& host, int port) {
      return fail(Errc::config, fmt::format("node {} has the address {}:{} for clients already. Clients must reach "
                                            "each node by itself, so give this one a {}.advertise of its own",
                                            owner.value, host, port, protocol));
    };
    if (node.kafka_port == other.kafka_port && same_word(node.kafka_host, other.kafka_host))
      return taken("kafka", node.kafka_host, node.kafka_port);
    if (node.native_port != 0 && node.native_port == other.native_port &&
        same_word(node.native_host, other.native_host))
      return taken("native", node.native_host, node.native_port);
  }
  return {};
}

Result<std::vector<NodeInfo>> drain_node(const NodeRows& rows, NodeId node, bool drained) {
  const auto found = rows.find(node);
  if (found == rows.end() || found->second.state != NodeState::member) return no_member(node);
  const std::vector<NodeInfo> members = joined_members(rows);
  if (drained && members.size() < kMostVoters)
    return fail(Errc::invalid_argument, "leaders move only in a cluster of three nodes; let more nodes join first");
  if (drained && std::ranges::all_of(members, [&](const NodeInfo& row) { return row.drained || row.id == node; }))
    return fail(Errc::invalid_argument, "all other nodes are drained; `sluice node drain N --end` ends that");
  NodeInfo row = found->second;
  row.drained = drained;
  return std::vector{std::move(row)};
}

Result<std::vector<NodeInfo>> remove_node(const NodeRows& rows, NodeId node, const std::set<NodeId>& down) {
  const auto found = rows.find(node);
  if (found == rows.end()) return no_member(node);
  NodeInfo row = found->second;
  if (row.state != NodeState::member) return std::vector<NodeInfo>();
  if (const std::size_t members = joined_members(rows).size();
      !row.joining() && (members == 1 || members == kMostVoters))
    return fail(Errc::invalid_argument,
                fmt::format("no other node can take the replicas of node {}; let another node join first. To return to "
                            "one node, stop all, and run `sluiced recover` on one",
                            node.value));
  for (const NodeInfo& other : joined_members(rows))
    if (down.contains(other.id) && !down.contains(node))
      return fail(Errc::invalid_argument,
                  fmt::format("node {} is down; start or remove that one first", other.id.value));
  row.state = NodeState::leaving;
  return std::vector{std::move(row)};
}

}  // namespace sluice::broker
