// The records that a view has read and may not show yet, because their partition has not reached a true state. Pure.
//
// They stay in their order, so that a watch sees each change. If they take much memory, only the last record of each
// key stays. Owner: TopicFollower.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sluice {

/// The memory that an entry takes beside its key and its value.
inline constexpr std::size_t kEntryOverheadBytes = 128;

/// A tombstone with this header removes only the copy of its key in its own partition.
inline constexpr std::string_view kStaleCopyHeader = "sluice-stale-copy";

struct KeyedRecord {
  std::string key;
  std::optional<std::string> value;
  std::int64_t offset = 0, timestamp_ms = 0;
  bool hides_others = false;  ///< a tombstone that also counts against older values in other partitions
  std::size_t size_bytes() const { return key.size() + (value ? value->size() : 0) + kEntryOverheadBytes; }
};

/// The step from one true state of a partition to the next.
struct PartitionUpdate {
  bool whole = false;  ///< the partition has no other keys; the records are then ordered by key
  std::vector<KeyedRecord> records = {};
  std::int64_t start = 0;  ///< retention or a trim has deleted the records below it
};

class StagedRecords {
 public:
  /// The partition is read from its start, so its next update is whole.
  void restart(std::int32_t partition);
  void add(std::int32_t partition, KeyedRecord record);
  PartitionUpdate take(std::int32_t partition);
  /// Drops replaced records from time to time. Returns false if more than `max_bytes` remained.
  bool shrink_to(std::size_t max_bytes);
  /// Makes room for values: a whole update needs its tombstones only for other partitions. Returns as shrink_to() does.
  bool drop_tombstones(std::size_t max_bytes);
  bool are_all_whole() const;

 private:
  static constexpr std::size_t kSlackBytes = std::size_t{16} << 20;

  std::map<std::int32_t, PartitionUpdate> updates_;
  std::size_t bytes_ = 0;
  std::size_t thinned_bytes_ = 0;  ///< remained after the last thinning; at most bytes_
};

}  // namespace sluice
