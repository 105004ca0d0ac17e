// A TopicApi that records its calls. The test decides when and how they are answered. Owner: FakeBroker.
#pragma once

#include <deque>
#include <vector>

#include "broker/api/topic_api.h"
#include "protocol/base/check.h"
#include "tests/broker/connection/asked_call.h"

namespace sluice::broker {

class FakeTopics final : public TopicApi {
 public:
  /// Each call leaves its caller and its timeout in these two places.
  FakeTopics(CallerPtr& last_caller, Millis& last_timeout) : last_caller_(last_caller), last_timeout_(last_timeout) {}

  std::deque<AskedCall<std::vector<CreateTopicRequest>, std::vector<CreateTopicResult>>> creates;
  std::deque<AskedCall<std::vector<TopicRef>, std::vector<DeleteTopicResult>>> deletes;
  std::deque<AskedCall<std::vector<GrowTopicRequest>, std::vector<Result<void>>>> growths;
  std::deque<AskedCall<std::vector<AlterTopicRequest>, std::vector<Result<void>>>> alterations;
  std::deque<AskedCall<AlterDefaultsRequest, Result<void>>> default_changes;
  std::deque<AskedCall<std::vector<DeleteRecordsPart>, std::vector<DeleteRecordsResult>>> record_deletions;

  void create_topics(const CallerPtr& caller, std::vector<CreateTopicRequest> topics, Millis timeout,
                     UniqueFunction<void(std::vector<CreateTopicResult>)> done) override {
    asked_by(caller, timeout);
    creates.push_back({std::move(topics), std::move(done)});
  }
  void delete_topics(const CallerPtr& caller, std::vector<TopicRef> topics, Millis timeout,
                     UniqueFunction<void(std::vector<DeleteTopicResult>)> done) override {
    asked_by(caller, timeout);
    deletes.push_back({std::move(topics), std::move(done)});
  }
  void grow_topics(const CallerPtr& caller, std::vector<GrowTopicRequest> topics, Millis timeout,
                   UniqueFunction<void(std::vector<Result<void>>)> done) override {
    asked_by(caller, timeout);
    growths.push_back({std::move(topics), std::move(done)});
  }
  void alter_topics(const CallerPtr& caller, std::vector<AlterTopicRequest> topics, Millis timeout,
                    UniqueFunction<void(std::vector<Result<void>>)> done) override {
    asked_by(caller, timeout);
    alterations.push_back({std::move(topics), std::move(done)});
  }
  void alter_defaults(const CallerPtr& caller, AlterDefaultsRequest request, Millis timeout,
                      UniqueFunction<void(Result<void>)> done) override {
    asked_by(caller, timeout);
    default_changes.push_back({std::move(request), std::move(done)});
  }
  void delete_records(const CallerPtr& caller, std::vector<DeleteRecordsPart> parts, Millis timeout,
                      UniqueFunction<void(std::vector<DeleteRecordsResult>)> done) override {
    asked_by(caller, timeout);
    record_deletions.push_back({std::move(parts), std::move(done)});
  }

 private:
  void asked_by(const CallerPtr& caller, Millis timeout) {
    CHECK(caller != nullptr, "every call says who asks");
    last_caller_ = caller;
    last_timeout_ = timeout;
  }

  CallerPtr& last_caller_;
  Millis& last_timeout_;
};

}  // namespace sluice::broker
