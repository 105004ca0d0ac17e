// Decides whether a consumer group has a problem, and how grave it is. All views take the severity from here. Pure.
#pragma once

#include <cstdint>
#include <optional>

#include "broker/core/console/figures.h"
#include "broker/core/console/problem.h"

namespace sluice::broker {

/// A muted group has none.
std::optional<Problem> problem_of_group(const GroupFigures& group, std::int64_t now_ms);
/// Records were deleted before the group read them. It may have another problem as well.
std::optional<Problem> loss_of_group(const GroupFigures& group, const Figures& figures);

}  // namespace sluice::broker
