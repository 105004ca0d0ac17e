// Reads the few fields of a resource, a span and a line that decide about their records.
//
// Invariants: all input has passed decode(). Views refer to that input. Pure. Owner: client/gateway/exports.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace sluice::gateway::otlp {

/// All signals have the same two envelopes around their items:
///
///   request { 1: envelope { 1: resource, 2: envelope { 1: scope, 2: item..., 3: schema's URL }..., 3: schema's URL }... }
inline constexpr std::uint32_t kEnvelopeField = 1, kHeadField = 1, kContentField = 2, kSchemaUrlField = 3;

/// The encoded fields of an envelope before and behind its content.
struct Envelope {
  std::string head = {}, tail = {};
  /// The most bytes that it adds to its content, with its own tag and size.
  std::size_t most_bytes() const { return head.size() + tail.size() + 4; }
};

struct Origin {
  Envelope envelope = {};
  std::string_view service = {}, instance = {};
};

/// The resource loses its command line, which may hold passwords. It keeps only one `service.name`, so no reader can find
/// another name than the one whose right is checked.
Origin read_origin(std::string_view outer_envelope);
Envelope read_scope(std::string_view inner_envelope);

struct SpanFacts {
  std::string_view trace;
  bool has_valid_ids = true, is_error = false;
  std::uint64_t millis = 0;                     ///< rounded up
  std::vector<std::string_view> linked_traces;  ///< only valid ids of other traces
};

SpanFacts read_span(std::string_view span);
int read_severity(std::string_view line);

}  // namespace sluice::gateway::otlp
