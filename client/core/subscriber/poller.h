// Hands a subscriber's records to the application in slices, and takes each slice back when the application is done with
// it. The thread that takes the first slice of a delivery decodes it in place. poller_waiting.cc has the calls that wait.
//
// The states of a call of next():
//
//   waiting --a batch, the end, or the deadline--> answered
//      |                                              ^
//      +--the deadline, during a CLAIM--> overdue ----+ the CLAIM is confirmed or given back
//
// Invariants:
// - At most one call of next() waits. A cancelled call gets no answer.
// - A slice ends exactly once. Its unfinished records are put back, unless it was a batch.
// - Nothing is handed out after halt().
// - No callback of the application runs under the lock.
//
// Thread safety: as the comments say. Owner: Subscriber::Impl.
#pragma once

#include <thread>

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
    /// Hands queued records to the application.
    virtual void offer() = 0;

   protected:
    ~Owner() = default;
  };

  enum class Use : std::uint8_t { batch, batch_handler, records };
  /// A thread works on a partition. The destructor ends that.
  struct Turn {
    ~Turn();
    std::shared_ptr<Poller> poller;
    Inbox::PartPtr part;
    std::thread::id thread;
  };
  /// The application's side of a slice.
  struct Held : Inbox::Held {
    /// A loop has failed at its present record. A batch ends as sluice/batch.h says.
    ~Held();
    /// The records from `nth` on are polled again.
    void put_back(std::size_t nth, bool failed);
    /// For a batch. The records from `nth` on are unfinished. `again`: they are fetched again.
    void end_batch(std::size_t nth, bool again);

    std::unique_ptr<Turn> turn;      ///< unless it was polled as a batch
    std::shared_ptr<Poller> poller;  ///< null: it has ended
    int exceptions = 0;              ///< that were on their way when it was polled
  };
  using HeldPtr = std::shared_ptr<Held>;

  Poller(Owner& owner, Core& core, const SubscribeOptions& options, Inbox& inbox, QueueGroupClaims& claims)
      : owner_(owner), core_(core), options_(options), inbox_(inbox), claims_(claims) {}
  /// Called before anything is polled.
  void report_to(ConsumerGroupMember& group) { group_ = &group; }
  ConsumerGroupMember* group() const { return group_; }

  // From every thread:
  /// Returns nullptr if no records are ready.
  HeldPtr take(Use use) EXCLUDES(inbox_.mutex);
  /// Waits for records. Returns nullptr if none came in time.
  Result<HeldPtr> poll(Use use, std::chrono::milliseconds timeout) EXCLUDES(inbox_.mutex);
  Batch batch_of(HeldPtr held) const;
  /// The application asks for records, so it has skipped what its loops had left.
  void asked_again() EXCLUDES(inbox_.mutex);
  /// Loops and handlers end behind their present record.
  void halt() EXCLUDES(inbox_.mutex);
  /// Whether the application has used records().
  bool has_loops() const { return has_loops_; }
  bool works_on_this_thread() const EXCLUDES(inbox_.mutex);
  /// when_idle() does not wait for the calling thread.
  void excuse_this_thread() EXCLUDES(inbox_.mutex);
  bool is_waited_for() const REQUIRES(&Inbox::mutex) { return polls_waiting_ > 0 || next_waits_; }
  bool has_ready() const REQUIRES(&Inbox::mutex);
  /// Lets the loop's thread call the owner's offer().
  void offer_later();

  // On the loop's thread:
  /// `wanted` says whether somebody still waits for the outcome.
  void next(SteadyTime deadline, UniqueFunction<void(Result<Batch>)> done, UniqueFunction<bool()> wanted);
  /// Hands records to a caller that waits.
  void offer() EXCLUDES(inbox_.mutex);
  /// The claims were given back, so an overdue next() gets an empty batch.
  void answer_overdue();
  /// After halt(): calls `done` when no thread has a turn. Errors: timed_out, and then the turns stop counting.
  void when_idle(std::chrono::milliseconds limit, UniqueFunction<void(Result<void>)> done);

 private:
  using Part = Inbox::Part;
  std::shared_ptr<Poller> shared_from_this() { return inbox_.share(this); }
  bool is_halted() const REQUIRES(&Inbox::mutex);
  bool has_claimed() const REQUIRES(&Inbox::mutex) { return !inbox_.to_claim.empty() && inbox_.to_claim.front().ours; }
  std::optional<Error> why_ended() const REQUIRES(&Inbox::mutex);
  std::optional<Delivered> take_delivery(Inbox::Lane* lane) REQUIRES(&Inbox::mutex);
  void open(Delivered delivered, std::uint32_t held_round) EXCLUDES(inbox_.mutex);
  std::size_t slice_size(const Part& part, Use use) const REQUIRES(&Inbox::mutex);
  HeldPtr hand_out(Inbox::Lane& lane, Use use) REQUIRES(&Inbox::mutex);
  void forget(Held& held) REQUIRES(&Inbox::mutex);
  void wake_waiters() REQUIRES(&Inbox::mutex);
  UniqueFunction<void(Result<Batch>)> stop_waiting();
  void tell_idle(const Result<void>& outcome);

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
  std::atomic<bool> next_waits_{false}, has_loops_{false};
  std::vector<const Turn*> turns_ GUARDED_BY(&Inbox::mutex);
  std::vector<UniqueFunction<void(Result<void>)>> idle_waiters_;
};

struct BatchAccess {
  static bool was_released(const Batch& batch) { return batch.empty() && batch.progress_ != nullptr; }
  static Poller::Held* held(const Batch& batch) {
    auto* const held = static_cast<Poller::Held*>(batch.held_.get());
    return held != nullptr && held->poller ? held : nullptr;
  }
  static Batch make(Poller::HeldPtr held, bool follows_loops) {
    Batch batch;
    batch.records_ = held->slice.records;
    batch.high_watermark_ = held->slice.of->delivered.high_watermark;
    if (follows_loops) batch.progress_ = held.get();
    batch.held_ = std::move(held);
    return batch;
  }
};

}  // namespace sluice
