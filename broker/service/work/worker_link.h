// A worker's session on the shard of its connection. It sends outcomes to the shards of their partitions, and takes jobs at
// one shard after the other.
//
// Invariant: the worker is idle at each shard with partitions of it that is not `promising`. So it misses no job.
// Owner: the WorkSession, and the messages on their way. Only the origin's thread uses it.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "broker/service/work/work_messages.h"

namespace sluice::broker {

class QueueDesk;

class WorkerLink : public std::enable_shared_from_this<WorkerLink> {
 public:
  WorkerLink(ServiceContext& context, const WorkSessionKey& key)
      : context_(context), key_(key), shards_(context.shard_count) {}

  const WorkSessionKey& key() const { return key_; }
  /// Makes the worker known to all shards. Errors: limit_reached.
  void arrive(const CallerPtr& caller, WorkRequest request, UniqueFunction<void(Result<void>)> done);
  /// Only the first call counts. The sink hears nothing more.
  void depart(WorkerDeparture how, UniqueFunction<void()> done);
  /// A take at this shard may find something.
  void called_by(ShardId shard);
  /// Tells the sink in a later step. Outcomes still count.
  void end(const Error& why);

  // See WorkSession.
  void start(WorkSink& sink);
  void set_partitions(std::vector<PartitionId> partitions);
  void take(TakeRequest request, UniqueFunction<void(TakenJobs)> done);
  void settle(std::vector<Settlement> settlements, UniqueFunction<void(Settled)> done);

 private:
  struct Settling {
    Settled errors;
    std::size_t waiting = 0;
    UniqueFunction<void(Settled)> done;
  };
  using Outcomes = std::vector<std::pair<PartitionOutcomes, std::shared_ptr<Settling>>>;
  struct AtShard {
    std::vector<PartitionId> partitions;
    Outcomes outcomes;       ///< they wait for a take of the same turn
    bool promising = false;  ///< it has called, or has said that it has more
    bool called = false;     ///< it waits for a take
    bool visited = false;    ///< by the present take
  };
  struct Taking {
    TakeBudget budget;
    UniqueFunction<void(TakenJobs)> done;
    std::vector<TakenPart> parts = {};
    std::size_t unanswered = 0;
  };

  /// Sends the shard's outcomes, and then calls `work(QueueDesk&, ServiceContext&)` there.
  template <class Work>
  void send(ShardId shard, Work work);
  void send_outcomes();
  Result<RaftGroupId> group_of(const PartitionId& partition) const;
  std::vector<WorkedPartitions> route();
  void tell_sink();
  void tell_sink_soon();
  void decline(ShardId shard);
  void visit_next();
  void take_answer(ShardId shard, TakeAnswer answer);
  void finish_take();

  ServiceContext& context_;
  const WorkSessionKey key_;
  CallerPtr caller_;
  std::vector<AtShard> shards_;
  std::vector<PartitionId> partitions_;
  std::vector<TakenPart> unknown_;  ///< partitions that the view lacks, with their errors
  std::uint64_t routed_at_ = 0;     ///< the view's revision of topics
  WorkSink* sink_ = nullptr;
  std::optional<Taking> taking_;
  std::optional<Error> ended_;
  /// Of the next take. Kafka's members ask for hundreds of jobs, so the first one would take a whole backlog from those that
  /// start with it. So a member begins with one partition, and the number doubles with each take of jobs.
  std::uint32_t most_parts_ = key_.kind == WorkerKind::kafka ? 1 : kMostPartsOfTake;
  std::uint32_t first_shard_ = 0;  ///< of the next take
  bool told_ = false;              ///< ready() was called since the last take
  bool busy_ = false;              ///< the last take said `more`
  bool departed_ = false;
};

}  // namespace sluice::broker
