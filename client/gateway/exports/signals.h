// The three signals of OTLP, and the limits of an export request. Plain values. Owner: client/gateway/exports.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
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

inline constexpr std::size_t kMostRequestBytes = 4U << 20, kMostBytesAsRecords = 64U << 20, kMostServices = 1'000;
inline constexpr std::size_t kTraceIdBytes = 16, kSpanIdBytes = 8;
/// Of messages in messages. The libraries of Protobuf refuse a record with more than 100 levels.
inline constexpr int kMostDepth = 96;

inline constexpr const char* kTooLarge =
    "a request has at most 4 MiB when it is unpacked. Make the exporter's batches smaller";
inline constexpr const char* kTooDeep = "the request has more than 96 levels of messages. Flatten its values";

}  // namespace sluice::gateway::otlp
