// The answer of Admin::cluster_status(). A program that only uses a cluster does not need this header.
#pragma once

#include <sluice/client.h>
#include <sluice/cluster_types.h>

namespace sluice {
using sluice_cluster::ArchivePoint;
using sluice_cluster::ArchiveReport;
using sluice_cluster::ClusterBalance, sluice_cluster::ClusterFault, sluice_cluster::ClusterReport;
using sluice_cluster::ClusterMember, sluice_cluster::ClusterStatus;
using sluice_cluster::ClusterRecovery;
using sluice_cluster::NodeLogLevel;
using sluice_cluster::RecoverOptions;
using sluice_cluster::RestartedGroup;

}  // namespace sluice
