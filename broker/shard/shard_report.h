// The state of a shard and its counters since it was made, for metrics. Nothing in the broker decides by them. Counters
// are plain numbers of the shard's thread, and another thread asks for a copy by a message. Owner: Shard.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "broker/group/group_counters.h"
#include "broker/shard/damage_stats.h"
#include "storage/journal/journal.h"
#include "storage/log/partition_log.h"

namespace sluice::broker {

struct ShardReport {
  ShardCounters counters;
  storage::JournalStats journal;
  std::uint64_t journal_used_bytes = 0, journal_capacity_bytes = 0;
  std::uint64_t journal_memory_bytes = 0;
  storage::LogStats logs;
  DamageStats damage = {};
  std::size_t memory_topic_bytes = 0;
  std::size_t groups = 0, groups_led = 0;
  std::size_t partitions = 0;  ///< the broker's own included
  std::size_t queued_bytes = 0, unspilled_bytes = 0;
  bool disk_full = false;               ///< produce is refused
  bool clock_trusted = false;           ///< records may expire by their age
  std::size_t failing_compactions = 0;  ///< partitions whose last pass has failed
  std::string compaction_failure = {};  ///< the error of one of them
  std::uint64_t telemetry_bytes = 0;    ///< on the disk, of the partitions that have a share
};

}  // namespace sluice::broker
