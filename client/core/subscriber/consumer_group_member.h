// A subscriber as a member of a consumer group.
//
// The node assigns partitions in its answers to heartbeats. The subscriber reads them from the group's position on. The
// position that it commits is the first record that the application has not finished (Part::first_unfinished).
//
// A member that takes single records starts each partition carefully: it waits for a commit after 1, 2, 4 and more records.
// So if a record always crashes the process, a few restarts bring the position exactly there.
//
// The states of the member:
//
//   join() --> joining (epoch 0) --the node answers--> member --leave_group()--> left --left_group()--> gone
//               ^   ^                                   |  |
//               |   +--------the node puts it out-------+  | records wait for max_hold without progress
//               +-----------a poll-------- resigned <------+
//
// A member that is joining or has resigned can leave too. The states of a partition:
//
//   assigned --> (a position is committed if the group had none) --> read --> leaving --> given up
//
// A partition that another member is to read is leaving: nothing more of it is polled. Once the application has
// released its batches, or after max_hold, the position is committed. The next heartbeat gives the partition up, and
// the other member begins exactly there.
//
// Invariants:
// - Until the member leaves, at most one heartbeat is under way. At most one commit of processed records is under way.
// - A partition is in `choosing_` or in the inbox, never in both. A heartbeat names both kinds as owned.
// - A member that is put out, or resigns, loses all its partitions at once.
// - `left_` and `gone_` are set once. Nothing is polled after `left_`.
//
// Thread safety: the loop's thread. The functions with REQUIRES run on every thread.
// Owner: Subscriber::Impl.
#pragma once

#include "client/core/subscriber/inbox.h"

namespace sluice::native::pb {
class GroupBeaten;
class GroupCommit;
}  // namespace sluice::native::pb

namespace sluice {

class ConsumerGroupMember {
 public:
  using Part = Inbox::Part;

  /// The subscription that reads the member's partitions.
  class Owner {
   public:
    virtual void started(Result<void> outcome) = 0;
    virtual void end(Error why) = 0;
    virtual void notice(SubscriptionNotice told) = 0;
    /// Subscribes again, to the partitions that are in the inbox then.
    virtual void reopen(Nanos pause) = 0;
    virtual void send_seek(Part& part, Position to) = 0;
    virtual void answer_seek(Part& part, Result<std::int64_t> outcome) = 0;
    /// Hands queued batches to the application.
    virtual void offer() = 0;
    /// Whether the application waits for records.
    virtual bool is_waited_for() const REQUIRES(&Inbox::mutex) = 0;

   protected:
    ~Owner() = default;
  };

  ConsumerGroupMember(Owner& owner, Core& core, const SubscribeOptions& options, Inbox& inbox)
      : owner_(owner), core_(core), options_(options), inbox_(inbox) {}

  void join();
  /// The application asks for records.
  void polled() REQUIRES(&Inbox::mutex) { polled_ = true; }
  bool starts_carefully(const Part& part) const REQUIRES(&Inbox::mutex) {
    return part.step != 0 && options_.commit_every.count() > 0;
  }
  std::size_t batch_size() const REQUIRES(&Inbox::mutex);
  /// The application has finished `count` records of a slice, and the rest is put back.
  void finished_records(const Inbox::Held& held, std::size_t count) REQUIRES(&Inbox::mutex);
  /// The same for a batch. The rest is fetched `again`, or else it is left.
  void finished_batch(const Inbox::Held& held, std::size_t count, bool again) REQUIRES(&Inbox::mutex);
  void skip_left_records() REQUIRES(&Inbox::mutex);
  /// The Pacer has ticked. Returns whether the member needs another tick.
  bool ticked() EXCLUDES(inbox_.mutex);
  void commit(UniqueFunction<void(Result<void>)> done);

  // For transactions (transactions/consumed_positions.h):
  std::shared_ptr<ConsumerGroupMember> shared_from_this() { return inbox_.share(this); }
  Inbox& inbox() const { return inbox_; }
  bool belongs_to(const Core& core) const { return &core == &core_; }
  /// Only transactions commit the positions from now on.
  void leave_commits_to_transactions() { transactional_ = true; }
  bool is_committing() const { return committing_; }
  /// Returns a GROUP_COMMIT of this member, without parts.
  std::shared_ptr<native::pb::GroupCommit> new_commit() const;
  /// The records from `offset` on are fetched anew. The batches that the application has stop counting.
  void read_again(const Inbox::PartPtr& part, std::int64_t offset) REQUIRES(&Inbox::mutex);
  /// The partition has lost its records from `end` on. A batch that has some must not lead back to their offsets.
  void forget_lost_records(const Inbox::PartPtr& part, std::int64_t end);
  /// A transaction has stopped holding the partition.
  void released(const Part& part) REQUIRES(&Inbox::mutex);
  /// Drops all partitions, and gets them back with the positions that the group has.
  void join_again(const Error& why);

  /// Commits, gives all partitions up, and tells the node.
  void leave_group();
  /// The node knows that the member has left, or the time for that is over.
  void left_group();
  /// Whether it is leaving, or has left. On the loop's thread, or under the lock.
  bool has_left() const { return without_lock(left_); }
  bool is_gone() const { return gone_; }
  /// Only before is_gone().
  void when_gone(UniqueFunction<void()> then) { leavers_.push_back(std::move(then)); }
  /// The outcome of the commit in leave_group().
  const Result<void>& last_commit() const { return last_commit_; }

 private:
  using PartPtr = Inbox::PartPtr;
  using Frame = native::Frame;
  static constexpr Nanos kCommitLimit = std::chrono::seconds(10);
  /// A member that gets one of these has lost its partitions, and joins again.
  static bool is_out(const Error& error) {
    return error.code == ErrorCode::unknown_member || error.code == ErrorCode::fenced_member_epoch;
  }
  std::weak_ptr<ConsumerGroupMember> weak_from_this() { return shared_from_this(); }

  void beat();
  void beat_after(Nanos pause);
  bool stalled() EXCLUDES(inbox_.mutex);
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
  // consumer_group_member_progress.cc
  bool still_counts(const Inbox::Slice& slice) REQUIRES(&Inbox::mutex);
  void commit_step(const PartPtr& part);
  void go_back_to(const PartPtr& part, std::int64_t offset, std::uint32_t round);
  void seek_again(Part& part, std::int64_t offset);
  // consumer_group_member_commits.cc
  std::int64_t next_of(const Part& part) const EXCLUDES(inbox_.mutex);
  void commit_later();
  void commit_positions();
  void committed(Result<Frame> answer, const std::vector<std::pair<PartPtr, std::int64_t>>& sent);

  Owner& owner_;
  Core& core_;
  const SubscribeOptions& options_;
  Inbox& inbox_;
  std::string id_;
  std::int32_t epoch_ = 0;
  std::optional<std::uint64_t> topics_revision_;  ///< when it first joined
  Result<void> last_commit_;
  bool beating_ = false, beat_again_ = false;  ///< a GROUP_BEAT is under way; another one is to follow at once
  std::vector<PartPtr> choosing_;              ///< assigned partitions that are getting their first positions
  /// The application has asked for records, or finished one, since the last heartbeat.
  bool polled_ GUARDED_BY(&Inbox::mutex) = false;
  std::optional<SteadyTime> unpolled_since_;  ///< records wait, and the application does not ask for them
  bool resigned_ = false;                     ///< it has left the group until the application polls again
  bool committing_ = false, commit_again_ = false;
  bool commits_fail_ = false;   ///< the log says so
  bool dropped_parts_ = false;  ///< since the last GROUP_BEAT went out, so its answer may have outdated positions
  std::atomic<bool> transactional_{false};
  std::size_t batch_size_ GUARDED_BY(&Inbox::mutex) = 32;
  std::vector<PartPtr> left_parts_ GUARDED_BY(&Inbox::mutex);  ///< those with `left_at`
  int left_ticks_ GUARDED_BY(&Inbox::mutex) = 0;               ///< since the first of them
  std::uint64_t left_after_ GUARDED_BY(&Inbox::mutex) = 0;     ///< Inbox::slices, when a loop was last left
  bool told_skip_ GUARDED_BY(&Inbox::mutex) = false;
  bool left_ GUARDED_BY(&Inbox::mutex) = false;  ///< only the loop's thread changes it
  bool gone_ = false;
  bool missed_ GUARDED_BY(&Inbox::mutex) = false;  ///< a batch was released too late to count
  std::vector<UniqueFunction<void()>> leavers_;    ///< that wait until it is gone
  Clock::TimerId beat_timer_ = 0, commit_timer_ = 0;
  std::vector<UniqueFunction<void(Result<void>)>> commits_, next_commits_;  ///< calls of commit()
};

}  // namespace sluice
