// A worker's session at one node: its frames, and what their answers mean for the jobs.
//
//   WORK --WORKING--> open --(an error, another layout)--> due for replacement --end()--> ended
//
// A session repeats nothing. Its successor lists the leases, and sends all outcomes that have no answer.
// Invariants: one TAKE is under way at a time. Confirmations also count after the end, but jobs go back then.
// Thread safety: the loop's thread. Owners: WorkerSessions, and the questions under way.
#pragma once

#include <deque>
#include <map>

#include "client/core/worker/leases.h"
#include "client/core/worker/worker_topics.h"

namespace sluice {

/// The partitions of a worker that one node leads.
using LedPartitions = std::map<PartitionId, LeaderEpoch>;

/// The worker, as its sessions see it.
struct SessionOwner {
  virtual ~SessionOwner() = default;
  /// The worker takes a step when this turn's frames are handled.
  virtual void step_soon() = 0;
  virtual void session_opened() = 0;
  /// A node has refused or ended a session.
  virtual void session_refused(const Error& why) = 0;
};
struct WorkerParts {
  Core& core;
  JobDesk& desk;
  Leases& leases;
  WorkerTopics& topics;
  SessionOwner& owner;
  std::weak_ptr<void> alive;  ///< the references are valid while it has not expired
};

class NodeSession : public std::enable_shared_from_this<NodeSession> {
 public:
  /// `pause` is the time from its first error to its replacement.
  NodeSession(WorkerParts worker, ConnectionPtr connection, LedPartitions partitions, Nanos pause)
      : worker_(std::move(worker)),
        connection_(std::move(connection)),
        partitions_(std::move(partitions)),
        pause_(pause) {}

  /// `work` lacks only the topics.
  void open(native::pb::Work work);
  /// `left`: the worker leaves for good, and wants to know when the node has heard that.
  void end(UniqueFunction<void()> left = nullptr);
  /// Takes no more jobs of partitions that have moved. Another layout makes the session due for replacement.
  void compare(const LedPartitions& led);

  /// Adds the job's outcome to the next frame, or else its renewal.
  void queue(const HeldJobPtr& job);
  void take(std::uint32_t places, SteadyTime now);
  /// Sends what no TAKE has carried. `full`: the worker has no free place.
  void flush(bool full, SteadyTime now);

  bool connected() const { return connection_->ready(); }
  bool leads(const PartitionId& partition) const { return partitions_.contains(partition); }
  bool may_take(SteadyTime now) const { return open_ && !taking_ && now < replace_at_; }
  bool has_jobs() const { return has_jobs_; }
  bool has_unsent() const { return !unsent_.empty(); }
  /// The places that its TAKE may fill. A slow node loses them to the others.
  std::uint32_t reserved(SteadyTime now) const { return taking_ && now < late_at_ ? *taking_ : 0; }
  bool is_over(SteadyTime now) const;
  /// The next time at which one of these answers changes.
  SteadyTime due(SteadyTime now) const;
  /// The pause for its successor.
  Nanos next_pause(SteadyTime now) const;

  static constexpr Nanos kLeastPause = std::chrono::milliseconds(20);

 private:
  struct Sent {
    SteadyTime at;
    std::vector<std::pair<HeldJobPtr, bool>> jobs;  ///< true: its outcome; false: a renewal
  };
  template <class Reply, class Question>
  void ask(native::FrameKind kind, Question& question, SteadyTime now);
  void heard(const native::Frame& frame);
  void settled(const Sent& sent, const proto::Repeated<native::pb::RefusedOutcome>& refused);
  void receive(const native::pb::Jobs& jobs, const native::Frame& frame, SteadyTime asked);
  void troubled(const Error& why);
  SteadyTime time() const { return worker_.core.runtime->any_steady(); }

  const WorkerParts worker_;
  const ConnectionPtr connection_;
  LedPartitions partitions_;
  const Nanos pause_;
  std::uint32_t id_ = 0;
  std::uint64_t generation_ = 0;
  std::deque<HeldJobPtr> unsent_;
  std::optional<std::uint32_t> taking_;  ///< the places of the TAKE under way
  std::size_t questions_ = 0;
  SteadyTime began_{0}, late_at_{0}, replace_at_ = kNoDeadline;
  bool open_ = false, ended_ = false, troubled_ = false;
  bool renews_ = false;    ///< `unsent_` has a renewal
  bool has_jobs_ = true;   ///< a TAKE may find some
  bool called_ = false;    ///< a READY has no answer yet
  bool declined_ = false;  ///< the last TAKE had no place
};

}  // namespace sluice
