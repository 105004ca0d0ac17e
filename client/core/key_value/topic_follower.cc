#include "client/core/key_value/topic_follower.h"

#include <fmt/format.h>

#include "client/core/positions.h"
#include "client/core/subscriber/delivery_check.h"
#include "protocol/base/partitioner.h"
#include "protocol/base/record_batch.h"
#include "protocol/base/size_text.h"
#include "protocol/native/values.h"

namespace sluice {

namespace pb = native::pb;

namespace {
constexpr std::uint64_t kViewCreditRecords = 1U << 20, kViewCreditBytes = 16U << 20;
constexpr std::size_t kViewMostUnpackedBytes = std::size_t{256} << 20;
constexpr Nanos kViewLeastPause = std::chrono::milliseconds(20), kViewMostPause = std::chrono::seconds(1);

bool removes_stale_copy(const RecordView& tombstone) {
  if (tombstone.header_count != 1) return false;
  const auto headers = parse_record_headers(tombstone);
  return headers && headers->front().key == kStaleCopyHeader;
}
}  // namespace

Error view_too_large(const std::string& topic, std::size_t max_bytes) {
  return make_error(ErrorCode::limit_reached,
                    fmt::format("the view of '{}' needs more than its max_bytes, {}; raise that, or choose a prefix",
                                topic, size_text(max_bytes)));
}

// ---- The topic ----

bool TopicFollower::follow(const TopicId& id, std::size_t partitions) {
  if (id_ && *id_ != id) return false;
  if (!std::exchange(running_, true)) core_.cluster.observe(this);
  adopt(id, partitions);
  open();
  return true;
}

void TopicFollower::stop() {
  running_ = false;
  core_.cluster.forget(this);
  if (reopen_timer_ != 0) core_.runtime->clock().cancel(std::exchange(reopen_timer_, 0));
  drop_sessions();
  staged_ = {};
}

std::int64_t TopicFollower::position(std::int32_t partition) const {
  return partition < partitions() && !is_in_doubt() ? cursors_[static_cast<std::size_t>(partition)].shown : -1;
}

void TopicFollower::cluster_changed() {
  const auto self = shared_from_this();
  if (sessions_.connected() && (!sessions_.ready() || sessions_.is_outdated())) drop_sessions();
  const bool trusts_layout = !id_ || missing_;
  if (const auto refusal = core_.cluster.refusal(topic_, false); refusal && trusts_layout) {
    if (refusal->error.code != ErrorCode::unknown_topic) return owner_.end(refusal->error);
    reopen_later();
    return forget_topic();
  }
  if (const TopicLayout* const layout = core_.cluster.known_topic(topic_);
      layout && (trusts_layout || layout->id == id_))
    adopt(layout->id, layout->partitions.size());
  sessions_.connected() ? sessions_.open_readers() : open();
}

void TopicFollower::adopt(const TopicId& id, std::size_t partitions) {
  if (id_ != id) forget_topic();
  id_ = id;
  if (cursors_.size() >= partitions) return;
  drop_sessions();
  has_misplaced_key_ = !cursors_.empty();
  for (; cursors_.size() < partitions; cursors_.emplace_back()) staged_.restart(this->partitions());
  owner_.topic_grew();
}

void TopicFollower::forget_topic() {
  missing_ = false;
  cursors_.clear();
  lacks_tombstones_ = false;
  first_load_ends_.clear();
  staged_ = {};
  if (std::exchange(id_, std::nullopt)) owner_.topic_deleted();
}

// ---- The subscription ----

void TopicFollower::open() {
  if (!running_ || sessions_.connected() || reopen_timer_ != 0) return;
  core_.cluster.topic(topic_, false);  // cluster_changed() hears of its layout from now on
  if (!id_) return;
  const Result<bool> connected =
      sessions_.connect(core_.cluster, core_.runtime->clock(), SubscriberSessions::Leaderless::await);
  if (!connected) return owner_.end(connected.error());
  if (!core_.cluster.group_leaders().empty()) core_.cluster.follow_nodes();
  if (!*connected) return;
  pb::Subscribe subscribe;
  subscribe.set_watches_starts(true);
  subscribe.set_credit_records(kViewCreditRecords);
  subscribe.set_credit_bytes(kViewCreditBytes);
  for (std::int32_t partition = 0; partition < partitions(); ++partition) {
    const Cursor& cursor = cursor_of(partition);
    auto& start = *subscribe.add_partitions();
    start.set_topic_id(native::topic_id_bytes(*id_));
    start.set_partition(partition);
    fill_position(*start.mutable_from(), cursor.next < 0 ? Position::start() : Position::offset(cursor.next));
    if (cursor.epoch.value >= 0) start.mutable_from()->set_read_in_epoch(cursor.epoch.value);
    behind_.insert(partition);
  }
  if (const auto error = sessions_.subscribe(std::move(subscribe), shared_from_this())) owner_.end(*error);
}

void TopicFollower::drop_sessions() {
  sessions_.send(pb::Unsubscribe());
  sessions_.drop();
  partition_by_handle_.clear();
  behind_.clear();
  owed_records_ = owed_bytes_ = 0;
  is_current_ = false;
}

void TopicFollower::reopen_later() {
  drop_sessions();
  if (reopen_timer_ != 0) return;
  pause_ = std::clamp(2 * pause_, kViewLeastPause, kViewMostPause);
  reopen_timer_ = core_.runtime->clock().call_after(pause_, [self = shared_from_this()] {
    self->reopen_timer_ = 0;
    self->open();
  });
}

void TopicFollower::reload(std::int32_t partition) {
  core_.cluster.log(LogLevel::info, fmt::format("the view of '{}' loads partition {} again", topic_, partition));
  cursor_of(partition) = {};
  staged_.restart(partition);
  reopen_later();
}

void TopicFollower::subscribed(const pb::Subscribed& told) {
  missing_ = false;
  const auto is_placed = [this](const auto& one) { return one.offset() >= 0 && behind_.contains(one.partition()); };
  if (told.partitions_size() != partitions() || !std::ranges::all_of(told.partitions(), is_placed))
    return reopen_later();
  for (const auto& one : told.partitions())
    if (one.offset() < cursor_of(one.partition()).next) reload(one.partition());
  for (const auto& one : told.partitions()) {
    if (!sessions_.connected()) return;
    partition_by_handle_[one.handle()] = one.partition();
    cursor_of(one.partition()).next = one.offset();
    cursor_of(one.partition()).subscribed_end = one.high_watermark();
    show_if_true(one.partition(), one.high_watermark());
  }
}

void TopicFollower::event(const pb::SubscriptionEvent& told) {
  if (told.gone_size() > 0) return refused(to_public(told.gone(0).why()), {});
  std::vector<std::int32_t> moved;
  for (const auto& reset : told.reset())
    if (const auto found = partition_by_handle_.find(reset.handle()); found != partition_by_handle_.end())
      moved.push_back(found->second);
  for (const std::int32_t partition : moved) reload(partition);
  for (const auto& start : told.starts())
    if (const auto found = partition_by_handle_.find(start.handle()); found != partition_by_handle_.end()) {
      cursor_of(found->second).start = start.offset();
      show_if_true(found->second, start.high_watermark());
    }
}

void TopicFollower::refused(const Error& error, const std::string&) {
  const bool is_missing = error.code == ErrorCode::unknown_topic || error.code == ErrorCode::unknown_topic_id;
  if (!is_missing && !error.retriable) return owner_.end(error);
  missing_ |= is_missing;
  if (error.code == ErrorCode::not_leader) core_.cluster.follow_nodes();
  core_.cluster.topic(topic_, false);
  core_.cluster.refresh_layout();
  reopen_later();
}

// ---- Records ----

void TopicFollower::delivered(const base::Result<std::vector<native::DeliveredPart>>& parts) {
  if (!parts) return reopen_later();
  for (const native::DeliveredPart& part : *parts)
    if (const auto found = partition_by_handle_.find(part.handle); found != partition_by_handle_.end())
      take(found->second, part);
  if (!make_room()) {
    if (staged_.are_all_whole()) return owner_.end(view_too_large(topic_, options_.max_bytes));
    // A whole update needs no tombstones, so it may still fit.
    for (std::int32_t partition = 0; partition < partitions(); ++partition) reload(partition);
  }
  if (owed_bytes_ < kViewCreditBytes / 8 && !sessions_.lacks_credit()) return;
  pb::Credit credit;
  credit.set_records(std::exchange(owed_records_, 0));
  credit.set_bytes(std::exchange(owed_bytes_, 0));
  sessions_.send(credit);
}

bool TopicFollower::make_room() {
  if (staged_.shrink_to(options_.max_bytes)) return true;
  lacks_tombstones_ = true;
  return first_load_ends_.empty() && staged_.drop_tombstones(options_.max_bytes);
}

bool TopicFollower::may_hide_others(std::int32_t partition, std::string_view key, const RecordView& tombstone) const {
  if (partitions() == 1 || removes_stale_copy(tombstone)) return false;
  const auto end = first_load_ends_.find(partition);
  return end == first_load_ends_.end() || tombstone.offset.value >= end->second || owner_.has_copy(key);
}

void TopicFollower::take(std::int32_t partition, const native::DeliveredPart& part) {
  Cursor& cursor = cursor_of(partition);
  const auto unreadable = [&](std::string_view why) {
    owner_.end(make_error(ErrorCode::corrupt, fmt::format("'{}' partition {} can't be read behind offset {}: {}",
                                                          topic_, partition, cursor.next, why)));
  };
  const DeliveryCheck seen =
      check_delivery(part.batches.span(), {.next = cursor.next, .damaged_at = cursor.damaged_at});
  if (!seen.readable) return reopen_later();
  if (seen.corrupt || seen.gap) return unreadable("a batch came damaged twice");
  cursor.purges.delivered(cursor.next, part.purged_below.value);
  if (cursor.purges.missed_deletes()) return reload(partition);
  if (const auto staged = stage(partition, part.batches.span().first(seen.good_bytes)); !staged)
    return unreadable(staged.error().message);
  cursor.epoch = part.leader_epoch;
  cursor.damaged_at = seen.damaged_at;
  if (seen.damaged_at >= 0) return reopen_later();
  owed_records_ += seen.records;
  owed_bytes_ += part.batches.size();
  show_if_true(partition, part.high_watermark.value);
}

base::Result<void> TopicFollower::stage(std::int32_t partition, ByteSpan batches) {
  Cursor& cursor = cursor_of(partition);
  const auto add = [&](const RecordView& record) {
    if (record.offset.value < cursor.next || !record.key || !as_text(*record.key).starts_with(options_.prefix))
      return true;
    auto value = record.value ? std::optional<std::string>(as_text(*record.value)) : std::nullopt;
    const std::string_view key = as_text(*record.key);
    if (partitions() > 1 && !has_misplaced_key_) has_misplaced_key_ = partition_of_key(key, partitions()) != partition;
    const bool hides_others = !value && may_hide_others(partition, key, record);
    staged_.add(partition,
                {std::string(key), std::move(value), record.offset.value, record.timestamp_ms, hides_others});
    return true;
  };
  std::vector<std::byte> unpacked;
  while (!batches.empty()) {
    const BatchHeader header = *parse_batch_header(batches);  // check_delivery() has read it
    if (auto read = for_each_record(batches.first(header.size_bytes), unpacked, kViewMostUnpackedBytes, add); !read)
      return read;
    cursor.next = std::max(cursor.next, header.next_offset().value);
    batches = batches.subspan(header.size_bytes);
  }
  return {};
}

void TopicFollower::show_if_true(std::int32_t partition, std::int64_t stable_offset) {
  Cursor& cursor = cursor_of(partition);
  cursor.end = std::max(cursor.end, stable_offset);  // a deposed leader names a lower one
  if (cursor.next < cursor.end) return;
  cursor.shown = cursor.next;
  behind_.erase(partition);
  is_current_ = behind_.empty() && !is_in_doubt();
  if (behind_.empty()) pause_ = Nanos(0);
  PartitionUpdate update = staged_.take(partition);
  update.start = cursor.start;
  owner_.show(partition, std::move(update));
  if (lacks_tombstones_ && sessions_.connected() && behind_.empty()) end_load();
}

void TopicFollower::end_load() {
  if (is_in_doubt() && first_load_ends_.empty()) {
    for (std::int32_t partition = 0; partition < partitions(); ++partition) {
      first_load_ends_[partition] = cursor_of(partition).subscribed_end;
      reload(partition);
    }
    return;
  }
  first_load_ends_.clear();
  lacks_tombstones_ = false;
  is_current_ = true;
  // Calls may wait for the positions, which were withheld.
  for (std::int32_t partition = 0; running_ && partition < partitions(); ++partition) owner_.show(partition, {});
}

}  // namespace sluice
