#include "broker/service/groups/group_lags.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "broker/group/replica.h"
#include "broker/shard/shard.h"

namespace sluice::broker {
namespace {

/// A group that has been without members for longer may have been given up on purpose.
constexpr std::int64_t kLeftMs = 3'600'000;

/// Merges two lists, and keeps the first `most` entries by `before`. Returns those that are dropped.
template <class Entry, class Before>
std::vector<Entry> merge(std::vector<Entry>& into, std::vector<Entry> more, std::size_t most, Before before) {
  std::ranges::move(more, std::back_inserter(into));
  std::ranges::sort(into, before);
  std::vector<Entry> dropped;
  if (into.size() <= most) return dropped;
  const auto end = into.begin() + static_cast<std::ptrdiff_t>(most);
  dropped.assign(std::make_move_iterator(end), std::make_move_iterator(into.end()));
  into.erase(end, into.end());
  return dropped;
}

}  // namespace

void GroupLags::add(GroupLags more) {
  if (more.error) error = std::move(more.error);
  other_records += more.other_records;
  // The names make the order the same each time.
  const auto larger = [](const auto& one, const auto& other) {
    return std::tie(other.records, one.group) < std::tie(one.records, other.group);
  };
  for (const TopicLag& dropped : merge(topics, std::move(more.topics), kMostTopics, larger))
    other_records += dropped.records;
  merge(unmoved, std::move(more.unmoved), kMostNamed, [](const auto& one, const auto& other) {
    return std::tie(one.since_ms, one.group, one.topic, one.partition) <
           std::tie(other.since_ms, other.group, other.topic, other.partition);
  });
  merge(left, std::move(more.left), kMostNamed, larger);
}

void collect_log_ranges(ServiceContext& context, UniqueFunction<void(std::shared_ptr<const LogRanges>)> done) {
  struct Call {
    std::shared_ptr<LogRanges> all = std::make_shared<LogRanges>();
    unsigned waiting = 0;
    UniqueFunction<void(std::shared_ptr<const LogRanges>)> done;
  };
  auto call = std::make_shared<Call>();
  call->waiting = context.shard_count;
  call->done = std::move(done);
  for (std::uint32_t shard = 0; shard < context.shard_count; ++shard)
    context.post(ShardId(shard), [call, asker = context.id](ServiceContext& there) {
      std::vector<std::pair<PartitionId, LogRange>> own;
      for (const auto& replica : there.shard->replicas())
        for (const auto& [id, partition] : replica->partitions())
          own.emplace_back(id, LogRange{partition->state.start_offset(), partition->state.end_offset()});
      there.post(asker, [call, own = std::move(own)](ServiceContext&) {
        call->all->insert(own.begin(), own.end());
        if (--call->waiting == 0) call->done(std::move(call->all));
      });
    });
}

void LagSum::add(const OffsetKey& key, const CommittedOffset& offset, const LogRange& range, std::size_t members) {
  if (key.group != group_) {
    end_group();
    group_ = key.group;
  }
  if (key.topic != topic_) {
    end_topic();
    topic_ = key.topic;
  }
  members_ = members;
  committed_ms_ = std::max(committed_ms_, offset.committed_ms);
  // The position may have moved since the end was read.
  const Offset position = std::max(offset.offset, range.start);
  if (position >= range.end) return;
  of_topic_ += static_cast<std::uint64_t>(range.end.value - position.value);
  if (offset.since_ms >= 0) unmoved_ms_ = std::max(unmoved_ms_, now_ms_ - offset.since_ms);
  if (members != 0 && offset.since_ms >= 0 && offset.since_ms <= now_ms_ - stuck_after_.count())
    lags_.unmoved.push_back({group_, topic_, key.partition, position, offset.since_ms});
}

void LagSum::end_topic() {
  if (!topic_.empty()) lags_.topics.push_back({group_, topic_, of_topic_, unmoved_ms_});
  of_group_ += std::exchange(of_topic_, 0);
  unmoved_ms_ = 0;
  topic_.clear();
}

void LagSum::end_group() {
  end_topic();
  if (of_group_ != 0 && members_ == 0 && committed_ms_ >= now_ms_ - kLeftMs) lags_.left.push_back({group_, of_group_});
  of_group_ = 0;
  committed_ms_ = 0;
}

GroupLags LagSum::take() {
  end_group();
  GroupLags bounded;
  bounded.add(std::move(lags_));
  return bounded;
}

}  // namespace sluice::broker
