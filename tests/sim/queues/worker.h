// A worker of either kind, with a session at each node that leads one of its partitions. It takes jobs only when a node
// says so, and therefore notices a lost wake-up. It stays with a deposed leader until that fails it.
//
// Its jobs are short or long, and end in all ways. Some hang beyond their leases. It also loses connections, closes and
// vanishes. All that ends when the workload winds down. Owner: the workload.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "broker/api/work_api.h"
#include "tests/sim/queues/scene.h"

namespace sluice::broker::sim::queues {

class Worker {
 public:
  Worker(Scene& scene, Queue& queue, WorkerKind kind);
  void start() { tick(); }

 private:
  struct Link;
  using LinkPtr = std::shared_ptr<Link>;
  struct Job {
    PartitionNumber partition = 0;
    Ticket ticket;
    Millis lease{0};
    bool by_key = false;
    bool renews = true;
    bool abandoned = false;  ///< a member has lost the job's session, and sends nothing more about it
    bool asking = false;     ///< a renewal or the outcome is on its way
    WallTime trusted_until{0};
    JobOutcome outcome = JobOutcome::renew;
    std::optional<Millis> after = {};
  };
  using JobPtr = std::shared_ptr<Job>;

  // worker.cc
  void tick();
  void connect(PartitionNumber partition);
  void drop(const LinkPtr& link);
  void close();
  void begin_anew();
  void failed(const LinkPtr& link, const Error& error);
  bool reaches(const Link& link) const;
  /// Returns a callback for a session. `then` runs a little later, unless the link has ended by then.
  template <class Answer, class Then>
  auto over(const LinkPtr& link, Then then);
  void send();
  void take(const LinkPtr& link);
  void settle(const LinkPtr& link);

  // worker_jobs.cc
  void receive(const TakenPart& part, WallTime asked);
  void run(const JobPtr& job, bool is_poison);
  void choose_outcome(Job& job, bool is_poison);
  void settled(const JobPtr& job, JobOutcome outcome, bool confirmed, std::optional<WallTime> renewed);
  void trust(Job& job, WallTime until);
  void forget(const JobPtr& job);
  HeldJobs held(const Job& job) const;
  History& history_of(const Job& job) { return queue_.histories.at(job.partition); }

  Scene& scene_;
  Queue& queue_;
  const bool is_member_;
  const std::size_t parallel_;
  WorkerId id_;
  std::uint64_t generation_ = 0;
  std::vector<LinkPtr> links_;
  std::vector<JobPtr> jobs_;
};

}  // namespace sluice::broker::sim::queues
