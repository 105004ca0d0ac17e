// The counters of a shard's Kafka listener. Owner: KafkaServer;
// its sessions share it. Thread safety: the shard's thread.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <utility>

#include "broker/connection/connection.h"
#include "protocol/kafka/api.h"
#include "protocol/kafka/error_codes.h"
#include "protocol/kafka/writer.h"

namespace sluice::broker {

struct KafkaStats : ConnectionStats {
  /// Requests started, by their place in kafka::kApis.
  std::array<std::uint64_t, kafka::kApis.size()> requests{};
  /// Error codes in replies. The number of APIs and codes bounds the map.
  std::map<std::pair<kafka::ApiKey, kafka::ErrorCode>, std::uint64_t> errors;
  /// The partitions in all share sessions. A session itself counts as some more.
  std::size_t share_partitions = 0;

  void started(kafka::ApiKey api) {
    if (const kafka::ApiInfo* known = kafka::find_api(api))
      ++requests[static_cast<std::size_t>(known - kafka::kApis.data())];
  }
  void answered(kafka::ApiKey api, const kafka::EncodedFrame& reply) {
    for (const auto& [code, count] : reply.errors) errors[{api, code}] += count;
  }
};

}  // namespace sluice::broker
