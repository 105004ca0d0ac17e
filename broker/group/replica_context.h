// The data that the replicas of a shard share with it, and that the parts of one replica share with each other.
#pragma once

#include <tsl/robin_map.h>

#include <functional>
#include <memory>
#include <set>
#include <string>

#include "broker/core/cluster/cluster_time.h"
#include "broker/core/partition/key_tables.h"
#include "broker/core/partition/producer_budget.h"
#include "broker/group/apply_observer.h"
#include "broker/group/group_counters.h"
#include "broker/group/partition.h"
#include "broker/group/trickle.h"
#include "broker/raft/raft_group.h"
#include "protocol/base/clock.h"
#include "storage/journal/journal.h"
#include "storage/log/partition_log.h"

namespace sluice::broker {

class Capture;
class GroupLog;
class Replica;

/// The ways in which a simulator sees entries. They must change nothing.
struct EntryWitness {
  /// Gets each entry with commands when a replica has applied it, also during a replay.
  std::function<void(const Replica&, const SharedBytes& entry)> applied = {};
  /// Gets each entry whose direct writes begin. A replay has only the headers of its batches.
  std::function<void(const SharedBytes& entry)> written = {};
};
class QueueMachine;
class ShareKeeper;

/// When appends go to their segments directly, and not through the journal (direct_writes.h).
struct DirectWriteOptions {
  std::size_t least_bytes = 1U << 20;  ///< that reach the shard at once, or in each 20 ms; 0: never
  std::size_t most_bytes = (2U << 20) - 2 * storage::kDiskBlock;  ///< of one write, but for one larger batch
  std::size_t least_batch_bytes = 4096;         ///< on average: the journal keeps every batch's header
  std::size_t least_stretch_bytes = 32U << 10;  ///< of a partition in one entry: each partition costs a sync
  std::size_t sure_stretch_bytes = 0;           ///< a shorter stretch is worth its sync only on a congested disk
  std::uint32_t shards = 1;                     ///< that share the disk
};

/// The Replica shares these objects with its shard. They outlive the Replica.
struct ReplicaContext {
  NodeId self;
  std::string cluster_id;
  storage::Disk& disk;
  storage::Journal& journal;
  Clock& clock;
  Random& random;
  ApplyObserver& observer;
  std::shared_ptr<storage::FilePool> files;
  std::shared_ptr<storage::MemoryPool> memory;  ///< of memory topics
  std::shared_ptr<ProducerBudget> producers;
  storage::LogOptions log_options;
  RaftOptions raft_options;
  std::size_t max_entry_bytes = 1U << 20;
  std::size_t max_unspilled_bytes = 64U << 20;  ///< applying waits for the spill beyond this
  DirectWriteOptions direct_writes = {};
  /// An error after which this replica (or, with `fatal`, the process) can't go on.
  UniqueFunction<void(RaftGroupId, const Error&, bool fatal)> failed;
  /// Something waits for the next turn.
  UniqueFunction<void()> wake;
  /// The disk refused a write for lack of space. It is tried again.
  UniqueFunction<void(const Error&)> no_space;
  /// Whether so little space is left that producers are refused.
  UniqueFunction<bool()> disk_full = {};
  /// Takes a message of a group to another node, or loses it; must not call back. An append only names its entries
  /// (GroupLog::attach()). None where all groups have one server.
  UniqueFunction<void(RaftGroupId, RaftMessage)> send = {};
  EntryWitness witness = {};
  ShardCounters counters = {};
  ClusterTime time = {};
  KeyTables key_tables = {};
  Trickle trickle = {};
  std::size_t direct_bytes = 0;       ///< of the entries of all the shard's replicas that wait for their runs
  SteadyTime backlog_ends{0};         ///< of the arrived appends, at the pace of DirectWriteOptions::least_bytes
  SteadyTime mixed_until{0};          ///< small batches have arrived between larger ones
  bool has_new_small_batch = false;   ///< since the last larger one; so a small batch costs no look at the clock
  std::size_t unspilled_batches = 0;  ///< of all the shard's replicas
  SteadyTime journal_shared{0};       ///< when an entry last took its batches through the journal
  bool disk_exhausted = false;        ///< see SpaceGuard::exhausted()
  bool reserve_spent = false;         ///< see SpaceGuard::spent()
  bool reserve_nearly_gone = false;   ///< see SpaceGuard::nearly_gone()

  /// Small batches take memory beside their bytes. This is true if that is as much as the bytes of a group may take.
  bool many_unspilled() const { return unspilled_batches * storage::kTailBatchBytes > max_unspilled_bytes; }
  /// Whether somebody waits for the journal, or will in a moment: then what others write is to leave the device to it.
  bool journal_is_shared() const;
};

/// The answer to producers while the disk is full.
inline Error disk_full_error() {
  return {Errc::no_space, "the broker's disk is full; producing goes on once there is room"};
}

/// Before a write that found the disk full is tried again.
inline constexpr Nanos kPauseWhenDiskIsFull = std::chrono::seconds(1);

/// The data that the parts of a group on this node share. Owner: Replica.
struct GroupShared {
  using Partitions = tsl::robin_map<PartitionId, std::unique_ptr<Partition>>;

  RaftGroupId id;
  std::string directory;  ///< of the group's files
  ReplicaContext& context;
  GroupLog& log;
  Partitions partitions = {};
  std::set<PartitionId> compacted = {};  ///< those of them whose topics are compacted
  std::int64_t time_ms = 0;              ///< the largest time of an applied entry
  std::size_t queued_bytes = 0;          ///< of appends that have no place in the log yet
  Capture* capture = nullptr;            ///< while a checkpoint is taken
  const QueueMachine* queues = nullptr;
  ShareKeeper* shares = nullptr;
  bool stopped = false;
  bool closed = false;                            ///< see Replica::set_closed()
  bool held = false;                              ///< see Replica::hold()
  std::set<PartitionId> damaged_partitions = {};  ///< with the suspected ones. Only a failed read stops one
  SteadyTime damaged_at{0};                       ///< when the last of them has stopped
  /// Stops the group; with `fatal` the process ends, too.
  UniqueFunction<void(const Error& why, bool fatal)> stop = {};

  Partition* find(const PartitionId& partition) const {
    const auto it = partitions.find(partition);
    return it == partitions.end() ? nullptr : it->second.get();
  }
  bool ready() const;  ///< leads, and its barrier is applied
  /// Whether it is ready, and nothing suggests that another node leads by now.
  bool is_newest_leader() const;
  std::int64_t wall_ms() const { return context.time.now(context.clock).count(); }
  /// To be called before applied state of the partition changes.
  void before_change(Partition& partition) const;
  /// Of what changed while a checkpoint is taken and waits for its turn: whoever changes more waits for the checkpoint.
  bool much_captured_early() const;
  /// The log of a partition, which still has to be opened or created.
  std::unique_ptr<storage::PartitionLog> make_log(const PartitionId& partition, const TopicSettings& settings);
  /// Stops serving the partition if the error of a read means damage. Returns the error for the reader.
  Error read_failed(const PartitionId& partition, Error why);
  /// The answer to requests for a damaged partition.
  Error damage_error(const PartitionId& partition) const;
};

}  // namespace sluice::broker
