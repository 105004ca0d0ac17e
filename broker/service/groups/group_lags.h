// Adds up how far consumer groups are behind. The ends of the partitions are collected first, and then each coordinator
// compares them with its groups' positions. Nothing is measured before somebody asks.
#pragma once

#include <map>
#include <memory>
#include <set>

#include "broker/api/group_api.h"
#include "broker/api/group_lags.h"
#include "broker/core/groups/group_rows.h"
#include "broker/service/service_context.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

/// A group with its members, and its positions in the topics that it reads.
struct GroupStanding {
  ListedGroup group;
  std::vector<GroupDescription::Member> members;
  std::vector<OffsetsReply::Part> positions;
  GroupFacts facts;  ///< only a group with members has its history
};
struct GroupStandings {
  std::optional<Error> error;
  std::vector<GroupStanding> groups;
};

struct LogRange {
  Offset start, end;
  TopicId topic = {};
  std::int64_t aborted_before_start = 0;  ///< as in PartitionState
};
using LogRanges = std::map<PartitionId, LogRange>;

struct TopicsRead {
  std::optional<Error> error;
  std::set<std::string> names = {};
};

/// Collects the ranges of these topics' partitions; nullopt: of all topics. An unknown range is left out. `done` is called
/// on this shard, never inside this call.
void collect_log_ranges(ServiceContext& context, const std::optional<std::set<std::string>>& topics,
                        UniqueFunction<void(std::shared_ptr<const LogRanges>)> done);

/// Adds up the positions of one coordinator. They come by group, and in a group by topic.
class LagSum {
 public:
  explicit LagSum(std::int64_t now_ms) : now_ms_(now_ms) {}

  void add(const OffsetKey& key, const CommittedOffset& offset, const LogRange& range);
  GroupLags take();

 private:
  void end_topic();

  const std::int64_t now_ms_;
  GroupLags lags_;
  std::string group_, topic_;
  std::uint64_t of_topic_ = 0;
  std::int64_t unmoved_ms_ = 0;  ///< of the topic
  std::vector<TopicLag::Unmoved> unmoved_;
};

}  // namespace sluice::broker
