// The runs of a spool. A run is a range of the spool's offsets, the places, whose jobs are sorted by due time. Pure.
//
// The runs lie in blocks, in the order of their places. Each block knows its earliest due times, so no run needs an index
// entry. Copies of a set share the blocks until they change. So a copy is a cheap snapshot.
//
// Commands and checkpoints have runs in this form, little endian.
//
//   last i64, jobs u32, bytes u32, next due i64, last due i64, head i64, lowest i64, highest i64, kind u8
//
// From level 3 on, a blocked run ends with its key (u64). So does a run that holds its key, which has 64 added to its kind.
// An amended run has 128 added to its kind. It ends with its attempts (u32), and so does a run that holds its key.
//
// Invariants: runs do not overlap. No run and no block is empty. Owner: the state of a queue in a partition.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocol/base/error.h"
#include "protocol/base/ids.h"

namespace sluice::broker {

enum class RunKind : std::uint8_t {
  waiting,
  redriven,    ///< all jobs are due at the run's time, and have used no attempt
  dead,        ///< the due times are the times of death
  unreadable,  ///< dead jobs without records
  blocked,     ///< level 3: jobs in the line of one key. The due times are their numbers in that line
  retrying,    ///< level 3: waiting jobs that have used an attempt. Below that level they are in `waiting` runs
};
inline bool is_dead(RunKind kind) { return kind == RunKind::dead || kind == RunKind::unreadable; }

/// A job's due time in milliseconds, and its offset. Jobs become due in this order.
using DueOrder = std::pair<std::int64_t, Offset>;

struct SpoolRun {
  Offset last;             ///< the place of the last job. It names the run
  std::uint32_t jobs = 0;  ///< 0 in an edit removes the run
  std::uint32_t bytes = 0;
  std::int64_t next_due_ms = 0, last_due_ms = 0;
  Offset head = {};                  ///< the next job
  Offset lowest = {}, highest = {};  ///< no job lies outside of these
  RunKind kind = RunKind::waiting;
  /// The run's one job went back to its old place on a full disk. Its time and attempts are those of the run.
  bool amended = false;
  std::uint32_t attempts = 0;
  std::uint64_t key = 0;  ///< not 0: the jobs are in the line of this key

  /// Level 3: the jobs wait at the front of their line, and block the others.
  bool holds_key() const { return key != 0 && kind != RunKind::blocked; }
  Offset next() const { return last.plus(1 - std::int64_t{jobs}); }
  DueOrder order() const { return {next_due_ms, head}; }
  /// An estimate, which takes the due times as evenly spread. It is 0 only if no job is due.
  std::uint32_t due_jobs(std::int64_t now_ms) const;
  SpoolRun removed() const { return {.last = last}; }
  friend bool operator==(const SpoolRun&, const SpoolRun&) = default;
};
static_assert(sizeof(SpoolRun) == 72);

/// Returns an edit for RunSet::apply().
std::string encode_runs(std::span<const SpoolRun> runs);
/// Errors: malformed.
Result<std::vector<SpoolRun>> decode_runs(std::string_view edit);

class RunSet {
 public:
  /// Each run of the edit replaces the one with its name. Errors: malformed; nothing has changed then.
  Result<void> apply(std::string_view edit);
  /// Returns some runs from a place on as an edit, and moves `from` behind them. Empty: no run follows.
  std::string chunk(Offset& from) const;

  std::size_t size() const { return total_.runs; }
  bool empty() const { return blocks_.empty(); }
  std::uint64_t bytes() const { return total_.bytes; }
  std::uint64_t waiting_jobs() const { return total_.jobs[0]; }  ///< including due ones
  std::uint64_t dead_jobs() const { return total_.jobs[1]; }
  std::uint64_t blocked_jobs() const { return total_.jobs[2]; }
  std::optional<DueOrder> first_due() const { return total_.first[0]; }
  std::optional<DueOrder> first_dead() const { return total_.first[1]; }
  std::uint64_t due_jobs(std::int64_t now_ms) const;
  std::size_t memory_bytes() const;

  /// The first run that ends at this place or later; nullptr: there is none. It is valid until the next edit.
  const SpoolRun* from(Offset place) const;
  /// The run that has a job at this place, or nullptr.
  const SpoolRun* at(Offset place) const;
  bool contains(const SpoolRun& run) const;
  /// The dead runs, or the waiting ones, whose heads are due first. They are in that order, and due at `until_ms`.
  std::vector<SpoolRun> earliest(bool dead, std::int64_t until_ms, std::size_t most) const;

  friend bool operator==(const RunSet& one, const RunSet& other);

 private:
  /// The arrays have the waiting, the dead and the blocked runs.
  struct Sums {
    std::size_t runs = 0;
    std::uint64_t bytes = 0;
    std::array<std::uint64_t, 3> jobs = {};
    std::array<std::optional<DueOrder>, 3> first = {};
  };
  struct Block {
    std::shared_ptr<std::vector<SpoolRun>> runs;
    std::optional<Sums> sums = {};  ///< nullopt during an edit of the block
    std::vector<SpoolRun>& edit();
  };
  std::size_t block_from(Offset place) const;
  void put(const SpoolRun& run);
  void remove(Offset last);
  void sum_up();

  std::vector<Block> blocks_;
  Sums total_;
};

}  // namespace sluice::broker
