// The settings of one shard.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/core/cluster/clock_watch.h"
#include "broker/group/replica.h"
#include "storage/journal/journal.h"
#include "storage/log/compaction/options.h"

namespace sluice::broker {

struct ShardOptions {
  ShardId id;
  std::uint32_t shards = 1;  ///< of the node: they share its disks
  NodeId node;
  std::string cluster_id;
  std::string data_directory;       ///< DATA; groups live in DATA/group-G
  std::vector<RaftGroupId> groups;  ///< pinned to this shard, and on its disk at the start
  RaftConfiguration members;        ///< of groups that format() makes; empty: this node alone
  bool invited = false;             ///< format() makes empty replicas, which copy their groups from other nodes
  bool finds_groups = false;        ///< a start also opens the replicas that `groups` lacks
  bool is_drill = false;            ///< nothing expires by time
  bool copies_older_checkpoints =
      false;  ///< than invite() allows. Unsafe; a test sets it to show that its checks can fail
  storage::JournalOptions journal;
  storage::LogOptions log;
  storage::CompactionOptions compaction = {};
  RaftOptions raft;
  DirectWriteOptions direct_writes;
  std::size_t max_open_files = 1024;
  std::size_t max_tail_bytes = 32U << 20;          ///< spilled data that logs keep for readers
  std::size_t max_memory_topic_bytes = 64U << 20;  ///< what memory topics hold
  std::size_t spill_bytes = 16U << 20;             ///< unspilled memory that starts the spill
  std::size_t max_unspilled_bytes = 96U << 20;     ///< of one group; applying waits for the spill beyond it
  std::uint64_t copy_bytes_per_s = 64U << 20;      ///< see CopyPace
  std::uint64_t checkpoint_entries = 10'000;       ///< entries retained by a group that start a checkpoint
  std::size_t checkpoint_logs_at_once = 64;        ///< that a checkpoint syncs
  Millis idle_checkpoint{10'000};  ///< quiet time after which a group is checkpointed and frees its tails
  Millis retention_check{60'000};
  Millis scrub_period{0};  ///< 0: the scrubber is off
  Millis housekeeping{1'000};
  Nanos clocks_agree_for = kClocksAgreeFor;
  std::int64_t producer_expiry_ms = 24LL * 3600 * 1000;
  std::uint64_t min_free_bytes = 64ULL << 20;  ///< produce is refused below this plus what is unspilled
  std::uint64_t reserve_bytes = 16ULL << 20;   ///< keeps commands possible on a full disk
  EntryWitness witness = {};                   ///< only simulators have one
};

}  // namespace sluice::broker
