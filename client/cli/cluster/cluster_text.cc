#include "client/cli/cluster/cluster_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "client/cli/base/moment.h"
#include "client/cli/base/output.h"
#include "client/cli/base/terminal.h"
#include "protocol/base/size_text.h"

namespace sluice::cli {
namespace {

using nlohmann::ordered_json;

/// The last figures of a node that is down are out of date.
const ClusterBalance::Usage* usage_of_member(const ClusterReport& status, const ClusterMember& member) {
  if (!status.balance || member.state == "down") return nullptr;
  const auto& nodes = status.balance->nodes;
  const auto found = std::ranges::find(nodes, member.id, &ClusterBalance::Usage::node);
  return found == nodes.end() ? nullptr : &*found;
}

/// The size of the replicas, and how full the whole disk is.
std::string disk_cell(const ClusterBalance::Usage& usage) {
  if (usage.disk_bytes == 0) return size_text(usage.replica_bytes);
  const std::uint64_t used = usage.disk_bytes - std::min(usage.free_bytes, usage.disk_bytes);
  return fmt::format("{} {:2} %", size_text(usage.replica_bytes), used * 100 / usage.disk_bytes);
}

std::string members_of_cluster_table(const ClusterReport& status, bool colour) {
  const bool is_wide = is_spread(status);
  std::vector<std::vector<std::string>> rows;
  for (const ClusterMember& member : status.members) {
    const std::string id = std::to_string(member.id), leads = std::to_string(member.leads);
    const std::string address = member.address.empty() ? "-" : visible(member.address);
    const std::string state = visible(member.state) + (member.drained ? ", drained" : "");
    const std::string in_sync = fmt::format("{}/{}", member.replicas_in_sync, member.replicas);
    const ClusterBalance::Usage* const usage = usage_of_member(status, member);
    if (is_wide)
      rows.push_back({id, address, member.zone.empty() ? "-" : visible(member.zone), state, in_sync, leads,
                      usage == nullptr ? "?" : disk_cell(*usage),
                      usage == nullptr ? "?" : size_text(usage->load_bytes_per_s) + "/s"});
    else
      rows.push_back({id, address, state, member.votes == 0 ? "standby" : "voter", in_sync, leads});
  }
  if (is_wide)
    return table({{"NODE", true},
                  {"ADDRESS"},
                  {"ZONE"},
                  {"STATE"},
                  {"IN SYNC", true},
                  {"LEADS", true},
                  {"DISK", true},
                  {"LOAD", true}},
                 std::move(rows), colour);
  return table({{"NODE", true}, {"ADDRESS"}, {"STATE"}, {"ROLE"}, {"IN SYNC", true}, {"LEADS", true}}, std::move(rows),
               colour);
}

/// A node that is behind in a whole cluster only receives a move.
std::string unwell_members_text(const ClusterReport& status) {
  constexpr std::size_t kMostBehind = 7;
  std::string text;
  std::size_t behind = 0;
  for (const ClusterMember& member : status.members) {
    const bool is_full = std::ranges::any_of(
        status.faults, [&](const ClusterFault& fault) { return fault.node == member.id && fault.code == "disk_full"; });
    if (member.replaced && member.state != "leaving")
      text += fmt::format(
          "Node {0} is down, and the others have all replicas; start it, or run `sluice node remove {0}`. ", member.id);
    else if (member.state != "up")
      text += fmt::format("Node {} is {}. ", member.id, visible(member.state));
    else if (!status.whole && !is_full && member.replicas_in_sync < member.replicas && ++behind <= kMostBehind)
      text +=
          fmt::format("Node {} is in sync in {} of {} groups. ", member.id, member.replicas_in_sync, member.replicas);
  }
  if (behind > kMostBehind) text += fmt::format("In all, {} nodes are behind. ", behind);
  if (text.empty() && !status.whole && status.faults.empty()) return "Some groups still wait for their voters. ";
  return text;
}

std::string cluster_document(const ordered_json& json) {
  return json.dump(2, ' ', false, ordered_json::error_handler_t::replace) + "\n";
}

}  // namespace

bool is_spread(const ClusterReport& status) {
  const auto has_zone = [](const ClusterMember& member) { return !member.zone.empty(); };
  return (status.balance || !status.balance_error.empty()) &&
         (status.members.size() > 3 || std::ranges::any_of(status.members, has_zone));
}

std::string safety_of(const ClusterReport& status) {
  std::string text;
  for (const ClusterFault& fault : status.faults) text += visible(fault.text) + " ";
  if (status.recovery.closed_groups > 0) return text + visible(status.recovery.text);
  if (!status.recovery.text.empty()) text += visible(status.recovery.text) + " ";
  std::vector<std::int32_t> missed;
  for (const ClusterMember& member : status.members)
    if (member.state == "down" || (member.state == "leaving" && member.replicas_in_sync == 0))
      missed.push_back(member.id);
  const std::string cure = status.groups_without_leader < status.groups
                               ? fmt::format("run `sluice cluster recover --lost {}`", fmt::join(missed, ","))
                               : "stop this one, and run `sluiced recover`";
  if (status.groups_without_leader > 0)
    return text + fmt::format(
                      "This node knows no leader for {} of {} groups. Their partitions are not served, unless other "
                      "nodes know one.{}",
                      status.groups_without_leader, status.groups,
                      missed.empty() ? "" : " If the missing nodes are gone for good, " + cure + ".");
  text += unwell_members_text(status);
  if (!status.faults.empty()) return text + "Stop no other node until that is over.";
  if (status.groups_without_failover == 0)
    return text + "Any one node may die." + (status.zones_text.empty() ? "" : " " + visible(status.zones_text));
  if (!status.whole) return text + "Stop no node until that is over.";
  if (status.members.size() == 1) return "This is a single node. `sluice cluster invite` lets others join.";
  return "There is a copy, but no failover. That needs a third node.";
}

std::string progress_of(const ClusterReport& status) {
  if (status.balance) return visible(status.balance->text);
  return fmt::format("Disks, loads and moves are unknown: {}.",
                     status.balance_error.empty() ? "this broker is too old" : visible(status.balance_error));
}

std::string obstacles_of(const ClusterReport& status) {
  if (!status.balance || status.balance->balanced) return {};
  const ClusterBalance& balance = *status.balance;
  for (const ClusterBalance::Move& move : balance.moves)
    if (move.state == "stuck" || move.state == "blocked")
      return fmt::format(" Group {}: {}", move.group, visible(move.blocked_by));
  return balance.notes.empty() || status.paused ? "" : " " + visible(balance.notes.front());
}

std::string upgrade_of(const ClusterReport& status) {
  if (status.downgrade_until_ms != 0)
    return fmt::format(
        "All nodes are upgraded. A downgrade is possible until {}; `sluice cluster upgrade --finish` ends that.\n",
        moment_text(status.downgrade_until_ms));
  std::string text;
  if (std::ranges::any_of(status.members, [&](const ClusterMember& member) { return member.level > status.level; }))
    for (const ClusterMember& member : status.members)
      if (member.level <= status.level) text += fmt::format("Node {} runs the older release.\n", member.id);
  return text;
}

std::string cluster_table(const ClusterReport& status, bool colour) {
  std::string text = members_of_cluster_table(status, colour) + "\n" + safety_of(status);
  if (is_spread(status) || status.paused) text += " " + progress_of(status) + obstacles_of(status);
  return text + "\n" + upgrade_of(status);
}

std::string cluster_json(const ClusterReport& status) {
  using Usage = ClusterBalance::Usage;
  ordered_json json{{"whole", status.whole},
                    {"groups", status.groups},
                    {"groups_without_leader", status.groups_without_leader},
                    {"groups_without_failover", status.groups_without_failover},
                    {"groups_without_zone_failover", nullptr},
                    {"level", status.level},
                    {"downgrade_until_ms", status.downgrade_until_ms},
                    {"balanced", nullptr},
                    {"paused", status.paused},
                    {"bytes_to_go", nullptr},
                    {"nodes", ordered_json::array()},
                    {"faults", ordered_json::array()}};
  if (const ClusterRecovery& recovery = status.recovery; !recovery.text.empty() || !recovery.results.empty())
    json["recovery"] = {{"closed_groups", recovery.closed_groups},
                        {"text", recovery.text},
                        {"needs_operator", recovery.needs_operator},
                        {"results", recovery.results}};
  if (!status.zones_text.empty()) json["groups_without_zone_failover"] = status.groups_without_zone_failover;
  if (status.balance) {
    json["balanced"] = status.balance->balanced;
    json["bytes_to_go"] = status.balance->bytes_to_go;
  }
  for (const ClusterFault& fault : status.faults)
    json["faults"].push_back({{"node", fault.node}, {"code", fault.code}, {"text", fault.text}});
  for (const ClusterMember& member : status.members) {
    const auto figure = [usage = usage_of_member(status, member)](std::uint64_t Usage::* field) {
      return usage == nullptr ? ordered_json() : ordered_json(usage->*field);
    };
    json["nodes"].push_back({{"id", member.id},
                             {"address", member.address},
                             {"state", member.state},
                             {"drained", member.drained},
                             {"leads", member.leads},
                             {"votes", member.votes},
                             {"in_sync", member.replicas_in_sync},
                             {"level", member.level},
                             {"zone", member.zone},
                             {"replicas", member.replicas},
                             {"replaced", member.replaced},
                             {"disk_bytes", figure(&Usage::disk_bytes)},
                             {"free_bytes", figure(&Usage::free_bytes)},
                             {"replica_bytes", figure(&Usage::replica_bytes)},
                             {"load_bytes_per_s", figure(&Usage::load_bytes_per_s)}});
  }
  return cluster_document(json);
}

std::string moves_table(const ClusterBalance& balance, bool colour) {
  const auto node = [](std::int32_t id) { return id == 0 ? "-" : std::to_string(id); };
  std::vector<std::vector<std::string>> rows;
  rows.reserve(balance.moves.size());
  for (const ClusterBalance::Move& move : balance.moves)
    rows.push_back({std::to_string(move.group), node(move.from), node(move.to), visible(move.reason),
                    visible(move.state), size_text(move.copied_bytes), size_text(move.bytes),
                    move.blocked_by.empty() ? "-" : visible(move.blocked_by)});
  std::string text = "No replica moves. ";
  if (!rows.empty())
    text = table({{"GROUP", true},
                  {"FROM", true},
                  {"TO", true},
                  {"REASON"},
                  {"STATE"},
                  {"COPIED", true},
                  {"SIZE", true},
                  {"BLOCKED BY"}},
                 std::move(rows), colour) +
           "\n";
  text += visible(balance.text) + "\n";
  for (const std::string& note : balance.notes) text += visible(note) + "\n";
  return text;
}

std::string moves_json(const ClusterBalance& balance, bool paused) {
  const auto node = [](std::int32_t id) { return id == 0 ? ordered_json() : ordered_json(id); };
  ordered_json json{
      {"moves", ordered_json::array()}, {"notes", balance.notes}, {"paused", paused}, {"balanced", balance.balanced}};
  for (const ClusterBalance::Move& move : balance.moves)
    json["moves"].push_back({{"group", move.group},
                             {"from", node(move.from)},
                             {"to", node(move.to)},
                             {"reason", move.reason},
                             {"state", move.state},
                             {"bytes", move.bytes},
                             {"copied_bytes", move.copied_bytes},
                             {"blocked_by", move.blocked_by}});
  return cluster_document(json);
}

}  // namespace sluice::cli
