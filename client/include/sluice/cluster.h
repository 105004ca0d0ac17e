// The answer of Admin::cluster_status(). A program that only uses a cluster does not need this header.
#pragma once

#include <sluice/client.h>
#include <sluice/cluster_types.h>

namespace sluice {
using sluice_cluster::ClusterBalance, sluice_cluster::ClusterFault, sluice_cluster::ClusterReport;
using sluice_cluster::ClusterMember, sluice_cluster::ClusterStatus;
using sluice_cluster::NodeLogLevel;
}  // namespace sluice
