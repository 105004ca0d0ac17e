// Says when the log of one compacted partition is rolled, and when a pass over it is due. It forgets its state at a
// restart, which costs one early pass at most. Pure. Owner: Compactor.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "broker/core/topics/topic_settings.h"
#include "storage/log/compaction/pass.h"

namespace sluice::broker {

/// A partition at one moment.
struct CompactionFacts {
  const TopicSettings& settings;
  storage::LogState log;  ///< its spilled state
  std::uint64_t size_bytes = 0;
  Offset sealed_end;
  Offset stable_end;  ///< open transactions and unfinished jobs need the records from here on
  std::optional<std::int64_t> unsealed_since_ms;
  std::int64_t wall_ms = 0;
  SteadyTime now{0};
  bool may_purge = false;
  Offset requested_below{0};  ///< see protocol/platform/compaction_request.h
};

class CompactionSchedule {
 public:
  explicit CompactionSchedule(const storage::CompactionOptions& options) : options_(options) {}

  /// Returns whether the caller has to roll the log now.
  bool take_roll(const CompactionFacts& facts);

  struct Due {
    double dirty_ratio = 0;
    storage::PassPlan plan;
  };
  std::optional<Due> due(const CompactionFacts& facts) const;
  void passed(const storage::ScanOutcome& outcome, SteadyTime now, Nanos took = Nanos(0));
  /// A pass can end while the clock is wrong, and an early note would cause an early purge. So new notes get the next
  /// time that is trusted. Returns whether there were any.
  static bool confirm_notes(storage::PartitionLog& log, std::int64_t trusted_ms);
  void failed(std::string why, SteadyTime now);
  /// Why the last pass has failed; empty if it has not.
  const std::string& failure() const { return failure_; }

  /// The question which tombstones the next purge has to keep.
  struct PurgeCheck {
    Offset below{0};
    bool is_answered = false;
    std::optional<std::function<bool(std::string_view key)>> kept = {};  ///< nullopt: nothing may be purged
    /// When it was first asked, when it was last asked again after a failure, and when a purge last needed it.
    SteadyTime first_at{0}, repeated_at{0}, needed_at{0};
  };
  std::shared_ptr<PurgeCheck>& purge_check() { return purge_check_; }
  const std::shared_ptr<PurgeCheck>& purge_check() const { return purge_check_; }

 private:
  /// The part that the next pass would scan.
  struct Dirt {
    double ratio = 0;
    std::optional<std::int64_t> since_ms;  ///< nullopt: there is nothing to scan
  };
  Dirt dirt_of(const CompactionFacts& facts, std::int64_t young_after_ms) const;
  bool follows_request(const CompactionFacts& facts) const;

  const storage::CompactionOptions& options_;
  storage::ScanOutcome last_{Offset(0), Offset(0)};
  SteadyTime next_timed_roll_{0}, next_timed_pass_{0}, next_request_{0}, next_try_{0};
  unsigned failures_ = 0;  ///< in a row
  std::string failure_;
  std::shared_ptr<PurgeCheck> purge_check_;
};

}  // namespace sluice::broker
