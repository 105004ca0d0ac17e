// OffsetCommit, TxnOffsetCommit, OffsetFetch and OffsetDelete: the positions of consumer groups.
#include <algorithm>
#include <iterator>
#include <memory>

#include "broker/api/group_api.h"
#include "broker/kafka/handlers.h"
#include "protocol/kafka/offset_commit.h"
#include "protocol/kafka/offset_delete.h"
#include "protocol/kafka/offset_fetch.h"
#include "protocol/kafka/txn_offset_commit.h"

namespace sluice::broker {
namespace {

using kafka::ErrorCode;

constexpr std::int16_t kFirstWithError = 2;         ///< OffsetFetch; before, only partitions have errors
constexpr std::int16_t kFirstOfManyGroups = 8;      ///< OffsetFetch
constexpr std::int16_t kFirstWithUnknownGroup = 9;  ///< OffsetCommit; older clients know 'illegal generation'
constexpr std::int16_t kFirstWithEpochs = 9;        ///< OffsetCommit

/// The part that OffsetCommit and TxnOffsetCommit share.
CommitRequest commit_of(const auto& request, std::int32_t generation) {
  CommitRequest commit;
  commit.group = request.group_id;
  commit.name.member = request.member_id;
  if (request.group_instance_id) commit.name.instance.emplace(*request.group_instance_id);
  commit.generation = generation;
  for (const auto& topic : request.topics)
    for (const auto& partition : topic.partitions)
      commit.parts.push_back({std::string(cut_topic_name(topic.name)), partition.partition_index,
                              partition.committed_offset, partition.committed_leader_epoch,
                              std::string(partition.committed_metadata.value_or(""))});
  return commit;
}

/// The response has exactly the topics and partitions of the request: some clients insist on that.
template <class Response, class Topics>
void copy_topics(const Topics& from, Response& to, const CommitReply& reply, const KafkaCall& call) {
  std::size_t nth = 0;
  for (const auto& topic : from) {
    auto& entry = to.topics.emplace_back();
    entry.name = topic.name;
    for (const auto& partition : topic.partitions) {
      const std::optional<Error>& error = reply.error ? reply.error : reply.errors[nth];
      ++nth;
      entry.partitions.push_back({partition.partition_index, error ? call.code(*error) : ErrorCode::none});
    }
  }
}

std::vector<kafka::OffsetFetchResponseTopic> topics_of(const OffsetsReply& reply, const KafkaCall& call) {
  std::vector<kafka::OffsetFetchResponseTopic> topics;
  for (const OffsetsReply::Part& part : reply.parts) {
    if (topics.empty() || topics.back().name != part.topic) topics.push_back({part.topic, {}});
    kafka::OffsetFetchResponsePartition& entry = topics.back().partitions.emplace_back();
    entry.partition_index = part.partition;
    entry.metadata.emplace();
    if (part.error) entry.error_code = call.code(*part.error);
    if (part.error || !part.committed) continue;
    entry.committed_offset = part.committed->offset;
    entry.committed_leader_epoch = part.committed->leader_epoch;
    entry.metadata = part.committed->metadata;
  }
  return topics;
}

OffsetsRequest question_of(std::string_view group,
                           const std::optional<std::vector<kafka::OffsetFetchRequestTopic>>& topics,
                           bool require_stable) {
  OffsetsRequest question{std::string(group), std::nullopt};
  question.require_stable = require_stable;
  if (!topics) return question;
  question.parts.emplace();
  for (const kafka::OffsetFetchRequestTopic& topic : *topics)
    for (const PartitionIndex partition : topic.partition_indexes)
      question.parts->push_back({std::string(topic.name), partition});
  return question;
}

/// A client that reads no error of the group would take missing partitions for partitions without a position.
std::vector<kafka::OffsetFetchResponseTopic> failed_topics(const kafka::OffsetFetchRequest& request, ErrorCode why) {
  std::vector<kafka::OffsetFetchResponseTopic> topics;
  if (!request.topics) return topics;
  for (const kafka::OffsetFetchRequestTopic& topic : *request.topics) {
    auto& entry = topics.emplace_back();
    entry.name = topic.name;
    for (const PartitionIndex partition : topic.partition_indexes) {
      auto& failed = entry.partitions.emplace_back();
      failed.partition_index = partition;
      failed.metadata.emplace();
      failed.error_code = why;
    }
  }
  return topics;
}

}  // namespace

void handle_offset_commit(CallPtr call) {
  auto request = call->decode<kafka::OffsetCommitRequest>();
  if (!request) return;
  CommitRequest commit = commit_of(*request, request->generation_id_or_member_epoch);
  commit.retention = Millis(request->retention_time_ms);
  commit.knows_epochs = call->version() >= kFirstWithEpochs;
  GroupApi& groups = call->broker().groups();
  const CallerPtr caller = call->caller();
  groups.commit(caller, std::move(commit), [call = std::move(call), request = std::move(*request)](CommitReply reply) {
    if (reply.error && reply.error->code == Errc::unknown_group && call->version() < kFirstWithUnknownGroup)
      reply.error->code = Errc::illegal_generation;
    kafka::OffsetCommitResponse response;
    copy_topics(request.topics, response, reply, *call);
    call->reply(response);
  });
}

void handle_txn_offset_commit(CallPtr call) {
  auto request = call->decode<kafka::TxnOffsetCommitRequest>();
  if (!request) return;
  CommitRequest commit = commit_of(*request, request->generation_id);
  commit.transaction = transaction_writer_of(*request, *call);
  GroupApi& groups = call->broker().groups();
  const CallerPtr caller = call->caller();
  groups.commit(caller, std::move(commit),
                [call = std::move(call), request = std::move(*request)](const CommitReply& reply) {
                  kafka::TxnOffsetCommitResponse response;
                  copy_topics(request.topics, response, reply, *call);
                  call->reply(response);
                });
}

void handle_offset_fetch(CallPtr call) {
  auto request = call->decode<kafka::OffsetFetchRequest>();
  if (!request) return;
  GroupApi& groups = call->broker().groups();
  const CallerPtr caller = call->caller();
  if (call->version() < kFirstOfManyGroups) {
    OffsetsRequest question = question_of(request->group_id, request->topics, request->require_stable);
    return groups.offsets(caller, std::move(question),
                          [call = std::move(call), request = std::move(*request)](const OffsetsReply& reply) {
                            kafka::OffsetFetchResponse response;
                            response.topics = topics_of(reply, *call);
                            if (reply.error) response.error_code = call->code(*reply.error);
                            if (reply.error && call->version() < kFirstWithError)
                              response.topics = failed_topics(request, response.error_code);
                            call->reply(response);
                          });
  }
  if (request->groups.empty()) return call->reply(kafka::OffsetFetchResponse());
  struct Gathered {
    CallPtr call;
    kafka::OffsetFetchResponse response;
    std::size_t left;
  };
  const auto gathered =
      std::make_shared<Gathered>(std::move(call), kafka::OffsetFetchResponse(), request->groups.size());
  gathered->response.groups.resize(request->groups.size());
  for (std::size_t nth = 0; nth < request->groups.size(); ++nth) {
    const kafka::OffsetFetchRequestGroup& group = request->groups[nth];
    gathered->response.groups[nth].group_id = group.group_id;
    OffsetsRequest question = question_of(group.group_id, group.topics, request->require_stable);
    question.name.member = group.member_id.value_or("");
    question.epoch = group.member_epoch;
    groups.offsets(caller, std::move(question), [gathered, nth](const OffsetsReply& reply) {
      kafka::OffsetFetchResponseGroup& entry = gathered->response.groups[nth];
      entry.topics = topics_of(reply, *gathered->call);
      if (reply.error) entry.error_code = gathered->call->code(*reply.error);
      if (--gathered->left == 0) gathered->call->reply(gathered->response);
    });
  }
}

void handle_offset_delete(CallPtr call) {
  auto request = call->decode<kafka::OffsetDeleteRequest>();
  if (!request) return;
  std::vector<OffsetsRequest::Part> parts;
  for (const auto& topic : request->topics)
    for (const auto& partition : topic.partitions)
      parts.push_back({std::string(cut_topic_name(topic.name)), partition.partition_index});
  GroupApi& groups = call->broker().groups();
  const CallerPtr caller = call->caller();
  groups.remove_offsets(caller, std::string(request->group_id), std::move(parts),
                        [call = std::move(call), request = std::move(*request)](const CommitReply& reply) {
                          kafka::OffsetDeleteResponse response;
                          if (reply.error)
                            response.error_code = call->code(*reply.error);
                          else
                            copy_topics(request.topics, response, reply, *call);
                          call->reply(response);
                        });
}

}  // namespace sluice::broker
