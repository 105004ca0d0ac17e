// /proc/self/cgroup names the group of the process, in one line per hierarchy: "4:memory:/a/b",
// or "0::/a/b" for version 2. /proc/self/mountinfo says where a hierarchy is mounted, and which
// part of it. A container may see only its own group, as if that group were the root.
#include "protocol/transport/process/control_group.h"

#include <algorithm>
#include <cmath>
#include <fstream>
#include <ranges>
#include <sstream>
#include <string_view>
#include <vector>

namespace sluice::broker {
namespace {

constexpr std::uint64_t kNoLimitV1 = std::uint64_t{1} << 62;  // version 1 writes 'no limit' as the largest page count

/// A mounted hierarchy.
struct Mount {
  std::string type;  ///< cgroup or cgroup2
  std::string root;  ///< the group that `point` shows
  std::string point;
  std::string options;  ///< of version 1: they include its controllers
};

bool lists(std::string_view words, std::string_view word) {
  for (const auto part : std::views::split(words, ','))
    if (std::string_view(part.begin(), part.end()) == word) return true;
  return false;
}

/// "36 35 98:0 /root /point rw,noatime shared:1 - cgroup2 source rw,options"
std::vector<Mount> read_mounts(const std::string& root) {
  std::vector<Mount> mounts;
  std::ifstream file(root + "/proc/self/mountinfo");
  for (std::string line; std::getline(file, line);) {
    const std::size_t middle = line.find(" - ");
    if (middle == std::string::npos) continue;
    Mount mount;
    std::string skipped;
    std::istringstream(line.substr(0, middle)) >> skipped >> skipped >> skipped >> mount.root >> mount.point;
    std::istringstream(line.substr(middle + 3)) >> mount.type >> skipped >> mount.options;
    if (mount.type == "cgroup" || mount.type == "cgroup2") mounts.push_back(std::move(mount));
  }
  return mounts;
}

/// The directories of the process's own group and of all visible groups
/// above it. `controller` is one of version 1; empty: version 2.
std::vector<std::string> own_groups(const std::string& root, const std::vector<Mount>& mounts,
                                    std::string_view controller) {
  std::string group;
  std::ifstream file(root + "/proc/self/cgroup");
  for (std::string line; std::getline(file, line);) {
    const std::size_t first = line.find(':'), second = line.find(':', first + 1);
    if (second == std::string::npos) continue;
    const std::string_view controllers = std::string_view(line).substr(first + 1, second - first - 1);
    if (controller.empty() ? controllers.empty() : lists(controllers, controller)) group = line.substr(second + 1);
  }
  const auto mount = std::ranges::find_if(mounts, [&](const Mount& found) {
    return controller.empty() ? found.type == "cgroup2" : found.type == "cgroup" && lists(found.options, controller);
  });
  if (group.empty() || mount == mounts.end()) return {};
  const std::string above = mount->root == "/" ? "" : mount->root;
  std::string below = group.starts_with(above) ? group.substr(above.size()) : "";
  if (!below.starts_with('/') || below.find("/..") != std::string::npos) below.clear();
  const std::string top = root + mount->point;
  std::vector<std::string> directories;
  for (; below.size() > 1; below.resize(below.rfind('/'))) directories.push_back(top + below);
  directories.push_back(top);
  return directories;
}

template <class T>
void lower(std::optional<T>& limit, T to) {
  if (!limit || to < *limit) limit = to;
}

template <class... Numbers>
bool read_numbers(const std::string& path, Numbers&... numbers) {
  std::ifstream file(path);
  return static_cast<bool>((file >> ... >> numbers));  // "max" means no limit
}

}  // namespace

std::uint32_t ControlGroupLimits::fit_cores(std::uint32_t there) const {
  if (cores && *cores < there) there = static_cast<std::uint32_t>(std::ceil(*cores));
  return std::max(there, 1U);
}

ControlGroupLimits control_group_limits(const std::string& root) {
  ControlGroupLimits limits;
  const std::vector<Mount> mounts = read_mounts(root);
  std::uint64_t bytes = 0;
  double quota = 0, period = 0;
  for (const std::string& group : own_groups(root, mounts, "")) {
    if (read_numbers(group + "/memory.max", bytes)) lower(limits.memory_bytes, bytes);
    if (read_numbers(group + "/cpu.max", quota, period) && period > 0) lower(limits.cores, quota / period);
  }
  for (const std::string& group : own_groups(root, mounts, "memory"))
    if (read_numbers(group + "/memory.limit_in_bytes", bytes) && bytes < kNoLimitV1) lower(limits.memory_bytes, bytes);
  for (const std::string& group : own_groups(root, mounts, "cpu"))
    if (read_numbers(group + "/cpu.cfs_quota_us", quota) && quota > 0 &&
        read_numbers(group + "/cpu.cfs_period_us", period) && period > 0)
      lower(limits.cores, quota / period);
  return limits;
}

}  // namespace sluice::broker
