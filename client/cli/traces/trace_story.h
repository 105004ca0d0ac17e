// A trace together with the broker's part: what groups and queues have done with its records. The broker is asked only when
// somebody looks, so this costs producers nothing. A question that fails becomes a line of the story.
// Owner: the verb.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "client/cli/telemetry/range_reader.h"
#include "client/cli/traces/record_fates.h"
#include "client/cli/traces/trace_tree.h"

namespace sluice::cli {

struct RecordStory {
  std::string record;              ///< empty: it was not found
  std::optional<std::size_t> row;  ///< of its producer; none: that has no span
  std::vector<Fate> fates = {};
};

struct TraceStory {
  std::string trace;  ///< empty for a record without a context
  std::vector<TraceRow> rows = {};
  std::vector<RecordStory> records = {};
  std::vector<std::string> gaps = {};  ///< sentences about what is left out
};

/// Fills `records`, with up to 20. The record that the user has `asked` for is the first, unless that text is empty.
void add_records(const Lookup& lookup, TraceStory& story, const std::string& asked);

}  // namespace sluice::cli
