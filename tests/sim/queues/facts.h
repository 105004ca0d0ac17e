// The facts by which History judges a queue. All times are those of a true clock. Plain values.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/core/queues/job_requests.h"

namespace sluice::broker::sim::queues {

struct TrueRecord {
  enum class Fate : std::uint8_t { open, committed, aborted };
  std::size_t hash = 0;  ///< of all its parts
  std::optional<std::string> key = {};
  std::optional<WallTime> due = WallTime(0);  ///< nullopt: the header is malformed
  Fate fate = Fate::committed;
  WallTime written{0};
};

/// All records that a partition has ever had.
struct TrueLog {
  std::map<Offset, TrueRecord> records = {};
  bool compacted = false, limits_bytes = false;
  std::optional<Millis> retention = {};
  Offset trimmed_to{0};  ///< the highest start that an operator has asked for
};

/// An operator's request. It may take effect at any time, unless it was answered.
struct Order {
  enum class Verb : std::uint8_t { purge, redrive };
  Verb verb = Verb::purge;
  JobChoice choice;
  const TrueLog* log = nullptr;  ///< of the one chosen job
  WallTime sent{0}, answered = WallTime::max();
};

/// Some wall clock is wrong by `skew` for a while.
struct WrongClock {
  Millis skew{0};
  WallTime from{0}, until{0};
  Millis between(WallTime first, WallTime last) const { return first <= until && last >= from ? skew : Millis(0); }
};

struct JobLimits {
  std::size_t open_jobs = SIZE_MAX, runs = SIZE_MAX, memory_bytes = SIZE_MAX;
  std::size_t bytes_of_split = 0;  ///< a job that has run may take so much beyond `memory_bytes`
};

/// An unfinished job in the state of a replica.
struct PlacedJob {
  enum class Place : std::uint8_t { open, open_in_spool, run };
  Offset offset;
  JobState state = JobState::ready;
  std::uint32_t attempts = 0;
  Place place = Place::open;
  LeaseNumber lease = {};
  WorkerId worker = {};
  WorkerKind kind = WorkerKind::native;
};

/// The ways in which a job leaves its queue.
enum Exit : std::size_t { kDone, kPurged, kExpired, kLost, kExits };

/// A queue in a partition, after an entry.
struct AppliedQueue {
  QueueRules rules = {};
  Term term = {};  ///< of the entry
  Offset start{0}, next{0};
  std::vector<PlacedJob> jobs = {};
  std::array<std::uint64_t, kExits> counted = {};
  std::size_t runs = 0, memory_bytes = 0;
};

/// A job at a worker.
struct Ticket {
  Offset offset;
  LeaseNumber lease;
  WallTime asked{0};  ///< when the worker sent its take
};

}  // namespace sluice::broker::sim::queues
