// Limits the transfers that run at once, and so their memory. The others wait in the order of their arrival.
//
// Invariants: a turn lasts until its last copy has ended. So it also covers the work that the library still does for a
// client that has left. A slow client loses its turn only while others wait.
// Thread safety: the loop's thread; any thread may end a copy of a turn. Owner: Registry.
#pragma once

#include <memory>

#include "client/gateway/base/context.h"
#include "client/gateway/base/roster.h"

namespace sluice::gateway::registry {

inline constexpr Nanos kLongestWait = std::chrono::minutes(10), kPaceEvery = std::chrono::minutes(1);
inline constexpr std::uint64_t kLeastPaceBytes = 256U << 10;

class Transfers;

/// One call's place among the transfers.
class Transfer : public RosterEntry {
 public:
  using Turn = std::shared_ptr<void>;
  enum class Loss : std::uint8_t { long_wait, slow_client };

  Transfer(Clock& clock, UniqueFunction<void(Loss)> lost);

  /// Calls `begin` when it has its turn, possibly at once.
  void enter(Transfers& among, UniqueFunction<void()> begin);
  void leave();
  const Turn& turn() const { return turn_; }

  void count(std::size_t bytes) { moved_bytes_ += bytes; }
  /// Tells whether the transfer waits for its client, or for the broker. Only the client's time counts for the pace.
  void awaits_client(bool awaits);

 private:
  friend class Transfers;
  void check();

  Clock& clock_;
  UniqueFunction<void(Loss)> lost_;
  UniqueFunction<void()> begin_;
  Transfers* among_ = nullptr;
  Turn turn_;
  std::uint64_t moved_bytes_ = 0;
  Nanos time_left_ = kPaceEvery;  ///< of the client, until the next check
  SteadyTime awaits_since_{0};
  Deadline next_check_;
};

class Transfers {
 public:
  Transfers(std::shared_ptr<Mailbox> mailbox, std::size_t most) : mailbox_(std::move(mailbox)), most_(most) {}

  std::size_t active() const { return active_; }
  std::size_t waiting() const { return waiting_.size(); }

 private:
  friend class Transfer;
  void give_turns();

  const std::shared_ptr<Mailbox> mailbox_;
  const std::size_t most_;
  std::size_t active_ = 0;
  Roster<Transfer> waiting_;
  Lifetime life_;
};

}  // namespace sluice::gateway::registry
