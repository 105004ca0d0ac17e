// Produce: the record batches of a request become the parts of one ProduceRequest. This file refuses,
// partition by partition, what a version of the API forbids. The service checks everything else about a batch.
#include "protocol/kafka/produce.h"

#include <algorithm>

#include "broker/kafka/handlers.h"
#include "broker/kafka/large_request.h"
#include "broker/kafka/leader_hints.h"
#include "protocol/base/record_batch.h"

namespace sluice::broker {

namespace {

using kafka::ErrorCode;

constexpr std::int16_t kFirstZstdVersion = 7;
constexpr const char* kRecordNeedsKey = "a record of a compacted topic needs a key";
/// In Kafka the time-out bounds only the wait for followers. Here it ends the call, and a client that
/// is told of a time-out sends its records again. So no call ends before an append on a busy disk does.
constexpr Millis kLeastTimeout{10'000};

/// A version has either the name or the id.
TopicRef produced_topic(const auto& topic) { return {std::string(cut_topic_name(topic.name)), topic.topic_id}; }

/// Errors of the request as a whole.
Refusal refusal_of(const kafka::ProduceRequest& request, const KafkaCall& call) {
  if (call.version() < kafka::kFirstServedProduceVersion) {
    return {ErrorCode::unsupported_version, "message formats before record batches (magic 2) are not stored"};
  }
  if (request.acks < -1 || request.acks > 1)
    return {ErrorCode::invalid_required_acks, "acks is one of 0, 1 and -1 (all)"};
  return {};
}

/// Errors of one partition's records in this version of the API.
Refusal refusal_of(const std::optional<ByteSpan>& records, std::int16_t version) {
  if (!records || records->empty()) return {ErrorCode::invalid_record, "there are no records"};
  const Result<BatchHeader> header = parse_batch_header(*records);
  if (!header) return {kafka::to_kafka(header.error().code, kafka::ApiKey::produce, version), header.error().message};
  if (header->size_bytes != records->size()) {
    return {ErrorCode::invalid_record, "a partition's records must be exactly one record batch"};
  }
  if (header->codec() == Codec::zstd && version < kFirstZstdVersion) {
    return {ErrorCode::unsupported_compression_type, "zstd needs Produce v7 or later"};
  }
  return {};
}

/// The reply with one entry per partition, in the order of the request, and the parts for
/// the service. The entries of these parts have no error yet; `parts` are in the same order.
struct ProducePlan {
  kafka::ProduceResponse response;
  std::vector<ProducePart> parts;
};

bool is_compressed(ByteSpan batch) {
  constexpr std::size_t kCodecAt = 22;
  return batch.size() > kCodecAt && (batch[kCodecAt] & std::byte{7}) != std::byte{0};
}

ProducePlan make_plan(const kafka::ProduceRequest& request, const KafkaCall& call, const SharedBytes& records) {
  ProducePlan plan;
  const Refusal whole = refusal_of(request, call);
  for (const kafka::ProduceTopic& topic : request.topic_data) {
    kafka::ProduceTopicResponse& to = plan.response.responses.emplace_back();
    to.name = topic.name;
    to.topic_id = topic.topic_id;
    for (const kafka::ProducePartition& partition : topic.partition_data) {
      kafka::ProducePartitionResponse& entry = to.partition_responses.emplace_back();
      entry.index = partition.index;
      Refusal refusal = whole.code != ErrorCode::none ? whole : refusal_of(partition.records, call.version());
      if (refusal.code != ErrorCode::none) {
        entry.error_code = refusal.code;
        entry.error_message = std::move(refusal.message);
        continue;
      }
      plan.parts.push_back({produced_topic(topic), partition.index, share_part(records, *partition.records)});
      if (is_compressed(*partition.records))
        plan.parts.back().most_unpacked_bytes = call.take_unpacked_bytes(partition.records->size());
    }
  }
  return plan;
}

void fill_in(kafka::ProduceResponse& response, const std::vector<ProducePartResult>& results, KafkaCall& call) {
  LeaderHints hints(call);
  std::size_t next = 0;
  for (kafka::ProduceTopicResponse& topic : response.responses) {
    for (kafka::ProducePartitionResponse& entry : topic.partition_responses) {
      if (entry.error_code != ErrorCode::none) continue;
      CHECK(next < results.size(), "one result a part");
      const ProducePartResult& result = results[next++];
      entry.log_start_offset = result.log_start_offset;
      if (result.error) {
        entry.error_code = call.code(*result.error);
        entry.error_message = result.error->message;
        for (const std::int32_t index : result.keyless) entry.record_errors.push_back({index, kRecordNeedsKey});
        entry.current_leader = hints.hint(produced_topic(topic), entry.index, entry.error_code);
        continue;
      }
      entry.base_offset = result.base_offset;
      entry.log_append_time_ms = result.append_time_ms;
    }
  }
  response.throttle_time_ms = call.throttle_time_ms(Traffic::produce);
  response.node_endpoints = hints.take_endpoints();
}

/// A request with acks=0 has no reply that could hold an error. The closed connection tells the client to look again.
void end_without_reply(KafkaCall& call, const kafka::ProduceResponse& response) {
  for (const kafka::ProduceTopicResponse& topic : response.responses) {
    for (const kafka::ProducePartitionResponse& entry : topic.partition_responses) {
      if (entry.error_code == ErrorCode::none) continue;
      call.hang_up(fmt::format(
          "acks=0 and {} for {}-{}: {}", kafka::error_name(entry.error_code),
          topic.topic_id.is_zero() ? std::string(topic.name.substr(0, kMaxTopicNameSize)) : topic.topic_id.hex(),
          entry.index.value, entry.error_message.value_or("")));
      return;
    }
  }
  call.reply_nothing();
}

void finish(KafkaCall& call, const kafka::ProduceResponse& response, bool wants_reply) {
  if (wants_reply) {
    call.reply(response);
  } else {
    end_without_reply(call, response);
  }
}

/// The request's batches are parts of `records`. `then` gets the call and its response.
void produce_batches(CallPtr call, const kafka::ProduceRequest& request, const SharedBytes& records, auto then) {
  ProducePlan plan = make_plan(request, *call, records);
  if (plan.parts.empty()) return then(*call, plan.response);

  ProduceRequest work;
  work.acks = static_cast<Acks>(request.acks);
  work.timeout = std::max(call->bounded_wait(request.timeout_ms), kLeastTimeout);
  work.parts = std::move(plan.parts);
  if (request.transactional_id) work.transactional_id = *request.transactional_id;
  work.transaction_version = transaction_version_of(*call);
  BrokerApi& broker = call->broker();
  const CallerPtr caller = call->caller();
  broker.produce(caller, std::move(work),
                 [call = std::move(call), response = std::move(plan.response),
                  then = std::move(then)](std::vector<ProducePartResult> results) mutable {
                   fill_in(response, results, *call);
                   then(*call, response);
                 });
}

}  // namespace

void handle_produce(CallPtr call) {
  const auto request = call->decode<kafka::ProduceRequest>();
  if (!request) return;
  const SharedBytes& frame = call->frame();
  produce_batches(std::move(call), *request, frame,
                  [wants_reply = request->acks != 0](KafkaCall& ended, const kafka::ProduceResponse& response) {
                    finish(ended, response, wants_reply);
                  });
}

void handle_batch_of_large_produce(CallPtr call, const SharedBytes& batch, std::shared_ptr<LargeRequest> large) {
  auto request = call->decode_here<kafka::ProduceRequest>();
  if (!request) return;
  request->topic_data.front().partition_data.front().records = batch.span();
  const std::size_t place = large->reader.places() - 1;
  large->outcomes.resize(place + 1);
  produce_batches(std::move(call), *request, batch,
                  [large = std::move(large), place](KafkaCall& ended, const kafka::ProduceResponse& response) {
                    const kafka::ProducePartitionResponse& entry =
                        response.responses.front().partition_responses.front();
                    large->outcomes[place] = {entry.error_code, entry.base_offset, entry.log_start_offset,
                                              entry.log_append_time_ms};
                    if (entry.error_message && large->messages.size() < LargeRequest::kMostMessages)
                      large->messages[place] = *entry.error_message;
                    for (const kafka::BatchIndexAndErrorMessage& bad : entry.record_errors)
                      if (large->keyless.size() < LargeRequest::kMostKeyless)
                        large->keyless.emplace_back(place, bad.batch_index);
                    ended.reply_nothing();
                  });
}

/// Java's client splits a batch that is too large. Other clients report the error to their application.
void handle_end_of_large_produce(KafkaCall& call, LargeRequest& large) {
  const auto request = call.decode_here<kafka::ProduceRequest>();
  if (!request) return;
  kafka::ProduceResponse response;
  LeaderHints hints(call);
  std::ranges::sort(large.keyless);
  auto keyless = large.keyless.begin();
  std::size_t place = 0;
  for (const kafka::ProduceTopic& topic : request->topic_data) {
    kafka::ProduceTopicResponse& to = response.responses.emplace_back();
    to.name = topic.name;
    to.topic_id = topic.topic_id;
    for (const kafka::ProducePartition& partition : topic.partition_data) {
      const auto outcome = place < large.outcomes.size() ? large.outcomes[place] : LargeRequest::Outcome();
      kafka::ProducePartitionResponse& entry = to.partition_responses.emplace_back();
      entry.index = partition.index;
      entry.error_code = outcome.code;
      entry.base_offset = outcome.base_offset;
      entry.log_start_offset = outcome.log_start_offset;
      entry.log_append_time_ms = outcome.append_time_ms;
      entry.current_leader = hints.hint(produced_topic(topic), entry.index, entry.error_code);
      for (; keyless != large.keyless.end() && keyless->first == place; ++keyless)
        entry.record_errors.push_back({keyless->second, kRecordNeedsKey});
      if (const auto message = large.messages.find(place++); message != large.messages.end())
        entry.error_message = std::move(message->second);
      else if (outcome.code == ErrorCode::message_too_large)
        entry.error_message = fmt::format(
            "a batch may have at most {} bytes here: send less at once, or give the broker more memory "
            "(memory.budget_bytes)",
            call.settings().max_request_bytes);
    }
  }
  response.throttle_time_ms = call.throttle_time_ms(Traffic::produce);
  response.node_endpoints = hints.take_endpoints();
  finish(call, response, request->acks != 0);
}

}  // namespace sluice::broker
