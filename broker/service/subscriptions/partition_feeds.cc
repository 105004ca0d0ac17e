#include "broker/service/subscriptions/partition_feeds.h"

#include <fmt/format.h>

#include <utility>

#include "broker/group/replica.h"
#include "broker/service/records/batch_filters.h"
#include "broker/service/subscriptions/subscription_service.h"

namespace sluice::broker {
namespace {
constexpr std::size_t kForgottenKept = 16;
constexpr std::size_t kMostUnreserved = 1U << 20;
}  // namespace

void PartitionFeeds::ask(FeedQuestion question) {
  FeedAnswer result;
  const auto local = local_partition(*context_.shard, question.group, question.partition);
  if (!local) {
    result.error = local.error();
    return answer(question, std::move(result));
  }
  const PartitionState& state = local->partition->state;
  result.log_start_offset = state.start_offset();
  result.high_watermark = state.end_for(question.isolation);
  result.leader_epoch = local->epoch;
  if (question.offset >= result.high_watermark && question.offset <= state.end_offset())
    return state.start_offset() > question.known_start ? answer(question, std::move(result)) : wait(question);
  // A committed reader has missed nothing if only aborted records were deleted.
  if (const Offset start = state.start_offset();
      question.isolation == Isolation::read_committed && question.offset < start &&
      question.offset >= start.plus(-std::min(state.aborted_before_start(), kMostFillerOffsets))) {
    result.purged_below = local->partition->log->purged_below();
    if (question.max_bytes != 0)
      result.batches.push_back(
          SharedBytes::copy_of(encode_filler(question.offset, start, state.epoch_at(start).value_or(local->epoch))));
    return answer(question, std::move(result));
  }
  // The replica refuses an offset that is not there, without reading.
  const bool is_there = question.offset >= state.start_offset() && question.offset < state.end_offset();
  const std::size_t unreserved = question.reserved ? 0 : question.max_bytes;
  if (is_there && (question.max_bytes == 0 || unreserved_ + unreserved > kMostUnreserved))
    return answer(question, std::move(result));
  auto took = [this, question, reading = Unreserved(*this, unreserved),
               result = std::move(result)](Result<ReadResult> read) mutable {
    if (read) return answer_with(question, std::move(*read));
    result.error = read.error();
    answer(question, std::move(result));
  };
  local->replica->read(question.partition, question.offset, question.max_bytes, std::move(took), question.isolation);
}

/// Compaction may have switched the files during the read. So the end and the purges are those of this moment.
void PartitionFeeds::answer_with(const FeedQuestion& question, ReadResult read) {
  const auto local = local_partition(*context_.shard, question.group, question.partition);
  if (!local) return answer(question, {.error = local.error()});
  const auto& log = local->partition->log;
  if (log) hide_behind_fillers(read.batches, question.offset, read.aborted);
  answer(question, {.log_start_offset = read.log_start_offset,
                    .high_watermark = local->partition->state.end_for(question.isolation),
                    .leader_epoch = local->epoch,
                    .batches = std::move(read.batches),
                    .purged_below = log ? log->purged_below() : Offset(0)});
}

void PartitionFeeds::answer(const FeedQuestion& question, FeedAnswer result) {
  context_.post_to<SubscriptionService>(
      question.key.origin,
      [key = question.key, round = question.round, result = std::move(result)](SubscriptionService& origin) mutable {
        origin.take_answer(key.subscription, key.handle, round, std::move(result));
      });
}

void PartitionFeeds::wait(FeedQuestion question) {
  forget(question.key);
  auto waiting = std::make_shared<Waiting>(Waiting{std::move(question)});
  waiting_[waiting->question.partition].feeds.push_back(waiting);
  const FeedKey key = waiting->question.key;
  waiting_by_key_[key] = std::move(waiting);
}

void PartitionFeeds::forget(const FeedKey& key) {
  const auto found = waiting_by_key_.find(key);
  if (found == waiting_by_key_.end()) return;
  const std::shared_ptr<Waiting> waiting = found->second;
  waiting_by_key_.erase(found);
  waiting->forgotten = true;
  const auto at = waiting_.find(waiting->question.partition);
  if (at == waiting_.end()) return;
  Partition& partition = at.value();
  if (++partition.forgotten <= kForgottenKept + partition.feeds.size() / 2) return;
  std::erase_if(partition.feeds, [](const auto& feed) { return feed->forgotten; });
  partition.forgotten = 0;
  if (partition.feeds.empty() && !partition.moved) waiting_.erase(at);
}

void PartitionFeeds::partition_changed(const PartitionId& id) {
  const auto at = waiting_.find(id);
  if (at == waiting_.end() || std::exchange(at.value().moved, true)) return;
  moved_.push_back(id);
  if (moved_.size() == 1) context_.defer([this] { look_at_moved(); });
}

void PartitionFeeds::look_at_moved() {
  for (const PartitionId& id : std::exchange(moved_, {})) {
    const auto at = waiting_.find(id);
    if (at == waiting_.end()) continue;
    const auto feeds = std::move(at.value().feeds);
    waiting_.erase(at);
    for (const auto& feed : feeds) {
      if (feed->forgotten) continue;
      waiting_by_key_.erase(feed->question.key);
      ask(std::move(feed->question));
    }
  }
}

}  // namespace sluice::broker
