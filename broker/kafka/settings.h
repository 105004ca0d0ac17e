// The bounds of a shard's Kafka listener and of each of its connections. Owner: broker/kafka.
#pragma once

#include <cstddef>

#include "broker/connection/connection.h"
#include "broker/kafka/fetch_sessions.h"
#include "protocol/base/clock.h"

namespace sluice::broker {

struct KafkaSettings {
  std::size_t max_request_bytes = 64U << 20;  ///< kafka.max_request_bytes
  std::size_t max_connections = 10'000;       ///< used if the node has no ConnectionLimit

  // Memory of all connections together. Beyond a bound, whatever
  // would grow waits until a request is answered or a reply taken.
  std::size_t max_requests_memory = 64U << 20;  ///< receive buffers, and requests until they are answered
  std::size_t max_replies_memory = 32U << 20;   ///< replies that clients have not taken yet

  // Bounds of one connection. Beyond any of them no request is started and nothing is read until some are answered.
  std::size_t max_requests_in_progress = 256;
  std::size_t max_bytes_in_progress = 16U << 20;  ///< of requests; one alone may be larger
  std::size_t max_output_bytes = 8U << 20;        ///< of replies that the client has not taken yet
  /// The most that one Fetch may bring back, however much the client asks for (a first batch may be larger).
  std::size_t max_fetch_bytes = 16U << 20;

  FetchSessionLimits fetch_sessions = {};        ///< of a shard
  std::size_t max_share_sessions = 10'000;       ///< of a connection
  std::size_t max_share_partitions = 1'000'000;  ///< in the share sessions of a shard

  ConnectionLimits limits = {.stalled_under_pressure = std::chrono::seconds(1)};
  Nanos sweep_interval = std::chrono::seconds(5);                 ///< how often the limits are checked
  Nanos pressed_sweep_interval = std::chrono::milliseconds(250);  ///< while others wait for memory
  Millis max_wait{5 * 60 * 1000};    ///< upper bound of the waits and time-outs that clients choose
  Millis alter_timeout{30'000};      ///< for AlterConfigs, whose requests have no time-out
  Millis auto_create_timeout{2000};  ///< how long Metadata waits for topics that it creates
};

}  // namespace sluice::broker
