// Finds the spans of traces. The key of a record is its trace's id, so a trace lies in one partition of `otlp_spans`.
// Owner: the verb that searches.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "client/cli/telemetry/period.h"
#include "client/cli/traces/span.h"

namespace sluice::cli {

using TraceIds = std::set<std::string, std::less<>>;

/// Passes the records of these traces to `take`, and returns what it has read. Errors: unknown_topic, unauthorized.
Result<std::vector<Stretch>> read_traces(const Lookup& lookup, const TraceIds& traces, Period period,
                                         const TakeRecord& take);

struct FoundTrace {
  std::vector<Span> spans;  ///< the earliest 10,000, so that parents stay
  std::set<std::string> services;
  /// The trace has lasted from `first_ms` to `last_ms`, by the broker's clock or by its own.
  std::int64_t first_ms = INT64_MAX, last_ms = 0;
  std::string reach;              ///< as reach_text() has it
  std::vector<std::string> gaps;  ///< sentences about what is left out
};
/// The result also has the spans of up to 20 traces that link to this one. Errors: those of read_traces().
Result<FoundTrace> find_trace(const Lookup& lookup, const std::string& trace);

}  // namespace sluice::cli
