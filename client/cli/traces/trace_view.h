// Traces for people and as JSON. Control characters in the texts of spans are shown, never sent. Pure.
#pragma once

#include <string>
#include <vector>

#include "client/cli/traces/trace_list.h"
#include "client/cli/traces/trace_story.h"

namespace sluice::cli {

std::string waterfall_text(const TraceStory& story, bool colour);
std::string trace_list_table(const std::vector<TraceSummary>& traces, bool colour);

std::string trace_json(const TraceStory& story);
std::string trace_list_json(const std::vector<TraceSummary>& traces);

}  // namespace sluice::cli
