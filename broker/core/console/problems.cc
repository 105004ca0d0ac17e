#include "broker/core/console/problems.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "broker/core/console/lag_cause.h"
#include "broker/core/console/phrases.h"
#include "protocol/base/shell_word.h"

namespace sluice::broker {
namespace {

constexpr std::int64_t kMinuteMs = 60'000, kHourMs = 60 * kMinuteMs, kDayMs = 24 * kHourMs;
constexpr std::size_t kMostGroupProblems = 20;
constexpr std::uint64_t kSlowWriteUs = 1'000'000;

struct KnownProblem {
  std::string_view code, page;
  bool is_problem = false;  ///< although `sluice status` calls it a warning
  bool of_cluster = false;  ///< all nodes report the same
};
constexpr std::array kKnownProblems = {
    KnownProblem{"nodes_down", "nodes", true, true},
    KnownProblem{"groups_without_leader", "nodes", true, true},
    KnownProblem{"replicas_behind", "nodes", false, true},
    KnownProblem{"service_without_instances", "services", true, true},
    KnownProblem{"instances_silent", "services", false, true},
    KnownProblem{"partitions_nearly_used_up", "topics", false, true},
    KnownProblem{"disk_full", "topics"},
    KnownProblem{"disk_nearly_full", "topics"},
};

/// The texts of `sluice status` begin in lower case, and have no full stop.
std::string as_sentence(std::string text) {
  if (!text.empty() && text.front() >= 'a' && text.front() <= 'z')
    text.front() = static_cast<char>(text.front() - 'a' + 'A');
  return text + ".";
}

bool lacks_leaders(const pb::NodeFigures& node) {
  return std::ranges::count(node.problems(), "groups_without_leader", &pb::NodeFigures::Problem::code) > 0;
}

struct ProblemList {
  const Figures& figures;
  std::vector<ShownProblem> found = {};

  bool has(std::string_view code) const { return std::ranges::find(found, code, &ShownProblem::code) != found.end(); }

  void node(const pb::NodeFigures& node) {
    const std::string where =
        figures.nodes.size() + figures.missing.size() > 1 ? fmt::format("node {}: ", node.id()) : "";
    for (const pb::NodeFigures::Problem& told : node.problems()) {
      const auto* const found_code = std::ranges::find(kKnownProblems, told.code(), &KnownProblem::code);
      const KnownProblem known = found_code == kKnownProblems.end() ? KnownProblem{{}, "nodes"} : *found_code;
      if (known.of_cluster && has(told.code())) continue;
      found.push_back({told.code(), told.is_error() || known.is_problem,
                       as_sentence((known.of_cluster ? "" : where) + told.text()), as_sentence(told.advice()),
                       known.page});
    }
    if (node.write_p99_us() >= kSlowWriteUs)
      found.push_back(
          {"writes_slow", true,
           as_sentence(fmt::format("{}durable writes take {}", where,
                                   phrase::duration(static_cast<std::int64_t>(node.write_p99_us() / 1000)))),
           "Look at the disk, and at other programs that use it.", "nodes"});
    // `sluice status` reports the last 7 days itself.
    if (node.certificate_left_ms() > 7 * kDayMs && node.certificate_left_ms() <= 14 * kDayMs)
      found.push_back({"certificate_expires", false,
                       as_sentence(fmt::format("{}the certificate expires in {}", where,
                                               phrase::duration(node.certificate_left_ms()))),
                       "Replace the files of tls.cert and tls.key. The broker reads them within 30 s.", "nodes"});
    if (node.on_network() && !figures.requires_login && !has("open_on_network"))
      found.push_back({"open_on_network", false, "Other machines can connect, and need no login.",
                       "Give the clients secrets, and then run `sluice auth require login`.", "access"});
  }

  void silent_nodes() {
    if (figures.missing.empty() || has("nodes_down")) return;
    std::vector<std::int32_t> ids;
    ids.reserve(figures.missing.size());
    for (const NodeId id : figures.missing) ids.push_back(id.value);
    found.push_back({"nodes_silent", true, fmt::format("These nodes don't answer: {}.", fmt::join(ids, ", ")),
                     "Look at their logs. Stop no other node meanwhile.", "nodes"});
  }

  void disk() {
    const Totals totals = totals_of(figures);
    const auto left = totals.until_full();
    // A burst of some minutes says nothing about the next days.
    if (!left || left->count() > 7 * kDayMs || totals.fastest == nullptr ||
        totals.fastest->watched.count() < 10 * kMinuteMs)
      return;
    found.push_back({"disk_fills", false,
                     fmt::format("The disk is full in {} at this rate. Topic {} grows fastest: {} a day.",
                                 phrase::duration(left->count()), totals.fastest->name,
                                 phrase::size(totals.fastest->growth_a_second * 86'400)),
                     "Lower the retention of large topics, or make the disk larger.", "topics"});
  }

  void access() {
    std::set<std::string_view> denied;
    for (const pb::NodeFigures& node : figures.nodes)
      for (const pb::NodeFigures::Denial& denial : node.denials())
        if (denial.last_ms() > figures.time_ms - 10 * kMinuteMs) denied.insert(denial.principal());
    if (!denied.empty())
      found.push_back({"clients_denied", false,
                       fmt::format("{}{} lacked a right within the last 10 minutes.", *denied.begin(),
                                   denied.size() > 1 ? fmt::format(" and {} more", denied.size() - 1) : ""),
                       "Each denial is listed with the command that permits it.", "access"});
    for (const auto& [user, ends_ms] : figures.ending_secrets)
      if (ends_ms <= figures.time_ms + 14 * kDayMs && !has("secret_expires"))
        found.push_back(
            {"secret_expires", false,
             fmt::format("A replaced secret of {} ends in {}.", user, phrase::duration(ends_ms - figures.time_ms)),
             fmt::format("Give all its clients the new one. `sluice auth list {}` shows the user.", shell_word(user)),
             "access", user});
  }

  void group(const GroupFigures& group) {
    const std::string lags = fmt::format("Group {} lags by {}.", group.id, phrase::count(group.lag(), "record"));
    const auto is_recent = [&](const PositionFigures& one) { return one.committed_ms > figures.time_ms - kHourMs; };
    const bool is_left = group.members.empty() && std::ranges::any_of(group.positions, is_recent);
    const bool has_stuck = std::ranges::any_of(group.positions, &PositionFigures::stuck);
    const bool grows = !group.members.empty() && group.growing_minutes >= 10;
    const auto cause =
        group.lag() > 0 && (is_left || has_stuck || grows) ? cause_of_lag(group, figures.time_ms) : std::nullopt;
    if (cause)
      found.push_back({is_left     ? "group_without_members"
                       : has_stuck ? "group_stuck"
                                   : "lag_grows",
                       is_left || has_stuck, lags + " " + cause->text, cause->advice, "group", group.id});
  }

  /// The groups with members come first, and then those with the largest lag.
  void groups(const Access& rights) {
    std::vector<std::tuple<bool, std::uint64_t, const GroupFigures*>> behind;
    for (const GroupFigures& one : figures.groups)
      if (const std::uint64_t lag = one.lag(); lag > 0 && may_see_group(rights, one.id))
        behind.emplace_back(!one.members.empty(), lag, &one);
    std::ranges::sort(behind, std::greater());
    const std::size_t most = found.size() + kMostGroupProblems;
    for (const auto& [has_members, lag, one] : behind)
      if (found.size() < most) rights.administrator() ? group(*one) : group(one->seen_by(rights));
  }
};

}  // namespace

std::vector<ShownProblem> problems_of(const Figures& figures, const Access& rights) {
  ProblemList list{figures};
  if (may_see_cluster(rights)) {
    for (const pb::NodeFigures& node : figures.nodes) list.node(node);
    list.silent_nodes();
    list.disk();
    list.access();
  } else if (!figures.has_all_groups || std::ranges::any_of(figures.nodes, lacks_leaders)) {
    list.found.push_back({"not_served", true, "Some topics or groups are not served, so figures are missing.",
                          "Tell an administrator.", "groups"});
  }
  list.groups(rights);
  std::vector<ShownProblem> sorted;
  for (const bool is_problem : {true, false})
    for (const ShownProblem& one : list.found)
      if (one.is_problem == is_problem) sorted.push_back(one);
  return sorted;
}

StopVerdict may_stop(const ClusterView& view, NodeId self, NodeId node) {
  if (view.is_down(node)) return {true, "It is down already."};
  if (view.node_rows().size() < 2)
    return {false, "It is the only node. Clients wait until it runs again; no acknowledged record is lost."};
  std::set<std::int32_t> lacking;
  bool is_only_voter = false;
  for (const auto& [group, leadership] : view.groups()) {
    if (!leadership.ready || view.is_down(leadership.leader))
      return {false, "Some partitions have no leader. Start the nodes that are down first."};
    const GroupReplicas replicas = view.replicas(group, self);
    if (!std::ranges::binary_search(replicas.voters, node)) continue;
    const auto is_sound = [&](NodeId other) {
      return other != node && !view.is_down(other) && std::ranges::binary_search(replicas.in_sync, other);
    };
    if (2 * std::ranges::count_if(replicas.voters, is_sound) > std::ssize(replicas.voters)) continue;
    is_only_voter |= replicas.voters.size() < kMostVoters;
    for (const NodeId other : replicas.voters)
      if (other != node && !is_sound(other)) lacking.insert(other.value);
  }
  if (!lacking.empty())
    return {false, fmt::format("Node {} is down or not in sync, so partitions would lose their majority. `sluice "
                               "cluster status --wait` waits for it.",
                               fmt::join(lacking, " and "))};
  if (is_only_voter) return {false, "No other node can take over yet. A failover needs three nodes with their copies."};
  return {true, "The other nodes are in sync, and keep a majority. A stop hands the leaders over."};
}

}  // namespace sluice::broker
