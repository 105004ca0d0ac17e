// Changes of topics, as listeners see them. Calls and callbacks are on the shard of the connection. Every callback is
// called exactly once, and never inside the call itself. BrokerApi::cluster() has the topics that exist.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/api/caller.h"
#include "broker/core/cluster/cluster_view.h"
#include "broker/core/partition/damage_report.h"
#include "broker/core/tables/row_attributes.h"
#include "broker/core/topics/topic_ref.h"
#include "protocol/base/clock.h"
#include "protocol/base/error.h"
#include "protocol/base/ids.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

struct CreateTopicRequest {
  std::string name;
  std::int32_t partitions = -1;          ///< -1 = the default
  std::int16_t replication_factor = -1;  ///< -1 = the default
  /// The replicas of each partition, if the client assigned them: partition -> node ids.
  std::vector<std::pair<std::int32_t, std::vector<std::int32_t>>> assignments;
  std::vector<std::pair<std::string, std::optional<std::string>>> settings;
  bool validate_only = false;
  std::vector<std::int64_t> first_offsets = {};  ///< the first offset of each partition; empty: all begin at 0
  RowAttributes attributes = {};      ///< for the history. A listener may give a comment; the broker adds the caller
  std::string limited_user = {};      ///< the gate sets it to Login::holder() if the caller has a limit on partitions
  std::uint32_t most_log_topics = 0;  ///< it is refused if the cluster has so many topics of logs; 0 = no limit
  bool restores = false;              ///< the topic will get the records of a backup
};
struct CreateTopicResult {
  std::optional<Error> error;
  TopicInfo topic;              ///< as created; without its partitions if it was only validated
  std::int32_t partitions = 0;  ///< the number that it has, or would have
};
struct DeleteTopicResult {
  std::optional<Error> error;
  std::string name;
  TopicId id;
};

struct GrowTopicRequest {
  std::string name;
  std::int32_t count = 0;  ///< the new number of partitions, including the old ones
  /// The replicas of each new partition, if the client assigned them: node ids.
  std::optional<std::vector<std::vector<std::int32_t>>> assignments;
  bool validate_only = false;
  RowAttributes attributes = {};  ///< as in CreateTopicRequest
  std::string limited_user = {};  ///< the same
};
struct AlterTopicRequest {
  std::string name;
  std::vector<TopicSettingChange> changes;
  bool replace = false;  ///< settings that are not named go back to their defaults
  bool validate_only = false;
  RowAttributes attributes = {};  ///< as in CreateTopicRequest
};
struct AlterDefaultsRequest {
  std::vector<TopicSettingChange> changes;  ///< by either name of topic_defaults.h
  bool replace = false;                     ///< defaults that are not named go back to the built-in ones
  bool validate_only = false;
};

struct DeleteRecordsPart {
  TopicRef topic;
  PartitionIndex partition;
  std::optional<Offset> before;                 ///< the new start; nullopt: the high watermark
  DamageRequest damaged = DamageRequest::none;  ///< with another value, the start stays; see Shard::damage_of()
};
struct DeleteRecordsResult {
  std::optional<Error> error;
  Offset log_start_offset{-1};
  DamageReport damage = {};
};

class TopicApi {
 public:
  virtual ~TopicApi() = default;

  virtual void create_topics(const CallerPtr& caller, std::vector<CreateTopicRequest> topics, Millis timeout,
                             UniqueFunction<void(std::vector<CreateTopicResult>)> done) = 0;
  virtual void delete_topics(const CallerPtr& caller, std::vector<TopicRef> topics, Millis timeout,
                             UniqueFunction<void(std::vector<DeleteTopicResult>)> done) = 0;
  /// Adds partitions to topics. The results are in the order of the requests. Errors: unknown_topic, invalid_partitions
  /// (not more than there are), invalid_argument (assignments), limit_reached, invalid_topic (internal), not_ready.
  virtual void grow_topics(const CallerPtr& caller, std::vector<GrowTopicRequest> topics, Millis timeout,
                           UniqueFunction<void(std::vector<Result<void>>)> done) = 0;
  /// Changes the settings of topics. Errors: unknown_topic, config, invalid_topic (internal), not_ready.
  virtual void alter_topics(const CallerPtr& caller, std::vector<AlterTopicRequest> topics, Millis timeout,
                            UniqueFunction<void(std::vector<Result<void>>)> done) = 0;
  /// Changes the cluster's defaults, either all or none. `done` is called when all topics follow them.
  /// Errors: config, not_ready, busy, timed_out.
  virtual void alter_defaults(const CallerPtr& caller, AlterDefaultsRequest request, Millis timeout,
                              UniqueFunction<void(Result<void>)> done) = 0;
  /// Moves the starts of logs. Errors: offset_out_of_range (negative, or beyond
  /// the high watermark), and the errors of a partition that is not led here.
  virtual void delete_records(const CallerPtr& caller, std::vector<DeleteRecordsPart> parts, Millis timeout,
                              UniqueFunction<void(std::vector<DeleteRecordsResult>)> done) = 0;
};

}  // namespace sluice::broker
