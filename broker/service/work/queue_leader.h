// The leader of a queue in a partition. It reads records, wakes jobs, ends leases, and serves takes and outcomes. The rules
// are in broker/core/queues. This class adds the time, the records and the log.
//
// Each event changes the board at once, and asks for a review(), which does all that follows from it.
// Invariants: a job is leased only when its record is at hand. The leader lives for one QueueLog and one attachment.
// Owner: QueueDesk. Thread safety: the shard's thread.
#pragma once

#include <deque>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "broker/core/queues/job_leases.h"
#include "broker/core/queues/job_progress.h"
#include "broker/core/queues/lease_clock.h"
#include "broker/group/queue_log.h"
#include "broker/service/spool/spool_share.h"
#include "broker/service/work/job_picks.h"
#include "broker/service/work/unread_scan.h"
#include "protocol/base/line_budget.h"

namespace sluice::broker {

namespace pb {
class LedQueue;
}
class QueueLeader;

/// The leaders of a shard share these.
struct QueuesOfShard {
  ServiceContext& context;
  UniqueFunction<void(QueueLeader&)> wake;  ///< asks for its review()
  JobCache cache{context};
  SpoolShare spools = {};
  LeaseClock lease_clock = {};
  std::uint64_t last_lease = 0;
  LineBudget loss_lines{20, std::chrono::seconds(5)};
  std::map<RaftGroupId, JobMemory> memory = {};
  std::size_t unsent_bytes = 0;                           ///< of the batches that wait for the commit of their leases
  std::deque<std::weak_ptr<QueueLeader>> held_back = {};  ///< their takes wait until fewer bytes are unsent

  bool has_much_unsent() const { return unsent_bytes > context.options.queues.cache_bytes; }
};

class QueueLeader final : public SpoolHost, public std::enable_shared_from_this<QueueLeader> {
 public:
  /// The replica is ready. Call wake() next.
  QueueLeader(QueuesOfShard& shard, Replica& replica, const std::shared_ptr<QueueState>& applied);
  ~QueueLeader();

  // SpoolHost
  Replica* replica() const override;
  JobBoard& board() override { return board_; }
  void commit(QueueLog::Committed done) override;
  void wake() override;
  void read_past(Offset offset) override;
  std::uint64_t room() const override;

  const QueueState& state() const { return board_.state(); }
  RaftGroupId group() const { return group_; }
  Spool& spool() { return *spool_; }
  /// Takes the applied rules, and answers retention.
  void follow_applied();
  /// Reads the records that retention is about to delete, also without workers, and keeps the delayed jobs among them.
  void save_delayed_jobs();
  /// The same for a trim. Returns the first record that the applied state has still to read, or else `before`.
  Offset read_for_trim(Offset before);
  /// `idle_workers`: nullopt if the queue has no worker here.
  void review(std::optional<std::size_t> idle_workers);
  /// replica() is not null.
  void add_figures(pb::LedQueue& into);

  // ---- Workers (queue_leader_workers.cc) ----
  /// The number of jobs that could be taken now.
  std::uint64_t offered() const;
  /// Leases jobs. `lease` names the worker. A `patient` take would rather wait for a read than get only a few jobs.
  TakenPart take(JobLease lease, TakeBudget& budget, bool patient);
  /// Calls `done` when the leases are committed. They begin then.
  void send(TakenPart part, UniqueFunction<void(TakenPart)> done);
  /// Whether takes wait for records, or for the memory that these need.
  bool is_loading() const { return held_back_ || records_->is_loading(); }
  bool has_waiting_takes() const { return !after_load_.empty(); }
  void after_load(UniqueFunction<void()> take) { after_load_.push_back(std::move(take)); }
  void resume_takes();
  static void resume_held_back(QueuesOfShard& shard);
  /// Sets the errors of the settlements. Returns whether the others have to wait for a commit().
  bool settle(WorkerId worker, WorkerKind kind, std::span<const Settlement> settlements,
              std::span<std::optional<Error>> errors);
  /// The number of jobs that the worker holds.
  std::uint64_t jobs_of(WorkerId worker) const;
  JobLeases& leases() { return leases_; }
  JobTime now() const;

 private:
  struct Taking;
  const QueueOptions& options() const { return shard_.context.options.queues; }
  const Partition& partition() const;
  Offset end() const;
  Offset scan_end() const;
  std::optional<SteadyTime> stores_stall_at() const;
  void follow_progress(const JobTime& time);
  void catch_up(const JobTime& time);
  void drop_lost_jobs(const JobTime& time);
  void give_way_to_retention(const JobTime& time);
  void count_removed(std::uint64_t jobs, Offset last, std::string_view cause, const JobTime& time);
  bool wake_next(const JobTime& time);
  bool may_wake(const DueOrder& job) const;
  bool may_read(std::uint64_t wanted);
  bool read(std::uint64_t wanted, JobRecords::Load load, const JobTime& time);
  void arm_timer(const JobTime& time);

  std::optional<Offset> next_ready(bool due) const;
  bool take_next(Taking& taking, Offset first);
  bool take_stored(Taking& taking, OffsetRange& wanted, const OpenJob& job);
  bool take_spooled(Taking& taking, OffsetRange& wanted, const OpenJob& job);
  std::optional<Error> refusal_of(WorkerId worker, const Settlement& settlement, const JobTime& time);

  QueuesOfShard& shard_;
  Replica& replica_;  ///< only while the log is open
  const RaftGroupId group_;
  const std::shared_ptr<QueueLog> log_;
  const std::shared_ptr<const QueueState> applied_;
  JobBoard board_;
  JobLeases leases_;
  JobProgress progress_;
  const std::shared_ptr<JobRecords> records_;
  UnreadScan scan_;
  std::vector<UniqueFunction<void()>> after_load_;
  std::uint64_t last_wanted_ = 1;  ///< by a take
  std::size_t unsent_bytes_ = 0;   ///< this leader's part of the shard's
  Offset lost_below_{0};           ///< the partition's start at the last look
  std::optional<Offset> read_past_;
  Offset doomed_below_{0};   ///< see save_delayed_jobs()
  Offset trimmed_below_{0};  ///< see read_for_trim()
  Offset read_to_;           ///< `next` at the last look
  std::optional<std::int64_t> unread_since_ms_;
  Clock::TimerId timer_ = 0;
  SteadyTime timer_at_{0};
  bool woken_ = false, waits_for_log_ = false, waits_for_room_ = false, held_back_ = false;
  bool runs_lost_jobs_ = false;  ///< running jobs lie below `lost_below_`
  bool fresh_waits_ = false;     ///< for memory. Only a review sets it, so that the timer looks again
  bool due_go_first_ = true;     ///< in the next take
  const std::unique_ptr<Spool> spool_;
};

}  // namespace sluice::broker
