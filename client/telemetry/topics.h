// The topics of logs, spans and metrics, and the headers of their records. Each value is an OTLP export request in
// Protobuf. docs/reference/telemetry.md describes the records. Pure.
#pragma once

#include <sluice/admin.h>

#include <cstddef>
#include <string>
#include <string_view>

namespace sluice::telemetry {

inline constexpr std::string_view kLogTopics = "otlp_logs.", kSpanTopic = "otlp_spans", kMetricTopic = "otlp_metrics";

/// A record of logs has its instance's id as the key, if it has one. This header has the highest severity_of(), in decimal.
inline constexpr std::string_view kLevelHeader = "level";
/// A record of spans has its trace's id as the key, in 32 digits of lower-case hex. `service` has the service_label(),
/// `error` is `true` or `false`, and `ms` has the longest span in decimal, rounded up.
inline constexpr std::string_view kServiceHeader = "service", kErrorHeader = "error", kMillisHeader = "ms";
/// An empty record with this header names a trace that links to the trace of its key.
inline constexpr std::string_view kLinkedFromHeader = "linked-from";

inline constexpr std::size_t kMostRecordBytes = 512U << 10, kMostItemBytes = 256U << 10;

/// The rest of a longer `service.name` does not tell services apart.
inline constexpr std::size_t kMostNameBytes = 1'024;

/// Returns `service.name` as a part of a topic's name. A name that has to change gets a hash: `my_shop-HASH`.
std::string service_label(std::string_view service_name);
/// The label of release 0.3, which has no hash. Stored records and rules may still have it, for several services.
std::string former_label(std::string_view service_name);
/// Returns the former label under which a reader may find more records, or else `label` itself.
std::string_view without_hash(std::string_view label);
std::string log_topic(std::string_view service_name);

/// A writer creates a missing topic with these settings, and never changes one that exists.
TopicSpec topic_spec(std::string_view topic);

}  // namespace sluice::telemetry
