#include "broker/core/console/backlog.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "broker/core/console/phrases.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostReportedBacklogs = 1'000;

Error backlog_lacks(std::uint64_t partitions) {
  return {Errc::not_ready, fmt::format("the backlog is unknown, because no leader has answered for {}; retry",
                                       phrase::count(partitions, "partition"))};
}

std::uint64_t offsets_between(std::int64_t from, std::int64_t to) {
  return to > from ? static_cast<std::uint64_t>(to - from) : 0;
}

}  // namespace

std::set<std::string> topics_read_by(const GroupFigures& group) {
  std::set<std::string> names(group.subscribed.begin(), group.subscribed.end());
  for (const PositionFigures& one : group.positions) names.insert(one.topic);
  return names;
}

GroupFigures with_all_partitions(const GroupFigures& group, const Figures& figures) {
  GroupFigures whole{.id = group.id, .state = group.state, .members = group.members, .facts = group.facts};
  auto known = group.positions.begin();
  for (const std::string& name : topics_read_by(group)) {
    const TopicFigures* const topic = figures.topic(name);
    if (topic == nullptr) continue;
    for (std::int32_t index = 0; const PartitionFigures& range : figures.partitions_of(*topic)) {
      const auto order = [&] { return std::tie(known->topic, known->partition) <=> std::tie(name, index); };
      while (known != group.positions.end() && order() < 0) ++known;
      PositionFigures& one = whole.positions.emplace_back(
          known != group.positions.end() && order() == 0 ? *known : PositionFigures{name, index});
      one.start = range.start;
      one.end = range.outdated ? -1 : range.end;
      one.uncommitted_tail = range.uncommitted_tail;
      one.stable = range.stable;
      ++index;
    }
  }
  return whole;
}

std::uint64_t records_to_read(const PositionFigures& position) {
  return position.at_last_gap ? 0 : offsets_between(position.next(), position.end - position.uncommitted_tail);
}

Result<native::pb::Backlog> backlog_of(const QueueFigures& queue) {
  const JobSums jobs = queue.seen_by(Access::of_administrator());
  if (!jobs.is_whole()) return fail(backlog_lacks(jobs.partitions - jobs.answered));
  native::pb::Backlog sum;
  sum.set_is_queue(true);
  sum.set_backlog(jobs.running + (queue.rules.paused ? 0 : jobs.ready));
  sum.set_partitions(jobs.partitions);
  sum.set_members(static_cast<std::uint32_t>(queue.workers));
  sum.set_uncommitted(jobs.unstable);
  sum.set_finished(jobs.partitions > 0 && jobs.unfinished() == jobs.dead && jobs.unstable == 0);
  sum.set_paused(queue.rules.paused);
  sum.set_ready(jobs.ready);
  sum.set_running(jobs.running);
  sum.set_waiting(jobs.waiting);
  sum.set_blocked(jobs.blocked);
  sum.set_dead(jobs.dead);
  sum.set_done(jobs.done_total);
  sum.set_next_due_in_ms(static_cast<std::uint64_t>(jobs.next_due_in_ms.value_or(0)));
  return sum;
}

Result<native::pb::Backlog> backlog_of(const GroupFigures& group) {
  if (const auto unknown = std::ranges::count(group.positions, -1, &PositionFigures::end); unknown > 0)
    return fail(backlog_lacks(static_cast<std::uint64_t>(unknown)));
  native::pb::Backlog sum;
  sum.set_rebalancing(!group.members.empty() && group.state != "Stable");
  if (sum.rebalancing() && group.positions.empty())
    return fail(Errc::not_ready, "the backlog is unknown, because the first members are still joining; retry");
  for (const PositionFigures& one : group.positions) {
    if (one.stable >= 0)
      sum.set_uncommitted(sum.uncommitted() + offsets_between(std::max(one.stable, one.next()), one.end));
    const std::uint64_t records = records_to_read(one);
    if (records == 0) continue;
    sum.set_lag(sum.lag() + records);
    sum.set_backlog(sum.backlog() + (one.stuck ? 1 : records));
    if (one.stuck) sum.set_stuck_partitions(sum.stuck_partitions() + 1);
    if (one.position < 0) sum.set_partitions_without_position(sum.partitions_without_position() + 1);
  }
  sum.set_partitions(static_cast<std::uint32_t>(group.positions.size()));
  sum.set_members(static_cast<std::uint32_t>(group.members.size()));
  sum.set_finished(sum.partitions() > 0 && sum.lag() == 0 && sum.uncommitted() == 0 && !sum.rebalancing());
  return sum;
}

std::vector<ReportedBacklog> reported_backlogs(const Figures& figures) {
  std::vector<ReportedBacklog> all;
  const auto add = [&](const std::string& name, const Result<native::pb::Backlog>& sum) {
    if (sum) all.push_back({name, sum->is_queue(), sum->backlog()});
  };
  for (const QueueFigures& queue : figures.queues)
    if (queue.is_reported_here) add(queue.name, backlog_of(queue));
  for (const GroupFigures& group : figures.groups)
    if (group.is_reported_here) add(group.id, backlog_of(with_all_partitions(group, figures)));
  std::ranges::sort(all, {},
                    [](const ReportedBacklog& one) { return std::pair(~one.backlog, std::string_view(one.name)); });
  all.resize(std::min(all.size(), kMostReportedBacklogs));
  return all;
}

}  // namespace sluice::broker
