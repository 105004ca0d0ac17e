// The latest record of each key of a partition, as every replica of the partition has it.
//
// The coordinators of groups keep their state as records of ordinary partitions. A record replaces the
// one before it with the same key, and a record without a value removes it. So a replica that applies
// the partition's batches always has the present state, and the log behind it can be cut. The records'
// formats belong to the coordinators. Pure. The checkpoint holds the records (latest_records.proto).
// Owner: Partition (broker/group). A checkpoint that is being taken shares it.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/core/map_snapshot.h"
#include "broker/core/partition/pending_rows.h"
#include "protocol/base/bytes.h"
#include "protocol/base/error.h"

namespace sluice::broker {

/// Bytes behind one pointer. There may be a million of these, and a std::string takes four times as much beside its text.
class PackedBytes {
 public:
  PackedBytes() = default;
  explicit PackedBytes(std::string_view first, std::string_view second = {});
  PackedBytes(const PackedBytes& other) : PackedBytes(other.view()) {}
  PackedBytes(PackedBytes&&) noexcept = default;
  PackedBytes& operator=(const PackedBytes& other) { return *this = PackedBytes(other); }
  PackedBytes& operator=(PackedBytes&&) noexcept = default;
  ~PackedBytes() = default;

  std::string_view view() const;
  friend bool operator==(const PackedBytes& a, const PackedBytes& b) { return a.view() == b.view(); }
  friend std::strong_ordering operator<=>(const PackedBytes& a, const PackedBytes& b) { return a.view() <=> b.view(); }

 private:
  std::unique_ptr<char[]> bytes_;  ///< a length of 4 bytes, then the bytes; nullptr: none
};

/// The value of a record, and its headers as they are encoded there. Views into LatestRecords, until it changes.
struct LatestRecord {
  std::string_view value, headers;
};

class LatestSnapshot;

class LatestRecords {
 public:
  struct Less {
    using is_transparent = void;
    bool operator()(const PackedBytes& a, const PackedBytes& b) const { return a.view() < b.view(); }
    bool operator()(const PackedBytes& a, std::string_view b) const { return a.view() < b; }
    bool operator()(std::string_view a, const PackedBytes& b) const { return a < b.view(); }
  };
  using Map = std::map<PackedBytes, PackedBytes, Less>;

  /// Applies a batch of the partition. Records without a key are ignored. Those of a transaction stay pending
  /// until its marker, and can't remove a key. Errors: malformed, corrupt.
  Result<void> apply(ByteSpan batch);

  std::optional<LatestRecord> find(std::string_view key) const;
  /// Calls `visit(key, record)` for each key that begins with `prefix` and is above `after`, in order, until it returns
  /// false. Returns whether all were visited.
  template <class Visit>
  bool for_each(std::string_view prefix, std::string_view after, Visit&& visit) const {
    for (auto at = after.empty() ? map_.lower_bound(prefix) : map_.upper_bound(after);
         at != map_.end() && at->first.view().starts_with(prefix); ++at)
      if (!visit(at->first.view(), unpack(at->second))) return false;
    return true;
  }
  const PendingRows::Map& pending() const { return pending_.by_key(); }
  std::size_t size() const { return map_.size(); }
  /// About the memory that the records take.
  std::size_t memory_bytes() const { return memory_bytes_ + pending_.memory_bytes(); }

  /// Adds the records of a checkpoint's chunk. Errors: malformed.
  Result<void> restore(std::string_view chunk);

 private:
  friend class LatestSnapshot;
  static LatestRecord unpack(const PackedBytes& packed);
  void put(std::string_view key, std::optional<std::string_view> value, std::string_view headers);

  Map map_;
  PendingRows pending_;
  std::size_t memory_bytes_ = 0;
  LatestSnapshot* snapshot_ = nullptr;  ///< while a checkpoint takes the records
  std::vector<std::byte> scratch_;      ///< for compressed batches, which the coordinators don't write
};

/// The records at one moment, as chunks for a checkpoint. They are taken a few at a time, while the records keep
/// changing. One at a time for the same records.
class LatestSnapshot {
 public:
  explicit LatestSnapshot(std::shared_ptr<LatestRecords> records);
  ~LatestSnapshot();
  LatestSnapshot(const LatestSnapshot&) = delete;
  LatestSnapshot& operator=(const LatestSnapshot&) = delete;

  bool done() const { return done_ && pending_.empty(); }
  /// Returns the next chunk, of about `chunk_bytes` at most or one larger record. done() must be false.
  std::string next(std::size_t chunk_bytes);
  /// The bytes that are kept because the records have changed since.
  std::size_t kept_bytes() const { return kept_bytes_; }

 private:
  friend class LatestRecords;
  void before(std::string_view key);
  std::string next_pending(std::size_t chunk_bytes);

  const std::shared_ptr<LatestRecords> records_;
  MapSnapshot<LatestRecords::Map> map_;
  PendingRows::Map pending_;  ///< a copy, because they are few
  std::size_t kept_bytes_ = 0;
  bool done_ = false;  ///< with map_
};

}  // namespace sluice::broker
