// See dispatcher.h.
#include "client/core/subscriber/dispatcher.h"

#include <fmt/format.h>

#include <bit>

#include "client/core/subscriber/queue_group_claims.h"

namespace sluice {

void Dispatcher::offer() {
  WaitingLock lock(inbox_.mutex);
  if (starting_ || tasks_ >= most_tasks()) return;
  if (!poller_.has_ready()) {
    lock.unlock();
    return claims_.claim();
  }
  starting_ = true;
  ++tasks_;
  lock.unlock();
  workers_.submit("on_batch", [self = inbox_.share(this)] { self->run_task(); });
}

void Dispatcher::ask_for_task() {
  if (!starting_ && tasks_ < most_tasks() && (poller_.has_ready() || claims_.under_way())) poller_.offer_later();
}

void Dispatcher::run_task() {
  const std::uint64_t tick = pacer_.ticks();
  for (bool first = true; first || pacer_.ticks() == tick; first = false) {
    Poller::HeldPtr held = poller_.take(options_.on_record ? Poller::Use::records : Poller::Use::batch_handler);
    if (first || most_tasks() > 1) {
      const MutexLock lock(inbox_.mutex);
      if (first) starting_ = false;
      ask_for_task();
    }
    if (!held) break;
    options_.on_record ? handle_records(*held) : handle_batch(std::move(held));
  }
  const MutexLock lock(inbox_.mutex);
  --tasks_;
  ask_for_task();
}

void Dispatcher::handle_records(Poller::Held& held) {
  std::optional<std::string> failure;
  const Record* record = held.slice.records.data();
  try {
    do {
      if (const Result<void> done = options_.on_record(*record); !done) {
        failure = done.error().message;
        break;
      }
      held.at.store(++record, std::memory_order_release);
    } while (record < held.until.load(std::memory_order_relaxed));
  } catch (...) {
    failure = exception_text();
  }
  held.put_back(held.passed(), failure.has_value());
  if (!failure) return;
  const MutexLock lock(inbox_.mutex);
  const std::uint32_t attempt = held.slice.part()->failures + 1;
  if (std::has_single_bit(attempt) || attempt % 32 == 0)
    core_.log(LogLevel::warn,
              fmt::format("the record at offset {} of '{}' partition {} comes again, because attempt {} has failed: {}",
                          record->offset, record->topic, record->partition, attempt, *failure));
}

void Dispatcher::handle_batch(Poller::HeldPtr held) {
  const auto turn = std::move(held->turn);  // the handler may keep the batch
  if (!apart()) return options_.on_batch(poller_.batch_of(std::move(held)));
  try {
    options_.on_batch(poller_.batch_of(std::move(held)));
  } catch (...) {
    core_.log(LogLevel::warn, fmt::format("on_batch has failed for '{}' partition {}: {}", turn->part->name.topic,
                                          turn->part->name.partition, exception_text()));
  }
}

}  // namespace sluice
