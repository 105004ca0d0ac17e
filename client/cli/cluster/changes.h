// Reads the history of one of the broker's tables. Owner: `sluice changes`.
#pragma once

#include <functional>

#include "broker/core/console/change_summary.h"
#include "client/cli/base/session.h"

namespace sluice::cli {

/// `table` is one of kChangeFeeds. The earlier value of a row may be of any age, so a feed is read from its start.
Result<void> read_changes(const Session& session, const Client& client, std::string_view table,
                          const std::function<void(broker::Change)>& take);

}  // namespace sluice::cli
