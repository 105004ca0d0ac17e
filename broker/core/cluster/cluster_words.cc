#include "broker/core/cluster/cluster_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "protocol/base/size_text.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

std::string time_to_go_text(Millis time) {
  using std::chrono::days, std::chrono::hours, std::chrono::minutes, std::chrono::round;
  if (time >= days(2)) return fmt::format("about {} days", round<days>(time).count());
  if (time >= hours(2)) return fmt::format("about {} hours", round<hours>(time).count());
  if (time >= minutes(2)) return fmt::format("about {} minutes", round<minutes>(time).count());
  return "less than 2 minutes";
}

std::string zone_failover_text(const ClusterHealth& health) {
  if (health.zones.size() == 1) return "All nodes are in one zone.";
  if (health.zones.size() == 2) return "Neither zone may die. That needs a third zone.";
  if (health.without_zone_failover == 0) return "Any one zone may die.";
  return fmt::format("{} of {} groups would not outlive the loss of some zone.", health.without_zone_failover,
                     health.groups);
}

}  // namespace

std::string unequal_zones_text(const ClusterHealth& health) {
  if (health.zones.size() < 2) return {};
  std::size_t nodes = 0;
  for (const auto& [zone, size] : health.zones) nodes += size;
  const auto largest = std::ranges::max_element(health.zones, {}, [](const auto& zone) { return zone.second; });
  const std::size_t thirds = health.zones.size() == 2 ? 2 : 1;
  if (largest->second * kMostVoters <= nodes * thirds) return {};
  return fmt::format("zone {} has {} of the {} nodes, but takes at most {} of the replicas", largest->first,
                     largest->second, nodes, thirds == 2 ? "two thirds" : "a third");
}

std::string alike_zones_text(const ClusterHealth& health) {
  std::map<std::string, std::string_view> spellings;
  for (const auto& [zone, size] : health.zones)
    if (const auto [first, is_new] = spellings.emplace(lower_cased(zone), zone); !is_new)
      return fmt::format("the names {} and {} differ only in case, but count as two zones", first->second, zone);
  return {};
}

std::string zones_text(const ClusterHealth& health) {
  if (health.zones.empty()) return {};
  if (const std::string alike = alike_zones_text(health); !alike.empty())
    return fmt::format("Check cluster.zone: {}.", alike);
  const std::string unequal = unequal_zones_text(health);
  return zone_failover_text(health) + (unequal.empty() ? "" : fmt::format(" The zones differ in size: {}.", unequal));
}

std::string balance_text(const BalanceReport& report) {
  if (report.balanced) return report.paused ? "Balancing is paused." : "The cluster is balanced.";
  if (report.moves.empty())
    return report.paused ? "Balancing is paused, and the cluster is not balanced." : "The cluster is not balanced yet.";
  const auto moves = [](std::ptrdiff_t count) { return fmt::format("{} move{}", count, count == 1 ? "" : "s"); };
  const auto stuck = std::ranges::count(report.moves, true, &BalanceReport::Move::stuck);
  const bool repairs = std::ranges::any_of(report.moves, [](const BalanceReport::Move& move) {
    return move.reason == MoveReason::removal || move.reason == MoveReason::dead_node;
  });
  const std::string_view pause = repairs ? " is paused, but repairs and removals go on" : " is paused";
  std::string text =
      fmt::format("Balancing{}: {} to go", report.paused ? pause : "",
                  report.bytes_to_go == 0 ? moves(std::ssize(report.moves)) : size_text(report.bytes_to_go));
  if (report.time_to_go && stuck == 0 && !report.paused) text += ", " + time_to_go_text(*report.time_to_go);
  if (stuck == 0) return text + ".";
  return text + fmt::format(". {} can't go on.", moves(stuck));
}

std::string_view move_reason_name(MoveReason reason) {
  switch (reason) {
    case MoveReason::growth: return "growth";
    case MoveReason::dead_node: return "dead_node";
    case MoveReason::removal: return "removal";
    case MoveReason::zone: return "zone";
    case MoveReason::bytes: return "bytes";
    case MoveReason::none: break;
  }
  return "other";
}

std::string_view move_state_name(const BalanceReport::Move& move) {
  if (move.stuck) return move.begun ? "stuck" : "blocked";
  return move.begun ? "moving" : "waiting";
}

std::string topics_text(const ClusterView& view, RaftGroupId group) {
  constexpr std::size_t kMostNamed = 20;
  std::string text;
  std::size_t count = 0;
  for (const bool internal : {false, true})
    for (const auto& [name, topic] : view.topics())
      if (topic.internal == internal && std::ranges::count(topic.partitions, group, &PartitionPlacement::group) > 0 &&
          ++count <= kMostNamed)
        text += (text.empty() ? "" : ", ") + name;
  return count > kMostNamed ? fmt::format("{} and {} more", text, count - kMostNamed) : text;
}

}  // namespace sluice::broker
