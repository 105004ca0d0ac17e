// The leader epochs that follow a recovery. The broker and its clients share this rule.
#pragma once

#include <cstdint>

namespace sluice {

/// `sluiced recover` raises all epochs beyond this one. Elections, and recoveries by earlier releases, never reach it.
inline constexpr std::int32_t kLeastRecoveredEpoch = 1 << 29;

}  // namespace sluice
