#include "client/cli/base/context_members.h"

#include <sluice/admin.h>

#include <algorithm>
#include <span>

#include "client/cli/base/contexts.h"
#include "client/cli/base/terminal.h"
#include "protocol/native/connection_line.h"

namespace sluice::cli {

void remember_members(const BrokerChoice& chosen, const Client& client) {
  if (chosen.context.empty()) return;
  const auto cluster = client.admin().cluster().get();
  if (!cluster) return;
  ClusterMembers members;
  if (cluster->nodes.size() > 1) {
    members.cluster_id = cluster->cluster_id;
    for (const NodeInfo& node :
         std::span(cluster->nodes).first(std::min(cluster->nodes.size(), native::kMostLineAddresses)))
      members.addresses +=
          (members.addresses.empty() ? "" : ",") + address_text(node.host, static_cast<int>(node.port));
  } else if (cluster->cluster_id == chosen.members.cluster_id) {
    return;  // the other nodes may come back
  }
  if (members == chosen.members) return;
  static_cast<void>(change_contexts([&](Contexts& contexts) -> Result<void> {
    const auto found = contexts.brokers.find(chosen.context);
    if (found != contexts.brokers.end() && broker_choice(found->second, "").addresses == chosen.addresses)
      contexts.members[chosen.context] = members;
    return {};
  }));
}

std::optional<BrokerChoice> at_remembered_members(const BrokerChoice& chosen) {
  if (chosen.addresses.empty() || !addresses_are_sound(chosen.members.addresses)) return std::nullopt;
  if (native::form_of_broker(chosen.addresses.front()) == native::BrokerForm::address)
    return broker_choice(chosen.members.addresses, chosen.source);
  auto line = native::parse_connection_line(chosen.addresses.front());
  if (!line) return std::nullopt;  // a socket or a file
  line->address = chosen.members.addresses;
  return broker_choice(native::line_text(*line), chosen.source);
}

bool is_remembered_cluster(const BrokerChoice& chosen, const Client& client) {
  const auto cluster = client.admin().cluster().get();
  return cluster && cluster->cluster_id == chosen.members.cluster_id;
}

bool is_new_single_node(const BrokerChoice& chosen, const Client& client) {
  if (chosen.members.addresses.empty() || client.statistics().connects == 0) return false;
  const auto cluster = client.admin().cluster().get();
  return cluster && cluster->nodes.size() == 1 && cluster->cluster_id != chosen.members.cluster_id;
}

}  // namespace sluice::cli
