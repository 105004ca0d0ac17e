// The tables, sentences and JSON of `sluice cluster status` and `sluice cluster moves`. Pure.
#pragma once

#include <sluice/cluster.h>

#include <string>

namespace sluice::cli {

/// Whether there are more than three nodes, or zones. Other clusters get the short table, and no word about balance.
bool is_spread(const ClusterReport& status);
/// Says what the loss of a node would cost, or what the cluster waits for.
std::string safety_of(const ClusterReport& status);
/// Says how far the moves are, or why that is unknown.
std::string progress_of(const ClusterReport& status);
/// Says what holds up the moves. It begins with a space, unless it is empty.
std::string obstacles_of(const ClusterReport& status);
/// Says how far an upgrade is. Empty: none is under way.
std::string upgrade_of(const ClusterReport& status);

std::string cluster_table(const ClusterReport& status, bool colour);
std::string cluster_json(const ClusterReport& status);
std::string moves_table(const ClusterBalance& balance, bool colour);
std::string moves_json(const ClusterBalance& balance, bool paused);

}  // namespace sluice::cli
