// The batches of a spool. They are uncompressed record batches, and the value of each record is one job. Pure.
//
//   version        u8, 1; from level 3 on, 2 for a packed job
//   offset, due time in ms, attempts, leader epoch, timestamp, number of headers: a zigzag varint each
//   reason, key, value: a zigzag length each (-1 = none), and the bytes
//   if packed      the hash of its key (u64), and its batch with a zigzag length
//   headers        the rest, as in a record
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "broker/core/queues/run_set.h"
#include "protocol/base/record_batch.h"

namespace sluice::broker {

/// Its views point into the bytes that it was read from.
struct SpooledJob {
  RecordView record;  ///< with the job's offset
  LeaderEpoch epoch;
  std::int64_t due_ms = 0;  ///< of a dead job: the time of its death; of a blocked one: its number in the line
  std::uint32_t attempts = 0;
  std::string_view reason = {};
  Offset place = {};        ///< in the spool
  std::uint32_t bytes = 0;  ///< its share of its batch
  /// Not empty: the job fits an entry only as this compressed batch. `record` then has just the start of its key and value.
  ByteSpan packed = {};
  std::uint64_t packed_key = 0;  ///< job_key_of() its whole key

  DueOrder order() const { return {due_ms, record.offset}; }
  /// A redrive or an amendment changes only the run. This returns the job with that change.
  SpooledJob within(const SpoolRun& run) const;
};

/// Errors: malformed, unsupported.
Result<std::vector<SpooledJob>> read_spool_batch(ByteSpan batch);

/// A job in a spool, as far as its run must know it.
struct RunEntry {
  DueOrder order;
  Offset place;
  std::uint32_t bytes = 0;
  std::uint64_t key = 0;  ///< of a job in its key's line
  std::uint32_t attempts = 0;
};
/// The entries are not empty, and their places follow each other. A run that holds its key gets the attempts of its head.
SpoolRun run_of(std::span<const RunEntry> entries, RunKind kind);
/// Returns the run without its first `taken` jobs. `jobs` begin at its head. If they are all taken, the next job is unknown.
/// The run then keeps the last one's due time, which is not later.
SpoolRun run_behind(SpoolRun run, std::span<const SpooledJob> jobs, std::size_t taken);
/// Returns the edit that takes one job out of a run, and leaves two runs at most. `jobs` are all of the run.
std::string edit_without(const SpoolRun& run, std::span<const SpooledJob> jobs, Offset place);

/// Collects copies of jobs, and makes the batches of one run, or of one for each key.
class RunWriter {
 public:
  /// An upper bound of the size of a batch with only this job.
  static std::size_t most_bytes_of(const SpooledJob& job);
  /// Only jobs in a key's line have a `key`.
  void add(const SpooledJob& job, std::uint64_t key = 0);
  /// The approximate size of the batches.
  std::size_t bytes() const;
  bool empty() const { return jobs_.empty(); }

  struct Written {
    std::vector<SharedBytes> batches;  ///< stamped with their places
    std::vector<RunEntry> entries;
    std::vector<Offset> former_places;  ///< of the entries
  };
  /// Sorts the jobs, of which there must be some. Only a batch with one job exceeds `batch_bytes`.
  Written finish(Offset first_place, std::size_t batch_bytes);

 private:
  struct Added {
    DueOrder order;
    Offset place;
    std::uint32_t position = 0, size = 0;
    std::uint64_t key = 0;
    std::uint32_t attempts = 0;
  };
  ByteWriter values_;
  std::vector<Added> jobs_;
};

}  // namespace sluice::broker
