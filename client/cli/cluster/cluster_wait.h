// Waits for a state of the cluster, which may take hours. The verbs `cluster` and `node` share it.
#pragma once

#include <sluice/cluster.h>

#include <functional>
#include <optional>
#include <string>

#include "client/cli/base/session.h"

namespace sluice::cli {

std::optional<Client> connect_as_operator(Session& session);
/// Gives a broker that is starting the time of --timeout to take connections. It reports nothing.
void await_listener(Session& session);
const ClusterMember* member_of(const ClusterReport& status, std::int64_t node);

/// Asks until `reached` is true, however long that takes. Meanwhile it tells people the text of `awaited`, when that has
/// changed. Returns the exit status. With `may_end`, the end of the node ends the wait, too.
int await_status(const Session& session, const Client& client, const std::function<bool(const ClusterReport&)>& reached,
                 const std::function<std::string(const ClusterReport&)>& awaited, bool may_end = false);

}  // namespace sluice::cli
