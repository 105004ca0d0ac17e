// Finds the tombstones whose key has a value in another partition of their topic. That happens after a growth, or if
// writers use different hashes. A new view would show that value again if such a tombstone were purged.
//
// The owner reads the whole topic several times. One reading collects tombstones, and the next one compares the values
// with them. Both repeat if the tombstones do not fit at once. One reading is enough if each key is where murmur2 puts it.
// A collision of hashes or a reached limit only keeps more tombstones. Pure. Owner: TombstoneChecks.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

namespace sluice::broker {

class HidingTombstones {
 public:
  static constexpr std::size_t kMost = 1U << 20;

  /// It ends early when it has found `most`. The `seed` decides which tombstones it has compared by then.
  HidingTombstones(std::int32_t partitions, std::uint64_t seed, std::size_t most = kMost)
      : partitions_(partitions), seed_(seed), most_(most) {}

  void take(std::int32_t partition, std::string_view key, bool has_value);
  /// Returns whether another reading has to follow.
  bool end_reading();

  // These need the end of the last reading. Any thread may call them then.
  bool may_hide(std::int32_t partition, std::string_view key) const;
  std::size_t size() const { return found_.size(); }

 private:
  /// The hash of a key, with a partition in the low bits.
  using Entry = std::uint64_t;
  static constexpr Entry kPartitionMask = (1U << 20) - 1, kLastEntry = UINT64_MAX;
  Entry entry_of(std::int32_t partition, std::string_view key) const;
  void sort_collected();

  const std::int32_t partitions_;
  const std::uint64_t seed_;
  const std::size_t most_;
  Entry first_ = 0, last_ = kLastEntry;  ///< the range of the present two readings
  std::vector<Entry> collected_, found_;
  std::vector<bool> hides_;  ///< for each collected entry; empty while a reading collects
  bool has_misplaced_key_ = false;
};

}  // namespace sluice::broker
