// One partition of a group on this shard: its state, and its records on disk or, of a memory topic, in memory; and what
// a request to append to it is. Owner: Replica, which keeps each at one place for its life. Thread safety: the shard's
// thread.
#pragma once

#include <cstdint>
#include <list>
#include <memory>
#include <optional>

#include "broker/core/partition/latest_records.h"
#include "broker/core/partition/partition_state.h"
#include "protocol/base/bytes.h"
#include "protocol/base/unique_function.h"
#include "storage/log/memory_log.h"
#include "storage/log/partition_log.h"

namespace sluice::broker {

struct AppendResult {
  Offset base_offset;
  std::int64_t append_time_ms = -1;  ///< with LogAppendTime
  Offset log_start_offset;
  bool memory = false;  ///< it is on no disk
};
struct AppendRequest {
  PartitionId partition;
  BatchHeader header;  ///< as validate_batch() gave it
  SharedBytes batch;
  /// acks=1: this replica's journal has it; otherwise: committed and applied. One and the same in a memory topic: the
  /// leader has it.
  bool reply_when_durable = false;
  UniqueFunction<void(Result<AppendResult>)> done;
  bool keeps_offset = false;                         ///< it is stored only at the base offset of `header`
  std::optional<Offset> unchanged_since = {};        ///< see ProducePart
  Verification verified = {};                        ///< of a transactional batch
  bool topic_has_grown = false;                      ///< beyond `most_partitions`, as far as the node knows
  std::uint32_t most_partitions = 0;                 ///< see ProducePart
  std::shared_ptr<const Error> refusal_if_new = {};  ///< see ProducePart
  bool removes_objects = false;                      ///< of a bucket, and does nothing else
};

/// The records of a memory topic's partition, and the appends that wait for offsets.
struct MemoryPartition {
  MemoryPartition(std::shared_ptr<storage::MemoryPool> pool, UniqueFunction<void(Offset)> start_moved)
      : log(std::move(pool), std::move(start_moved)) {}
  storage::MemoryLog log;
  std::list<AppendRequest> waiting;  ///< until the leader is ready, or more offsets are reserved
  bool reserving = false;            ///< offsets, by a command under way
  bool ageing = false;               ///< in the replica's list of partitions with records that may become too old
};

struct Partition {
  Partition(PartitionState of, std::unique_ptr<storage::PartitionLog> records)
      : state(std::move(of)), log(std::move(records)) {}
  /// Of a memory topic: `of` says so.
  Partition(PartitionState of, std::shared_ptr<storage::MemoryPool> pool);
  Partition(const Partition&) = delete;
  Partition& operator=(const Partition&) = delete;

  /// Of a memory topic: its settings changed.
  void set_memory_bound();
  std::uint64_t size_bytes() const { return memory ? memory->log.size_bytes() : log->size_bytes(); }
  /// Whether some offsets may have no readable record.
  bool has_gaps() const {
    const Offset start = state.start_offset();
    return state.has_gaps() || (log && (log->compaction().clean_end > start || log->compaction().filled_below > start));
  }
  /// The approximate time of the newest record; -1: there is none. No file is read.
  std::int64_t newest_ms() const;
  // As the functions of PartitionLog. All that a log in memory has may be seen: it needs no limit.
  void read(Offset offset, std::size_t max_bytes, Offset limit, UniqueFunction<void(Result<storage::LogRead>)> done);
  /// Whether a reader at this offset gets records that are spilled.
  bool is_stored(Offset offset, Isolation isolation) const {
    return log && offset >= state.start_offset() && offset < state.end_for(isolation) && log->segment_at(offset);
  }
  void find_time(std::int64_t timestamp_ms, Offset from, Offset limit,
                 UniqueFunction<void(Result<std::optional<SharedBytes>>)> done);
  void find_max_time(Offset limit, UniqueFunction<void(Result<std::vector<SharedBytes>>)> done);

  PartitionState state;
  std::unique_ptr<storage::PartitionLog> log;  ///< nullptr: of a memory topic
  std::unique_ptr<MemoryPartition> memory;     ///< nullptr: on disk
  std::shared_ptr<LatestRecords> latest;       ///< of a coordinators' topic; else nullptr
  bool failed = false;                         ///< a read error: this replica of it stopped serving
  bool repairing = false;                      ///< a repair replaces its segments
  bool table_feed = false;                     ///< its batches are those of a table's writes
  bool settling = false;                       ///< Spill::settle() is under way
  std::uint64_t appended_bytes = 0;            ///< since this object was made
  bool dirty = false;                          ///< Spill has it in its list, or is spilling it
  std::size_t unspilled_seen = 0;              ///< what of it the replica's sum counts
  std::size_t unspilled_batches_seen = 0;
  std::uint64_t garbage_seen = 0;   ///< what of its segments below the start the replica's sum counts
  std::uint64_t captured = 0;       ///< number of the last Capture that has it, or that it is younger than
  Offset expired_below{0};          ///< at the leader: a queue delays retention or compaction below this offset
  Offset doomed_below{0};           ///< at the leader: retention moves the start here when the queues have read so far
  Offset trims_below{0};            ///< at the leader: a trim to this offset waits for followers with full disks
  Offset uncut_start{0};            ///< SegmentSwap has failed to cut the first segment at this start
  std::int64_t start_moved_ms = 0;  ///< the time of the entry that moved the start last, or of a later checkpoint
  Term created_in{0};               ///< 0: it comes from a checkpoint
};

}  // namespace sluice::broker
