// The topics that count against a user's limits: those that it may write to, create or alter.
//
// The rights decide, and not the creator. So the limits also cover old topics and those that an administrator has made for
// the user, and no row has to name an owner. A shared topic counts for each of its users. Pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/access/access.h"
#include "broker/core/cluster/cluster_view.h"

namespace sluice::broker {

class AuthView;

bool counts_for_user(const Access& rights, std::string_view topic);
/// By name. It looks only at the topics that the user's rules name. The result is valid until the view changes.
std::vector<const TopicInfo*> topics_of_user(const Access& rights, const ClusterView& view);
/// Includes the partitions that are being made.
std::size_t partition_sum(const std::vector<const TopicInfo*>& topics);

/// The queues that a user may create or configure. The user's limit on partitions bounds them apart from its topics,
/// as that of the node does.
struct UserQueues {
  std::string user = {};
  std::size_t limit = SIZE_MAX, names = 0, partitions = 0;

  /// Errors: limit_reached.
  Result<void> has_room_for(std::size_t more_names, std::size_t more_partitions) const;
};
bool queue_counts_for_user(const Access& rights, std::string_view queue);
/// `holder` is from Login::holder(). Nothing is counted if it is empty, or has no limit.
UserQueues queues_of_user(const AuthView& auth, std::string_view holder, const ClusterView& view);

/// The user in the result of Login::holder().
inline std::string_view user_of_holder(std::string_view holder) { return holder.substr(0, holder.find('\n')); }

}  // namespace sluice::broker
