// The ids of traces and spans as text, and the header `traceparent` (W3C Trace Context, level 1).
// Pure, except for inherited_trace_headers().
#pragma once

#include <sluice/record.h>

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sluice::telemetry {

inline constexpr std::size_t kTraceIdDigits = 32, kSpanIdDigits = 16;
inline constexpr std::string_view kTracestate = "tracestate";

std::string hex_of_id(std::string_view bytes);
/// `hex` must come from whole_id().
std::string bytes_of_id(std::string_view hex);
/// Returns the id in lower case and with its leading zeros, which some tools leave out. An id of only zeros is none.
std::optional<std::string> whole_id(std::string_view hex, std::size_t digits);

/// Whether the text follows the standard, which demands lower case. It allocates nothing.
bool is_traceparent(std::string_view text);

struct TraceParent {
  std::string trace, span;
};
/// Also takes upper case.
std::optional<TraceParent> parse_traceparent(std::string_view text);
/// Reads an id as people paste it: alone, as a UUID, or as a whole `traceparent`.
std::optional<std::string> typed_trace_id(std::string_view text);

/// The values of the two headers. An empty one is absent.
struct TraceContext {
  std::string_view parent, state;
};
/// Returns the variables TRACEPARENT and TRACESTATE of this process as headers, if the first is valid.
std::vector<Header> inherited_trace_headers();
/// Replaces these variables in the environment of a program. An invalid context only removes them.
void hand_on(TraceContext context, std::vector<std::string>& environment);

}  // namespace sluice::telemetry
