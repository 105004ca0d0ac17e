#include "broker/service/topics/topic_admin.h"

#include "broker/service/tables/row_checks.h"
#include "broker/service/topics/defaults_service.h"
#include "broker/service/topics/topic_change_service.h"
#include "broker/service/topics/topic_service.h"

namespace sluice::broker {
namespace {

template <class Request>
std::vector<Request> signed_by(const CallerPtr& caller, std::vector<Request> requests) {
  for (const RowAttribute& attribute : caller ? attributes_of(*caller) : RowAttributes())
    for (Request& request : requests) add_attribute(request.attributes, attribute.name, attribute.value);
  return requests;
}

}  // namespace

void TopicAdmin::create_topics(const CallerPtr& caller, std::vector<CreateTopicRequest> topics, Millis limit,
                               UniqueFunction<void(std::vector<CreateTopicResult>)> done) {
  topics_.create(signed_by(caller, std::move(topics)), limit, std::move(done));
}

void TopicAdmin::delete_topics(const CallerPtr& caller, std::vector<TopicRef> topics, Millis limit,
                               UniqueFunction<void(std::vector<DeleteTopicResult>)> done) {
  std::vector<RemoveTopicRequest> requests;
  requests.reserve(topics.size());
  for (TopicRef& topic : topics) requests.push_back({std::move(topic)});
  topics_.remove(signed_by(caller, std::move(requests)), limit, std::move(done));
}

void TopicAdmin::grow_topics(const CallerPtr& caller, std::vector<GrowTopicRequest> topics, Millis limit,
                             UniqueFunction<void(std::vector<Result<void>>)> done) {
  topic_changes_.grow(signed_by(caller, std::move(topics)), limit, std::move(done));
}

void TopicAdmin::alter_topics(const CallerPtr& caller, std::vector<AlterTopicRequest> topics, Millis limit,
                              UniqueFunction<void(std::vector<Result<void>>)> done) {
  topic_changes_.alter(signed_by(caller, std::move(topics)), limit, std::move(done));
}

void TopicAdmin::alter_defaults(const CallerPtr& caller, AlterDefaultsRequest request, Millis timeout,
                                UniqueFunction<void(Result<void>)> done) {
  defaults_.alter(std::move(request), attributes_of(*caller), timeout, std::move(done));
}

void TopicAdmin::delete_records(const CallerPtr&, std::vector<DeleteRecordsPart> parts, Millis limit,
                                UniqueFunction<void(std::vector<DeleteRecordsResult>)> done) {
  trim_(context_, std::move(parts), limit, std::move(done));
}

}  // namespace sluice::broker
