// The subscriber's deliveries, and its position after a lost connection (subscriber.h).
#include <fmt/format.h>

#include "client/core/positions.h"
#include "client/core/subscriber/delivery_check.h"
#include "client/core/subscriber/subscriber.h"

namespace sluice {

namespace pb = native::pb;

void Subscriber::Impl::delivered(const base::Result<std::vector<native::DeliveredPart>>& parts) {
  if (!parts) return reopen(kLeastPause);
  pacer_.delivered();
  for (const native::DeliveredPart& part : *parts)
    if (!accept(part)) return reopen(kLeastPause);
  offer();
}

/// Checks and queues what came for one partition. False: some of it is to be asked for again.
bool Subscriber::Impl::accept(const native::DeliveredPart& told) {
  const auto found = by_handle_.find(told.handle);
  const PartPtr part = found == by_handle_.end() ? nullptr : found->second;
  bool wanted = part && !part->sought && !part->behind;
  if (wanted) {
    const MutexLock lock(inbox_.mutex);
    wanted = told.generation == part->generation - part->base_generation;
  }
  if (!wanted) {
    const auto records = count_records(told.batches.span());
    if (!records) return false;
    inbox_.arrived(part.get(), told, *records);
    inbox_.release(*records, told.batches.size());
    return true;
  }
  // Records that members of a queue group gave back come in any order.
  const bool any_order = claims_.active();
  const DeliveryCheck seen = check_delivery(
      told.batches.span(),
      {any_order ? -1 : part->fetched, part->streaming && !any_order, part->corrupt_at, options.check_crc, in_group()});
  if (!seen.readable) return false;
  if (seen.damaged_at >= 0) {
    part->corrupt_at = seen.damaged_at;
    if (seen.bad_crc)
      core->cluster.log(LogLevel::warn,
                        fmt::format("a batch of '{}' partition {} at offset {} came damaged; it is asked for again",
                                    part->name.topic, part->name.partition, seen.damaged_at));
    if (seen.good_bytes == 0) return false;
  }
  inbox_.arrived(part.get(), told, seen.records);
  enqueue(part, told, seen);
  if (without_lock(part->paused)) shed_paused();
  if (seen.gap) lost(*part, *seen.gap);
  if (seen.corrupt) {
    if (claims_.active()) claims_.claim_corrupt(*part, *seen.corrupt);
    corrupt(*part, *seen.corrupt);
    return false;  // go on behind it
  }
  return seen.damaged_at < 0;
}

void Subscriber::Impl::enqueue(const PartPtr& part, const native::DeliveredPart& told, const DeliveryCheck& seen) {
  const std::int64_t from = claims_.active() ? 0 : part->fetched;
  if (seen.good_bytes == 0 || seen.next <= from) return inbox_.release(seen.records, told.batches.size());
  if (claims_.active()) QueueGroupClaims::came_again(*part, {told.base_offset.value, seen.next});
  part->fetched = std::max(part->fetched, seen.next);
  part->streaming = part->read = true;
  part->epoch = part->fetched_epoch = told.leader_epoch;
  const MutexLock lock(inbox_.mutex);
  Delivered one;
  one.part = part;
  one.generation = part->generation;
  one.batches = told.batches.slice(0, seen.good_bytes);
  one.from = from;
  one.high_watermark = told.high_watermark.value;
  one.purged_below = told.purged_below.value;
  one.records = seen.records;
  if (claims_.active()) {
    one.ours = false;
    one.handle = told.handle;
    one.ranges = {{told.base_offset.value, seen.next}};
    inbox_.to_claim.push_back(std::move(one));
  } else {
    inbox_.lane_of(part).queued.push_back(std::move(one));
  }
  // The rest of the delivery is not queued, so its credit is free.
  inbox_.out_bytes -= told.batches.size() - seen.good_bytes;
  inbox_.owed_bytes += told.batches.size() - seen.good_bytes;
}

void Subscriber::Impl::claimed() {
  if (claims_.claimed()) offer();
}

/// The new leader of a memory topic begins at a block of offsets, far above all that were issued
/// (docs/develop/memory-topics.md). Its retention may have deleted records since then. Those get a notice of their own.
void Subscriber::Impl::report_reset(Part& part, DeliveryCheck::Range range, std::optional<Error> why) {
  constexpr std::int64_t kBlock = std::int64_t{1} << 24, kLeastLeap = kBlock / 4;
  {
    const MutexLock lock(inbox_.mutex);
    ++inbox_.counts.resets;
  }
  const std::int64_t block = range.to - range.to % kBlock;
  const LeaderEpoch before = std::exchange(part.fetched_epoch, part.epoch);
  const bool new_epoch = before.value >= 0 && before != part.epoch;
  if (part.memory && block - range.from >= kLeastLeap && (block == range.to || new_epoch)) {
    notice({.kind = SubscriptionNotice::Kind::reset,
            .partition = part.name,
            .from = range.from,
            .to = block,
            .why = make_error(ErrorCode::offset_out_of_range, std::string(SubscriptionNotice::kLeaderChanged))});
    if (block == range.to) return;
    range.from = block;
  }
  notice({.kind = SubscriptionNotice::Kind::reset,
          .partition = part.name,
          .from = range.from,
          .to = range.to,
          .why = std::move(why)});
}

/// The node begins below the position that was asked for, because a recovery has cut the position's epoch short.
void Subscriber::Impl::recovered_at(const PartPtr& part, std::int64_t end) {
  const std::int64_t from = std::exchange(part->fetched, end);
  inbox_.moved(*part);
  report_reset(*part, {from, end},
               make_error(ErrorCode::offset_out_of_range, "the broker was recovered without these records"));
  if (poller_.group() != nullptr) poller_.group()->forget_lost_records(part, end);
}

void Subscriber::Impl::lost(const Part& part, DeliveryCheck::Range range) {
  {
    const MutexLock lock(inbox_.mutex);
    ++inbox_.counts.resets;
  }
  notice({.kind = SubscriptionNotice::Kind::reset,
          .partition = part.name,
          .from = range.from,
          .to = range.to,
          .why = make_error(ErrorCode::offset_out_of_range, "the node left these records out without saying why")});
}

void Subscriber::Impl::corrupt(Part& part, DeliveryCheck::Range range) {
  part.fetched = std::max(part.fetched, range.to);
  inbox_.moved(part);
  {
    const MutexLock lock(inbox_.mutex);
    ++inbox_.counts.corrupt_batches;
  }
  notice({.kind = SubscriptionNotice::Kind::corrupt,
          .partition = part.name,
          .from = range.from,
          .to = range.to,
          .why = make_error(ErrorCode::corrupt, "a batch's CRC does not hold, twice: it is damaged where it is kept")});
}

// ---- Seeking, pausing ----

/// The program chose a position beyond the end, probably one of a topic that was deleted and created again. Reading
/// begins at the subscription's `from` instead.
void Subscriber::Impl::begin_again(Part& part, SubscriptionNotice told) {
  {
    const MutexLock lock(inbox_.mutex);
    ++part.generation;
    ++inbox_.counts.resets;
  }
  part.moves = std::move(told);
  send_seek(part, options.from);
}

void Subscriber::Impl::begun_again(Part& part, std::int64_t at) {
  if (!part.moves) return;
  SubscriptionNotice told = *std::exchange(part.moves, std::nullopt);
  told.to = at;
  notice(std::move(told));
}

void Subscriber::Impl::send_seek(Part& part, Position to) {
  part.sought = to;
  if (part.handle == 0 || !sessions_.ready()) return;  // told with the next SUBSCRIBE
  pb::Seek seek;
  auto* into = seek.add_parts();
  into->set_handle(part.handle);
  // Another thread may give a batch back meanwhile, and so raise `generation`. go_back_to() then seeks again.
  into->set_generation(inbox_.session_generation(part));
  fill_position(*into->mutable_to(), to);
  if (part.continues_reading() && part.fetched_epoch.value >= 0)
    into->mutable_to()->set_read_in_epoch(part.fetched_epoch.value);
  sessions_.send(seek);
}

void Subscriber::Impl::answer_seek(Part& part, Result<std::int64_t> outcome) {
  if (part.seek_timer != 0) core->runtime->clock().cancel(std::exchange(part.seek_timer, 0));
  if (part.seek_done) std::exchange(part.seek_done, nullptr)(std::move(outcome));
}

namespace {
/// Why nothing can be read from there: the node would end the whole subscription over it.
std::optional<Error> no_place(Position to) {
  using At = Position::At;
  if (to.at == At::max_time)
    return make_error(ErrorCode::invalid_argument,
                      "Position::max_time() is for Admin::offsets(), which tells the offset to seek");
  if ((to.at == At::offset || to.at == At::time) && to.value < 0)
    return make_error(ErrorCode::invalid_argument, fmt::format("{} is no {} to seek: they begin at 0", to.value,
                                                               to.at == At::offset ? "offset" : "time"));
  return std::nullopt;
}
}  // namespace

void Subscriber::Impl::seek(const TopicPartition& name, Position to, SteadyTime deadline,
                            UniqueFunction<void(Result<std::int64_t>)> done) {
  std::optional<Error> ended;
  {
    const MutexLock lock(inbox_.mutex);
    ended = inbox_.ended;
  }
  if (ended) return done(std::move(*ended));
  if (auto refused = no_place(to)) return done(std::move(*refused));
  const auto found = inbox_.parts().find({name.topic, name.partition});
  if (found == inbox_.parts().end())
    return done(unknown_partition(fmt::format("'{}' partition {} is not subscribed to", name.topic, name.partition)));
  if (!options.queue_group.empty())
    return done(make_error(ErrorCode::unsupported, "members of a queue group share a position, and cannot seek"));
  const PartPtr part = found->second;
  answer_seek(*part, make_error(ErrorCode::closed, "another seek took this one's place"));
  part->seek_done = std::move(done);
  part->seek_timer = core->runtime->clock().call_at(deadline, [self = shared_from_this(), part] {
    part->seek_timer = 0;
    self->answer_seek(*part,
                      make_error(ErrorCode::timed_out, "the node did not say in time where reading goes on", true));
  });
  part->corrupt_at = -1;
  part->behind = part->read = false;
  part->moves.reset();
  {
    const MutexLock lock(inbox_.mutex);
    part->forget_held();
    part->purges = {};
  }
  send_seek(*part, to);
}

void Subscriber::Impl::sought(const pb::Sought& told) {
  for (const auto& answer : told.parts()) {
    const auto found = by_handle_.find(answer.handle());
    if (found == by_handle_.end()) continue;
    const PartPtr part = found->second;
    {
      const MutexLock lock(inbox_.mutex);
      if (answer.generation() != part->generation - part->base_generation) continue;  // a later one is under way
      if (!answer.has_error()) part->taken = answer.offset();
    }
    const std::int64_t asked = std::exchange(part->sought, std::nullopt).value_or(Position::start()).value;
    part->streaming = false;
    if (!answer.has_error() && part->continues_reading() && answer.offset() < asked) {
      recovered_at(part, answer.offset());
    } else if (!answer.has_error()) {
      part->fetched = answer.offset();
      begun_again(*part, answer.offset());
    }
    if (answer.has_error())
      answer_seek(*part, to_public(answer.error()));
    else
      answer_seek(*part, answer.offset());
    if (answer.has_error()) reopen(kLeastPause);  // what was dropped meanwhile comes again
  }
}

/// Drops the queued records of partitions that stand still, if they keep the other partitions from their credit.
void Subscriber::Impl::shed_paused() {
  if (!options.queue_group.empty()) return;  // nobody else would get it
  std::uint64_t records = 0, bytes = 0;
  const MutexLock lock(inbox_.mutex);
  for (Inbox::Lane& lane : inbox_.lanes) {
    if (!lane.part->stands_still()) continue;
    for (Inbox::Slice& slice : lane.opened)
      inbox_.owe(std::exchange(slice.credit_records, 0), std::exchange(slice.credit_bytes, 0));
    for (const Delivered& one : lane.queued) {
      records += one.records;
      bytes += one.batches.size();
    }
  }
  if (records <= options.credit_records / 2 && bytes <= options.credit_bytes / 2) return;
  for (Inbox::Lane& lane : inbox_.lanes)
    if (lane.part->stands_still() && inbox_.drop_queued(lane)) lane.part->behind = true;
}

/// Each new session may overdraw its credit by a batch. So a full queue is fetched again, or else it would grow with
/// every change of a leader. The records of a memory topic may exist nowhere else.
void Subscriber::Impl::shed_backlog() {
  const MutexLock lock(inbox_.mutex);
  if (inbox_.out_records < options.credit_records && inbox_.out_bytes < options.credit_bytes) return;
  for (Inbox::Lane& lane : inbox_.lanes)
    if (!lane.part->memory) inbox_.drop_queued(lane);
}

/// A partition is resumed of which something was dropped meanwhile.
void Subscriber::Impl::go_back(Part& part) {
  if (!std::exchange(part.behind, false) || part.sought) return;
  {
    const MutexLock lock(inbox_.mutex);
    ++part.generation;
  }
  send_seek(part, Position::offset(part.fetched));
}

Result<void> Subscriber::Impl::pause(const std::vector<TopicPartition>& names, bool paused) {
  if (!options.queue_group.empty())
    return make_error(ErrorCode::unsupported,
                      "a member of a queue group would keep records from the others: poll less, with less credit");
  pb::Pause pause;
  pb::Resume resume;
  for (const TopicPartition& name : names) {
    const auto found = inbox_.parts().find({name.topic, name.partition});
    if (found == inbox_.parts().end() && group_ && !paused) continue;  // another member has got it since the pause
    if (found == inbox_.parts().end())
      return unknown_partition(fmt::format("'{}' partition {} is not subscribed to", name.topic, name.partition));
    if (!paused) go_back(*found->second);
    const MutexLock lock(inbox_.mutex);
    found->second->paused = paused;
    found->second->sated = false;
    found->second->interrupt();
    if (found->second->handle != 0)
      paused ? pause.add_handles(found->second->handle) : resume.add_handles(found->second->handle);
  }
  if (sessions_.ready()) paused ? sessions_.send(pause) : sessions_.send(resume);
  if (paused) shed_paused();
  offer();
  return {};
}

}  // namespace sluice
