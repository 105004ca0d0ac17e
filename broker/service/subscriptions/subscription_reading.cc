// The reading side of a subscription: credit, reservations, questions to the partitions' owners, and their answers.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/service/subscriptions/partition_feeds.h"
#include "broker/service/subscriptions/subscription.h"
#include "protocol/base/record_batch.h"

namespace sluice::broker {
namespace {

/// The number of bytes that a cursor at the end of its log gets together with the news of them.
constexpr std::size_t kPushBytes = 64U << 10;
constexpr double kLeastRead = 16U << 10;
constexpr std::size_t kStaleKept = 16;

}  // namespace

/// Whether the partition may be served again later, by the same leader.
bool ActiveSubscription::passes(Errc code) {
  switch (code) {
    case Errc::not_ready:
    case Errc::not_leader:
    case Errc::leadership_lost:
    case Errc::offset_not_available:
    case Errc::timed_out:
    case Errc::busy:
    case Errc::shutting_down: return true;
    default: return false;
  }
}

void ActiveSubscription::start(SubscriptionSink& sink) {
  sink_ = &sink;
  std::vector<std::uint32_t> joined;  // they joined after the subscriber was told the partitions
  for (auto& [handle, cursor] : cursors_) {
    if (!cursor.announced && !cursor.placing) joined.push_back(handle);
    if (cursor.announced) listen(cursor);
  }
  std::ranges::sort(joined);
  place(std::move(joined));
  if (!to_retry_.empty()) service_.retry_soon();
  leaders_moved_ ? send_elsewhere() : tell_groups();
}

void ActiveSubscription::ask(Cursor& cursor, std::size_t max_bytes) {
  cursor.asked = true;
  const bool reserved = cursor.reserved > 0;
  const FeedQuestion question{{context_.id, id_, cursor.handle},
                              ++cursor.round,
                              cursor.group,
                              cursor.id,
                              cursor.offset,
                              max_bytes,
                              reserved,
                              isolation(),
                              request_.watches_starts ? cursor.told_start : Offset(INT64_MAX)};
  context_.post_to<PartitionFeeds>(context_.shard_of(cursor.group),
                                   [question](PartitionFeeds& owner) { owner.ask(question); });
}

void ActiveSubscription::withdraw(Cursor& cursor) {
  cursor.hungry = 0;
  if (!std::exchange(cursor.asked, false)) return;
  ++cursor.round;
  if (cursor.reserved > 0)  // others may wait for these bytes, and no answer will come
    context_.defer([weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->pump();
    });
  release(cursor);
  context_.post_to<PartitionFeeds>(context_.shard_of(cursor.group), [key = FeedKey{context_.id, id_, cursor.handle}](
                                                                        PartitionFeeds& feeds) { feeds.forget(key); });
}

void ActiveSubscription::listen(Cursor& cursor) {
  if (!sink_ || cursor.paused || cursor.placing || cursor.asked || cursor.hungry != 0 || cursor.offset.value < 0)
    return;
  ask(cursor, has_credit() && sink_->room() > 0 ? std::min(kPushBytes, request_.max_deliver_bytes) : 0);
}

void ActiveSubscription::become_hungry(Cursor& cursor) {
  if (cursor.hungry != 0) return;
  if (hungry_.size() > kStaleKept + 2 * cursors_.size()) {
    std::erase_if(hungry_, [this](const Hungry& hungry) {
      const Cursor* const cursor = find(hungry.handle);
      return cursor == nullptr || cursor->hungry != hungry.entry;
    });
  }
  cursor.hungry = next_entry_;
  hungry_.push_back({cursor.handle, next_entry_++});
  if (next_entry_ == 0) next_entry_ = 1;
}

void ActiveSubscription::reserve(Cursor& cursor, std::size_t bytes) {
  cursor.reserved = bytes;
  reserved_ += static_cast<std::int64_t>(bytes);
  service_.reserved_ += bytes;
}

void ActiveSubscription::release(Cursor& cursor) {
  const std::size_t bytes = std::exchange(cursor.reserved, 0);
  reserved_ -= static_cast<std::int64_t>(bytes);
  service_.read_ended(bytes);
}

void ActiveSubscription::pump() {
  while (sink_ && !hungry_.empty() && has_credit()) {
    const auto room = static_cast<std::int64_t>(sink_->room());
    const std::int64_t available = std::min(credit_bytes_, room) - reserved_;
    if (available <= 0) return;
    const Hungry hungry = hungry_.front();
    Cursor* const cursor = find(hungry.handle);
    if (cursor == nullptr || cursor->hungry != hungry.entry) {
      hungry_.pop_front();
      continue;
    }
    if (!service_.may_read(id_)) return;
    hungry_.pop_front();
    cursor->hungry = 0;
    const double wanted = 2 * bytes_per_record_ * static_cast<double>(credit_records_);
    const auto most =
        static_cast<double>(std::min<std::int64_t>(available, static_cast<std::int64_t>(request_.max_deliver_bytes)));
    reserve(*cursor, static_cast<std::size_t>(std::min(most, std::max(wanted, kLeastRead))));
    ask(*cursor, cursor->reserved);
  }
}

void ActiveSubscription::take_answer(std::uint32_t handle, std::uint32_t round, FeedAnswer answer) {
  Cursor* const cursor = find(handle);
  if (ended_ || !sink_ || cursor == nullptr || !cursor->asked || cursor->round != round) return;
  const auto self = shared_from_this();
  cursor->asked = false;
  release(*cursor);
  if (request_.watches_starts && !answer.error && answer.log_start_offset > cursor->told_start) {
    cursor->told_start = answer.log_start_offset;
    sink_->start_moved(handle, answer.log_start_offset, answer.high_watermark);
    if (ended_) return;
  }
  if (answer.error) {
    failed(*cursor, answer);
  } else if (answer.batches.empty()) {
    cursor->offset < answer.high_watermark ? become_hungry(*cursor) : listen(*cursor);
  } else {
    consume(*cursor, std::move(answer));
  }
  if (!ended_) pump();
}

void ActiveSubscription::consume(Cursor& cursor, FeedAnswer answer) {
  std::size_t room = sink_->room();
  Delivery delivery;
  std::int64_t records = 0;
  std::size_t bytes = 0;
  for (SharedBytes& batch : answer.batches) {
    if (!has_credit() || delivery.bytes >= room) break;
    const Result<BatchHeader> header = parse_batch_header(batch);
    if (!header) {
      answer.error = header.error();
      return failed(cursor, answer);
    }
    if (batch.size() > request_.most_batch_bytes) {
      if (!delivery.batches.empty()) break;
      answer.error =
          Error{Errc::too_large, fmt::format("a batch of {} bytes at offset {} is larger than the {} bytes of a frame "
                                             "that you take allow",
                                             batch.size(), cursor.offset.value, request_.most_batch_bytes)};
      return failed(cursor, answer);
    }
    if (!delivery.batches.empty() && delivery.bytes + batch.size() > request_.most_batch_bytes) break;
    if (delivery.batches.empty()) delivery.base_offset = header->base_offset;
    records += header->record_count;
    bytes += batch.size();
    if (!request_.batch_by_batch) {
      credit_records_ -= header->record_count;
      credit_bytes_ -= static_cast<std::int64_t>(batch.size());
    }
    delivery.bytes += batch.size();
    cursor.offset = header->next_offset();
    delivery.batches.push_back(std::move(batch));
    if (request_.batch_by_batch) {
      hand_over(cursor, answer, std::exchange(delivery, {}));
      room = sink_->room();
    }
  }
  if (request_.batch_by_batch) sink_->delivered();
  if (bytes > 0)
    context_.clients.note(request_.caller, cursor.id.topic, Traffic::fetch, bytes, context_.clock.steady());
  if (records > 0)
    bytes_per_record_ += (static_cast<double>(bytes) / static_cast<double>(records) - bytes_per_record_) / 8;
  if (cursor.offset < answer.high_watermark) {
    become_hungry(cursor);
  } else {
    listen(cursor);
  }
  if (delivery.batches.empty()) return;
  context_.stats.fetched_bytes += delivery.bytes;
  hand_over(cursor, answer, std::move(delivery));
}

void ActiveSubscription::hand_over(const Cursor& cursor, const FeedAnswer& answer, Delivery delivery) {
  delivery.handle = cursor.handle;
  delivery.generation = cursor.generation;
  delivery.high_watermark = answer.high_watermark;
  delivery.leader_epoch = answer.leader_epoch;
  delivery.purged_below = answer.purged_below;
  sink_->deliver(std::move(delivery));
}

void ActiveSubscription::failed(Cursor& cursor, const FeedAnswer& answer) {
  const Errc code = answer.error->code;
  // An offset that was within the log when the read began may be below the
  // log's start by now, if its segment was deleted. The next look will show it.
  const bool within = cursor.offset >= answer.log_start_offset && cursor.offset <= answer.high_watermark;
  if (code == Errc::offset_out_of_range && !within) {
    const Offset from = cursor.offset;
    const Offset to = from < answer.log_start_offset ? answer.log_start_offset : answer.high_watermark;
    cursor.offset = to;
    const std::uint32_t handle = cursor.handle;
    listen(cursor);
    return sink_->reset(handle, from, to, answer.error);
  }
  const NodeId leader = context_.view.leadership(cursor.group).leader;
  const bool elsewhere = code == Errc::not_leader && leader.value > 0 && leader != context_.options.node;
  if ((!passes(code) && code != Errc::offset_out_of_range) || elsewhere) return remove(cursor.handle, *answer.error);
  to_retry_.push_back(cursor.handle);
  service_.retry_soon();
}

void ActiveSubscription::retry() {
  if (ended_) return;
  std::vector<std::uint32_t> unplaced;
  for (const std::uint32_t handle : std::exchange(to_retry_, {})) {
    Cursor* const cursor = find(handle);
    if (cursor == nullptr) continue;
    if (cursor->offset.value < 0) {
      unplaced.push_back(handle);
    } else {
      listen(*cursor);
    }
  }
  place(std::move(unplaced));
}

void ActiveSubscription::add_credit(std::int64_t records, std::int64_t bytes) {
  credit_records_ = std::min(credit_records_ + records, kMostCredit);
  credit_bytes_ = std::min(credit_bytes_ + bytes, kMostCredit);
  pump();
}

void ActiveSubscription::pause(std::span<const std::uint32_t> handles) {
  for (const std::uint32_t handle : handles) {
    Cursor* const cursor = find(handle);
    if (cursor == nullptr) continue;
    cursor->paused = true;
    withdraw(*cursor);
  }
}

void ActiveSubscription::resume(std::span<const std::uint32_t> handles) {
  for (const std::uint32_t handle : handles) {
    Cursor* const cursor = find(handle);
    if (cursor == nullptr || !cursor->paused) continue;
    cursor->paused = false;
    listen(*cursor);
  }
}

}  // namespace sluice::broker
