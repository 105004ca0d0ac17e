// The values of the table `_discovery`. The writer makes this JSON, and apply never does: a later build may format it
// differently, and replicas would diverge. Pure. docs/develop/discovery.md shows a row.
#pragma once

#include <string>
#include <string_view>

#include "broker/core/registry/instance.h"
#include "broker/core/registry/policy_row.h"
#include "broker/core/registry/rollout.h"
#include "protocol/platform/route_choice.h"

namespace sluice::broker {

std::string encode_instance(const Instance& instance);
/// Errors: malformed.
Result<Instance> decode_instance(std::string_view json);
/// Returns the row with the statuses, the drain and the node's facts of `instance`, which was decoded from it. Other fields stay as they
/// are, also those that this build does not know.
std::string with_state_of(std::string_view json, const Instance& instance);

/// Errors: invalid_argument.
Result<Split> decode_split(std::string_view json);
/// Reads the same row. nullopt: no rollout is under way. Errors: invalid_argument.
Result<std::optional<RolloutRow>> decode_rollout(std::string_view json);

/// Reads a client's write, and refuses members that this build does not know. Errors: invalid_argument.
Result<PolicyRow> decode_new_policy(std::string_view json);
/// Reads a stored row. One that can't be read counts as `on`.
PolicyRow decode_stored_policy(std::string_view json);

}  // namespace sluice::broker
