// A subscription on the gateway's loop. Its owner asks for each round of batches, so a busy owner holds the broker back.
//
// Invariants: the batches of a partition follow each other without a hole, until `broken`. No event comes after that.
// Thread safety: the loop's thread. Owner: client/gateway.
#pragma once

#include <functional>
#include <vector>

#include "client/gateway/base/context.h"

namespace sluice::gateway {

class TopicReader {
 public:
  /// Each event may destroy the reader.
  struct Events {
    std::function<void(std::vector<Batch>)> batches;  ///< each has an extent, and perhaps no record
    /// Errors: offset_out_of_range (records are missing, or the topic has gone), and those of Client::subscribe().
    std::function<void(const Error&)> broken;
  };

  /// It asks for the first round itself.
  TopicReader(const Context& context, const Client& client, SubscribeOptions options, Events events);
  /// Asks for the next round, unless that is under way.
  void read_on();

 private:
  void on_batch(Result<Batch> first);
  void end(const Error& why);

  const Context& context_;
  const Events events_;
  Subscriber subscriber_;
  bool is_asking_ = true;
  Lifetime life_;
};

}  // namespace sluice::gateway
