// The workers of queues, as listeners see them. Sluice's workers and the members of Kafka's share groups use the same
// sessions. Calls and callbacks are on the shard of the connection. Every callback is called exactly once, and never inside
// the call itself. That also holds if its session is destroyed first. Owner of a WorkSession: the listener.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/api/caller.h"
#include "broker/core/partition/offset_ranges.h"
#include "broker/core/queues/queue_types.h"
#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

/// Jobs that a worker holds.
struct HeldJobs {
  PartitionId partition;
  OffsetRange range;
  std::optional<LeaseNumber> lease =
      {};  ///< nullopt: any lease of this worker, because Kafka's members know no numbers
};

struct Settlement {
  HeldJobs jobs;
  JobOutcome outcome = JobOutcome::done;
  std::string reason = {};
  std::optional<Millis> after = {};  ///< of `retry`, in the place of the back-off; and of `postpone`
};
/// In the order of the settlements. Errors: lease_lost, unknown_queue, leadership_lost, and those of a partition that is not
/// led here. If one settlement of a Kafka member fails, all of its partition fail.
using Settled = std::vector<std::optional<Error>>;

struct WorkRequest {
  std::string queue;
  QueueId id;  ///< 0: the gate takes that of the name
  WorkerId worker;
  WorkerKind kind = WorkerKind::native;
  std::string name = {};  ///< for descriptions: a member's id, or a worker's host and process
  /// Grows with each session of a native worker. A leader ignores all that an older session does, and also its end.
  std::uint64_t generation = 0;
  std::vector<PartitionId> partitions = {};
  /// All leases that a native worker knows. Its other leases in `partitions` are given back, so the worker must drop the jobs
  /// that its earlier sessions still bring from there.
  std::vector<HeldJobs> held = {};
};

struct TakeRequest {
  std::uint32_t most_jobs = 1;        ///< 0 says that the worker has no free place
  std::size_t most_bytes = 1U << 20;  ///< the first job may exceed it
  bool to_end_of_batch = false;       ///< a first delivery may exceed `most_jobs`, up to the end of its batch
};
struct LeasedJobs {
  OffsetRange range;  ///< each offset has a record
  LeaseNumber lease;
  std::uint32_t attempt = 1;
};
struct TakenPart {
  PartitionId partition;
  std::optional<Error> error = {};        ///< the session gets no jobs of this partition for now
  std::vector<SharedBytes> batches = {};  ///< they ascend, have the original offsets, and have only the jobs' records
  std::vector<LeasedJobs> jobs = {};      ///< they ascend
  Millis lease{0};
  bool by_key = false;  ///< the queue has `per_key`
};
struct TakenJobs {
  std::vector<TakenPart> parts;  ///< only partitions with jobs or an error, each once
  bool more = false;             ///< another take may find jobs. Otherwise ready() tells of the next ones
};

/// Gets the events of a WorkSession. It may destroy the session from within a call.
class WorkSink {
 public:
  /// A take may find jobs, or the error of a partition. The next call follows a take.
  virtual void ready() = 0;
  /// Errors: unknown_queue, shutting_down, and those of a revoked right.
  virtual void ended(const Error& why) = 0;

 protected:
  ~WorkSink() = default;
};

/// Its destruction without close() counts as the end of the worker's connection. The sink is not called after that.
class WorkSession {
 public:
  virtual ~WorkSession() = default;
  /// Called once. The sink outlives this object.
  virtual void start(WorkSink& sink) = 0;
  /// Leases in the former partitions stay, and can be settled.
  virtual void set_partitions(std::vector<PartitionId> partitions) = 0;
  /// The leases are committed when `done` is called. It may wait for a read, but never for new jobs. One take runs at a time.
  virtual void take(TakeRequest request, UniqueFunction<void(TakenJobs)> done) = 0;
  /// The outcomes are committed when `done` is called. A take in the same turn shares their flush.
  virtual void settle(std::vector<Settlement> settlements, UniqueFunction<void(Settled)> done) = 0;
  /// The worker leaves. A native worker's jobs are given back, and the attempts of a Kafka member fail.
  virtual void close(UniqueFunction<void()> done) = 0;
};

class WorkApi {
 public:
  virtual ~WorkApi() = default;
  /// QueueApi::enlist() creates the queue. Errors: unknown_queue, not_ready, limit_reached, shutting_down.
  virtual void open(const CallerPtr& caller, WorkRequest request,
                    UniqueFunction<void(Result<std::unique_ptr<WorkSession>>)> done) = 0;
};

}  // namespace sluice::broker
