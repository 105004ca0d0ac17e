// Adds up the figures of requests: first those of a node's shards, and then those of the nodes. Pure.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "broker/core/console/figures.pb.h"
#include "broker/core/request_figures.h"

namespace sluice::broker {

pb::SubjectCounts counts_of_series(const RequestSeries& series, SteadyTime now);
native::pb::SubjectList::Subject summary_of_subject(const pb::SubjectCounts& counts);

struct SubjectSums {
  /// A server connects to one shard of every node. So the servers of shards add up, and those of nodes don't.
  enum class Over : std::uint8_t { shards, nodes };
  void add(const pb::SubjectCounts& more, Over over);

  std::map<std::pair<std::string, std::string>, pb::SubjectCounts> all;  ///< by subject and version
};

}  // namespace sluice::broker
