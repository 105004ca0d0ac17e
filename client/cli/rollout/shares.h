// The splits of a rollout. Each comes from the split before the rollout, so no step loses the earlier proportions.
// Invariants: the version is the first part, so no range hides it, and a caller's key stays with it while its share grows.
// The last part is `*`. Pure. Owner: `sluice rollout`.
#pragma once

#include <sluice/discovery.h>

namespace sluice::cli::rollout {

/// Gives the version its percent of the calls. The other parts keep their proportions, and those without instances go.
std::vector<RoutePart> split_at(std::uint32_t percent, const RolloutState& rollout,
                                const std::vector<Instance>& instances);
/// The instances of other versions that are up, and get calls while the version has none.
std::size_t count_old(const RolloutState& rollout, const std::vector<Instance>& instances);
/// The instances of the version that are up.
std::size_t count_fresh(const std::string& version, const std::vector<Instance>& instances);
/// The name of the old versions in a report: `1.4.2`, or `others`.
std::string name_of_old(const RolloutState& rollout, const std::vector<Instance>& instances);

/// Whether the split gives the version no calls.
bool is_shut_out(const std::string& version, const std::vector<RoutePart>& split);
/// Whether the version is up, and no other instance gets calls.
bool has_all_calls(const std::string& version, const std::vector<RoutePart>& split,
                   const std::vector<Instance>& instances);

}  // namespace sluice::cli::rollout
