// A partition's log on a simulated disk, for the fuzzers of compaction and of repairs. Owner: one run of a fuzzer.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "protocol/base/check.h"
#include "protocol/base/record_batch.h"
#include "storage/log/compaction/steps.h"
#include "storage/log/file_pool.h"
#include "storage/sim/sim_disk.h"
#include "tests/sim/clock/sim_clock.h"

namespace sluice::storage {

struct FuzzedLog {
  static constexpr const char* kDirectory = "log";

  FuzzedLog() { log.create(Offset(0)); }
  ~FuzzedLog() { scheduler.run_until_idle(); }

  template <class T, class Begin>
  Result<T> run(Begin begin) {
    std::optional<Result<T>> outcome;
    begin([&outcome](Result<T> result) { outcome = std::move(result); });
    while (!outcome) CHECK(scheduler.run_next(), "it completes");
    return std::move(*outcome);
  }
  /// Takes steps until the work is done. None of them may fail.
  template <class Step>
  void finish(Step step) {
    for (Result<Progress> progress = step(); progress != Progress::done; progress = step()) {
      CHECK(progress.has_value());
      if (progress == Progress::waits) CHECK(scheduler.run_next(), "it waits for the disk");
    }
  }
  SharedBytes append(std::vector<std::byte> batch) {
    stamp_batch(batch, log.end_offset(), LeaderEpoch(1));
    SharedBytes stored = SharedBytes::take(std::move(batch));
    log.append(stored, 1);
    return stored;
  }
  /// Afterwards all batches are in sealed segments, and none is in memory.
  void seal() {
    log.roll();
    CHECK(run<void>([this](auto done) { log.spill(std::move(done)); }).has_value());
    log.flush_index();
    scheduler.run_until_idle();
  }

  SeededRandom random{1};
  sim::SimScheduler scheduler;
  sim::SimStore store;
  sim::SimClock clock{scheduler, 1};
  sim::SimDisk disk{store, clock, random};
  PartitionLog log{make_file_pool(disk, 4),
                   kDirectory,
                   {.index_interval_bytes = 200, .tail_bytes = 0, .outlives_loss = [](const Error&) { return true; }}};
  PassContext context{log, disk, {.table_bytes = 1024, .read_bytes = 512}, [] {}, [](std::uint64_t) { return true; }};
};

}  // namespace sluice::storage
