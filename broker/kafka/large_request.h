// A Produce request that exceeds the frame limit. Each of its batches runs as a call without a reply, so the usual
// bounds of the connection hold. A last call makes the reply from their outcomes. handlers/produce.cc has both handlers.
//
// Invariant: LargeProduce::kMostKept bounds the outcomes, and only the first few errors keep their details.
// Thread safety: the shard's thread. Owner: KafkaSession and the calls under way, by shared pointer.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "broker/kafka/call.h"
#include "protocol/kafka/large_produce.h"

namespace sluice::broker {

struct LargeRequest {
  static constexpr std::size_t kMostMessages = 16, kMostKeyless = 10'000, kMostUncounted = 512U << 10;
  /// The default is that of a dropped batch.
  struct Outcome {
    kafka::ErrorCode code = kafka::ErrorCode::message_too_large;
    Offset base_offset{-1}, log_start_offset{-1};
    std::int64_t append_time_ms = -1;
  };

  std::size_t held_bytes() const { return reader.kept_bytes() + reader.places() * sizeof(Outcome); }

  kafka::LargeProduce reader;
  std::string refusal;                 ///< the error if the frame can't be taken in pieces
  std::vector<Outcome> outcomes = {};  ///< by the place of the partition in the request
  std::map<std::size_t, std::string> messages = {};
  std::vector<std::pair<std::size_t, std::int32_t>> keyless = {};  ///< a place, and the index of a record there
};

/// The call has LargeProduce::request_of_batch().
void handle_batch_of_large_produce(CallPtr call, const SharedBytes& batch, std::shared_ptr<LargeRequest> large);
/// The call has the whole request without its records. All batches have their outcomes.
void handle_end_of_large_produce(KafkaCall& call, LargeRequest& large);

}  // namespace sluice::broker
