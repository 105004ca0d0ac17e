// A span, and what it says about a record of a topic. Ids are in lower-case hex. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "client/telemetry/trace_context.h"

namespace sluice::cli {

struct Span {
  /// In the order of OTLP's numbers.
  static constexpr std::string_view kKinds[] = {"unspecified", "internal", "server", "client", "producer", "consumer"};
  static constexpr std::size_t kMostLinks = 128;

  std::string trace, id, parent;
  std::string service, version, instance, name;  ///< `service` is as in the name of its topic of logs
  std::string_view kind = kKinds[0];
  std::int64_t start_ns = 0, end_ns = 0;
  bool failed = false;
  std::string failure;  ///< the message of its status, or else of its exception
  std::vector<telemetry::TraceParent> links;
  std::size_t links_left_out = 0;
  std::map<std::string, std::string, std::less<>> messaging;  ///< the attributes `messaging.*`, as text
  std::string attributes_json, events_json, origin_json;

  std::int64_t duration_ns() const { return end_ns > start_ns ? end_ns - start_ns : 0; }
  /// These are empty if the span does not tell, or if it is about another kind of broker.
  std::string topic() const;
  std::string record() const;  ///< TOPIC/PARTITION/OFFSET
  std::string consumer_group() const;
};

/// Passes each span of an export request to `take`, with the memory that it needs. Returns false if it is malformed.
bool read_spans(std::string_view request, const std::function<void(Span, std::size_t)>& take);

}  // namespace sluice::cli
