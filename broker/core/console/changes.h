// Turns the records of a table's feed into changes as people read them: what, who, before and after. The console and
// `sluice changes` share it. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/record_batch.h"

namespace sluice::broker {

inline constexpr std::array<std::string_view, 4> kChangeFeeds = {"_cluster", "_config", "_auth", "_discovery"};

struct FeedRecord {
  std::int64_t offset = 0, time_ms = 0;
  std::string_view key;
  std::optional<std::string_view> value;
  std::vector<RecordHeader> headers;
};

struct Change {
  static constexpr std::size_t kMostValueBytes = 512;
  /// topic, queue, default, node, log_level, setting, user, secret, role, rule, limit, policy, route or version
  std::string_view kind;
  std::string subject;  ///< of a setting: its key
  /// The values are cut to kMostValueBytes. nullopt: the subject did not exist, or does not exist any more.
  std::optional<std::string> before = {}, after = {};
  bool knows_before = true;  ///< false: the feed has lost the earlier record
  std::string_view table = {};
  std::int64_t time_ms = 0, offset = 0;
  std::int64_t before_offset = -1;  ///< of the feed's record that has the whole earlier value
  std::uint64_t revision = 0;
  std::string by = {}, from = {}, comment = {};

  /// `orders,prod/db.pool: 64 -> 8`, `created topic payments (3 partitions)`
  std::string text() const;
};

/// Gets all records of one feed in their order. It keeps the last value of each row, so the table's limits bound it.
class ChangeReader {
 public:
  /// `table` is one of kChangeFeeds.
  explicit ChangeReader(std::string_view table) : table_(table) {}
  /// nullopt: the record changes nothing that people look for, such as the state of an instance.
  std::optional<Change> take(const FeedRecord& record);

 private:
  struct Last {
    std::string value;
    std::int64_t offset;
    bool is_only_lock;  ///< the key has had no plain write
  };
  std::optional<Change> new_version(const FeedRecord& record);
  /// Adds the earlier value. Returns false if nothing has changed.
  bool compare(const FeedRecord& record, Change& change);

  const std::string_view table_;
  std::optional<bool> has_first_record_;
  std::map<std::string, Last, std::less<>> rows_;
  std::set<std::pair<std::string, std::string>> versions_;
};

}  // namespace sluice::broker
