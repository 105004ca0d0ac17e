// Lists the newest traces that pass a filter. The headers of most records decide that, so their values stay unread.
// Owner: the verb.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/cli/telemetry/period.h"

namespace sluice::cli {

/// The spans that one instance has sent together must meet all conditions.
struct TraceFilter {
  std::optional<std::string> service, version;
  bool errors = false;
  std::optional<std::int64_t> slower_ms;
};

struct TraceSummary {
  std::string trace;
  std::string service, name;  ///< of its root, or else of its earliest span
  std::int64_t start_ns = INT64_MAX, end_ns = 0;
  std::uint64_t spans = 0, errors = 0;
  std::set<std::string> services;
};

struct TraceList {
  std::vector<TraceSummary> traces;  ///< the newest first
  std::vector<std::string> notes;
};
Result<TraceList> list_traces(const Lookup& lookup, const TraceFilter& filter, Period period, std::size_t count);

}  // namespace sluice::cli
