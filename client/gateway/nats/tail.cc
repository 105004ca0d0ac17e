#include "client/gateway/nats/tail.h"

namespace sluice::gateway::nats {

Tail::Tail(Hub& hub, SubscribeOptions options, Events events)
    : events_(std::move(events)), next_look_(hub.clock, [this] { look(); }) {
  options.max_deliver_bytes = 256U << 10;
  options.on_notice = hub.context.on_loop(life_, [this](const SubscriptionNotice& notice) { on_notice(notice); });
  options.on_batch = hub.context.on_loop(life_, [this](Batch batch) { events_.batch(std::move(batch)); });
  const auto take = hub.context.on_loop(life_, [this](const Result<std::shared_ptr<Subscriber>>& made) {
    if (!made) return end(made.error());
    subscriber_ = *made;
    next_look_.set({});
    events_.started();
  });
  hub.client.subscribe(std::move(options)).then([take](Result<Subscriber> made) { take(closing(std::move(made))); });
}

void Tail::on_notice(const SubscriptionNotice& notice) {
  using Kind = SubscriptionNotice::Kind;
  if (notice.kind == Kind::gone) return end(notice.why.value_or(Error{ErrorCode::unknown_topic}));
  if ((notice.kind == Kind::reset || notice.kind == Kind::corrupt) && !notice.leader_changed() &&
      notice.to > notice.from)
    events_.skipped(static_cast<std::uint64_t>(notice.to - notice.from));
}

/// The library has no callback for the end of a subscription.
void Tail::look() {
  next_look_.set(std::chrono::seconds(1));
  if (const std::optional<Error> failure = subscriber_->failure()) end(*failure);
}

void Tail::end(const Error& why) {
  life_.renew();
  next_look_.clear();
  subscriber_.reset();
  Events(events_).ended(why);
}

}  // namespace sluice::gateway::nats
