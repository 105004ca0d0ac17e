#include "broker/core/console/figures.h"

#include <algorithm>

#include "broker/core/transactions/held_back.h"

namespace sluice::broker {
namespace {

/// Retention deletes whole segments, so a shorter mean of the growth would jump.
constexpr Millis kLongestMean = std::chrono::hours(6);
constexpr std::int64_t kEndIsKnownAfterMs = 1'000;

template <class Item>
const Item* find_sorted(const std::vector<Item>& items, std::string Item::* key, std::string_view wanted) {
  const auto found =
      std::ranges::lower_bound(items, wanted, {}, [key](const Item& item) { return std::string_view(item.*key); });
  return found != items.end() && (*found).*key == wanted ? &*found : nullptr;
}

double increase(std::uint64_t earlier, std::uint64_t later) {
  return later > earlier ? static_cast<double>(later - earlier) : 0;
}

/// The records and bytes that a topic has got between two times.
std::pair<double, double> added_between(const TopicFigures& then, const TopicFigures& now, double seconds) {
  const double offsets = increase(then.ends, now.ends);
  if (then.counters == now.counters || then.partitions == 0) {
    // Offsets also move without records: a restored topic may begin anywhere, and a memory topic skips some at a start.
    const double bytes = increase(then.appended_bytes, now.appended_bytes);
    return {std::min(offsets, bytes), bytes};
  }
  // The counters of two replicas can't be compared, so the records count with their mean size.
  const double records = now.memory ? std::min(offsets, then.records_a_second * seconds) : offsets;
  if (then.records_a_second > 0) return {records, records * then.bytes_a_second / then.records_a_second};
  return {records, records * static_cast<double>(now.bytes) / std::max(static_cast<double>(now.records), 1.0)};
}

}  // namespace

std::optional<std::uint64_t> PositionFigures::lag() const {
  if (position < 0 || end < 0) return std::nullopt;
  return static_cast<std::uint64_t>(std::max<std::int64_t>(end - uncommitted_tail - next(), 0));
}

bool PositionFigures::waits_for_transaction() const {
  return transaction &&
         is_held_back(next(), stable, end - uncommitted_tail, stuck && position >= 0 && transaction->stuck);
}

TransactionFigures TransactionFigures::seen_by(const Access& rights) const {
  return rights.allows(kToDescribeTransactions, id) ? *this : TransactionFigures{{}, {}, age_ms, stuck, held_back};
}

GroupFigures GroupFigures::seen_by(const Access& rights) const {
  GroupFigures seen = *this;
  seen.hidden_positions =
      std::erase_if(seen.positions, [&](const PositionFigures& one) { return !may_see_topic(rights, one.topic); });
  std::erase_if(seen.subscribed, [&](const std::string& name) { return !may_see_topic(rights, name); });
  std::erase_if(seen.facts.missing_topics, [&](const std::string& name) { return !may_see_topic(rights, name); });
  if (seen.facts.loss.records != 0 && !may_see_topic(rights, seen.facts.loss.topic)) seen.facts.loss = {};
  for (PositionFigures& one : seen.positions)
    if (one.transaction) one.transaction = std::make_shared<TransactionFigures>(one.transaction->seen_by(rights));
  return seen;
}

std::uint64_t GroupFigures::lag() const {
  std::uint64_t sum = 0;
  for (const PositionFigures& one : positions) sum += one.lag().value_or(0);
  return sum;
}

bool GroupFigures::has_known_lag() const {
  return !positions.empty() && std::ranges::all_of(positions, &PositionFigures::has_known_lag);
}

bool GroupFigures::has_all_ends() const {
  return std::ranges::all_of(positions, [](const PositionFigures& one) { return one.end >= 0; });
}

const TopicFigures* Figures::topic(std::string_view name) const {
  return find_sorted(topics, &TopicFigures::name, name);
}
const GroupFigures* Figures::group(std::string_view id) const { return find_sorted(groups, &GroupFigures::id, id); }
const QueueFigures* Figures::queue(std::string_view name) const {
  return find_sorted(queues, &QueueFigures::name, name);
}
const pb::NodeFigures* Figures::node(NodeId id) const {
  const auto found = std::ranges::find(nodes, id.value, &pb::NodeFigures::id);
  return found == nodes.end() ? nullptr : &*found;
}

void Figures::add_up() {
  for (TopicFigures& sum : topics)
    for (const PartitionFigures& one : partitions_of(sum)) {
      sum.known &= one.end >= 0;
      sum.has_rates = sum.known;
      if (one.end < 0) continue;
      sum.counters = sum.counters * 1'000'003 + one.counter;
      sum.records += static_cast<std::uint64_t>(one.end - one.start);
      sum.ends += static_cast<std::uint64_t>(one.end);
      sum.bytes += one.bytes;
      sum.has_gaps |= one.has_gaps;
      sum.appended_bytes += one.appended_bytes;
      sum.newest_ms = std::max(sum.newest_ms, one.newest_ms);
      if (const auto open = transactions.find(one.open_producer); open != transactions.end())
        open->second->held_back += static_cast<std::uint64_t>(sum.internal ? 0 : one.end - one.stable);
    }
  for (BucketFigures& bucket : buckets) bucket.bytes = bytes_of_bucket(*this, bucket.name);
  for (GroupFigures& reader : groups) {
    const TopicFigures* read = nullptr;
    for (PositionFigures& one : reader.positions) {
      if (read == nullptr || read->name != one.topic) {
        read = topic(one.topic);
        if (read == nullptr) continue;
        ++topics[static_cast<std::size_t>(read - topics.data())].groups;
      }
      if (one.partition < 0 || static_cast<std::uint32_t>(one.partition) >= read->partitions) continue;
      const PartitionFigures& range = partitions_of(*read)[static_cast<std::size_t>(one.partition)];
      one.start = range.start;
      one.aborted_before_start = range.aborted_before_start;
      one.end = range.end;
      has_all_causes &= range.end >= 0;
      one.uncommitted_tail = range.uncommitted_tail;
      one.stable = range.stable;
      if (const auto open = transactions.find(range.open_producer); open != transactions.end())
        one.transaction = open->second;
      // A member may have read and committed records since this node looked at the end.
      one.beyond_end = one.end >= 0 && one.position > one.end && !range.outdated &&
                       one.since_ms <= time_ms - (reader.members.empty() ? 0 : kEndIsKnownAfterMs);
    }
  }
}

void Figures::compare_with(const Figures& earlier) {
  const Millis passed = std::max(std::chrono::duration_cast<Millis>(taken - earlier.taken), Millis(1));
  const double seconds = std::chrono::duration<double>(passed).count();
  // A round that closely follows another sees no batch, or a whole one. So the earlier rate fills up a second.
  const double filled = std::max(1 - seconds, 0.0);
  const auto smoothed = [&](double added, double before) { return (added + before * filled) / (seconds + filled); };
  const TopicFigures empty;
  auto old = earlier.topics.begin();
  for (TopicFigures& one : topics) {
    while (old != earlier.topics.end() && old->id != one.id && old->name < one.name) ++old;
    const TopicFigures& then = old != earlier.topics.end() && old->id == one.id ? *old : empty;
    one.growth_a_second = then.growth_a_second;
    one.watched = then.watched;
    one.has_rates = one.known && then.known;
    if (!one.has_rates) continue;
    const auto [records, bytes] = added_between(then, one, seconds);
    one.records_a_second = smoothed(records, then.records_a_second);
    one.bytes_a_second = smoothed(bytes, then.bytes_a_second);
    one.watched = std::min(then.watched + passed, std::max(kLongestMean, passed));
    const double growth = (static_cast<double>(one.bytes) - static_cast<double>(then.bytes)) / seconds;
    one.growth_a_second +=
        (growth - then.growth_a_second) * seconds / std::chrono::duration<double>(one.watched).count();
  }
  for (QueueFigures& one : queues) {
    const QueueFigures* const before = earlier.queue(one.name);
    if (before == nullptr || before->id != one.id) continue;
    for (auto& [name, jobs] : one.topics) {
      const JobSums* const then = before->in_topic(name);
      if (then == nullptr || !then->is_whole() || !jobs.is_whole()) continue;
      jobs.done_a_second = smoothed(increase(then->done_total, jobs.done_total), then->done_a_second);
      jobs.failed_a_second = smoothed(increase(then->failed_total(), jobs.failed_total()), then->failed_a_second);
    }
  }
  fetched_a_second = smoothed(0, earlier.fetched_a_second);
  for (const pb::NodeFigures& one : nodes)
    if (const pb::NodeFigures* const then = earlier.node(NodeId(one.id())))
      fetched_a_second += smoothed(increase(then->fetched_bytes(), one.fetched_bytes()), 0);
}

std::optional<Millis> Totals::until_full() const {
  constexpr double kMostSeconds = 100 * 365 * 86'400.0;
  if (fullest == nullptr) return std::nullopt;
  const std::uint64_t free_bytes = fullest->disk_free_bytes();
  const auto room = static_cast<double>(free_bytes - std::min(free_bytes, fullest->min_free_bytes()));
  if (growth_a_second * kMostSeconds <= room) return std::nullopt;
  return Millis(static_cast<std::int64_t>(room / growth_a_second * 1000));
}

Totals totals_of(const Figures& figures) {
  Totals totals;
  for (const TopicFigures& topic : figures.topics) {
    if (topic.internal) continue;
    ++totals.topics;
    totals.has_gaps |= topic.has_gaps;
    totals.without_rates += topic.has_rates ? 0 : 1;
    totals.partitions += topic.partitions;
    totals.records_a_second += topic.records_a_second;
    totals.bytes_a_second += topic.bytes_a_second;
    if (topic.memory) continue;
    totals.growth_a_second += topic.growth_a_second * topic.share_of_fullest;
    if (topic.growth_a_second > (totals.fastest ? totals.fastest->growth_a_second : 0)) totals.fastest = &topic;
  }
  for (const pb::NodeFigures& node : figures.nodes) {
    totals.write_p99_us = std::max(totals.write_p99_us, node.write_p99_us());
    if (node.disk_total_bytes() != 0 &&
        (totals.fullest == nullptr || node.disk_free_bytes() < totals.fullest->disk_free_bytes()))
      totals.fullest = &node;
  }
  return totals;
}

}  // namespace sluice::broker
