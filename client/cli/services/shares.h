// The splits of a rollout. Each comes from the split before the rollout, so no step loses the earlier proportions.
// Invariants: the version is the first part, so no range hides it, and a caller's key stays with it while its share grows.
// The last part is `*`. Pure. Owner: `sluice service` and `sluice rollout`.
#pragma once

#include <sluice/discovery.h>

namespace sluice::cli::rollout {

/// The state at the start. Its `before` has the parts of the split that have instances of other versions.
RolloutState first_state(const std::string& version, const std::vector<RoutePart>& split,
                         const std::vector<Instance>& instances);
/// Gives the version its percent of the calls. The other parts keep their proportions. At 0 % the instances don't matter.
std::vector<RoutePart> split_at(std::uint32_t percent, const RolloutState& rollout,
                                const std::vector<Instance>& instances);
/// The instances of other versions that are up, and get calls while the version has none.
std::size_t count_old(const RolloutState& rollout, const std::vector<Instance>& instances);
/// The instances of the version that are up.
std::size_t count_fresh(const std::string& version, const std::vector<Instance>& instances);
/// The name of the old versions in a report: `1.4.2`, or `others`.
std::string name_of_old(const RolloutState& rollout, const std::vector<Instance>& instances);

/// The versions that are up and have the weight 0, for a message; empty: there are none.
std::string idle_versions(const std::vector<RoutePart>& split, const std::vector<Instance>& instances);
/// Whether the split gives the version no calls.
bool is_shut_out(const std::string& version, const std::vector<RoutePart>& split);
/// Whether the version is up, and no other instance gets calls.
bool has_all_calls(const std::string& version, const std::vector<RoutePart>& split,
                   const std::vector<Instance>& instances);

}  // namespace sluice::cli::rollout
