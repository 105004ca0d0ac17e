// Finds the addresses at which several services are registered. Pure. Owners: the gateway and `sluice gateway status`.
#pragma once

#include <sluice/discovery.h>

#include "broker/core/access/author_rights.h"
#include "protocol/base/words.h"

namespace sluice::gateway {

/// It looks no name up. An instance that is down may have left its address to another program.
inline broker::ServicesByAddress shared_addresses(const std::vector<Instance>& instances) {
  broker::ServicesByAddress all;
  for (const Instance& instance : instances)
    for (const Endpoint& endpoint : instance.endpoints) {
      if (instance.state == InstanceState::down || endpoint.port == 0) continue;
      std::string host = lower_cased(endpoint.host);
      if (host.ends_with('.')) host.pop_back();
      if (host.starts_with("::ffff:")) host.erase(0, host.rfind(':') + 1);
      if (host == "localhost" || host == "0.0.0.0" || host == "::1") host = "127.0.0.1";
      all[host + ":" + std::to_string(endpoint.port)].insert(lower_cased(instance.service));
    }
  std::erase_if(all, [](const auto& one) { return one.second.size() < 2; });
  return all;
}

}  // namespace sluice::gateway
