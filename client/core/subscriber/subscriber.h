// The subscriber. The loop's thread checks deliveries and puts them into a queue. The polling thread decodes them
// there, in place.
//
// A partition has two positions. `fetched` is the end of the queued records, where a new connection continues. `taken`
// is the end of the polled records.
// - Records below `fetched` are dropped, so none comes twice. A gap is reported as a reset, so none is skipped
//   silently.
// - A batch with a wrong CRC, or one that does not follow the batch before it, ends the connection. The node then sends
//   it again. If the same place is damaged twice, the stored batch is damaged, and the caller gets `corrupt`.
// - A paused partition may fill half of the window, or the others would starve. Above that, its queued records are
//   dropped, `behind` is set, and resume() seeks back to `fetched`.
// - In a queue group the node has to confirm a CLAIM before records are polled (subscriber_claims.cc). Unclaimed
//   records go back to the group when the connection or the subscription ends. `fetched` is then the group's last known
//   position.
//
// - A member of a consumer group reads the partitions that the node assigns, and commits how far it has processed them
//   (subscriber_group.cc).
//
// Invariants: the credit at the node is the window minus the bytes in the queue and in the caller's batches. Up to an
// eighth of the window may not be returned yet. `generation` counts all seeks. On the wire it is counted from
// `base_generation`, where the session began. Thread safety: the mutex guards members marked `lock`. The others belong
// to the loop's thread.
#pragma once

#include <condition_variable>
#include <deque>
#include <map>
#include <mutex>
#include <set>
#include <unordered_map>

#include "client/core/core.h"
#include "client/core/subscriber/delivery_check.h"
#include "client/core/subscriber/subscriber_sessions.h"
#include "protocol/base/record_batch.h"
#include "protocol/native/batches.h"

namespace sluice::native::pb {
class GroupBeaten;
}

namespace sluice {

Pending<Subscriber> start_subscriber(const std::shared_ptr<Core>& core, SubscribeOptions options,
                                     std::chrono::milliseconds timeout);

struct Subscriber::Impl final : ClusterObserver,
                                SubscriberSessions::Events,
                                std::enable_shared_from_this<Subscriber::Impl> {
  struct Part {
    TopicPartition name;
    TopicId id;
    std::uint32_t handle = 0;  ///< 0 = not in this session
    std::int64_t fetched = -1;
    std::int64_t corrupt_at = -1;  ///< where something came damaged once
    bool streaming = false;        ///< something came since the session, a seek or a reset began
    bool behind = false;           ///< paused: what came behind `fetched` was dropped, and is to come again
    std::uint32_t base_generation = 0;
    std::optional<Position> sought;           ///< where a seek wants to go that is not answered
    bool read = false;                        ///< a record came since the program chose the position
    std::optional<SubscriptionNotice> moves;  ///< the notice that waits until the seek tells where reading continues
    UniqueFunction<void(Result<std::int64_t>)> seek_done;
    Clock::TimerId seek_timer = 0;
    std::uint32_t generation = 0;                 ///< lock
    std::int64_t taken = -1;                      ///< lock
    std::int64_t high_watermark = -1;             ///< lock
    bool paused = false;                          ///< lock
    std::vector<DeliveryCheck::Range> unclaimed;  ///< given back to a queue group since the last session
    // In a consumer group:
    std::multiset<std::int64_t> held;  ///< lock: the first offsets of batches that the application has
    std::uint32_t held_round = 0;      ///< lock: counts the calls of forget_held()
    std::int64_t committed = -1;
    bool from_start = false;              ///< it came after the group, so `from` does not count
    bool may_go = false;                  ///< the application knows that it leaves, and has committed
    std::optional<SteadyTime> commit_by;  ///< it is leaving, and waits for a commit() until then
    bool lost = false;                    ///< lock: others read it now
    bool rests = false;                   ///< lock: nothing of it is polled for a moment, since a batch was given back
    std::int64_t failed_at = -1;          ///< where it was given back last, and how often
    int failures = 0;
    SteadyTime leave_by{0};  ///< lock to change: another member reads it from then on at the latest; 0: it stays

    /// Drops the queued batches. Those that the application has stop counting for the position. Under the lock.
    void forget_held() {
      ++generation;
      ++held_round;
      held.clear();
    }
  };
  using PartPtr = std::shared_ptr<Part>;
  struct Delivered {
    PartPtr part;
    std::uint32_t generation = 0;
    SharedBytes batches;
    std::int64_t from = 0;  ///< records below are skipped
    std::int64_t high_watermark = 0;
    std::uint64_t records = 0;
    std::int64_t then = -1;        ///< where reading goes on behind it, if not where it ends
    std::uint32_t held_round = 0;  ///< the partition's, when this was polled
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
  /// The resources of a Batch: the delivery's buffer, its unpacked records, and its credit.
  struct Held {
    ~Held() {
      if (!subscriber) return;
      if (subscriber->group_) subscriber->processed(*this);
      subscriber->release(delivered.records, delivered.size_bytes());
    }
    std::shared_ptr<Impl> subscriber;  ///< null: it has taken the batch back
    Delivered delivered;
    std::vector<std::vector<std::byte>> unpacked;
    std::int64_t taken_before = -1;  ///< the partition's
    std::int64_t redeliver = -1;     ///< in a consumer group: from here on it was not processed
    int exceptions = 0;              ///< that were on their way when it was polled
  };

  Impl(std::shared_ptr<Core> on, SubscribeOptions chosen) : core(std::move(on)), options(std::move(chosen)) {}

  void start(SteadyTime deadline, UniqueFunction<void(Result<void>)> done);
  void cluster_changed() override;
  void abandon();
  bool in_group() const { return !options.queue_group.empty(); }
  /// Of a queue group or a consumer group.
  bool is_member() const { return in_group() || !options.group.empty(); }
  /// Nobody has it any more: ends, if it is polled.
  void let_go();
  /// Done after `limit` at the latest; 0: as long as the client's calls may take.
  void close(UniqueFunction<void()> done, std::chrono::milliseconds limit = {});
  void seek(const TopicPartition& name, Position to, SteadyTime deadline,
            UniqueFunction<void(Result<std::int64_t>)> done);
  Result<void> pause(const std::vector<TopicPartition>& names, bool paused);
  /// `wanted` says whether somebody still waits for the outcome.
  void next(SteadyTime deadline, UniqueFunction<void(Result<Batch>)> done, UniqueFunction<bool()> wanted);
  /// Nobody took what next() had found: it is polled again, before all else. From every thread.
  void take_back(Batch batch);
  Result<Batch> poll(std::chrono::milliseconds timeout);
  /// In a consumer group.
  void commit(UniqueFunction<void(Result<void>)> done);
  /// After close(): whether the last positions were committed.
  Result<void> last_commit() const { return group_ ? group_->last_commit : Result<void>(); }
  std::vector<PartitionPosition> positions() const;
  SubscriberStatistics statistics() const;
  void release(std::uint64_t records, std::uint64_t bytes);

  const std::shared_ptr<Core> core;

 private:
  using Frame = native::Frame;
  static constexpr Nanos kLeastPause = std::chrono::milliseconds(50);
  static constexpr Nanos kMostPause = std::chrono::seconds(2);
  void open();
  void reopen(Nanos pause);
  std::int64_t begin_generation(Part& part);
  void drop_sessions();
  void subscribed(const native::pb::Subscribed& told) override;
  void join(const native::pb::Subscribed::Partition& told, bool by_itself);
  void event(const native::pb::SubscriptionEvent& told) override;
  void sought(const native::pb::Sought& told) override;
  void delivered(const base::Result<std::vector<native::DeliveredPart>>& parts) override;
  void unsubscribed() override { closed(); }
  bool accept(const native::DeliveredPart& told);
  void arrived(Part* part, const native::DeliveredPart& told, std::uint64_t records);
  void enqueue(const PartPtr& part, const native::DeliveredPart& told, const DeliveryCheck& seen);
  void lost(const Part& part, DeliveryCheck::Range range);
  void corrupt(Part& part, DeliveryCheck::Range range);
  void moved(Part& part);
  void begin_again(Part& part, SubscriptionNotice told);
  void begun_again(Part& part, std::int64_t at);
  void refused(const Error& error, const std::string& denied_topic) override;
  bool continue_without(const std::string& topic, const Error& denial);
  void send_seek(Part& part, Position to);
  void answer_seek(Part& part, Result<std::int64_t> outcome);
  void send_credit();
  void claim();
  void claimed() override;
  void claim_corrupt(const Part& part, DeliveryCheck::Range range);
  void give_back(native::pb::Unsubscribe* also_claimed);
  static void came_again(Part& part, DeliveryCheck::Range range);
  void fill_known(native::pb::Subscribe& subscribe, std::size_t most_bytes);
  std::deque<Delivered>::iterator next_ready();  // under the lock
  bool claims_under_way() const;                 // under the lock
  void shed_paused();
  void go_back(Part& part);

  // subscriber_group.cc, subscriber_commits.cc
  static constexpr Nanos kCommitLimit = std::chrono::seconds(10);
  /// A member that gets one of these has lost its partitions, and joins again.
  static bool is_out(const Error& error) {
    return error.code == ErrorCode::unknown_member || error.code == ErrorCode::fenced_member_epoch;
  }
  void join_group();
  void beat();
  void beat_after(Nanos pause);
  bool stalled();
  void resign();
  void tell_leaving(std::int32_t epoch, UniqueFunction<void()> done);
  void beaten(Result<Frame> answer);
  void assigned(const native::pb::GroupBeaten& told);
  void begin_at(std::vector<PartPtr> parts);
  void read_too(const std::vector<PartPtr>& parts);
  void begin_leaving(Part& part);
  void leave_partitions();
  void leave_partitions_at(SteadyTime when);
  void lose_partitions(const Error& why);
  void processed(const Held& held);
  std::int64_t next_of(const Part& part) const;  // takes the lock
  void commit_later();
  void commit_positions();
  void committed(Result<Frame> answer, const std::vector<std::pair<PartPtr, std::int64_t>>& sent);
  /// Commits, gives all partitions up, and tells the node.
  void leave_group();
  void left_group();
  void go_back_to(const PartPtr& part, std::int64_t offset, std::uint32_t round);
  void started(Result<void> outcome);
  void end(Error why);
  void leave();
  void closed();
  void notice(SubscriptionNotice told);
  void offer();
  void stop_waiting();
  std::optional<Batch> take_front();  // takes the lock
  Result<Batch> decode(Delivered delivered);

  SubscribeOptions options;
  SubscriberSessions sessions_;
  bool opening_ = false, ever_open_ = false, suspended_ = false;
  std::map<std::pair<std::string, std::int32_t>, PartPtr> by_name_;  // lock to change, and off the loop's thread
  std::unordered_map<std::uint32_t, PartPtr> by_handle_;
  UniqueFunction<void(Result<void>)> starting_;
  std::vector<UniqueFunction<void()>> closing_;  ///< told once nothing more comes
  UniqueFunction<void(Result<Batch>)> waiting_;
  UniqueFunction<bool()> wanted_;  ///< of the one who waits
  Clock::TimerId start_timer_ = 0, wait_timer_ = 0, reopen_timer_ = 0;
  Nanos pause_{0};

  struct Membership {
    std::string id;
    std::int32_t epoch = 0;
    std::optional<std::uint64_t> topics_revision;  ///< when it first joined
    Result<void> last_commit;                      ///< the one of leave_group()
    bool beating = false, beat_again = false;      ///< a GROUP_BEAT is under way; another one is to follow at once
    std::vector<PartPtr> choosing;                 ///< assigned partitions that are getting their first positions
    bool polled = false;                       ///< lock: the application has asked for records since the last heartbeat
    std::optional<SteadyTime> unpolled_since;  ///< records wait, and the application does not ask for them
    bool resigned = false;                     ///< it has left the group until the application polls again
    bool committing = false, commit_again = false;
    bool left = false;                            ///< it is leaving, or has left
    bool gone = false;                            ///< the node knows, or the time for it is over
    bool missed = false;                          ///< lock: a batch was released too late to count
    std::vector<UniqueFunction<void()>> leavers;  ///< that wait until it is gone
    Clock::TimerId beat_timer = 0, commit_timer = 0;
    std::vector<UniqueFunction<void(Result<void>)>> commits, next_commits;  ///< calls of commit()
  };
  std::unique_ptr<Membership> group_;  ///< null: it is in no consumer group

  mutable std::mutex mutex_;
  std::condition_variable changed_;                  // lock
  std::deque<Delivered> queue_;                      // lock; what is to be claimed stands behind all else
  bool claims_ = false;                              // lock: the node takes claims
  std::vector<Delivered> claiming_;                  // lock: of the CLAIM that is not confirmed
  bool claim_posted_ = false;                        // lock
  std::optional<Error> ended_;                       // lock
  std::uint64_t out_records_ = 0, out_bytes_ = 0;    // lock: in the queue or held
  std::uint64_t owed_records_ = 0, owed_bytes_ = 0;  // lock: credit to be given back
  bool credit_posted_ = false;                       // lock
  int polls_waiting_ = 0;                            // lock
  std::uint64_t member_ = 0;                         ///< in a queue group, over all connections
  std::uint32_t claims_out_ = 0;                     ///< CLAIMs that are not confirmed
  std::size_t claim_at_once_ = 1;                    ///< deliveries
  SteadyTime claimed_at_{0};
  bool owes_claimed_ = false;      ///< the node may count records as claimed that the application did not get
  bool back_to_leave_ = false;     ///< it subscribed again only to give these back, and then leaves
  bool overdue_ = false;           ///< next() waits only for what is being claimed
  std::set<std::string> deleted_;  ///< of options.topics: they were, while the connection was lost
  SubscriberStatistics counts_;    // lock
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
