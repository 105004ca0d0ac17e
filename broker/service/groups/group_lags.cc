#include "broker/service/groups/group_lags.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "broker/group/replica.h"
#include "broker/shard/shard.h"

namespace sluice::broker {

void GroupLags::add(GroupLags more) {
  if (more.error) error = std::move(more.error);
  other_records += more.other_records;
  for (GroupSigns& one : more.signs)
    if (signs.size() < kMostTopics) signs.push_back(std::move(one));
  std::ranges::move(more.topics, std::back_inserter(topics));
  // The names make the order the same each time.
  std::ranges::sort(topics, [](const TopicLag& one, const TopicLag& other) {
    return std::tie(other.records, one.group) < std::tie(one.records, other.group);
  });
  for (; topics.size() > kMostTopics; topics.pop_back()) other_records += topics.back().records;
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
          own.emplace_back(id, LogRange{partition->state.start_offset(), partition->state.committed_end(), id.topic});
      there.post(asker, [call, own = std::move(own)](ServiceContext&) {
        call->all->insert(own.begin(), own.end());
        if (--call->waiting == 0) call->done(std::move(call->all));
      });
    });
}

void LagSum::add(const OffsetKey& key, const CommittedOffset& offset, const LogRange& range) {
  if (key.group != group_ || key.topic != topic_) {
    end_topic();
    group_ = key.group;
    topic_ = key.topic;
  }
  // The position may have moved since the end was read.
  const Offset position = std::max(offset.offset, range.start);
  if (position >= range.end) return;
  of_topic_ += static_cast<std::uint64_t>(range.end.value - position.value);
  if (offset.since_ms < 0) return;
  unmoved_ms_ = std::max(unmoved_ms_, now_ms_ - offset.since_ms);
  unmoved_.push_back({{range.topic, key.partition}, position, now_ms_ - offset.since_ms});
}

void LagSum::end_topic() {
  if (!topic_.empty()) lags_.topics.push_back({group_, topic_, of_topic_, unmoved_ms_, std::exchange(unmoved_, {})});
  of_topic_ = 0;
  unmoved_ms_ = 0;
  topic_.clear();
}

GroupLags LagSum::take() {
  end_topic();
  GroupLags bounded;
  bounded.add(std::move(lags_));
  return bounded;
}

}  // namespace sluice::broker
