// The entries that a view shows. Pure.
//
// A key can have a copy in several partitions, if its writers use different hashes or the topic has grown. The copy
// with the latest timestamp is shown, unless another partition has a later tombstone. So the result does not depend on
// the order in which the partitions were read.
// Owner: KeyValue::Impl.
#pragma once

#include <sluice/key_value.h>

#include <functional>
#include <map>

#include "client/core/key_value/staged_records.h"

namespace sluice {

class ViewEntries {
 public:
  using Changes = std::vector<KeyValueChange>;
  struct Copy {
    std::string value;
    std::int64_t revision = 0, timestamp_ms = 0;
    std::int32_t partition = 0;
  };

  /// nullptr: the key does not exist.
  const Copy* shown(std::string_view key) const;
  /// A partition whose record of the key has to go before the key is written to `target`. Hidden values come first,
  /// because they would appear without the tombstones.
  std::optional<std::int32_t> stale_partition(std::string_view key, std::int32_t target) const;
  std::optional<KeyValueEntry> get(std::string_view key) const;
  /// Begins behind the key `after`, unless that is empty. A `limit` of 0 means all.
  std::vector<KeyValueEntry> with_prefix(std::string_view prefix, std::string_view after = {},
                                         std::size_t limit = 0) const;
  /// Whether any partition has a value of the key, even a hidden one.
  bool has_copy(std::string_view key) const { return copies_.contains(key); }
  std::size_t size_bytes() const { return bytes_; }

  // These add to `changes`, unless it is nullptr.
  void apply(std::int32_t partition, PartitionUpdate update, Changes* changes);
  void clear(Changes* changes);
  /// From time to time, forgets the tombstones that hide nothing. The last `recent_bytes` of them stay, because an older
  /// value may still be on its way from another partition. Returns whether it forgot any.
  bool forget_tombstones(std::size_t recent_bytes);

 private:
  struct Tombstone {
    std::int64_t revision = 0, timestamp_ms = 0;
    std::int32_t partition = 0;
    std::uint64_t arrival = 0;  ///< tombstone_bytes_ at that time
  };
  void set(std::int32_t partition, KeyedRecord record, Changes* changes);

  std::multimap<std::string, Copy, std::less<>> copies_;
  std::multimap<std::string, Tombstone, std::less<>> tombstones_;  ///< a partition has one of the two for a key
  std::uint64_t tombstone_bytes_ = 0, forgotten_at_ = 0;  ///< of all that have arrived; the last arrival that was swept
  std::map<std::int32_t, std::int64_t> starts_;           ///< of the partitions that may have copies
  std::size_t bytes_ = 0;
};

}  // namespace sluice
