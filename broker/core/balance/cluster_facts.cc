#include "broker/core/balance/cluster_facts.h"

#include <algorithm>
#include <iterator>

namespace sluice::broker {

std::vector<NodeId> ClusterFacts::Group::incoming() const {
  std::vector<NodeId> ids;
  if (row)
    std::ranges::set_difference(row->members, row->members.size() < kMostVoters ? replicas.all : replicas.voters,
                                std::back_inserter(ids));
  return ids;
}

std::vector<NodeId> ClusterFacts::Group::outgoing() const {
  std::vector<NodeId> ids;
  if (row) std::ranges::set_difference(replicas.voters, row->members, std::back_inserter(ids));
  return ids;
}

}  // namespace sluice::broker
