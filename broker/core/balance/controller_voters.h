// The number of voters of the controller's group, in a cluster of three nodes or more. Pure.
#pragma once

#include <algorithm>
#include <string_view>
#include <vector>

#include "broker/core/cluster/cluster_view.h"

namespace sluice::broker {

/// `zones` has the zone of each member. Five voters outlive any two nodes. But if one of three zones would have most of
/// them, only three voters outlive that zone.
inline std::size_t controller_voters(const std::vector<std::string_view>& zones) {
  std::size_t firsts = 0, seconds = 0;
  for (auto zone = zones.begin(); zone != zones.end(); ++zone) {
    const auto earlier = zone->empty() ? 0 : std::count(zones.begin(), zone, *zone);
    firsts += earlier == 0 ? 1 : 0;
    seconds += earlier == 1 ? 1 : 0;
  }
  const std::size_t usable = firsts >= kMostVoters ? firsts + seconds : zones.size();
  return usable >= kMostControllerVoters ? kMostControllerVoters : kMostVoters;
}

}  // namespace sluice::broker
