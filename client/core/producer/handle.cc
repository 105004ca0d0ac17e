// The program's handle of a producer. See sluice/producer.h.
#include "client/core/no_handle.h"
#include "client/core/producer/producer.h"

namespace sluice {
namespace {
constexpr NoHandle kNoProducer{"Producer", "Client::producer()"};
}

Result<void> Producer::send(std::string_view topic, const Message& message, std::uint64_t tag) const {
  if (!impl_) return kNoProducer;
  return impl_->send(topic, message, tag, {}, Impl::Then::go_on);
}
Result<void> Producer::try_send(std::string_view topic, const Message& message, std::uint64_t tag) const {
  if (!impl_) return kNoProducer;
  return impl_->send(topic, message, tag, {}, Impl::Then::never_block);
}
void Producer::publish(std::string_view topic, const Message& message, Callback<void(Result<Published>)> done) const {
  auto taken = impl_ ? impl_->send(topic, message, 0, done, Impl::Then::go_on) : kNoProducer;
  if (taken) return;
  sluice_detail::call_later(impl_ ? impl_->core->runtime->driver() : std::weak_ptr<sluice_detail::Driver>(),
                            [done = std::move(done), why = taken.error()] { done(why); });
}
Pending<Published> Producer::publish(std::string_view topic, const Message& message) const {
  if (!impl_) return kNoProducer;
  auto pending = impl_->core->pending<Published>();
  const auto done = pending.finisher();
  if (auto taken = impl_->send(topic, message, 0, done, Impl::Then::wait); !taken) done(taken.error());
  return pending;
}
Pending<Published> Producer::publish_if(std::string_view topic, const Message& message,
                                        std::int64_t unchanged_since) const {
  if (!impl_) return kNoProducer;
  auto pending = impl_->core->pending<Published>();
  const auto done = pending.finisher();
  const OutgoingBatch::Condition condition{.unchanged_since = unchanged_since, .follows_key = message.partition < 0};
  if (auto taken = impl_->send_if(topic, {&message, 1}, condition, done, Impl::Then::wait); !taken) done(taken.error());
  return pending;
}
Pending<void> Producer::room(std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoProducer;
  return impl_->room(timeout);
}
Pending<void> Producer::flush(std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoProducer;
  return impl_->flush(timeout);
}
Pending<CloseReport> Producer::close(std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoProducer;
  return impl_->close(timeout);
}
ProducerStatistics Producer::statistics() const { return impl_ ? impl_->statistics() : ProducerStatistics{}; }

}  // namespace sluice
