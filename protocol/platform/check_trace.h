// The trace context of Sluice's health checks. It is not sampled, so most services send no span for a check. Its trace
// id has a mark, by which a rollout knows the spans of the others. Pure.
//
//   trace id:  4 varying bytes | "check" | 7 varying bytes, which samplers use
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace sluice {

/// Returns the header `traceparent`. Each check should have another `seed`.
std::string check_traceparent(std::uint64_t seed);
/// Takes 16 bytes, or 32 hexadecimal digits in lower case.
bool is_trace_of_check(std::string_view trace_id);

}  // namespace sluice
