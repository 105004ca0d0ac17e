// A subscription that goes on behind lost records, as NATS' clients expect. A batch holds the broker back until its end.
// Thread safety: the loop's thread. Owners: BusTopic and Feeds.
#pragma once

#include "client/gateway/nats/hub.h"

namespace sluice::gateway::nats {

class Tail {
 public:
  struct Events {
    std::function<void()> started;
    std::function<void(Batch)> batch;
    std::function<void(std::uint64_t)> skipped;  ///< with the number of offsets, if that is known
    std::function<void(const Error&)> ended;     ///< it is the last event, and may destroy the Tail
  };

  Tail(Hub& hub, SubscribeOptions options, Events events);

 private:
  void on_notice(const SubscriptionNotice& notice);
  void look();
  void end(const Error& why);

  const Events events_;
  std::shared_ptr<Subscriber> subscriber_;
  Deadline next_look_;
  Lifetime life_;
};

}  // namespace sluice::gateway::nats
