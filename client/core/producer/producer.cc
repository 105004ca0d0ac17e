#include "client/core/producer/producer.h"

#include <fmt/format.h>

namespace sluice {

void Producer::Impl::start() {
  core->post([this, self = shared_from_this()] {
    if (core->cluster.closed()) return abandon();
    core->cluster.observe(this);
  });
}

void Producer::Impl::start_within(TransactionLink link) {
  transaction = std::move(link);
  start();
}

void Producer::Impl::send_as(ProducerId id, std::int16_t epoch) {
  sequencer_.assume(id, epoch);
  pump();
}

Result<void> Producer::Impl::send(std::string_view topic, const Message& message, std::uint64_t tag,
                                  ProducerBuffer::Call call, Then next, OutgoingBatchPtr conditional) {
  if (inherited()) return inherited_error();
  return buffer_.add(topic, message, tag, std::move(call), next, std::move(conditional));
}

Result<void> Producer::Impl::send_if(std::string_view topic, std::span<const Message> messages,
                                     OutgoingBatch::Condition condition, ProducerBuffer::Call call, Then next) {
  if (options.acks != Acks::all)
    return make_error(ErrorCode::invalid_argument, "publish_if() needs a producer with Acks::all");
  if (condition.unchanged_since < 0)
    return make_error(ErrorCode::invalid_argument,
                      fmt::format("{} is no offset for publish_if(): they begin at 0", condition.unchanged_since));
  auto batch = std::make_shared<OutgoingBatch>();
  batch->condition = condition;
  for (const Message& message : messages) {
    if (!message.key) return make_error(ErrorCode::invalid_argument, "publish_if() needs a message with a key");
    batch->add(message, buffer_.time_of(message));
  }
  return send(topic, messages.front(), 0, std::move(call), next, std::move(batch));
}

ProducerStatistics Producer::Impl::statistics() const {
  return inherited() ? ProducerStatistics{} : buffer_.statistics();
}

// ---- Turns ----

void Producer::Impl::cluster_changed() {
  placer_.follow_layout();
  pump();
}

void Producer::Impl::pump() {
  if (std::exchange(pumping_, true)) return;
  const auto self = shared_from_this();
  outcomes_.recycle();
  const ProducerBuffer::News news = buffer_.begin_turn(busy_);
  outcomes_.tell_dropped(news);
  for (ProducerBuffer::Topic* topic : news.to_place) placer_.place(*topic);
  if (!news.to_place.empty()) buffer_.add_listed(busy_);
  sender_.send_due(busy_);
  buffer_.end_turn(busy_);
  pumping_ = false;
  settle_waiters();  // one of them may call abandon(), which takes a turn
}

// ---- Waiting ----

Pending<void> Producer::Impl::room(std::chrono::milliseconds timeout) {
  auto pending = core->pending<void>();
  core->post([this, self = shared_from_this(), timeout, done = pending.finisher()] {
    add_waiter({.for_room = true, .done = done, .deadline = core->deadline(timeout)});
  });
  return pending;
}

Pending<void> Producer::Impl::flush(std::chrono::milliseconds timeout) {
  auto pending = core->pending<void>();
  if (inherited()) return pending;
  when_flushed(timeout, [this, done = pending.finisher()](Result<void> outcome) {
    buffer_.end_flush();
    done(std::move(outcome));
  });
  return pending;
}

void Producer::Impl::when_flushed(std::chrono::milliseconds timeout, UniqueFunction<void(Result<void>)> done) {
  core->post(
      [this, self = shared_from_this(), timeout, generation = buffer_.begin_flush(), done = std::move(done)]() mutable {
        add_waiter({.generation = generation, .done = std::move(done), .deadline = core->deadline(timeout)});
        pump();
      });
}

void Producer::Impl::add_waiter(Waiter waiter) {
  const SteadyTime deadline = waiter.deadline;
  waiters_.push_back(std::move(waiter));
  settle_waiters();
  if (!waiters_.empty()) wake_at(deadline);
}

void Producer::Impl::settle_waiters() {
  if (waiters_.empty()) return;
  const SteadyTime time = now();
  const ProducerStatistics counts = buffer_.statistics();
  std::vector<Waiter> over;
  std::optional<std::uint64_t> heard;  // the failures up to this generation
  std::erase_if(waiters_, [&](Waiter& waiter) {
    // Each flush that waits gets its own copy, because its caller may be the one who has sent the message.
    if (!waiter.for_room && waiter.outcome) waiter.outcome = outcomes_.first_failure(waiter.generation);
    const bool done = waiter.for_room ? counts.buffered_bytes < options.buffer_bytes / 2 || abandoned
                                      : buffer_.is_settled(waiter.generation);
    if (!done && time < waiter.deadline) return false;
    if (!done)
      waiter.outcome =
          make_error(ErrorCode::timed_out, fmt::format("{} messages have no outcome yet", counts.waiting), true);
    else if (!waiter.outcome)
      heard = std::max(heard.value_or(0), waiter.generation);
    over.push_back(std::move(waiter));
    return true;
  });
  if (heard) outcomes_.forget_failures(*heard);
  for (Waiter& waiter : over) waiter.done(std::move(waiter.outcome));
  // All waiters share one timer, which is set for the earliest deadline. The next one needs it from here on.
  const auto next = std::ranges::min_element(waiters_, {}, &Waiter::deadline);
  if (next != waiters_.end()) wake_at(next->deadline);
}

// ---- The end ----

void Producer::Impl::drain(UniqueFunction<void()> done) {
  buffer_.close();
  add_waiter({.done = [done = std::move(done)](const Result<void>&) mutable { done(); },
              .deadline = core->deadline(kLongest)});
}

Pending<CloseReport> Producer::Impl::close(std::chrono::milliseconds timeout) {
  auto pending = core->pending<CloseReport>();
  if (inherited()) return pending;
  buffer_.close();
  when_flushed(timeout, [this, self = shared_from_this(), done = pending.finisher()](const Result<void>&) {
    sequencer_.give_back(buffer_, [this, self, done, left = CloseReport{undelivered()}] {
      abandon();
      done(left);
    });
  });
  return pending;
}

void Producer::Impl::let_go() {
  if (buffer_.close()) close(options.delivery_timeout).forget();
}

void Producer::Impl::abandon() {
  const auto self = shared_from_this();
  buffer_.close();
  abandoned = true;
  pump();
  outcomes_.log_rest();
  core->cluster.forget(this);
  {
    const std::lock_guard lock(core->mutex);
    Core::drop(core->producers, this);
  }
  cancel_timer();
}

}  // namespace sluice
