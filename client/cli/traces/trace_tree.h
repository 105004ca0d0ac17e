// Arranges the spans of a trace, and of the traces that link to it, as the rows of a waterfall. Pure.
//
// Invariants: each span has one row, also if it was stored twice or if its parents form a loop. No time is shifted.
// The console has the same rules, and tests/client/cli/traces.json checks both.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "client/cli/traces/span.h"

namespace sluice::cli {

struct TraceRow {
  Span span;
  std::size_t depth = 0;
  /// `linked` (it begins another trace), `parent_missing`, `parent_loop` and `before_parent`, in this order.
  std::vector<std::string_view> marks = {};
  std::string record = {};  ///< the one that the span has published or processed
  /// Only consumers have the rest.
  std::vector<std::size_t> producers = {};     ///< the rows of the producers that its parent, links or record name
  std::optional<std::int64_t> waited_ns = {};  ///< since the end of the first of these
  std::size_t attempt = 0;                     ///< 0: its reader has no other such span for the record
};

/// Children follow their parent, the earliest first.
std::vector<TraceRow> trace_rows(std::string_view trace, std::vector<Span> spans);

}  // namespace sluice::cli
