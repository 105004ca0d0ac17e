// Hands a subscriber's queued deliveries to the application: by poll(), next() or `on_batch`. The thread that takes a
// delivery decodes it in place.
//
// The states of a call of next():
//
//   waiting --a batch, the end, or the deadline--> answered
//      |                                              ^
//      +--the deadline, during a CLAIM--> overdue ----+ the CLAIM is confirmed or given back
//
// Invariants:
// - At most one call of next() waits. A cancelled call gets no answer.
// - A polled delivery is released exactly once, unless take_back() queues it again.
// - In a consumer group a batch counts as held from the moment that it leaves the queue.
// - No callback of the application runs under the lock.
//
// Thread safety: poll() and take_back() run on every thread, and every thread may destroy a Batch. The rest belongs to
// the loop's thread. Owner: Subscriber::Impl.
#pragma once

#include "client/core/subscriber/inbox.h"

namespace sluice {

class ConsumerGroupMember;
class QueueGroupClaims;

class Poller {
 public:
  using Delivered = Inbox::Delivered;

  class Owner {
   public:
    virtual void notice(SubscriptionNotice told) = 0;

   protected:
    ~Owner() = default;
  };

  /// The resources of a Batch: the delivery's buffer, its unpacked records, and its credit.
  struct Held {
    ~Held();
    std::shared_ptr<Poller> poller;  ///< null: it has taken the batch back
    Delivered delivered;
    std::vector<std::vector<std::byte>> unpacked;
    std::int64_t taken_before = -1;  ///< the partition's
    std::int64_t redeliver = -1;     ///< in a consumer group: from here on it was not processed
    int exceptions = 0;              ///< that were on their way when it was polled
  };

  Poller(Owner& owner, Core& core, const SubscribeOptions& options, Inbox& inbox, QueueGroupClaims& claims)
      : owner_(owner), core_(core), options_(options), inbox_(inbox), claims_(claims) {}
  /// Called before anything is polled.
  void report_to(ConsumerGroupMember& group) { group_ = &group; }

  Result<Batch> poll(std::chrono::milliseconds timeout) EXCLUDES(inbox_.mutex);
  /// `wanted` says whether somebody still waits for the outcome.
  void next(SteadyTime deadline, UniqueFunction<void(Result<Batch>)> done, UniqueFunction<bool()> wanted);
  /// Nobody took what next() had found: it is polled again, before all else.
  void take_back(Batch batch) EXCLUDES(inbox_.mutex);
  void offer() EXCLUDES(inbox_.mutex);
  /// The claims were given back, so an overdue next() gets an empty batch.
  void answer_overdue();

  bool is_waited_for() const REQUIRES(&Inbox::mutex) { return polls_waiting_ > 0 || waiting_; }
  bool has_ready() const REQUIRES(&Inbox::mutex) { return next_ready() != inbox_.queue.end(); }

 private:
  using Part = Inbox::Part;
  std::shared_ptr<Poller> shared_from_this() { return inbox_.share(this); }
  std::deque<Delivered>::iterator next_ready() const REQUIRES(&Inbox::mutex);
  std::optional<Batch> take_front() EXCLUDES(inbox_.mutex);
  Result<Batch> decode(Delivered front) EXCLUDES(inbox_.mutex);
  void stop_waiting();

  Owner& owner_;
  Core& core_;
  const SubscribeOptions& options_;
  Inbox& inbox_;
  QueueGroupClaims& claims_;
  ConsumerGroupMember* group_ = nullptr;  ///< null: the subscriber is in no consumer group
  UniqueFunction<void(Result<Batch>)> waiting_;
  UniqueFunction<bool()> wanted_;  ///< of the one who waits
  Clock::TimerId wait_timer_ = 0;
  bool overdue_ = false;  ///< next() waits only for what is being claimed
  int polls_waiting_ GUARDED_BY(&Inbox::mutex) = 0;
};

struct BatchAccess {
  static std::vector<Record>& records(Batch& batch) { return batch.records_; }
  static const std::shared_ptr<void>& held(const Batch& batch) { return batch.held_; }
  static void hold(Batch& batch, std::shared_ptr<void> held, std::int64_t high_watermark) {
    batch.held_ = std::move(held);
    batch.high_watermark_ = high_watermark;
  }
};

}  // namespace sluice
