// One queue on one shard: its leaders there, and the node's workers. It lets the partitions take turns, and calls idle
// workers when there are jobs.
//
// A worker is *idle*, *called* or *busy*. A busy one takes again by itself. Workers with the same partitions are a *crew*,
// so neither a take nor a call looks at all workers or at all partitions.
// Invariant: while a leader offers more jobs than it has calls, no worker of its partition is idle.
// Owner: QueueLeaders. Thread safety: the shard's thread.
#pragma once

#include <list>
#include <map>
#include <memory>
#include <vector>

#include "broker/service/work/queue_leader.h"
#include "broker/service/work/work_messages.h"

namespace sluice::broker {

namespace pb {
class LedQueues;
}

/// Tells a session that a take at this shard may find something.
using CallWorker = void (*)(ServiceContext& context, const WorkSessionKey& key);

class QueueDesk {
 public:
  QueueDesk(ServiceContext& context, CallWorker call) : context_(context), call_(call) {}
  ~QueueDesk();
  QueueDesk(const QueueDesk&) = delete;
  QueueDesk& operator=(const QueueDesk&) = delete;

  bool is_unused() const { return leaders_.empty() && workers_.empty(); }
  std::size_t worker_count() const { return workers_.size(); }
  void add_figures(RaftGroupId group, pb::LedQueues& into) const;

  // ---- Leaders ----
  void add(std::shared_ptr<QueueLeader> leader);
  std::shared_ptr<QueueLeader> remove(const PartitionId& partition);
  void review(const PartitionId& partition);

  // ---- Workers. A session that was replaced changes nothing ----
  /// Errors: limit_reached.
  Result<void> arrive(WorkerArrival arrival);
  void set_partitions(const WorkSessionKey& key, WorkedPartitions partitions);
  void depart(const WorkSessionKey& key, WorkerDeparture how, UniqueFunction<void()> done);
  /// A called worker has no free place.
  void decline(const WorkSessionKey& key);

  // ---- Jobs (queue_desk_jobs.cc) ----
  void take(const WorkSessionKey& key, const TakeBudget& budget, UniqueFunction<void(TakeAnswer)> answer);
  void settle(const WorkSessionKey& key, const PartitionOutcomes& outcomes, UniqueFunction<void(Settled)> done);

 private:
  struct Worker;
  struct Take;
  struct Crew {
    std::list<Worker*> idle, others;
    std::size_t missing = 0;  ///< partitions without a leader here
  };
  using Crews = std::map<WorkedPartitions, Crew>;
  struct Worker {
    WorkerArrival arrival;  ///< without its lists
    Crews::iterator crew = {};
    std::list<Worker*>::iterator place = {};
    bool is_idle = false;
    std::optional<PartitionId> unlisted = {};  ///< its leader came after the list of leases, and needs a new one
    PartitionId called_for = {};
    std::uint64_t called_in = 0;  ///< the round; 0: it is not called
  };
  struct Served {
    std::shared_ptr<QueueLeader> leader;
    std::optional<std::list<Served*>::iterator> turn = {};
    std::uint64_t calls = 0, calls_in = 0;  ///< without an answer, and their round
  };

  Worker* find(const WorkSessionKey& key);
  void join_crew(Worker& worker, WorkedPartitions partitions);
  void leave_crew(Worker& worker);
  void set_idle(Worker& worker, bool is_idle);
  void call(Worker& worker);
  void end_call(Worker& worker);
  void line_up(Served& served);
  void offer(Served& served);
  void call_more();
  void serve(const std::shared_ptr<Take>& take);
  QueueLeader* take_in_turns(Take& take, const Worker& worker);
  void answer(const std::shared_ptr<Take>& take, const Worker& worker);
  Error missing_error(RaftGroupId group, const PartitionId& partition, Errc if_led) const;

  ServiceContext& context_;
  const CallWorker call_;
  std::map<PartitionId, Served> leaders_;
  std::list<Served*> turns_;  ///< all leaders that offer jobs, and some that did
  std::map<WorkerId, Worker> workers_;
  Crews crews_;
  std::size_t idle_ = 0;
  std::uint64_t round_ = 1;        ///< calls of earlier rounds count as missed
  std::uint64_t calls_a_job_ = 1;  ///< doubles with each round in which nobody took
  bool took_ = false;              ///< in this round
  Clock::TimerId timer_ = 0;
};

}  // namespace sluice::broker
