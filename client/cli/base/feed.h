// Reads the feed of one of the broker's tables. That is a topic with a record for each change of a row.
#pragma once

#include <functional>
#include <string>

#include "client/cli/base/session.h"

namespace sluice::cli {

/// Calls `take(record, complete)` for each record, the oldest first, as long as it returns true. `complete` is false if
/// older records have been deleted. A table that was never written has none. `at_gap` is called where a trim has given up
/// damaged records.
Result<void> read_feed(
    const Session& session, const Client& client, const std::string& table,
    const std::function<bool(const Record&, bool)>& take, const std::function<void()>& at_gap = [] {});

}  // namespace sluice::cli
