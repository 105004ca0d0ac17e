// Finds the level and the trace in a log line that is not JSON. Pure.
#pragma once

#include <string_view>

namespace sluice::cli {

/// Returns the severity of the first word such as `ERROR`, `[warn]` or `level=info` among the first five, or 0.
int severity_in_text(std::string_view text);
/// Returns the 32 characters behind `trace_id=`, or nothing.
std::string_view trace_in_text(std::string_view text);

}  // namespace sluice::cli
