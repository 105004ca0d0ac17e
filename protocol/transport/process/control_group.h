// Containers and systemd limit this process by control groups. Its own group and all groups above it count, because
// each group also limits the groups below it. Versions 1 and 2 of control groups are supported, also mixed.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace sluice::broker {

struct ControlGroupLimits {
  std::optional<std::uint64_t> memory_bytes;
  std::optional<double> cores;  ///< CPU seconds per second

  /// The number of cores, out of `there`, that the process can keep busy; at least 1.
  std::uint32_t fit_cores(std::uint32_t there) const;
};

/// `root` is the directory that holds /proc and the mounted groups; tests have their own.
ControlGroupLimits control_group_limits(const std::string& root = {});

}  // namespace sluice::broker
