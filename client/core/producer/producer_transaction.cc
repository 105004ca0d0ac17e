// See producer.h: a producer that serves one transaction. Each transaction has a new epoch, so sequences begin at 0.
#include "client/core/producer/producer.h"

namespace sluice {

void Producer::Impl::start_within(TransactionLink transaction) {
  transaction_ = std::move(transaction);
  start();
}

void Producer::Impl::send_as(ProducerId id, std::int16_t epoch) {
  identity_ = OutgoingBatch::Identity{id, epoch, 0};
  pump();
}

void Producer::Impl::drain(UniqueFunction<void()> done) {
  {
    const std::lock_guard lock(mutex_);
    closed_ = true;
  }
  add_waiter({.done = [done = std::move(done)](const Result<void>&) mutable { done(); },
              .deadline = core_->deadline(kLongest)});
}

}  // namespace sluice
