#include "protocol/platform/check_trace.h"

#include <fmt/format.h>

#include "protocol/base/hash.h"

namespace sluice {
namespace {

constexpr std::string_view kCheckMark = "check", kCheckMarkInHex = "636865636b";

}  // namespace

std::string check_traceparent(std::uint64_t seed) {
  const std::uint64_t first = spread_hash(seed), second = spread_hash(first);
  return fmt::format("00-{:08x}{}{:014x}-{:016x}-00", first >> 32, kCheckMarkInHex, second >> 8, first | 1);
}

bool is_trace_of_check(std::string_view trace_id) {
  if (trace_id.size() == 16) return trace_id.substr(4).starts_with(kCheckMark);
  return trace_id.size() == 32 && trace_id.substr(8).starts_with(kCheckMarkInHex);
}

}  // namespace sluice
