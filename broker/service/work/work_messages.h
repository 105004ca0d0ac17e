// The values that travel between a worker's session and the shards of its partitions. Plain values.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "broker/service/work/job_picks.h"

namespace sluice::broker {

struct WorkSessionKey {
  QueueId queue;
  WorkerId worker;
  WorkerKind kind = WorkerKind::native;
  ShardId origin;
  std::uint64_t number = 0;  ///< unique on its shard
  friend bool operator==(const WorkSessionKey&, const WorkSessionKey&) = default;
};

/// A worker's partitions on one shard.
using WorkedPartitions = std::map<PartitionId, RaftGroupId>;

struct WorkerArrival {
  WorkSessionKey key;
  std::uint64_t generation = 0;
  std::string name;
  CallerPtr caller;
  WorkedPartitions partitions = {};
  std::vector<HeldJobs> held = {};
};

enum class WorkerDeparture : std::uint8_t {
  closed,
  disconnected,
  stopped,  ///< the node has ended the session, so the leases stay as they are
};

/// A shard answers a take once or twice. If it has not filled the take, the next shard need not wait for the commit.
struct TakeAnswer {
  struct Progress {
    TakeBudget budget;
    bool more = false;      ///< otherwise the worker is idle at this shard
    bool replaced = false;  ///< the worker has another session
  };
  std::optional<Progress> progress;                  ///< in the first answer
  std::optional<std::vector<TakenPart>> parts = {};  ///< in the last answer
};

/// The settlements of one partition.
struct PartitionOutcomes {
  RaftGroupId group;
  std::vector<Settlement> settlements = {};
  std::vector<std::size_t> places = {};  ///< in the worker's list
};

inline Error replaced_session_error() { return {Errc::not_leader, "the worker has a newer session; retry there"}; }

}  // namespace sluice::broker
