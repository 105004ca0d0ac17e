// Finds the level and the trace in a log line that is not JSON, or that a parser of JSON refuses. Pure.
#pragma once

#include <string_view>

namespace sluice::agent {

/// Python begins a stack trace with this line.
inline constexpr std::string_view kTraceback = "Traceback (most recent call last):";

/// A field `level` goes first, and then the first word such as `ERROR` or `[warn]` among the first five. A stack trace
/// without these is an error. Returns 0 for other text.
int severity_in_text(std::string_view text);
/// Returns the field `trace_id` if it has 32 characters, or nothing.
std::string_view trace_in_text(std::string_view text);
/// Whether a logger has only padded the line's level, as in ` WARN`.
bool has_padded_level(std::string_view line);

}  // namespace sluice::agent
