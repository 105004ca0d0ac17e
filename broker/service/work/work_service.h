// The way into this folder for the other services. All calls are on the thread of their context.
#pragma once

#include <memory>
#include <optional>

#include "broker/core/queues/queue_types.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

namespace pb {
class LedQueues;
}
class QueueLeaders;
class Spool;
class SpoolHost;
class WorkApi;
class WorkSessions;

/// The leaders of a shard's queues, and the sessions of its connections' workers. Owner: ShardServices.
class WorkService {
 public:
  static constexpr ServiceName kName = ServiceName::work;

  explicit WorkService(ServiceContext& context);
  ~WorkService();

  /// It checks neither rights nor the queue's definition.
  WorkApi& api();
  /// Calls WorkSink::ended() of this thread's sessions of the queue, in a later step.
  void end_sessions(QueueId queue, const Error& why);
  void drain();

  // ---- On the shard of the Raft group ----
  struct Led {
    SpoolHost* host;
    Spool* spool;
  };
  /// The pointers are valid for this step. Errors: those of local_partition(); unknown_queue.
  Result<Led> find(RaftGroupId group, const PartitionId& partition, QueueId queue);
  /// Adds the figures of one queue, or of all. Errors: not_leader.
  Result<void> add_figures(RaftGroupId group, std::optional<QueueId> queue, pb::LedQueues& into);
  /// The number of workers that have a session at this node. Each shard knows all of them.
  std::size_t worker_count(QueueId queue) const;

  // ---- See ApplyObserver ----
  void partition_changed(const PartitionId& partition);
  void queue_changed(RaftGroupId group, const PartitionId& partition, QueueId queue);
  void queues_changed(RaftGroupId group, const std::optional<PartitionId>& partition);

 private:
  std::unique_ptr<QueueLeaders> leaders_;
  std::unique_ptr<WorkSessions> sessions_;
};

}  // namespace sluice::broker
