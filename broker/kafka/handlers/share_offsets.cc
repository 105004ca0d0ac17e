// DescribeShareGroupOffsets, AlterShareGroupOffsets and DeleteShareGroupOffsets: a queue's partitions as Kafka's tools
// see them. Any node answers.
#include "protocol/kafka/share_offsets.h"

#include <map>
#include <set>

#include "broker/api/queue_api.h"
#include "broker/kafka/handlers.h"

namespace sluice::broker {
namespace {

using kafka::ErrorCode;

void tell_share_error(auto& entry, const KafkaCall& call, const Error& error) {
  entry.error_code = call.code(error);
  entry.error_message = error.message;
}

/// All zeros if there is no such topic, or if the caller may not know it.
TopicId visible_topic_id(const KafkaCall& call, std::string_view name) {
  const TopicInfo* const topic = call.cluster().find(name);
  return topic != nullptr && call.allows(kDescribeTopic, name) ? topic->id : TopicId();
}

kafka::ShareOffsetsPartitionResponse share_offset_of(const DescribedQueue::Part& part) {
  kafka::ShareOffsetsPartitionResponse entry;
  entry.partition_index = part.id.index;
  if (part.error) {
    entry.error_code = ErrorCode::leader_not_available;
    entry.error_message = part.error->message;
    return entry;
  }
  const auto& figures = part.figures;
  entry.start_offset = Offset(figures.lowest());
  entry.lag = static_cast<std::int64_t>(figures.ready() + figures.running() + figures.waiting() + figures.blocked());
  entry.leader_epoch = LeaderEpoch(figures.leader_epoch());
  return entry;
}

using ShareOffsets = std::vector<kafka::ShareOffsetsTopicResponse>;

ShareOffsets all_share_offsets(std::span<const DescribedQueue::Part> parts) {
  ShareOffsets topics;
  for (const DescribedQueue::Part& part : parts) {
    if (topics.empty() || topics.back().topic_id != part.id.topic) topics.push_back({part.topic, part.id.topic, {}});
    topics.back().partitions.push_back(share_offset_of(part));
  }
  return topics;
}

/// A partition that the queue does not have gets the offset -1.
ShareOffsets named_share_offsets(const KafkaCall& call, std::span<const DescribedQueue::Part> parts,
                                 const std::vector<kafka::ShareOffsetsTopic>& named) {
  std::map<PartitionId, const DescribedQueue::Part*> known;
  for (const DescribedQueue::Part& part : parts) known.emplace(part.id, &part);
  ShareOffsets topics;
  for (const auto& [name, indexes] : named) {
    topics.push_back({std::string(name), visible_topic_id(call, name), {}});
    const ErrorCode denied = refusal_without(call, kDescribeTopic, name).code;
    for (const PartitionIndex index : indexes) {
      kafka::ShareOffsetsPartitionResponse& entry = topics.back().partitions.emplace_back();
      entry.partition_index = index;
      entry.error_code = denied;
      if (const auto found = known.find({topics.back().topic_id, index}); found != known.end())
        entry = share_offset_of(*found->second);
    }
  }
  return topics;
}

struct ShareOffsetsCall {
  CallPtr call;
  std::vector<kafka::ShareOffsetsGroup> groups;
  kafka::DescribeShareGroupOffsetsResponse response = {};
};

/// Each group asks all its leaders, so the groups take turns.
void describe_next_share_group(std::unique_ptr<ShareOffsetsCall> work) {
  KafkaCall& call = *work->call;
  auto& answers = work->response.groups;
  while (answers.size() < work->groups.size()) {
    const kafka::ShareOffsetsGroup& group = work->groups[answers.size()];
    kafka::ShareOffsetsGroupResponse& entry = answers.emplace_back();
    entry.group_id = group.group_id;
    if (auto allowed = call.require({Resource::group, Operation::describe}, group.group_id); !allowed) {
      tell_share_error(entry, call, allowed.error());
      continue;
    }
    auto described = [&call, &group, &entry, work = std::move(work)](const Result<DescribedQueue>& queue) mutable {
      std::span<const DescribedQueue::Part> parts;
      if (queue) parts = queue->partitions;
      if (queue || queue.error().code == Errc::unknown_queue)  // in Kafka, an unknown group has no offsets
        entry.topics = group.topics ? named_share_offsets(call, parts, *group.topics) : all_share_offsets(parts);
      else
        tell_share_error(entry, call, queue.error());
      if (call.sink()) describe_next_share_group(std::move(work));
    };
    return call.broker().queues().describe(call.caller(), entry.group_id, std::move(described));
  }
  call.reply(work->response);
}

}  // namespace

void handle_describe_share_group_offsets(CallPtr call) {
  auto request = call->decode<kafka::DescribeShareGroupOffsetsRequest>();
  if (!request || call->offloaded(request->groups.size() * call->cluster().partition_count())) return;
  // A repeated group is described once, because replies are far larger than requests.
  std::set<std::string_view> seen;
  std::erase_if(request->groups, [&](const auto& group) { return !seen.insert(group.group_id).second; });
  describe_next_share_group(
      std::make_unique<ShareOffsetsCall>(ShareOffsetsCall{std::move(call), std::move(request->groups)}));
}

void handle_alter_share_group_offsets(CallPtr call) {
  auto request = call->decode<kafka::AlterShareGroupOffsetsRequest>();
  if (!request) return;
  std::vector<JobName> parts;
  for (const kafka::AlterShareOffsetsTopic& topic : request->topics)
    for (const auto& [index, offset] : topic.partitions)
      parts.push_back({topic_named(topic.topic_name).name, index, offset});
  QueueApi& queues = call->broker().queues();
  const CallerPtr caller = call->caller();
  auto answer = [call = std::move(call),
                 topics = std::move(request->topics)](const Result<std::vector<Result<void>>>& results) {
    kafka::AlterShareGroupOffsetsResponse response;
    if (!results) {
      tell_share_error(response, *call, results.error());
      return call->reply(response);
    }
    std::size_t nth = 0;
    for (const auto& [name, partitions] : topics) {
      response.responses.push_back({std::string(name), visible_topic_id(*call, name), {}});
      for (const kafka::AlterShareOffsetsPartition& partition : partitions) {
        auto& entry = response.responses.back().partitions.emplace_back();
        entry.partition_index = partition.partition_index;
        if (const Result<void>& result = results->at(nth++); !result) tell_share_error(entry, *call, result.error());
      }
    }
    call->reply(response);
  };
  queues.reset(caller, std::string(request->group_id), std::move(parts), std::move(answer));
}

void handle_delete_share_group_offsets(CallPtr call) {
  const auto request = call->decode<kafka::DeleteShareGroupOffsetsRequest>();
  if (!request) return;
  kafka::DeleteShareGroupOffsetsResponse response;
  std::set<std::string> detached;
  for (const auto& [name] : request->topics) {
    kafka::DeleteShareOffsetsTopicResponse& entry = response.responses.emplace_back();
    entry.topic_name = name;
    entry.topic_id = visible_topic_id(*call, name);
    if (auto allowed = call->require({Resource::topic, Operation::read}, name); !allowed)
      tell_share_error(entry, *call, allowed.error());
    else if (attached_topic(call->cluster(), request->group_id, name) == nullptr)
      tell_share_error(entry, *call, {Errc::unknown_topic, "the group has no offsets in this topic"});
    else
      detached.insert(entry.topic_name);
  }
  QueueApi& queues = call->broker().queues();
  const CallerPtr caller = call->caller();
  queues.edit(
      caller,
      {.queue = std::string(request->group_id), .detach = {detached.begin(), detached.end()}, .only_if_idle = true},
      [call = std::move(call), response = std::move(response)](const Result<EditedQueue>& edited) mutable {
        if (!edited) {
          response.responses.clear();
          tell_share_error(response, *call, edited.error());
        }
        call->reply(response);
      });
}

}  // namespace sluice::broker
