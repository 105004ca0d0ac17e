// Creates and deletes topics. This service checks the requests, and TopicJobs does the steps. Everything
// runs on the controller's shard, and other shards forward requests to it. Owner: ShardServices.
#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/service/service_context.h"
#include "broker/service/topics/topic_jobs.h"
#include "broker/service/topics/topic_questions.h"

namespace sluice::broker {

/// Checks that all groups have as many voters as the settings demand. A group never goes back to fewer.
/// Errors: config, not_ready.
Result<void> check_replicas_for(const ServiceContext& context, const TopicSettings& settings);

/// Checks replicas that a client has assigned. They must name partitions `first` to
/// `first` + size - 1 once each, and the members of some Raft group. Errors: invalid_argument.
Result<void> check_assignments(const ServiceContext& context, std::int64_t first,
                               const std::vector<std::pair<std::int32_t, std::vector<std::int32_t>>>& assignments);

class TopicService {
 public:
  static constexpr ServiceName kName = ServiceName::topics;

  TopicService(ServiceContext& context, TopicJobs& jobs);

  void create(std::vector<CreateTopicRequest> topics, Millis limit,
              UniqueFunction<void(std::vector<CreateTopicResult>)> done);
  void remove(std::vector<RemoveTopicRequest> topics, Millis limit,
              UniqueFunction<void(std::vector<DeleteTopicResult>)> done);

  /// On the controller's shard: makes the topic of a kind of coordinators (coordinator_topics.h), unless it is there.
  void create_coordinators(const std::string& name, UniqueFunction<void(Result<void>)> done);
  ServiceContext& context() { return context_; }

  /// Called on the controller's shard when the view has a new row of the topic, or none any more.
  void topic_changed(const std::string& name);

 private:
  Result<std::int32_t> count_partitions(const CreateTopicRequest& request) const;
  static Result<std::vector<Offset>> check_first_offsets(const CreateTopicRequest& request, std::int32_t partitions,
                                                         TopicStorage storage);
  Result<CreateTopicResult> plan(const CreateTopicRequest& request);
  void create_here(CreateTopicRequest request, UniqueFunction<void(CreateTopicResult)> done);
  void create_now(const CreateTopicRequest& request, UniqueFunction<void(CreateTopicResult)> done);
  void create_coordinators_now(const std::string& name, UniqueFunction<void(Result<void>)> done);
  void remove_now(const RemoveTopicRequest& ref, UniqueFunction<void(DeleteTopicResult)> done);
  void remove_here(const RemoveTopicRequest& ref, UniqueFunction<void(DeleteTopicResult)> done);

  ServiceContext& context_;
  TopicJobs& jobs_;
  /// For topics that exist or are being made: the name in Kafka's metrics, and the topic's name.
  std::set<std::pair<std::string, std::string>> metric_names_;
};

}  // namespace sluice::broker
