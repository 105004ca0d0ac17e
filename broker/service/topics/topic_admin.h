// One thread's TopicApi, behind the gate. It adds the caller to each request, for the history, and passes the request to
// its service. Owner: ShardServices. Thread safety: its thread.
#pragma once

#include "broker/api/topic_api.h"
#include "broker/service/records/part_questions.h"

namespace sluice::broker {

class DefaultsService;
class TopicChangeService;
class TopicService;

class TopicAdmin final : public TopicApi {
 public:
  TopicAdmin(ServiceContext& context, TopicService& topics, TopicChangeService& topic_changes,
             DefaultsService& defaults, TrimPartitions trim)
      : context_(context), topics_(topics), topic_changes_(topic_changes), defaults_(defaults), trim_(trim) {}

  void create_topics(const CallerPtr& caller, std::vector<CreateTopicRequest> topics, Millis limit,
                     UniqueFunction<void(std::vector<CreateTopicResult>)> done) override;
  void delete_topics(const CallerPtr& caller, std::vector<TopicRef> topics, Millis limit,
                     UniqueFunction<void(std::vector<DeleteTopicResult>)> done) override;
  void grow_topics(const CallerPtr& caller, std::vector<GrowTopicRequest> topics, Millis limit,
                   UniqueFunction<void(std::vector<Result<void>>)> done) override;
  void alter_topics(const CallerPtr& caller, std::vector<AlterTopicRequest> topics, Millis limit,
                    UniqueFunction<void(std::vector<Result<void>>)> done) override;
  void alter_defaults(const CallerPtr& caller, AlterDefaultsRequest request, Millis timeout,
                      UniqueFunction<void(Result<void>)> done) override;
  void delete_records(const CallerPtr& caller, std::vector<DeleteRecordsPart> parts, Millis limit,
                      UniqueFunction<void(std::vector<DeleteRecordsResult>)> done) override;

 private:
  ServiceContext& context_;
  TopicService& topics_;
  TopicChangeService& topic_changes_;
  DefaultsService& defaults_;
  const TrimPartitions trim_;
};

}  // namespace sluice::broker
