// The parts of one producer share this context: the client, the options, and the ways to ask for the next turn.
// Thread safety: the loop's thread, except for the constants and queue_turn(). Producer::Impl is the only subclass.
#pragma once

#include "client/core/core.h"

namespace sluice {

/// A producer can serve one transaction. It then has no identity of its own.
struct TransactionLink {
  std::string id;
  UniqueFunction<void(const Error&)> failed;  ///< hears of each failed message; it must not call the producer
};

class ProducerContext : public std::enable_shared_from_this<ProducerContext> {
 public:
  static constexpr std::size_t kFrameSlack = std::size_t{4} << 10;  ///< for the header of a frame that one batch fills
  static constexpr Nanos kMostPublishTime = std::chrono::seconds(30);
  static constexpr Nanos kLeastPause = std::chrono::milliseconds(10);

  ProducerContext(std::shared_ptr<Core> on, ProducerOptions chosen);
  virtual ~ProducerContext() = default;

  /// Takes a turn: places, sends and expires messages, and answers those who wait.
  virtual void pump() = 0;
  /// From any thread, also under a lock. A thread of the program must then rouse the loop.
  void queue_turn();
  /// Asks for a turn at this time or earlier. The timer keeps the producer alive.
  void wake_at(SteadyTime when);
  void cancel_timer();
  SteadyTime now() const { return core->runtime->clock().steady(); }

  const std::shared_ptr<Core> core;
  const ProducerOptions options;
  const bool idempotent;
  std::optional<TransactionLink> transaction;
  bool abandoned = false;  ///< all messages are given up

 private:
  Clock::TimerId timer_ = 0;
  SteadyTime timer_at_{0};
};

}  // namespace sluice
