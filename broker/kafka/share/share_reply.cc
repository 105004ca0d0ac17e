#include "broker/kafka/share/share_reply.h"

#include <algorithm>
#include <limits>

#include "broker/kafka/leader_hints.h"

namespace sluice::broker {

void ShareReply::fail_acknowledgements(const PartitionId& partition, Refusal refusal) {
  kafka::ShareFetchPartitionResponse& entry = entries_[partition];
  entry.acknowledge_error_code = refusal.code;
  entry.acknowledge_error_message = std::move(refusal.message);
}

void ShareReply::add(TakenPart part) {
  kafka::ShareFetchPartitionResponse& entry = entries_[part.partition];
  if (part.jobs.empty()) {
    if (!part.error) return;
    entry.error_code = call_.code(*part.error);
    entry.error_message = std::move(part.error->message);
    has_fetch_error_ = true;
    return;
  }
  lease_ = std::min(lease_.value_or(part.lease), part.lease);
  entry.error_code = kafka::ErrorCode::none;  // an earlier take may have failed
  entry.error_message.reset();
  entry.records.pieces = std::move(part.batches);
  auto& acquired = entry.acquired_records;
  for (const LeasedJobs& jobs : part.jobs) {
    const auto count =
        static_cast<std::int16_t>(std::min<std::uint32_t>(jobs.attempt, std::numeric_limits<std::int16_t>::max()));
    const Offset last(jobs.range.to.value - 1);
    if (!acquired.empty() && acquired.back().delivery_count == count &&
        acquired.back().last_offset.value + 1 == jobs.range.from.value)
      acquired.back().last_offset = last;
    else
      acquired.push_back({jobs.range.from, last, count});
  }
}

template <class Response>
void ShareReply::send_as(Millis lease) {
  constexpr bool kFetches = Response::kApi == kafka::ApiKey::share_fetch;
  Response response;
  response.error_code = refusal_.code;
  if (refusal_.code != kafka::ErrorCode::none) {
    response.error_message = std::move(refusal_.message);
    return call_.reply(response);
  }
  response.acquisition_lock_timeout_ms = static_cast<std::int32_t>(lease_.value_or(lease).count());
  if (kFetches) response.throttle_time_ms = call_.throttle_time_ms(Traffic::fetch);
  LeaderHints hints(call_);
  for (auto& [partition, entry] : entries_) {
    entry.partition_index = partition.index;
    const kafka::LeaderIdAndEpoch leader =
        hints.hint({{}, partition.topic}, partition.index, kFetches ? entry.error_code : entry.acknowledge_error_code);
    if (leader.leader_id != call_.broker().self())
      entry.current_leader = leader;  // franz-go follows a hint without a pause
    if (response.responses.empty() || response.responses.back().topic_id != partition.topic)
      response.responses.push_back({partition.topic, {}});
    auto& listed = response.responses.back().partitions;
    if constexpr (kFetches)
      listed.push_back(std::move(entry));
    else
      listed.push_back({partition.index, entry.acknowledge_error_code, std::move(entry.acknowledge_error_message),
                        entry.current_leader});
  }
  response.node_endpoints = hints.take_endpoints();
  call_.reply(response);
}

void ShareReply::send(Millis lease) {
  if (call_.api() == kafka::ApiKey::share_fetch)
    send_as<kafka::ShareFetchResponse>(lease);
  else
    send_as<kafka::ShareAcknowledgeResponse>(lease);
}

}  // namespace sluice::broker
