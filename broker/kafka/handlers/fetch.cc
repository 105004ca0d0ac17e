// Fetch: stored batches of partitions. The shard's fetch sessions (KIP-227) decide which partitions a request
// means, and which of them its reply lists. A full reply lists each requested partition exactly once.
#include "protocol/kafka/fetch.h"

#include <algorithm>

#include "broker/kafka/handlers.h"
#include "broker/kafka/leader_hints.h"

namespace sluice::broker {

namespace {

using kafka::ErrorCode;

std::optional<LeaderEpoch> epoch_of(LeaderEpoch epoch) {
  if (epoch.value < 0) return std::nullopt;
  return epoch;
}

std::size_t bounded_size(std::int32_t size, std::size_t limit) {
  return std::min(static_cast<std::size_t>(std::max(size, 0)), limit);
}

FetchRequest to_internal(const kafka::FetchRequest& request, const FetchPlan& plan, const KafkaCall& call) {
  const std::size_t limit = call.settings().max_fetch_bytes;
  FetchRequest work;
  work.budget = call.fetch_budget();
  work.max_wait = call.bounded_wait(request.max_wait_ms);
  work.max_bytes = bounded_size(request.max_bytes, limit);
  work.min_bytes = bounded_size(request.min_bytes, work.max_bytes);  // a larger minimum could never be met
  work.isolation = static_cast<Isolation>(request.isolation_level);
  const bool at_any_replica =
      request.replica_id == kafka::kDebuggingReplica || request.replica_state.replica_id == kafka::kDebuggingReplica;
  work.parts.reserve(plan.parts.size());
  for (const FetchPlan::Part& part : plan.parts) {
    const kafka::FetchPartition& partition = part.partition;
    TopicRef topic = part.topic->name.empty() ? *part.topic : topic_named(part.topic->name);
    work.parts.push_back({std::move(topic), partition.partition, partition.fetch_offset,
                          bounded_size(partition.partition_max_bytes, limit), epoch_of(partition.current_leader_epoch),
                          epoch_of(partition.last_fetched_epoch), at_any_replica});
  }
  std::ranges::rotate(work.parts, work.parts.begin() + static_cast<std::ptrdiff_t>(plan.first_read));
  return work;
}

void fill_in(kafka::FetchPartitionResponse& entry, FetchPartResult result, const KafkaCall& call) {
  entry.high_watermark = result.high_watermark;
  entry.last_stable_offset = result.last_stable_offset;
  entry.log_start_offset = result.log_start_offset;
  if (result.diverging) entry.diverging_epoch = {result.diverging->epoch, result.diverging->end_offset};
  if (result.error) {
    entry.error_code = call.code(*result.error);
  } else {
    // The batches are sent in every version. Clients that fetch by an old version may
    // well know zstd (kafka-python 2, rskafka), and Kafka itself sends it to them.
    entry.records->pieces = std::move(result.batches);
  }
}

std::vector<kafka::AbortedTransaction> aborted_among(const FetchPartResult& result) {
  std::vector<kafka::AbortedTransaction> aborted;
  aborted.reserve(result.aborted.size());
  for (const AbortedTransaction& one : result.aborted) aborted.push_back({one.producer, one.first_offset});
  return aborted;
}

bool same_topic(const TopicRef& a, const TopicRef& b) { return &a == &b || (a.id == b.id && a.name == b.name); }

kafka::FetchResponse to_reply(const FetchPlan& plan, Isolation isolation, std::vector<FetchPartResult> results,
                              KafkaCall& call) {
  CHECK(results.size() == plan.parts.size(), "one result a part");
  std::ranges::rotate(results, results.end() - static_cast<std::ptrdiff_t>(plan.first_read));
  call.fetch_sessions()->note_left_out(plan, results, isolation);
  const bool needs_metadata = !results.empty() && call.take_outdated_nodes();
  if (needs_metadata) {
    results.front() = {};  // librdkafka overlooks an error if it has reached the high watermark
    results.front().error = Error{Errc::not_leader, "the cluster has new nodes"};
  }
  kafka::FetchResponse response;
  FetchSessions::Reply reply = call.fetch_sessions()->reply(plan, call.now());
  response.error_code = reply.error();
  response.session_id = reply.session_id();
  // Older versions have no room for the leader's address, and kafka-python fails on a leader that it does not know.
  constexpr std::int16_t kFirstVersionWithAddresses = 16;
  // With a hint, the client would not ask for the metadata that it needs.
  const bool names_leaders = call.version() >= kFirstVersionWithAddresses && !needs_metadata;
  LeaderHints hints(call);
  const TopicRef* last_topic = nullptr;
  for (std::size_t nth = 0; nth < results.size(); ++nth) {
    const FetchPlan::Part& part = plan.parts[nth];
    kafka::FetchPartitionResponse entry;
    entry.partition_index = part.partition.partition;
    if (isolation == Isolation::read_committed) entry.aborted_transactions = aborted_among(results[nth]);
    fill_in(entry, std::move(results[nth]), call);
    if (!reply.lists(entry)) continue;
    if (entry.error_code != ErrorCode::none && names_leaders)
      entry.current_leader = hints.hint(*part.topic, entry.partition_index, entry.error_code);
    if (last_topic == nullptr || !same_topic(*part.topic, *last_topic)) {
      last_topic = part.topic.get();
      kafka::FetchTopicResponse& topic = response.responses.emplace_back();
      topic.topic = last_topic->name;
      topic.topic_id = last_topic->id;
    }
    response.responses.back().partitions.push_back(std::move(entry));
  }
  response.throttle_time_ms = call.throttle_time_ms(Traffic::fetch);
  response.node_endpoints = hints.take_endpoints();
  return response;
}

}  // namespace

void handle_fetch(CallPtr call) {
  auto request = call->decode<kafka::FetchRequest>();
  if (!request) return;
  if (request->isolation_level < 0 || request->isolation_level > 1) {
    return call->refuse("the isolation level is neither 0 nor 1");
  }
  if (FetchSessions::is_large(request->session_id) && call->offloaded()) return;
  FetchPlan plan = call->fetch_sessions()->plan(*request, call->version(), call->connection(), call->now());
  if (plan.error != ErrorCode::none) {
    kafka::FetchResponse response;
    response.error_code = plan.error;
    return call->reply(response);
  }
  FetchRequest work = to_internal(*request, plan, *call);
  const Isolation isolation = work.isolation;
  BrokerApi& broker = call->broker();
  const CallerPtr caller = call->caller();
  broker.fetch(caller, std::move(work),
               [call = std::move(call), plan = std::move(plan), isolation](std::vector<FetchPartResult> results) {
                 call->reply(to_reply(plan, isolation, std::move(results), *call));
               });
}

}  // namespace sluice::broker
