// The steps of plan_cluster(). Each goal changes the draft, and only begin_moves() knows what may happen now. Pure.
#pragma once

#include <string>

#include "broker/core/balance/cluster_plan.h"
#include "broker/core/balance/draft.h"

namespace sluice::broker {

// ---- voters.cc: changes that need no pace. They add no moves to the draft ----

/// Puts a group on all members of a cluster that has three or fewer.
void name_all_members(Draft& draft, Draft::Group& group);
/// Gives the controller's group three or five voters, in as many zones as possible.
void choose_controller_voters(Draft& draft);

// ---- repairs.cc: the necessary replicas ----

/// Gives a group three members, as far as there are nodes.
void fill_group(Draft& draft, Draft::Group& group);
/// Moves the replicas of nodes that are dead or leave.
void replace_replicas(Draft& draft);
/// Gives stuck moves another target.
void redirect_stuck_moves(Draft& draft);
void spread_over_zones(Draft& draft);
/// Appends groups until each shard has four replicas. Returns whether it has added one.
bool add_groups(Draft& draft);

// ---- even_bytes.cc and even_leaders.cc. They return whether they have changed something ----

/// Moves replicas away from disks that are fuller than kFullForBalance, whoever owns the files.
bool relieve_disks(Draft& draft);
/// A pass changes nothing unless a node is `begins_at` from the mean. It ends at kEvenWithin, or when no group helps.
/// Groups rest only in Measure::weight.
bool even_bytes(Draft& draft, Measure measure, double begins_at);
bool even_leaders(Draft& draft, Measure measure, double begins_at);

// ---- obstacles.cc ----

/// Adds notes about groups that are too large or too busy for any plan.
void name_heavy_groups(Draft& draft);

// ---- move_pace.cc ----

/// Sentences that say why moves must wait. Empty: they need not.
struct MoveHolds {
  std::string repairs, zones, bytes;
};
/// Lists the moves under way and the planned ones in the plan's report. Adds the rows of those that begin now.
void begin_moves(Draft& draft, const MoveHolds& holds, ClusterPlan& plan);

}  // namespace sluice::broker
