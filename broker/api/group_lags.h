// How far the consumer groups are behind, for operators. Plain values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/base/error.h"
#include "protocol/base/ids.h"

namespace sluice::broker {

/// The records of a topic that a group has not processed.
struct TopicLag {
  std::string group, topic;
  std::uint64_t records = 0;
  std::int64_t unmoved_ms = 0;  ///< the longest time that a partition with lag has kept its position
  /// A partition with lag whose position has not moved.
  struct Unmoved {
    PartitionId partition;
    Offset position;
    std::int64_t ms = 0;
  };
  std::vector<Unmoved> unmoved = {};  ///< only until WaitingTimes has corrected `unmoved_ms`
};

/// The figures of a group that its lag does not show.
struct GroupSigns {
  std::string group;
  std::size_t muted = 0;         ///< 0 or 1
  std::size_t restarts = 0;      ///< as in Turnover
  std::size_t unknown_lags = 0;  ///< partitions with an unknown end, or with records and a member but no position
  std::size_t missed = 0;        ///< see missed_records()
  std::size_t missed_total = 0;  ///< those that its commits have passed
};

struct GroupLags {
  static constexpr std::size_t kMostTopics = 1'000;  ///< in `topics`, and also in `signs`

  std::optional<Error> error;          ///< some groups are missing
  std::vector<TopicLag> topics;        ///< the largest first
  std::uint64_t other_records = 0;     ///< the lag of all that are not in `topics`
  std::vector<GroupSigns> signs = {};  ///< of the groups that have a figure above 0

  /// Adds the groups of another coordinator.
  void add(GroupLags more);
};

}  // namespace sluice::broker
