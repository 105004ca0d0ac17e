// The row of `_cluster` in which the planner keeps its memory. The balancer writes it, and a recovery removes it.
#pragma once

#include <string_view>

namespace sluice::broker {

inline constexpr std::string_view kBalanceStateKey = "balance";

}  // namespace sluice::broker
