#include "broker/core/console/problems.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <set>

#include "broker/core/cluster/cluster_words.h"
#include "broker/core/console/group_problem.h"
#include "broker/core/console/node_problems.h"
#include "broker/core/console/phrases.h"
#include "broker/core/console/queue_problems.h"
#include "broker/core/console/transaction_problem.h"
#include "protocol/base/shell_word.h"
#include "protocol/base/size_text.h"

namespace sluice::broker {
namespace {

constexpr std::int64_t kMinuteMs = 60'000, kHourMs = 60 * kMinuteMs, kDayMs = 24 * kHourMs;
constexpr std::size_t kBriefProblems = 20, kMostProblems = 1'000, kMostTextBytes = 1'000;
constexpr std::uint64_t kSlowWriteUs = 1'000'000;

struct KnownProblem {
  std::string_view code, page;
  bool is_urgent = false;   ///< although it may be a warning
  bool of_cluster = false;  ///< all nodes report the same
};
constexpr std::array kKnownProblems = {
    KnownProblem{"nodes_down", "nodes", true, true},
    KnownProblem{"groups_without_leader", "nodes", true, true},
    KnownProblem{"all_replicas_damaged", "nodes", true, true},
    KnownProblem{"groups_without_space", "nodes", true, true},
    KnownProblem{"replicas_behind", "nodes", false, true},
    KnownProblem{"node_replaced", "nodes", false, true},
    KnownProblem{"zones_broken", "nodes", false, true},
    KnownProblem{"archive_behind", "nodes", false, true},
    KnownProblem{"archive_damaged", "nodes", false, true},
    KnownProblem{"archive_grows", "nodes", false, true},
    KnownProblem{"archive_not_restored", "nodes", false, true},
    KnownProblem{"archive_chunks_nearly_used_up", "nodes", false, true},
    KnownProblem{"zones_alike", "nodes", false, true},
    KnownProblem{"zones_unequal", "nodes", false, true},
    KnownProblem{"service_crash_loop", "services", false, true},
    KnownProblem{"service_without_instances", "services", true, true},
    KnownProblem{"split_without_instances", "services", true, true},
    KnownProblem{"policy_without_instances", "services", true, true},
    KnownProblem{"instances_outside_mesh", "services", false, true},
    KnownProblem{"instance_unreachable", "services", true, true},
    KnownProblem{"logs_refused", "services", false, true},
    KnownProblem{"mesh_off", "services", false, true},
    KnownProblem{"rollout_abandoned", "services", false, true},
    KnownProblem{"more_services", "services", false, true},
    KnownProblem{"instances_silent", "services", false, true},
    KnownProblem{"settings_refused", "services", false, true},
    KnownProblem{"partitions_nearly_used_up", "topics", false, true},
    KnownProblem{"telemetry_budget_used_up", "topics", false, true},
    KnownProblem{"issuer_unreachable", "access", false, true},
    KnownProblem{"user_partitions_used_up", "topics", false, true},
    KnownProblem{"user_storage_used_up", "topics", false, true},
    KnownProblem{"writes_slow", "nodes", true},
    KnownProblem{"disk_slow", "nodes", true},
    KnownProblem{"link_broken", "nodes", true, true},
    KnownProblem{"node_cloned", "nodes", true, true},
    KnownProblem{"disk_full", "topics"},
    KnownProblem{"disk_nearly_full", "topics"},
};

std::vector<Problem> told_by(const pb::NodeFigures& node) {
  using enum Problem::Severity;
  std::vector<Problem> problems;
  for (const pb::NodeFigures::Problem& told : node.problems()) {
    problems.push_back({told.code(),
                        told.is_error()    ? error
                        : told.is_notice() ? notice
                                           : warning,
                        told.text(),
                        told.advice(),
                        false,
                        {},
                        told.subject()});
    problems.back().is_planned = told.is_planned();
  }
  return problems;
}

bool lacks_leaders(const pb::NodeFigures& node) {
  return std::ranges::count(node.problems(), "groups_without_leader", &pb::NodeFigures::Problem::code) > 0;
}

struct ProblemList {
  using Severity = Problem::Severity;

  const Figures& figures;
  const Access& rights;
  std::size_t most_of_a_kind = kBriefProblems;
  std::vector<Problem> found = {};

  bool has(std::string_view code) const { return std::ranges::find(found, code, &Problem::code) != found.end(); }

  void of_node(NodeId id, std::vector<Problem> problems) {
    std::set<std::string> codes_of_others;
    for (const Problem& problem : found) codes_of_others.insert(problem.code);
    for (Problem& problem : problems) {
      const auto* const found_code = std::ranges::find(kKnownProblems, problem.code, &KnownProblem::code);
      const KnownProblem known = found_code == kKnownProblems.end() ? KnownProblem{{}, "nodes"} : *found_code;
      if (known.of_cluster && codes_of_others.contains(problem.code)) continue;
      problem.page = known.page;
      problem.is_urgent = problem.severity == Severity::error || known.is_urgent;
      problem.is_error_there = id != figures.self && !known.of_cluster && problem.severity == Severity::error;
      if (id != figures.self) problem.severity = std::min(problem.severity, Severity::warning);
      if (!known.of_cluster) problem.node = id;
      if (!known.of_cluster && figures.nodes.size() + figures.missing.size() > 1)
        problem.text = fmt::format("node {}: {}", id.value, problem.text);
      if (problem.code == "all_replicas_damaged" || problem.code == "partitions_stopped") name_damaged_topics(problem);
      if (problem.code == "disk_full" || problem.code == "disk_nearly_full") name_other_files(id, problem);
      found.push_back(std::move(problem));
    }
  }

  /// This node comes first, so it is the one that describes the problems of the cluster.
  void nodes(const std::vector<Problem>* own) {
    const bool is_silent = std::ranges::count(figures.missing, figures.self) > 0;
    if (own != nullptr)
      of_node(figures.self, *own);
    else if (const pb::NodeFigures* const self = figures.node(figures.self))
      of_node(figures.self, told_by(*self));
    else if (is_silent)
      of_node(figures.self, {stuck_shard()});
    for (const pb::NodeFigures& node : figures.nodes) {
      if (NodeId(node.id()) != figures.self) of_node(NodeId(node.id()), told_by(node));
      writes(node);
    }
    // Some nodes notice later than others that a node is down.
    if (has("nodes_down"))
      std::erase_if(found,
                    [](const Problem& one) { return one.code == "replicas_behind" || one.code == "link_broken"; });
    // A node that hangs can't tell whether the others answer.
    if (!is_silent) silent_nodes();
  }

  void name_damaged_topics(Problem& problem) const {
    constexpr std::size_t kMostNamed = 5;
    std::set<std::string_view> names;
    for (const DamagedTopic& topic : figures.damaged)
      if ((problem.node ? topic.node == *problem.node : topic.lacks_sound_replica) && may_see_topic(rights, topic.name))
        names.insert(topic.name);
    if (names.empty()) return;
    const auto end = std::next(names.begin(), static_cast<std::ptrdiff_t>(std::min(names.size(), kMostNamed)));
    problem.text += fmt::format(". The damage is in the {} '{}'", names.size() == 1 ? "topic" : "topics",
                                fmt::join(names.begin(), end, "', '"));
    if (end != names.end()) problem.text += fmt::format(" and {} more", names.size() - kMostNamed);
  }

  void name_other_files(NodeId id, Problem& problem) const {
    const pb::NodeFigures* const node = figures.node(id);
    if (node == nullptr || !figures.has_all_groups || !figures.missing.empty() || !rights.administrator()) return;
    std::uint64_t bytes = 0;
    for (const TopicFigures& topic : figures.topics) bytes += topic.bytes;
    if (node->disk_free_bytes() + 10 * bytes >= node->disk_total_bytes()) return;
    problem.text += fmt::format(". All topics together hold only {}", size_text(bytes));
    problem.advice = "find out what else fills that disk. Then " + problem.advice;
  }

  void limit_services() {
    std::size_t count = 0;
    const auto is_surplus = [&](const Problem& one) {
      return one.page == "services" && !one.subject.empty() && ++count > most_of_a_kind;
    };
    if (std::erase_if(found, is_surplus) > 0 && !has("more_services")) found.push_back(more_services());
  }

  void writes(const pb::NodeFigures& node) {
    if (node.write_p99_us() < kSlowWriteUs) return;
    of_node(NodeId(node.id()),
            {{"writes_slow", Severity::warning,
              "durable writes take " + phrase::duration(static_cast<std::int64_t>(node.write_p99_us() / 1000)),
              "look at the disk, and at other programs that use it"}});
  }

  void silent_nodes() {
    if (figures.missing.empty() || has("nodes_down")) return;
    std::vector<std::int32_t> ids;
    ids.reserve(figures.missing.size());
    for (const NodeId id : figures.missing) {
      const auto explains = [&](const Problem& one) {
        return one.code == "node_replaced" && one.subject == std::to_string(id.value);
      };
      if (std::ranges::none_of(found, explains)) ids.push_back(id.value);
    }
    if (ids.empty()) return;
    found.push_back({"nodes_silent", Severity::warning,
                     fmt::format("these nodes don't answer: {}", fmt::join(ids, ", ")),
                     "look at their logs; stop no other node meanwhile", true, "nodes"});
  }

  /// A move that makes progress is no problem.
  void moves(const BalanceReport& balance) {
    const auto add = [&](std::string_view state, const char* code, std::string_view what, const char* advice) {
      const auto first = std::ranges::find(balance.moves, state, move_state_name);
      if (first == balance.moves.end()) return;
      const auto count = static_cast<std::uint64_t>(std::ranges::count(balance.moves, state, move_state_name));
      std::string text = fmt::format("{} {} {}", phrase::count(count, "move"), count == 1 ? "has" : "have", what);
      if (!first->blocked_by.empty())
        text += fmt::format(". Raft group {}: {}", first->group.value, phrase::clause(first->blocked_by));
      found.push_back({code, Severity::warning, std::move(text), advice, false, "nodes"});
    };
    add("blocked", "moves_blocked", "no place",
        "add a node, or make room on the disks; `sluice cluster moves` says what is missing");
    add("stuck", "moves_stuck", "stopped making progress",
        "`sluice cluster moves` names the nodes; look at their logs and disks, and at the network between them");
  }

  void disk() {
    const Totals totals = totals_of(figures);
    const auto left = totals.until_full();
    // A burst of some minutes says nothing about the next days.
    if (!left || left->count() > 7 * kDayMs || totals.fastest == nullptr ||
        totals.fastest->watched.count() < 10 * kMinuteMs)
      return;
    std::string text = fmt::format("the disk is full in {} at this rate", phrase::duration(left->count()));
    if (may_see_topic(rights, totals.fastest->name))
      text += fmt::format(". Topic {} grows fastest: {} a day", totals.fastest->name,
                          size_text(static_cast<std::uint64_t>(totals.fastest->growth_a_second * 86'400)));
    found.push_back({"disk_fills", Severity::notice, std::move(text),
                     "lower the retention of large topics, or make the disk larger", false, "topics"});
  }

  /// Returns the first visible topic with this mark, and `topic NAME has` or `topic NAME and 2 more have`.
  std::optional<std::pair<std::string, std::string>> topics_that(bool TopicFigures::* mark) const {
    const auto has_mark = [&](const TopicFigures& one) { return one.*mark && may_see_topic(rights, one.name); };
    const auto first = std::ranges::find_if(figures.topics, has_mark);
    if (first == figures.topics.end()) return std::nullopt;
    const auto more = std::count_if(first + 1, figures.topics.end(), has_mark);
    return std::pair(first->name, fmt::format("topic {} {}", first->name,
                                              more == 0 ? "has" : fmt::format("and {} more have", more)));
  }

  void telemetry() {
    if (const auto topics = topics_that(&TopicFigures::lacks_size))
      found.push_back({"telemetry_without_size", Severity::notice,
                       topics->second + " no size, so telemetry can fill the disk",
                       fmt::format("`sluice topic alter {} --set retention.bytes=share --set cleanup.policy=delete` "
                                   "bounds it, and deletes the records beyond its share",
                                   topics->first),
                       false, "topics"});
  }

  void restores() {
    if (const auto topics = topics_that(&TopicFigures::is_half_restored))
      found.push_back({"restore_unfinished", Severity::notice,
                       topics->second + " the settings of an unfinished restore, so records may be missing",
                       "if no `sluice restore` is running, run it again with --skip-existing; it names the topics that "
                       "you must delete first",
                       false, "topics"});
  }

  void access() {
    if (!figures.requires_login && std::ranges::any_of(figures.nodes, &pb::NodeFigures::on_network))
      found.push_back({"open_on_network", Severity::notice, "other machines can connect, and need no login",
                       "give the clients secrets, and then run `sluice auth require login`", false, "access"});
    std::set<std::string_view> denied;
    for (const pb::NodeFigures& node : figures.nodes)
      for (const pb::NodeFigures::Denial& denial : node.denials())
        if (denial.last_ms() > figures.time_ms - 10 * kMinuteMs) denied.insert(denial.principal());
    if (!denied.empty())
      found.push_back({"clients_denied", Severity::notice,
                       fmt::format("{}{} lacked a right within the last 10 minutes", *denied.begin(),
                                   denied.size() > 1 ? fmt::format(" and {} more", denied.size() - 1) : ""),
                       "`sluice auth status` lists each denial with the command that permits it", false, "access"});
    for (const auto& [user, ends_ms] : figures.ending_secrets)
      if (ends_ms <= figures.time_ms + 14 * kDayMs && !has("secret_expires"))
        found.push_back(
            {"secret_expires", Severity::notice,
             fmt::format("a replaced secret of {} ends in {}", user, phrase::duration(ends_ms - figures.time_ms)),
             fmt::format("give all its clients the new one; `sluice auth user show {}` lists the secrets",
                         shell_word(user)),
             false, "access", user});
  }

  void queues() {
    for (Problem& problem : found)
      if (problem.code == "disk_full" || problem.code == "disk_nearly_full")
        name_queue_on_disk(figures, rights, problem);
    for (Problem& problem : problems_of_queues(figures, rights, most_of_a_kind)) found.push_back(std::move(problem));
  }

  void group(const GroupFigures& group) {
    if (auto problem = problem_of_group(group, figures.time_ms)) found.push_back(std::move(*problem));
    if (auto loss = loss_of_group(group, figures)) found.push_back(std::move(*loss));
  }

  /// Warnings come first, then the groups with members, and then those with the largest lag.
  void groups() {
    std::vector<std::tuple<bool, std::uint64_t, const GroupFigures*>> behind;
    for (const GroupFigures& one : figures.groups)
      if (may_see_group(rights, one.id)) behind.emplace_back(!one.members.empty(), one.lag(), &one);
    std::ranges::sort(behind, std::greater());
    ProblemList all{figures, rights};
    for (const auto& [has_members, lag, one] : behind)
      rights.administrator() ? all.group(*one) : all.group(one->seen_by(rights));
    const std::size_t most = found.size() + most_of_a_kind;
    for (const Severity severity : {Severity::warning, Severity::notice})
      for (const Problem& problem : all.found)
        if (problem.severity == severity && found.size() <= most) found.push_back(problem);
    if (found.size() > most)
      found.back() = {
          "more_groups",
          Severity::notice,
          fmt::format("more than {} consumer groups have a problem, and the others are left out", most_of_a_kind),
          "`sluice group list` shows the members and the lag of all groups",
          false,
          "groups"};
  }
};

}  // namespace

std::vector<Problem> problems_of(const Figures& figures, const Access& rights, const std::vector<Problem>* own,
                                 ProblemScope scope) {
  ProblemList list{figures, rights, scope == ProblemScope::brief ? kBriefProblems : kMostProblems};
  if (may_see_cluster(rights)) {
    list.nodes(own);
    list.limit_services();
    if (figures.balance) list.moves(*figures.balance);
    list.disk();
    list.telemetry();
    list.restores();
    list.access();
  } else if (!figures.has_all_groups || std::ranges::any_of(figures.nodes, lacks_leaders)) {
    list.found.push_back({"not_served", Problem::Severity::error,
                          "some topics or groups are not served, so figures are missing", "tell an administrator", true,
                          "groups"});
  }
  if (auto problem = problem_of_transactions(figures, rights)) list.found.push_back(std::move(*problem));
  list.groups();
  list.queues();
  for (Problem& problem : problems_of_broken_buckets(figures, rights, list.most_of_a_kind))
    list.found.push_back(std::move(problem));
  for (Problem& problem : problems_of_buckets(figures.buckets, rights, list.most_of_a_kind))
    list.found.push_back(std::move(problem));
  const auto gravity = [](const Problem& one) { return std::tuple(one.severity, one.is_error_there, one.is_urgent); };
  std::vector<Problem> sorted;
  for (Problem& problem : list.found) {
    problem.text = phrase::shortened(problem.text, kMostTextBytes);
    const auto milder = std::ranges::upper_bound(sorted, gravity(problem), std::greater(), gravity);
    sorted.insert(milder, std::move(problem));
  }
  if (sorted.size() > kMostProblems) {
    sorted.resize(kMostProblems);
    sorted.back() = {
        "more_problems",
        Problem::Severity::notice,
        fmt::format("there are more than {} problems, and the mildest are left out", phrase::number(kMostProblems)),
        "solve the others first; `sluice group mute` hides the problems of a consumer group",
        false,
        "groups"};
  }
  return sorted;
}

ProblemGaps gaps_of(const Figures& figures, const std::vector<Problem>& problems) {
  ProblemGaps gaps{!figures.has_all_groups || !figures.has_all_causes, figures.missing};
  for (const QueueFigures& queue : figures.queues)
    for (const auto& [topic, jobs] : queue.topics) gaps.is_partial |= !jobs.is_whole();
  for (const BucketFigures& bucket : figures.buckets) gaps.is_partial |= !bucket.bytes;
  for (const Problem& problem : problems) {
    gaps.is_partial |= problem.code.starts_with("more_") || problem.code == "groups_without_leader";
    // A node with a stuck shard knows neither its disk nor the services.
    if (problem.code != "shard_stuck" || !problem.node) continue;
    gaps.is_partial |= problem.node == figures.self;
    if (std::ranges::count(gaps.nodes, *problem.node) == 0) gaps.nodes.push_back(*problem.node);
  }
  return gaps;
}

StopVerdict may_stop(const ClusterView& view, NodeId self, NodeId node) {
  if (view.is_down(node)) return {true, "It is down already."};
  if (view.node_rows().size() < 2)
    return {false, "It is the only node. Clients wait until it runs again; no acknowledged record is lost."};
  std::set<std::int32_t> lacking;
  bool is_only_voter = false;
  for (const auto& [group, leadership] : view.groups()) {
    if (is_newly_founded(view, group)) continue;
    if (!leadership.ready || view.is_down(leadership.leader))
      return {false, "Some partitions have no leader. Start the nodes that are down first."};
    const GroupReplicas replicas = view.replicas(group, self);
    if (!std::ranges::binary_search(replicas.voters, node)) continue;
    std::vector<NodeId> sound = sound_voters(view, group, replicas);
    if (outlives(view, sound, replicas.voters.size(), [node](NodeId other) { return other == node; })) continue;
    std::erase(sound, node);
    if (2 * sound.size() > replicas.voters.size())
      return {false, "The link between the other nodes is broken. Repair it first."};
    is_only_voter |= replicas.voters.size() < kMostVoters;
    for (const NodeId other : replicas.voters)
      if (other != node && !std::ranges::binary_search(sound, other)) lacking.insert(other.value);
  }
  if (!lacking.empty())
    return {false, fmt::format("Node {} is down or not in sync, so partitions would lose their majority. `sluice "
                               "cluster status --wait` waits for it.",
                               fmt::join(lacking, " and "))};
  if (is_only_voter) return {false, "No other node can take over yet. A failover needs three nodes with their copies."};
  if (view.member_count() > kMostVoters) return {true, "Each of its groups keeps a majority that is in sync."};
  return {true, "The other nodes are in sync, and keep a majority. A stop hands the leaders over."};
}

}  // namespace sluice::broker
