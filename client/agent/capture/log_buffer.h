// The entries of a program that the broker does not have yet. Pure.
//
//   parcels, up to 8 MiB of text | a count of dropped entries | the newest entries, up to 256 KiB
//
// Invariants: add() always succeeds. Each entry is handed out in its order, or counted in a line at its place. The newest
// entries are never dropped, because they explain a crash. Owner: LogPublisher.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "client/agent/capture/entry_encoder.h"

namespace sluice::agent {

/// The entries for one record.
struct LogParcel {
  std::string items;
  int severity = 0;  ///< the highest
  std::uint64_t entries = 0;
  std::size_t charge_bytes = 0;  ///< toward the limit
};

class LogBuffer {
 public:
  static constexpr std::size_t kMostBytes = 8U << 20, kMostNewestBytes = 256U << 10;

  void add(const LogEntry& entry);
  bool has_parcels() const { return !parcels_.empty(); }
  bool has_full_parcel() const { return parcels_.size() > 1; }
  /// Hands out the oldest parcels. They count toward the limit until settle().
  std::vector<LogParcel> take();
  /// The parcel is stored, or can't ever be.
  void settle(const LogParcel& parcel);
  /// The entries that are neither settled nor counted in a settled line.
  std::uint64_t unsettled() const { return unsettled_; }

 private:
  void pack(const LogEntry& entry, std::uint64_t stands_for);

  EntryEncoder encoder_;
  std::deque<LogParcel> parcels_;
  std::deque<LogEntry> newest_;
  std::size_t charge_bytes_ = 0, newest_bytes_ = 0;
  std::uint64_t dropped_ = 0, unsettled_ = 0;
};

}  // namespace sluice::agent
