// A context remembers the other nodes of its cluster. So it keeps working when the nodes that it names are lost.
#pragma once

#include <sluice/client.h>

#include <optional>

#include "client/cli/base/broker_choice.h"

namespace sluice::cli {

/// Stores the nodes that `client` was told of, if they have changed. A file that can't be written is no error.
void remember_members(const BrokerChoice& chosen, const Client& client);
/// The same login at the remembered nodes. None: there are no such nodes.
std::optional<BrokerChoice> at_remembered_members(const BrokerChoice& chosen);
/// Whether `client` has reached the remembered cluster. Another one may have taken over an address.
bool is_remembered_cluster(const BrokerChoice& chosen, const Client& client);
/// Whether `client` has reached a single node in the place of the remembered cluster. It may be a member that was emptied.
bool is_new_single_node(const BrokerChoice& chosen, const Client& client);

}  // namespace sluice::cli
