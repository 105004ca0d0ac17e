// Finds the records of a trace in their topics.
// Each call waits for the broker. Owner: the verb.
#pragma once

#include <optional>
#include <string>

#include "client/cli/telemetry/range_reader.h"
#include "client/cli/traces/span.h"
#include "protocol/platform/job_id.h"

namespace sluice::cli {

struct StoredRecord {
  /// `missing` lies beyond the end. `uncommitted` is in an open transaction, or behind one.
  enum class State : std::uint8_t { stored, deleted, missing, uncommitted, aborted };
  State state = State::stored;
  std::int64_t time_ms = -1;
  std::optional<telemetry::TraceParent> context = {};
  std::optional<Error> refusal = {};  ///< the user may describe the topic, but not read it
};
/// A queue's copy of a job gives the context of a deleted record. Errors: unknown_topic, unauthorized.
Result<StoredRecord> look_at_record(const Lookup& lookup, const JobIdParts& id);

/// Searches the topic of a producer's span for the record with its `traceparent`, and returns TOPIC/PARTITION/OFFSET.
/// Errors: not_found, limit_reached (after 64 MiB), unknown_topic, unauthorized.
Result<std::string> search_record(const Lookup& lookup, const Span& producer);

}  // namespace sluice::cli
