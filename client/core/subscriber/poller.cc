// See poller.h: slices go to the application, and come back.
#include "client/core/subscriber/poller.h"

#include <algorithm>
#include <exception>

#include "client/core/subscriber/consumer_group_member.h"
#include "client/core/subscriber/decode.h"

namespace sluice {

bool Poller::is_halted() const { return inbox_.halted || (group_ != nullptr && group_->has_left()); }

bool Poller::has_ready() const { return !is_halted() && (inbox_.next_lane() != nullptr || has_claimed()); }

Poller::HeldPtr Poller::take(Use use) {
  while (true) {
    std::optional<Delivered> delivered;
    std::uint32_t held_round = 0;
    {
      const MutexLock lock(inbox_.mutex);
      if (is_halted()) return nullptr;
      if (group_) group_->polled();
      Inbox::Lane* const lane = inbox_.next_lane();
      if (lane == nullptr && !has_claimed()) return nullptr;
      if (lane != nullptr && !lane->opened.empty()) {
        const Inbox::Slice& first = lane->opened.front();
        if (!first.is_stale() && (use != Use::records || !first.records.empty())) return hand_out(*lane, use);
        inbox_.owe(first.credit_records, first.credit_bytes);
        lane->opened.pop_front();
        continue;
      }
      delivered = take_delivery(lane);
      if (!delivered) continue;
      held_round = delivered->part->held_round;
    }
    open(std::move(*delivered), held_round);
  }
}

/// Takes the lane's next delivery, or else the claimed one. Returns none if a seek has overtaken it.
std::optional<Inbox::Delivered> Poller::take_delivery(Inbox::Lane* lane) {
  Delivered front = std::move(lane != nullptr ? lane->queued.front() : inbox_.to_claim.front());
  lane != nullptr ? lane->queued.pop_front() : inbox_.to_claim.pop_front();
  if (front.generation != front.part->generation) {
    inbox_.owe(front.records, front.size_bytes());
    return std::nullopt;
  }
  if (lane != nullptr) front.part->decoding = front.from;
  return front;
}

void Poller::open(Delivered delivered, std::uint32_t held_round) {
  const auto decoded = std::make_shared<Inbox::Decoded>();
  const Delivered& from = decoded->delivered = std::move(delivered);
  std::vector<SubscriptionNotice> corrupt;
  decode_delivery(*decoded, corrupt);
  for (SubscriptionNotice& told : corrupt)
    core_.post([self = shared_from_this(), told = std::move(told)] { self->owner_.notice(told); });
  const MutexLock lock(inbox_.mutex);
  inbox_.counts.corrupt_batches += corrupt.size();
  from.part->decoding.reset();
  // A seek or a reset since then found no queued records, and set `taken` itself.
  if (from.generation == from.part->generation) from.part->taken = std::max({from.part->taken, decoded->to, from.then});
  if (held_round == from.part->held_round) from.part->purges.delivered(decoded->from, from.purged_below);
  decoded->missed_deletes = from.part->purges.missed_deletes();
  inbox_.put_back({decoded, decoded->records, held_round, from.records, from.size_bytes()});
  if (polls_waiting_ > 0) inbox_.changed.notify_all();
}

std::size_t Poller::slice_size(const Part& part, Use use) const {
  constexpr std::size_t kTurnOfRecords = 500;
  if (use != Use::records) return group_ ? group_->batch_size() : SIZE_MAX;
  if (!options_.queue_group.empty()) return 1;  // any free thread takes the next job
  return group_ && group_->starts_carefully(part) ? std::min(part.step_left, kTurnOfRecords) : kTurnOfRecords;
}

/// `lane` is the first one, and becomes the last.
Poller::HeldPtr Poller::hand_out(Inbox::Lane& lane, Use use) {
  auto held = std::make_shared<Held>();
  Inbox::Slice& first = lane.opened.front();
  if (const std::size_t size = slice_size(*lane.part, use); size < first.records.size()) {
    held->slice = {first.of, first.records.first(size), first.held_round};
    first.records = first.records.subspan(size);
  } else {
    held->slice = std::move(first);
    lane.opened.pop_front();
    if (lane.part->sated && lane.empty()) offer_later();
  }
  inbox_.lanes.splice(inbox_.lanes.end(), inbox_.lanes, inbox_.lanes.begin());
  held->poller = shared_from_this();
  held->number = ++inbox_.slices;
  held->by_record = use == Use::records;
  held->exceptions = std::uncaught_exceptions();
  held->until.store(held->slice.records.data() + held->slice.records.size(), std::memory_order_relaxed);
  if (group_ || held->by_record) {
    inbox_.held.insert(held.get());
    lane.part->held.insert(held.get());
  }
  if (use != Use::batch) {
    held->turn.reset(new Turn{held->poller, lane.part, std::this_thread::get_id()});
    turns_.push_back(held->turn.get());
    lane.part->busy = options_.queue_group.empty();
  }
  inbox_.counts.records += held->slice.records.size();
  ++inbox_.counts.batches;
  return held;
}

Batch Poller::batch_of(HeldPtr held) const {
  return held ? BatchAccess::make(std::move(held), group_ != nullptr) : Batch();
}

// ---- The end of a slice ----

Poller::Held::~Held() {
  if (!poller) return;
  if (by_record) {
    put_back(passed(), true);
  } else if (std::uncaught_exceptions() > exceptions) {
    end_batch(0, true);
  } else {
    end_batch(seen && at == nullptr ? slice.records.size() : passed(), false);
  }
}

void Poller::Held::put_back(std::size_t nth, bool failed) {
  const std::shared_ptr<Poller> on = std::move(poller);
  if (!on || on->core_.runtime->inherited()) return;
  const MutexLock lock(on->inbox_.mutex);
  on->forget(*this);
  on->inbox_.counts.records -= slice.records.size() - nth;
  if (nth == 0) --on->inbox_.counts.batches;
  if (on->group_) on->group_->finished_records(*this, nth);
  if (failed && nth < slice.records.size() && !slice.is_stale())
    on->inbox_.failed_at(slice.part(), offset_of(nth), [on] { on->owner_.offer(); });
  slice.records = slice.records.subspan(nth);
  on->inbox_.put_back(slice);
  if (!turn) on->wake_waiters();
}

void Poller::Held::end_batch(std::size_t nth, bool again) {
  const std::shared_ptr<Poller> on = std::move(poller);
  if (!on || on->core_.runtime->inherited()) return;
  {
    const MutexLock lock(on->inbox_.mutex);
    if (on->group_) {
      on->forget(*this);
      on->group_->finished_batch(*this, nth, again);
    }
    on->inbox_.owe(slice.credit_records, slice.credit_bytes);
  }
  slice = {};
}

void Poller::forget(Held& held) {
  inbox_.held.erase(&held);
  held.slice.part()->held.erase(&held);
}

Poller::Turn::~Turn() {
  if (poller->core_.runtime->inherited()) return;
  const MutexLock lock(poller->inbox_.mutex);
  part->busy = false;
  poller->wake_waiters();
  if (std::erase(poller->turns_, this) != 0 && poller->turns_.empty() && poller->inbox_.halted)
    poller->core_.post([on = poller] { on->tell_idle({}); });
}

void Poller::asked_again() {
  if (group_ == nullptr || core_.runtime->inherited()) return;
  const MutexLock lock(inbox_.mutex);
  group_->skip_left_records();
}

}  // namespace sluice
