#include "client/core/producer/context.h"

namespace sluice {
namespace {

ProducerOptions within_bounds(ProducerOptions options) {
  options.delivery_timeout = std::min(options.delivery_timeout, kLongest);
  options.linger = std::min(options.linger, kLongest);
  // Whole batches are dropped, so each should be a small part of the buffer.
  if (options.when_full == WhenFull::drop_oldest)
    options.batch_bytes = std::min<std::size_t>(options.batch_bytes, options.buffer_bytes / 16 + 1);
  return options;
}

}  // namespace

ProducerContext::ProducerContext(std::shared_ptr<Core> on, ProducerOptions chosen)
    : core(std::move(on)),
      options(within_bounds(std::move(chosen))),
      idempotent(options.idempotent && options.acks != Acks::none) {}

void ProducerContext::queue_turn() {
  core->runtime->queue([self = shared_from_this()] { self->pump(); });
}

void ProducerContext::wake_at(SteadyTime when) {
  if (timer_ != 0 && timer_at_ <= when) return;
  cancel_timer();
  timer_at_ = when;
  timer_ = core->runtime->clock().call_at(when, [self = shared_from_this()] {
    self->timer_ = 0;
    self->pump();
  });
}

void ProducerContext::cancel_timer() {
  if (timer_ != 0) core->runtime->clock().cancel(std::exchange(timer_, 0));
}

}  // namespace sluice
