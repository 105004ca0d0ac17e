// The three ways in which `sluice logs` reads: the newest lines, all lines, and the lines that come.
// Owner: the verb.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/cli/base/output.h"
#include "client/cli/logs/line_picker.h"
#include "client/cli/telemetry/period.h"

namespace sluice::cli {

inline constexpr char kAllLogTopics[] = "otlp_logs.>";

struct WrittenLines {
  std::uint64_t count = 0;
  std::optional<std::int64_t> cut_at_ms = {};  ///< a limit has left out older lines
};
Result<WrittenLines> write_newest_lines(const Lookup& lookup, std::vector<Stretch>& stretches, LinePicker& picker,
                                        std::size_t count, Output& output);
Result<WrittenLines> write_all_lines(const Lookup& lookup, std::vector<Stretch>& stretches, LinePicker& picker,
                                     Output& output);

/// Goes on behind the stretches until a signal comes. Other `topics` join when they are created; none means all services.
/// Returns the exit status.
int follow_lines(Session& session, Client client, const std::set<std::string>& topics, const std::vector<Stretch>& read,
                 LinePicker& picker);

}  // namespace sluice::cli
