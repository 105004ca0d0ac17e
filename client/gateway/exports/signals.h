// The three signals of OTLP, and the limits of an export request. Plain values. Owner: client/gateway/exports.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace sluice::gateway::otlp {

enum class Signal : std::uint8_t { traces, logs, metrics };

struct SignalNames {
  Signal signal;
  std::string_view word;      ///< its path of HTTP is /v1/WORD
  std::string_view method;    ///< its path of gRPC
  std::string_view message;   ///< has the same fields as its export request
  std::string_view rejected;  ///< the count of a partial success in JSON
};

inline constexpr std::array<SignalNames, 3> kSignals{{
    {Signal::traces, "traces", "/opentelemetry.proto.collector.trace.v1.TraceService/Export",
     "opentelemetry.proto.trace.v1.TracesData", "rejectedSpans"},
    {Signal::logs, "logs", "/opentelemetry.proto.collector.logs.v1.LogsService/Export",
     "opentelemetry.proto.logs.v1.LogsData", "rejectedLogRecords"},
    {Signal::metrics, "metrics", "/opentelemetry.proto.collector.metrics.v1.MetricsService/Export",
     "opentelemetry.proto.metrics.v1.MetricsData", "rejectedDataPoints"},
}};

constexpr const SignalNames& names_of(Signal signal) { return kSignals[static_cast<std::size_t>(signal)]; }

/// The sizes that follow from --otlp-max-request. Bodies take up to 2 units of memory, the one request that is being decoded
/// takes 3, and decoded requests take 3. The manual promises 10, which leaves 2 for the allocator and the connections.
struct Limits {
  std::size_t request_bytes = 64U << 20;  ///< both packed and unpacked

  std::size_t unit_bytes() const { return std::max<std::size_t>(request_bytes, 16U << 20); }
  std::size_t all_bodies_bytes() const { return 2 * unit_bytes(); }
  std::size_t all_decoded_bytes() const { return 3 * unit_bytes(); }

  // One decoded request has these three parts.
  /// A repaired text is longer than its original.
  std::size_t decoded_bytes() const { return unit_bytes() / 8 * 9; }
  std::size_t plan_bytes() const { return unit_bytes() / 2 * 3; }
  /// The records that the producer has at a time.
  std::size_t window_bytes() const { return unit_bytes() / 4; }

  std::string too_large() const {
    return fmt::format(
        "a request has at most {:.3g} MiB when it is unpacked. Make the exporter's batches smaller, or raise the "
        "gateway's --otlp-max-request",
        static_cast<double>(request_bytes) / (1U << 20));
  }
};

inline constexpr std::size_t kMostServices = 1'000;
inline constexpr std::size_t kTraceIdBytes = 16, kSpanIdBytes = 8;
/// Of messages in messages. The libraries of Protobuf refuse a record with more than 100 levels.
inline constexpr int kMostDepth = 96;

inline constexpr const char* kTooDeep = "the request has more than 96 levels of messages. Flatten its values";

}  // namespace sluice::gateway::otlp
