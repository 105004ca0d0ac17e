#include "tests/sim/clock/sim_clock.h"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include "protocol/base/check.h"

namespace sluice::sim {
namespace {

constexpr std::uint64_t kSlots = 1U << 24;

}  // namespace

// The objects that an event owns may cancel other events in their destructors, so the members must still be valid then.
SimScheduler::~SimScheduler() {
  while (!due_.empty()) cancel(due_.front().id);
}

bool SimScheduler::is_pending(EventId id) const {
  return id != 0 && id % kSlots < events_.size() && events_[id % kSlots].id == id;
}

void SimScheduler::push(const Key& key) {
  due_.push_back(key);
  std::push_heap(due_.begin(), due_.end(), std::greater());
}

void SimScheduler::pop_stale() {
  for (; !due_.empty() && !is_pending(due_.front().id); due_.pop_back())
    std::pop_heap(due_.begin(), due_.end(), std::greater());
}

UniqueFunction<void()> SimScheduler::take(EventId id) {
  Event& event = events_[id % kSlots];
  event.id = 0;
  free_slots_.push_back(id % kSlots);
  pop_stale();
  return std::move(event.run);
}

SimScheduler::EventId SimScheduler::schedule_at(SteadyTime when, OwnerId owner, UniqueFunction<void()> event) {
  if (free_slots_.empty()) {
    CHECK(events_.size() < kSlots, "too many events are pending");
    free_slots_.push_back(events_.size());
    events_.emplace_back();
  }
  const EventId id = ++last_event_ * kSlots + free_slots_.back();
  free_slots_.pop_back();
  events_[id % kSlots] = {id, owner, std::move(event)};
  push({std::max(when, now_), tie_break_ == TieBreak::seeded ? random_.next() : 0, id});
  return id;
}

void SimScheduler::cancel(EventId id) {
  if (is_pending(id)) take(id);
}

std::size_t SimScheduler::cancel_owner(OwnerId owner) {
  std::vector<Key> keys;
  for (const Key& key : due_)
    if (is_pending(key.id) && events_[key.id % kSlots].owner == owner) keys.push_back(key);
  std::sort(keys.begin(), keys.end());
  std::vector<UniqueFunction<void()>> dropped;  // destroyed last: they may call back into the scheduler
  dropped.reserve(keys.size());
  for (const Key& key : keys) dropped.push_back(take(key.id));
  return dropped.size();
}

bool SimScheduler::run_next() {
  if (due_.empty()) return false;
  std::pop_heap(due_.begin(), due_.end(), std::greater());
  const Key next = due_.back();
  due_.pop_back();
  now_ = next.when;
  if (const auto paused = paused_.find(events_[next.id % kSlots].owner);
      paused != paused_.end() && paused->second > now_) {
    push({paused->second, next.tie, next.id});
    pop_stale();
    return true;
  }
  ++events_run_;
  take(next.id)();
  return true;
}

std::size_t SimScheduler::run_until(SteadyTime when) {
  CHECK(when >= now_, "time does not go back");
  std::size_t ran = 0;
  while (!due_.empty() && due_.front().when <= when) {
    run_next();
    ++ran;
  }
  now_ = std::max(now_, when);
  return ran;
}

std::size_t SimScheduler::run_until_idle(std::size_t max_events) {
  std::size_t ran = 0;
  while (ran < max_events && run_next()) ++ran;
  return ran;
}

std::optional<SteadyTime> SimScheduler::next_due() const {
  if (due_.empty()) return std::nullopt;
  return due_.front().when;
}

}  // namespace sluice::sim
