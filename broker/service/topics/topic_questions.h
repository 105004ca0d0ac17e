// Requests about topics, on their way to a controller that another node leads. All functions run on the controller's
// shard. A forwarded request is answered when this node's views have its outcome.
#pragma once

#include "broker/api/topic_api.h"
#include "broker/service/cluster/leaders.h"

namespace sluice::broker {

struct RemoveTopicRequest : TopicRef {
  RowAttributes attributes = {};
};

void forward_request(ServiceContext& context, const CreateTopicRequest& request,
                     UniqueFunction<void(CreateTopicResult)> done);
void forward_request(ServiceContext& context, const RemoveTopicRequest& removed,
                     UniqueFunction<void(DeleteTopicResult)> done);
void forward_request(ServiceContext& context, const GrowTopicRequest& request, UniqueFunction<void(Result<void>)> done);
void forward_request(ServiceContext& context, const AlterTopicRequest& request,
                     UniqueFunction<void(Result<void>)> done);
void forward_coordinators(ServiceContext& context, const std::string& topic, UniqueFunction<void(Result<void>)> done);

/// Makes this shard answer the requests that other nodes forward. TopicService calls it.
void add_topic_handler(ServiceContext& context);

}  // namespace sluice::broker
