// This file finds the problems of a node. It has the thresholds, and the advice for operators.
// Invariants: each code occurs at most once, so the list is short; errors come first. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "broker/api/node_status.h"
#include "broker/app/directory/certificate_faults.h"
#include "broker/app/settings/settings.h"
#include "broker/http/metrics_snapshot.h"

namespace sluice::broker {

/// Facts that are not in the shards' snapshot.
struct NodeFacts {
  Nanos uptime{0};
  std::uint64_t resident_bytes = 0;
  std::uint64_t memory_limit_bytes = 0;  ///< of the machine, or less if a control group says so; 0: unknown
  std::optional<Nanos> log_dropped_ago;  ///< time since the log last lost a line
  std::string in_memory;                 ///< a directory of the data that is in memory; empty: none
  bool requires_tls = false;             ///< the policy's switch
  CertificateFaults certificate;
};

/// `node` has no shards if one of them did not answer.
std::vector<NodeProblem> find_problems(const NodeSnapshot& node, const NodeFacts& facts, const Settings& settings);

}  // namespace sluice::broker
