#include "client/gateway/visits/trace.h"

#include <algorithm>

#include "client/telemetry/trace_context.h"

namespace sluice::gateway {
namespace {

constexpr std::string_view kEmptyParent = "00-00000000000000000000000000000000-0000000000000000-01",
                           kHexDigits = "0123456789abcdef";

}  // namespace

Trace::Trace(const web::Fields& request, Random& random, double ratio) {
  const std::string_view given = request.get("traceparent").value_or("");
  is_callers_ = telemetry::is_traceparent(given) && request.count("traceparent") == 1;
  (is_callers_ ? given : kEmptyParent).copy(text_.data(), text_.size());
  text_[0] = text_[1] = '0';
  if (is_callers_) return;
  for (const std::size_t start : {3U, 19U}) {
    std::uint64_t bits = random.next() | 1;
    for (std::size_t nth = 0; nth < 16; ++nth, bits >>= 4) text_[start + nth] = kHexDigits[bits & 15];
  }
  // No span has this id. It repeats the first half of the trace's id, so readers know that none is missing.
  std::copy_n(text_.begin() + 3, 16, text_.begin() + 36);
  if (ratio < 1 && static_cast<double>(random.next() >> 11) * 0x1p-53 >= ratio) text_.back() = '0';
}

}  // namespace sluice::gateway
