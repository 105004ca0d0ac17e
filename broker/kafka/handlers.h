// One function per API. It turns bytes into the internal requests of broker/api/broker_api.h, and their outcomes
// into replies. Handlers decide only codes, versions and what the protocol itself forbids. Owner: broker/kafka.
#pragma once

#include "broker/kafka/call.h"

namespace sluice::broker {

using Handler = void (*)(CallPtr call);

/// The handler of an API in this version; nullptr: it is not served. ApiVersions is
/// served in every version: the answer to an unknown one names the known versions.
Handler find_handler(kafka::ApiKey api, std::int16_t version);

/// The topic with a name that a client sent. A name that is longer than any topic's is cut, and stays unknown.
/// A request holds such a name once, but it is copied for each of up to a hundred thousand partitions.
inline TopicRef topic_named(std::string_view name) { return {std::string(cut_topic_name(name)), {}}; }

/// The reason why a part of a request is not carried out; `none`: it is carried out.
struct Refusal {
  kafka::ErrorCode code = kafka::ErrorCode::none;
  std::string message;
};

inline constexpr Right kDescribeTopic{Resource::topic, Operation::describe};

/// Refuses a part if the caller lacks the right.
inline Refusal refusal_without(const KafkaCall& call, Right right, std::string_view name) {
  const Result<void> allowed = call.require(right, name);
  if (allowed) return {};
  return {call.code(allowed.error()), allowed.error().message};
}

inline TransactionVersion transaction_version_of(const KafkaCall& call) {
  return kafka::has_transactions_v2(call.api(), call.version()) ? TransactionVersion::v2 : TransactionVersion::v1;
}
/// The sender of a request within a transaction.
TransactionWriter transaction_writer_of(const auto& request, const KafkaCall& call) {
  return {std::string(request.transactional_id),
          {request.producer_id, request.producer_epoch},
          transaction_version_of(call)};
}

// One handler for each row of SLUICE_KAFKA_APIS: handle_produce(),
// handle_fetch(), ... They are in broker/kafka/handlers.
#define SLUICE_ROW(name, ...) void handle_##name(CallPtr call);
SLUICE_KAFKA_APIS(SLUICE_ROW)
#undef SLUICE_ROW

}  // namespace sluice::broker
