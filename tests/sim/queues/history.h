// Judges one queue in one partition. It gets each applied state, and all that workers and operators send and hear. Pure.
//
// 1. Each record below `next` is in exactly one place, or has left for good. It leaves only for a cause: a worker's `done`,
//    compaction, a purge, its age as a dead job, or the start of the log. The queue counts it under that cause.
//    `retention.ms` and compaction delete no job that they must wait for. A job dies only for a cause, and
//    only a redrive revives it.
// 2. No job comes after its confirmed `done`, before its time, or beyond its attempts. A failure uses one attempt, and a
//    job that is given back uses none. A lease is committed before its job is sent, and an outcome before its answer.
// 3. A job has one lease, which does not end while its worker may trust it. Only the first jobs of a key's line run. So a
//    key never overlaps at workers that stop when their trust ends.
// 4. When the faults have ended, unfinished() and unread() must become empty.
// 5. Open jobs, running jobs, runs and memory stay within their limits. Witness compares the replicas.
//
// The calls come in the order of their events. Owner: Scene.
#pragma once

#include <bitset>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tests/sim/queues/facts.h"

namespace sluice::broker::sim::queues {

class History {
 public:
  /// The references outlive the history.
  struct Surroundings {
    const TrueLog& log;
    const std::deque<Order>& orders;
    const WrongClock& wrong_clock;
    std::function<void(const std::string&)> violate;
    std::function<void(std::string_view event)> count;
  };
  /// The queue was attached at the start of the log.
  History(Surroundings around, JobLimits limits, AppliedQueue attached);
  void set_limits(const JobLimits& limits) { limits_ = limits; }

  void applied(AppliedQueue state, WallTime now);

  // ---- Workers ----
  void delivered(const Ticket& ticket, WorkerId worker, std::uint32_t attempt, std::size_t hash);
  /// The worker runs the job until then, unless it sends an outcome. A later call replaces the time.
  void trusts(const Ticket& ticket, WallTime until);
  /// A worker has one outcome for a lease, which it may repeat.
  void sends(const Ticket& ticket, JobOutcome outcome, std::optional<Millis> after, WallTime now);
  void confirmed(const Ticket& ticket);
  /// The broker has said that the worker does not hold the job.
  void refused(const Ticket& ticket, WallTime now);

  // ---- The end ----
  /// Names a job that was read and is unfinished; empty: there is none. With `due_by`, dead jobs and later ones do not count.
  std::string unfinished(std::optional<WallTime> due_by) const;
  std::string unread() const;
  const AppliedQueue& state() const { return state_; }
  /// Whether a replica may have removed the job's record.
  bool may_be_compacted(Offset offset) const;

 private:
  using Exits = std::bitset<kExits>;
  struct Lease {
    PlacedJob job;
    WallTime began{0}, asked{0}, trusted_until{0}, sent{0};
    std::optional<WallTime> ended = {};
    std::optional<JobOutcome> outcome = {};
    std::optional<Millis> after = {};
    std::optional<PlacedJob> then = {};  ///< the job when the lease had ended; nullopt: it had left
    bool delivered = false, confirmed = false;
    bool lost_leader = false;  ///< it was a member's, and has ended in a later term
  };
  struct Job {
    PlacedJob is;
    WallTime alive_at{0};                 ///< it has not died before
    std::uint64_t untouched_in_step = 0;  ///< the last one in which it was unread, or ready for its first attempt
    bool has_died = false;
    bool holds_key = false;  ///< it has run, and has not died since
    std::vector<Lease> leases = {};
  };

  void violate(std::string_view rule, Offset offset, std::string_view what) const;
  bool is_job(const TrueRecord& record) const;
  bool is_ordered(Order::Verb verb, Offset offset, bool dead, WallTime from, WallTime until) const;
  void check_retention(Offset start) const;
  std::uint64_t read_up_to(Offset next);
  bool may_die(const Job& job, std::uint32_t attempts) const;
  void change(Job& job, const PlacedJob& next);
  std::optional<Exits> leave(Job& job);
  void check_counts(const AppliedQueue& before, const std::vector<Exits>& left, std::uint64_t optional) const;
  void check_limits() const;

  // history_leases.cc
  Lease* find(const Ticket& ticket);
  void begin_lease(Job& job);
  void end_lease(Job& job, std::optional<PlacedJob> then);
  bool may_time_out(const Lease& lease, WallTime at) const;
  void check_attempts(const Lease& lease) const;
  void check_pause(const Lease& lease, WallTime next_began) const;
  void check_line(const Job& job) const;

  const Surroundings around_;
  JobLimits limits_;
  AppliedQueue state_;
  Offset older_below_{0};  ///< compaction may have removed these records before the queue came
  WallTime now_{0};        ///< of `state_`
  std::uint64_t steps_ = 0, last_unpaused_step_ = 0;
  std::size_t returned_jobs_ = 0;  ///< went back into runs, which they may do beyond the limit
  std::map<Offset, Job> jobs_;
  std::set<Offset> unfinished_;
  std::uint64_t unread_losses_ = 0;  ///< jobs that compaction has removed before the queue read them
};

}  // namespace sluice::broker::sim::queues
