#include "broker/service/recovery/restarter.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "broker/core/cluster/cluster_words.h"
#include "broker/service/archive/archive_rows.h"
#include "broker/shard/shard.h"
#include "protocol/base/log.h"
#include "protocol/base/size_text.h"
#include "protocol/base/utf8.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostRecoveryResults = 100;

std::map<RaftGroupId, GroupRow> closed_rows(const ClusterView& view) {
  std::map<RaftGroupId, GroupRow> rows = view.group_rows();
  std::erase_if(rows, [](const auto& row) { return !row.second.is_closed(); });
  return rows;
}

bool all_follow(const MemberPoll& poll, RaftGroupId group, const GroupRow& row) {
  return std::ranges::all_of(poll.groups.at(group),
                             [&](const auto& one) { return one.second.row_revision() == row.revision; });
}

}  // namespace

void Restarter::step() {
  if (std::exchange(closed_, closed_rows(context_.view)) != closed_rows(context_.view)) question_.Clear();
  if (closed_.empty()) return end_restarts();
  poll_members(context_, question_, {}, life_.guard([this](const MemberPoll& poll) { take(poll); }));
}

/// A row keeps its part until the group has its voters, and the cluster's own series has a point.
void Restarter::end_restarts() {
  const pb::ArchiveRow archive = archive_row(context_);
  const bool awaits_point = !context_.options.archive.url.empty() && !archive.has_exact() && !archive.has_mixed();
  for (auto [group, row] : context_.view.group_rows())
    if (row.restart && (row.restart->part.empty() || !awaits_point) && context_.view.leadership(group).ready &&
        context_.view.leadership(group).term >= row.restart->term &&
        context_.view.replicas(group, context_.options.node).voters.size() >= kMostVoters) {
      row.restart.reset();
      change(group, row);
    }
  write();
}

void Restarter::take(const MemberPoll& poll) {
  recovery_ = recovery_row(context_);
  for (const auto& [node, answer] : poll.nodes)
    for (const std::string& result : answer.results())
      if (const std::string text = to_utf8(result.substr(0, 1'000));
          results_.size() <= kMostRecoveryResults && std::ranges::count(results_, text) == 0)
        results_.push_back(text);
  if (closed_ != closed_rows(context_.view)) return write();
  for (const std::string& result : results_)
    if (const auto count = static_cast<std::size_t>(recovery_.results().size());
        count <= kMostRecoveryResults && std::ranges::count(recovery_.results(), result) == 0)
      recovery_.add_results(count < kMostRecoveryResults ? result : "The logs of the nodes have more.");

  recovery_.clear_damage();
  for (const auto& [node, answer] : poll.nodes)
    for (const std::string& loss : answer.damage())
      if (std::cmp_less(recovery_.damage().size(), kMostRecoveryResults))
        recovery_.add_damage(to_utf8(loss.substr(0, 1'000)));
  recovery_.set_needs_operator(false);
  std::string progress = await_nodes(poll);
  if (progress.empty()) progress = give_sources(poll);
  if (progress.empty()) progress = await_sources(poll);
  if (!progress.empty()) question_.Clear();
  if (progress.empty()) progress = mend(poll);
  recovery_.set_progress(to_utf8(progress));

  // A long copy tells its progress less often, because the table keeps each write.
  const SteadyTime now = context_.clock.steady();
  if (std::string value = recovery_.SerializeAsString();
      !writes_.empty() || (now >= tells_from_ && value != context_.view.recovery_row())) {
    const TableRow* const stored = context_.shard->replica(kControllerGroup)->table(kClusterTable)->find(kRecoveryKey);
    writes_.push_back({std::string(kRecoveryKey), std::move(value), stored == nullptr ? 0 : stored->revision});
    tells_from_ = now + Millis(200) * std::min(++told_, 50U);
  }
  write();
}

std::string Restarter::await_nodes(const MemberPoll& poll) {
  const std::size_t wanted = recovery_.wanted_nodes();
  if (!poll.silent.empty())
    return fmt::format(
        "The recovery waits for node {0}. If it is gone for good, run `sluice cluster recover --lost {0}`.",
        poll.silent.front().value);
  if (poll.nodes.size() < wanted)
    return fmt::format(
        "The restore waits until {} nodes have joined, and has {}. The others must begin with empty directories, and "
        "not with restores of their own. For fewer nodes, empty all, and restore with a lower --nodes.",
        wanted, poll.nodes.size());
  if (context_.view.replicas(kControllerGroup, context_.options.node).voters.size() < kMostVoters &&
      wanted >= kMostVoters)
    return "The restore waits until the controller has its voters.";
  recovery_.set_wanted_nodes(0);
  return {};
}

std::string Restarter::give_sources(const MemberPoll& poll) {
  std::vector<PlannedRestart> open;
  for (const auto& [group, row] : closed_) {
    if (row.restart->source != NodeId()) continue;
    if (!all_follow(poll, group, row)) return "The nodes close their replicas.";
    open.push_back({group, *row.restart});
  }
  std::string progress = open.empty() ? "" : "The groups get their sources.";
  for (const auto& [group, restart, last_ms] : choose_sources(context_, poll, open)) {
    const bool is_accepted =
        std::ranges::count(recovery_.accepted(), group.value) > 0 || topics_text(context_.view, group).empty();
    if (restart.source == NodeId()) {
      progress = fmt::format("No node has room for the {} of group {}. Free some space, or let another node join.",
                             size_text(part_of(restart).size_bytes()), group.value);
    } else if (restart.from == GroupRestart::From::nothing && !is_accepted) {
      progress = fmt::format("Group {0} has no copy. `sluice cluster recover --accept-lost {0}` gives its records up.",
                             group.value);
    } else {
      log_warn("group {} begins again on node {}, in term {}", group.value, restart.source.value, restart.term.value);
      change(group, {.members = {restart.source},
                     .preferred = restart.source,
                     .revision = closed_.at(group).revision,
                     .restart = restart});
      continue;
    }
    recovery_.set_needs_operator(true);
  }
  return progress;
}

std::string Restarter::await_sources(const MemberPoll& poll) {
  std::uint64_t done_bytes = 0, total_bytes = 0;
  std::size_t ready = 0;
  std::string obstacle;
  bool lacks_room = false, has_older_replicas = false;
  std::vector<std::uint32_t> damaged;
  for (const auto& [group, row] : closed_) {
    const NodeId source = row.restart->source;
    const auto found = poll.groups.at(group).find(source);
    if (found == poll.groups.at(group).end())
      return fmt::format("Node {0} was removed. `sluice cluster recover --lost {0}` gives its groups other sources.",
                         source.value);
    const pb::RecoveryAnswer::Group& state = found->second;
    const std::uint64_t bytes = row.restart->from == GroupRestart::From::part ? part_of(*row.restart).size_bytes() : 0;
    total_bytes += bytes;
    done_bytes += state.leads() ? bytes : std::min(bytes, state.done_bytes());
    ready += state.leads() && all_follow(poll, group, row) ? 1 : 0;
    if (!state.obstacle().empty())
      obstacle = fmt::format(" Node {} can't go on with group {}: {}.", source.value, group.value, state.obstacle());
    lacks_room |= !state.leads() && !state.obstacle().empty() && context_.view.faults(source).disk_full;
    if (state.is_damaged() && std::ranges::count(recovery_.accepted(), group.value) == 0) {
      damaged.push_back(group.value);
      has_older_replicas |= state.has_replica();
    }
  }
  if (ready == closed_.size()) return {};
  recovery_.set_needs_operator(lacks_room || !damaged.empty());
  if (!damaged.empty())
    obstacle += fmt::format(
        " The archive is damaged. Put its objects back, or give their records up with `sluice cluster recover "
        "--accept-lost {}`.{}",
        fmt::join(damaged, ","), has_older_replicas ? " A group with an older replica then goes on from that." : "");
  return fmt::format("{} of {} closed groups have begun again.{}{}", ready, closed_.size(),
                     total_bytes == 0 ? ""
                                      : fmt::format(" {} of {} have come from the archive.", size_text(done_bytes),
                                                    size_text(total_bytes)),
                     obstacle);
}

std::string Restarter::mend(const MemberPoll& poll) {
  for (const auto& [group, states] : poll.groups)
    if (question_.pass() != 0 && std::ranges::none_of(states, [](const auto& one) { return one.second.is_mended(); }))
      return poll.is_led(group) ? "The groups are being mended."
                                : fmt::format("The mending waits for a leader of group {}.", group.value);
  if (static_cast<MendingPass>(question_.pass()) != MendingPass::positions) {
    question_.set_pass(question_.pass() + 1);
    question_.clear_partitions();
    for (const auto& [node, answer] : poll.nodes)
      for (const auto& partition : answer.partitions()) *question_.add_partitions() = partition;
    return "The groups are being mended.";
  }
  for (auto [group, row] : closed_) {
    row.restart->is_closed = false;
    change(group, row);
  }
  recovery_.set_opened_ms(context_.cluster_time().count());
  results_.clear();
  return {};
}

void Restarter::change(RaftGroupId group, const GroupRow& row) {
  writes_.push_back({group_row_key(group), encode_group_row(row), row.revision});
}

void Restarter::write() {
  if (writes_.empty()) return next_step_.set(Millis(question_.pass() != 0 ? 20 : 100 + 10 * std::min(told_, 90U)));
  context_.shard->replica(kControllerGroup)
      ->submit(WriteTableCommand{std::string(kClusterTable), std::exchange(writes_, {})},
               life_.guard([this](const Result<std::uint64_t>&) { next_step_.set(Millis(20)); }));
}

}  // namespace sluice::broker
