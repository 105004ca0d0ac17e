// Keeps a slow application fair to all its partitions. While the subscriber has records, a timer ticks ten times a second.
//
// - A loop over single records lets the next partition have its turn.
// - A backlog may have taken all the credit, so that new records of other partitions stay at the node. The Pacer then
//   pauses the partitions with a backlog at the node, and lends some credit to the others.
//
// Invariants: nothing is lent while the subscriber has kMostLentBytes beyond its window. A sated partition is resumed when
// its lane is empty. Thread safety: the loop's thread, except for ticks(). Owner: Subscriber::Impl.
#pragma once

#include "client/core/subscriber/inbox.h"

namespace sluice {

class Pacer {
 public:
  static constexpr Nanos kTick = std::chrono::milliseconds(100);
  static constexpr std::uint64_t kMostLentBytes = 16U << 20;

  class Owner {
   public:
    /// Whether the application takes less than whole deliveries.
    virtual bool takes_slices() const = 0;
    /// Returns whether it needs another tick.
    virtual bool ticked() = 0;
    /// Fetches the records again that were dropped while the partition was sated.
    virtual void go_back(Inbox::Part& part) = 0;

   protected:
    ~Owner() = default;
  };

  Pacer(Owner& owner, Core& core, const SubscribeOptions& options, Inbox& inbox, SubscriberSessions& sessions)
      : owner_(owner), core_(core), options_(options), inbox_(inbox), sessions_(sessions) {}

  void delivered();
  /// Resumes the sated partitions that have run out of records.
  void resume_drained() EXCLUDES(inbox_.mutex);
  std::uint64_t ticks() const { return ticks_.load(std::memory_order_relaxed); }

 private:
  void tick_later();
  void tick();
  void lend_credit() EXCLUDES(inbox_.mutex);

  Owner& owner_;
  Core& core_;
  const SubscribeOptions& options_;
  Inbox& inbox_;
  SubscriberSessions& sessions_;
  std::vector<Inbox::PartPtr> sated_;
  std::atomic<std::uint64_t> ticks_{0};
  bool ticking_ = false;
  std::uint64_t repaid_ = 0;  ///< the sessions' repayments() at the last tick
};

}  // namespace sluice
