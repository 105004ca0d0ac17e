// The part of the gate for changes of topics (gate.h). Owner: Gate.
#pragma once

#include "broker/api/topic_api.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

class TopicGate final : public TopicApi {
 public:
  TopicGate(ServiceContext& context, BrokerApi& services) : context_(context), services_(services) {}

  void create_topics(const CallerPtr& caller, std::vector<CreateTopicRequest> topics, Millis timeout,
                     UniqueFunction<void(std::vector<CreateTopicResult>)> done) override;
  void delete_topics(const CallerPtr& caller, std::vector<TopicRef> topics, Millis timeout,
                     UniqueFunction<void(std::vector<DeleteTopicResult>)> done) override;
  void grow_topics(const CallerPtr& caller, std::vector<GrowTopicRequest> topics, Millis timeout,
                   UniqueFunction<void(std::vector<Result<void>>)> done) override;
  void alter_topics(const CallerPtr& caller, std::vector<AlterTopicRequest> topics, Millis timeout,
                    UniqueFunction<void(std::vector<Result<void>>)> done) override;
  void alter_defaults(const CallerPtr& caller, AlterDefaultsRequest request, Millis timeout,
                      UniqueFunction<void(Result<void>)> done) override;
  void delete_records(const CallerPtr& caller, std::vector<DeleteRecordsPart> parts, Millis timeout,
                      UniqueFunction<void(std::vector<DeleteRecordsResult>)> done) override;

 private:
  TopicApi& inner() { return services_.topics(); }

  ServiceContext& context_;
  BrokerApi& services_;
};

}  // namespace sluice::broker
