// A subscriber's loop shares the inbox with the threads that poll. It holds the partitions, their records and the credit.
//
//   at the node --arrived()--> queued --decoded--> opened <--polled, put back--> held --release()--> owed
//
// Each partition with records has a lane, and the lanes take turns.
//
// Invariants:
// - A partition has two positions. `fetched` is the end of the queued records, where a new connection continues.
//   `taken` is the end of the decoded records.
// - Opened records are never fetched again. They are valid until forget_held(). The last slice of a delivery has its credit.
// - `generation` counts all seeks. On the wire it is counted from `base_generation`, where the session began. A queued
//   delivery of an earlier generation is never polled.
// - The credit at the node is the window minus the bytes in the queue and in the caller's batches. Up to an eighth of
//   the window may not be returned yet. The Pacer may lend more.
// - `ended` is set once.
//
// Thread safety: `mutex` is the subscriber's only lock, and guards members of its other classes too. Members without
// GUARDED_BY belong to the loop's thread. Owner: Subscriber::Impl.
#pragma once

#include <condition_variable>
#include <deque>
#include <list>
#include <map>
#include <set>

#include "client/core/core.h"
#include "client/core/mutex.h"
#include "client/core/subscriber/delivery_check.h"
#include "client/core/subscriber/purge_watch.h"
#include "client/core/subscriber/subscriber_sessions.h"
#include "protocol/native/batches.h"

namespace sluice {

class Inbox {
 public:
  mutable Mutex mutex;

  struct Held;
  struct Lane;
  struct Part {
    TopicPartition name;
    TopicId id;
    std::uint32_t handle = 0;  ///< 0 = not in this session
    std::int64_t fetched = -1;
    std::int64_t corrupt_at = -1;              ///< where something came damaged once
    bool streaming = false;                    ///< something came since the session, a seek or a reset began
    bool behind = false;                       ///< paused: what came behind `fetched` was dropped, and is to come again
    bool read = false;                         ///< a record came since the program chose the position
    bool memory = false;                       ///< of a memory topic
    LeaderEpoch epoch{-1}, fetched_epoch{-1};  ///< of the session's leader, and of the one that `fetched` is from
    /// Whether `fetched` is behind stored records that the leader of `fetched_epoch` has sent. A seek that only fetches
    /// records again does not change that.
    bool continues_reading() const { return read && !memory && fetched >= 0; }
    std::uint32_t base_generation = 0;
    std::optional<Position> sought;           ///< where a seek wants to go that is not answered
    std::optional<SubscriptionNotice> moves;  ///< the notice that waits until the seek tells where reading continues
    UniqueFunction<void(Result<std::int64_t>)> seek_done;
    Clock::TimerId seek_timer = 0;
    std::uint32_t generation GUARDED_BY(&Inbox::mutex) = 0;
    bool paused GUARDED_BY(&Inbox::mutex) = false;
    std::int64_t taken GUARDED_BY(&Inbox::mutex) = -1;
    std::int64_t high_watermark GUARDED_BY(&Inbox::mutex) = -1;
    PurgeWatch purges GUARDED_BY(&Inbox::mutex);  ///< since the program chose the position
    Lane* lane GUARDED_BY(&Inbox::mutex) = nullptr;
    std::optional<std::int64_t> decoding GUARDED_BY(&Inbox::mutex);  ///< a thread decodes the records from here on
    std::set<Held*> held GUARDED_BY(&Inbox::mutex);          ///< those of `Inbox::held` that count for the position
    std::uint32_t held_round GUARDED_BY(&Inbox::mutex) = 0;  ///< counts the calls of forget_held()
    bool busy GUARDED_BY(&Inbox::mutex) = false;             ///< a handler or a loop works on it, so no other one may
    bool sated GUARDED_BY(&Inbox::mutex) = false;            ///< the Pacer has paused it at the node
    int notices GUARDED_BY(&Inbox::mutex) = 0;               ///< about it that the application has not heard yet
    /// Nothing of it is polled for a moment, since records were given back.
    bool rests GUARDED_BY(&Inbox::mutex) = false;
    std::int64_t failed_at GUARDED_BY(&Inbox::mutex) = -1;  ///< where they were given back last
    std::uint32_t failures GUARDED_BY(&Inbox::mutex) = 0;   ///< how often in a row, besides the first time

    // In a queue group (queue_group_claims.h):
    std::vector<DeliveryCheck::Range> unclaimed;  ///< given back to a queue group since the last session

    // In a consumer group (consumer_group_member.h):
    std::optional<std::int64_t> left_at GUARDED_BY(&Inbox::mutex);  ///< a loop over a batch was left at this record
    /// The length of the present step of a careful start (0: it is over), and the records that are left of that step.
    std::size_t step GUARDED_BY(&Inbox::mutex) = 1, step_left GUARDED_BY(&Inbox::mutex) = 1;
    /// A recovery has lost the records from this offset on that were polled before this `held_round`.
    std::int64_t recovered_end GUARDED_BY(&Inbox::mutex) = 0;
    std::uint32_t recovered_round GUARDED_BY(&Inbox::mutex) = 0;
    std::int64_t committed = -1;
    std::optional<SteadyTime> commit_by;          ///< it is leaving, and waits for a commit() until then
    bool from_start = false;                      ///< it came after the group, so `from` does not count
    bool may_go = false;                          ///< the application knows that it leaves, and has committed
    bool lost GUARDED_BY(&Inbox::mutex) = false;  ///< others read it now
    /// Another member reads it from then on at the latest; 0: it stays. Only the loop's thread changes it.
    SteadyTime leave_by GUARDED_BY(&Inbox::mutex) = SteadyTime(0);

    /// On the loop's thread, or under the lock.
    bool is_leaving() const { return without_lock(leave_by) != SteadyTime(0); }
    /// Only before the partition is in `by_name`: no other thread knows it then.
    void set_first_position(std::int64_t offset) NO_THREAD_SAFETY_ANALYSIS { fetched = taken = committed = offset; }
    /// Drops the queued batches. Those that the application has stop counting for the position.
    void forget_held() REQUIRES(&Inbox::mutex);
    /// Loops over single records stop reading it behind their present record.
    void interrupt() const REQUIRES(&Inbox::mutex);
    /// Whether the application may get records of it now, unless it is busy.
    bool is_ready() const REQUIRES(&Inbox::mutex) {
      return !decoding && (lost || (!paused && !rests && notices == 0 && !is_leaving() && step_left != 0));
    }
    /// Whether it is paused at the node, and may keep its records for long.
    bool stands_still() const REQUIRES(&Inbox::mutex) { return paused || (sated && rests); }
    /// The first decoded record that the application has not got. Returns `otherwise` if that is lower.
    std::int64_t first_unpolled(std::int64_t otherwise) const REQUIRES(&Inbox::mutex);
    /// The same for records that it has not finished.
    std::int64_t first_unfinished(std::int64_t otherwise) const REQUIRES(&Inbox::mutex);
  };
  using PartPtr = std::shared_ptr<Part>;
  using Parts = std::map<std::pair<std::string, std::int32_t>, PartPtr>;
  struct Delivered {
    PartPtr part;
    std::uint32_t generation = 0;
    SharedBytes batches;
    std::int64_t from = 0;  ///< records below are skipped
    std::int64_t high_watermark = 0, purged_below = 0;
    std::uint64_t records = 0;
    std::int64_t then = -1;  ///< where reading goes on behind it, if not where it ends
    // In a queue group whose node takes claims:
    bool ours = true;  ///< the node confirmed that it is ours
    std::uint32_t handle = 0;
    std::vector<DeliveryCheck::Range> ranges;  ///< its offsets
    std::vector<SharedBytes> more;             ///< claimed together with `batches`
    std::size_t size_bytes() const {
      std::size_t size = batches.size();
      for (const SharedBytes& one : more) size += one.size();
      return size;
    }
  };
  struct Decoded {
    Delivered delivered;
    std::vector<std::vector<std::byte>> unpacked;
    std::vector<Record> records;
    std::int64_t from = 0, to = 0;  ///< the offsets that it covers, with its fillers
    bool damaged = false, missed_deletes = false;
  };
  /// One or more records of a delivery. With `empty_batches` it may also be a whole delivery without records.
  struct Slice {
    std::shared_ptr<const Decoded> of;
    std::span<const Record> records;
    std::uint32_t held_round = 0;  ///< the partition's, when the delivery left the queue
    std::uint64_t credit_records = 0, credit_bytes = 0;
    const PartPtr& part() const { return of->delivered.part; }
    /// The slices of a delivery cover all its offsets. Offsets without a record belong to the record before them.
    std::int64_t from() const { return records.data() == of->records.data() ? of->from : records.front().offset; }
    std::int64_t to() const {
      const auto next = static_cast<std::size_t>(records.data() - of->records.data()) + records.size();
      return next == of->records.size() ? of->to : of->records[next].offset;
    }
    bool is_stale() const REQUIRES(&Inbox::mutex) { return held_round != part()->held_round; }
    /// An offset of this slice, or the lower one from which a recovery has lost its records.
    std::int64_t surviving(std::int64_t offset) const REQUIRES(&Inbox::mutex) {
      return held_round < part()->recovered_round ? std::min(offset, part()->recovered_end) : offset;
    }
  };
  /// A slice that the application has.
  struct Held : sluice_detail::Progress {
    Slice slice;
    std::uint64_t number = 0;  ///< of all `slices`, from 1
    bool by_record = false;
    bool consumed GUARDED_BY(&Inbox::mutex) = false;  ///< a transaction decides whether its records are finished
    const Record* paced_at GUARDED_BY(&Inbox::mutex) = nullptr;  ///< `at`, when the Pacer last found it in a loop
    /// The number of records that a loop has passed.
    std::size_t passed() const;
    std::int64_t offset_of(std::size_t nth) const {
      return nth < slice.records.size() ? slice.records[nth].offset : slice.to();
    }
    void interrupt() { until.store(slice.records.data(), std::memory_order_relaxed); }
  };
  struct Lane {
    PartPtr part;
    std::list<Slice> opened;
    std::list<Delivered> queued;
    bool empty() const { return opened.empty() && queued.empty(); }
  };

  Inbox(std::enable_shared_from_this<Subscriber::Impl>& owner, Core& core, const SubscribeOptions& options,
        SubscriberSessions& sessions)
      : owner_(owner), core_(core), options_(options), sessions_(sessions) {}

  /// Points to a member of the subscriber, and keeps the whole subscriber alive. From every thread.
  template <class T>
  std::shared_ptr<T> share(T* member) const {
    return std::shared_ptr<T>(owner_.shared_from_this(), member);
  }
  /// `by_name`, on the loop's thread.
  const Parts& parts() const { return without_lock(by_name); }

  std::int64_t begin_generation(Part& part) EXCLUDES(mutex);
  /// The partition's generation as the wire has it. An application's thread raises it when it gives a batch back.
  std::uint32_t session_generation(const Part& part) EXCLUDES(mutex);
  void arrived(Part* part, const native::DeliveredPart& told, std::uint64_t records) EXCLUDES(mutex);
  void moved(Part& part) EXCLUDES(mutex);

  // From every thread:
  /// A new lane has the last turn, or else the next one.
  Lane& lane_of(const PartPtr& part, bool next = false) REQUIRES(&Inbox::mutex);
  /// Brings the next lane with records for the application to the front, and drops empty ones. Returns nullptr if none has any.
  Lane* next_lane() REQUIRES(&Inbox::mutex);
  /// The slice is polled before all later records of its partition.
  void put_back(Slice slice) REQUIRES(&Inbox::mutex);
  /// The application has failed at this record. If it does so again, the partition rests. `rested` is called after that.
  void failed_at(const PartPtr& part, std::int64_t offset, UniqueFunction<void()> rested) REQUIRES(&Inbox::mutex);
  /// Drops the lane's deliveries, and sets `fetched` back before them. Returns whether it has done the latter.
  bool drop_queued(Lane& lane) REQUIRES(&Inbox::mutex);
  void owe(std::uint64_t records, std::uint64_t bytes) REQUIRES(&Inbox::mutex);
  void release(std::uint64_t records, std::uint64_t bytes) EXCLUDES(mutex);
  std::vector<PartitionPosition> positions() const EXCLUDES(mutex);
  SubscriberStatistics statistics() const EXCLUDES(mutex);

  std::condition_variable changed;                   ///< poll() waits for it
  Parts by_name GUARDED_BY(mutex);                   ///< only the loop's thread changes it
  std::list<Lane> lanes GUARDED_BY(mutex);           ///< in the order of their turns
  std::deque<Delivered> to_claim GUARDED_BY(mutex);  ///< a queue group's deliveries wait here, and not in the lanes
  std::set<Held*> held GUARDED_BY(mutex);      ///< without the batches of a subscriber that is in no consumer group
  std::uint64_t slices GUARDED_BY(mutex) = 0;  ///< that the application has got
  bool halted GUARDED_BY(mutex) = false;       ///< it gets no more
  std::optional<Error> ended GUARDED_BY(mutex);
  /// In the queue or held.
  std::uint64_t out_records GUARDED_BY(mutex) = 0, out_bytes GUARDED_BY(mutex) = 0;
  /// Credit to be given back.
  std::uint64_t owed_records GUARDED_BY(mutex) = 0, owed_bytes GUARDED_BY(mutex) = 0;
  SubscriberStatistics counts GUARDED_BY(mutex);

 private:
  void send_credit() EXCLUDES(mutex);

  std::enable_shared_from_this<Subscriber::Impl>& owner_;
  Core& core_;
  const SubscribeOptions& options_;
  SubscriberSessions& sessions_;
  bool credit_posted_ GUARDED_BY(mutex) = false;
};

}  // namespace sluice
