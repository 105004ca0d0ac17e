// See consumer_group_member.h: a member of a consumer group follows the application's progress.
#include <fmt/format.h>

#include <algorithm>

#include "client/core/subscriber/consumer_group_member.h"
#include "client/core/subscriber/pacer.h"

namespace sluice {

namespace {
constexpr std::size_t kLongestStep = 65'536;
/// A program whose `on_batch` has left its loop has this time to close. After that it has skipped the rest.
constexpr Nanos kSkipAfter = std::chrono::seconds(10);
}  // namespace

std::size_t ConsumerGroupMember::batch_size() const {
  return std::min<std::uint64_t>({batch_size_, options_.max_poll_records, options_.credit_records});
}

/// The application has let go of a slice. Returns false if a seek or another member has overtaken it.
bool ConsumerGroupMember::still_counts(const Inbox::Slice& slice) {
  const Part& part = *slice.part();
  if (slice.is_stale()) {
    missed_ |= part.lost;
    return false;
  }
  released(part);
  return true;
}

void ConsumerGroupMember::released(const Part& part) {
  if (part.is_leaving()) core_.post([self = shared_from_this()] { self->leave_partitions(); });
}

void ConsumerGroupMember::finished_records(const Inbox::Held& held, std::size_t count) {
  const PartPtr& part = held.slice.part();
  if (count == 0 && held.slice.is_stale()) return;
  if (!still_counts(held.slice) || count == 0 || !starts_carefully(*part)) return;
  part->step_left -= count;
  if (part->step_left == 0) core_.post([self = shared_from_this(), part] { self->commit_step(part); });
}

void ConsumerGroupMember::commit_step(const PartPtr& part) {
  if (has_left()) return;
  next_commits_.emplace_back([this, part](const Result<void>& outcome) {
    {
      const MutexLock lock(inbox_.mutex);
      part->step = outcome && part->step < kLongestStep ? 2 * part->step : 0;
      part->step_left = std::max<std::size_t>(part->step, 1);
    }
    owner_.offer();
  });
  commit_positions();
}

void ConsumerGroupMember::finished_batch(const Inbox::Held& held, std::size_t count, bool again) {
  if (!still_counts(held.slice)) return;
  const PartPtr& part = held.slice.part();
  if (held.paced_at == nullptr && count >= batch_size()) batch_size_ = 2 * batch_size();
  // A handler does not poll. It shows that it goes on by finishing a record of a later call.
  if (options_.on_batch && count != 0 && held.number > left_after_) skip_left_records();
  if (held.consumed) return;
  const std::int64_t offset = held.offset_of(count);
  if (again) {
    // Other batches of the partition that the application still has are not processed either: they come again, too.
    read_again(part, part->first_unfinished(offset));
  } else if (count < held.slice.records.size()) {
    left_after_ = inbox_.slices;
    if (!part->left_at) left_parts_.push_back(part);
    part->left_at = std::min(offset, part->left_at.value_or(offset));
  }
}

void ConsumerGroupMember::read_again(const PartPtr& part, std::int64_t offset) {
  part->taken = offset;
  part->forget_held();
  part->rests = true;  // until the seek is sent, later batches may still arrive
  core_.post([self = shared_from_this(), part, from = part->taken, round = part->held_round] {
    if (part->is_leaving()) return;
    self->go_back_to(part, from, round);
    self->owner_.offer();  // drops the queued batches, which may hold all the credit
  });
}

void ConsumerGroupMember::forget_lost_records(const PartPtr& part, std::int64_t end) {
  // The program has chosen another position meanwhile, or the topic is new and is read from its start.
  if (part->sought && (!part->read || part->sought->at != Position::At::offset)) return;
  std::int64_t from = 0;
  {
    const MutexLock lock(inbox_.mutex);
    from = part->taken = part->first_unfinished(std::min(part->taken, end));
    part->forget_held();
    part->recovered_round = part->held_round;
    part->recovered_end = end;
    released(*part);
  }
  if (part->is_leaving()) return;
  seek_again(*part, from);
  owner_.offer();  // drops the queued batches, which may hold all the credit
}

void ConsumerGroupMember::skip_left_records() {
  if (inbox_.halted || has_left()) return;
  left_ticks_ = 0;
  for (const PartPtr& part : std::exchange(left_parts_, {})) {
    const std::optional<std::int64_t> offset = std::exchange(part->left_at, std::nullopt);
    if (!offset || std::exchange(told_skip_, true)) continue;
    core_.log(
        LogLevel::warn,
        fmt::format(
            "group '{}' has skipped the rest of a batch of '{}' partition {}, from offset {}. The program left its "
            "loop there, and went on reading. Use records() or on_record to skip nothing, or call Batch::release() to "
            "skip on purpose",
            options_.group, part->name.topic, part->name.partition, *offset));
  }
}

/// A batch is to take about two ticks. Only the time within a loop counts, so a program that stores each batch as a
/// whole keeps large ones.
bool ConsumerGroupMember::ticked() {
  const MutexLock lock(inbox_.mutex);
  for (Inbox::Held* const held : inbox_.held) {
    const Record* const at = held->at.load(std::memory_order_relaxed);
    if (held->by_record || at == nullptr || held->passed() == held->slice.records.size()) continue;
    const Record* const before = std::exchange(held->paced_at, at);
    if (before == nullptr || at <= before) continue;
    polled_ = true;
    batch_size_ = std::min(batch_size_, 2 * static_cast<std::size_t>(at - before));
  }
  if (!options_.on_batch || left_parts_.empty() || has_left()) return false;
  if (++left_ticks_ >= kSkipAfter / Pacer::kTick) skip_left_records();
  return true;
}

/// `round` is the partition's held_round when the batch was given back.
void ConsumerGroupMember::go_back_to(const PartPtr& part, std::int64_t offset, std::uint32_t round) {
  {
    const MutexLock lock(inbox_.mutex);
    part->rests = false;
    if (part->held_round != round) return;  // a seek() has chosen another position meanwhile
    // A SUBSCRIBE or a SEEK may have gone out since then. It named a later place, so it must not count as this seek.
    ++part->generation;
    inbox_.failed_at(part, offset, [self = shared_from_this()] { self->owner_.offer(); });
  }
  seek_again(*part, offset);
}

void ConsumerGroupMember::seek_again(Part& part, std::int64_t offset) {
  part.behind = false;
  part.fetched = offset;
  owner_.send_seek(part, Position::offset(offset));
}

}  // namespace sluice
