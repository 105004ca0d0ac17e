// Reads a range of offsets of one partition, forwards or in windows from its end. Owner: the verb that searches.
#pragma once

#include <sluice/client.h>

#include <chrono>
#include <functional>
#include <optional>

#include "client/cli/base/ranges.h"

namespace sluice::cli {

/// A broker, and the time that it may take for one answer.
struct Lookup {
  Client client;
  std::chrono::milliseconds timeout{0};
};

/// The part of a partition that a search reads, and what the search has met there.
struct Stretch {
  TopicPartition partition;
  Range range;
  bool uncommitted = false;
  bool is_cut = false;                          ///< retention has deleted records that the search wanted
  bool is_damaged = false;                      ///< some records could not be read
  bool lacks_others = false;                    ///< other partitions may have wanted records, and were not served
  std::int64_t oldest_ms = -1, newest_ms = -1;  ///< of the records that were read; -1: none was
};

class RangeReader {
 public:
  /// `window` lies within the stretch, which must outlive the reader.
  RangeReader(const Lookup& lookup, Stretch& stretch, Range window)
      : lookup_(lookup), stretch_(stretch), rest_(window) {}

  /// Returns the next record, which is valid until the next call, or nullptr at the end.
  Result<const Record*> next();

 private:
  Result<void> read_batch();

  const Lookup& lookup_;
  Stretch& stretch_;
  Range rest_;  ///< it begins behind `batch_`
  std::optional<Subscriber> subscriber_;
  Batch batch_;
  std::span<const Record> unread_;
};

using TakeRecord = std::function<void(const Record&)>;
Result<void> read_range(const Lookup& lookup, Stretch& stretch, Range window, const TakeRecord& take);
/// Reads ever longer windows from the end, each of them forwards, while `wants_older` returns true. That function gets the
/// time of the oldest record so far. Returns whether the whole stretch was read.
Result<bool> read_backwards(const Lookup& lookup, Stretch& stretch, const TakeRecord& take,
                            const std::function<bool(std::int64_t)>& wants_older);

}  // namespace sluice::cli
