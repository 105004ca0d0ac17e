// The bounds of a shard's native listener and of each of its connections. Owner: broker/native.
#pragma once

#include <cstddef>
#include <string>

#include "broker/connection/connection.h"
#include "protocol/native/frame.h"

namespace sluice::broker {

struct NativeSettings {
  std::string software = "sluiced";  ///< named in WELCOME
  std::size_t max_frame_bytes = native::kDefaultMaxFrameBytes;
  std::size_t max_header_bytes = native::kMaxClientHeaderBytes;
  std::size_t max_connections = 10'000;  ///< used if the node has no ConnectionLimit

  // Bounds of one connection. Beyond any of them no frame is started
  // and nothing is read until something is answered or taken.
  std::size_t max_requests_in_flight = 256;
  std::size_t most_publish_window_bytes = 16U << 20;  ///< of requests under way; one alone may be larger
  std::size_t least_publish_window_bytes = 256U << 10;
  std::size_t publish_memory = 64U << 20;  ///< the sum of all connections' windows
  std::size_t max_output_bytes = 8U << 20;
  std::size_t max_delivery_bytes = 256U << 10;  ///< of output; beyond it subscriptions wait; a batch may exceed it
  std::size_t max_subscriptions = 1000;
  std::size_t max_services = 1000;
  std::size_t max_instances = 1000;
  std::size_t max_reads = 1000;    ///< of tables
  std::size_t max_patterns = 256;  ///< of one subscription: each is compared with each topic

  ConnectionLimits limits = {.idle_timeout = std::chrono::minutes(2)};
  Nanos sweep_interval = std::chrono::seconds(5);
  Nanos pressed_sweep_interval = std::chrono::milliseconds(250);  ///< while others wait for memory
  Millis usual_timeout{30'000};                                   ///< if a request has none
  Millis most_timeout{3'600'000};                                 ///< upper bound of the time-outs that clients choose
  Millis drain_grace{5'000};                                      ///< named in GOAWAY
};

}  // namespace sluice::broker
