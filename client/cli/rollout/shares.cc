#include "client/cli/rollout/shares.h"

#include <algorithm>

#include "protocol/base/route_choice.h"

namespace sluice::cli::rollout {
namespace {

/// The size of the split stands for no part.
std::size_t place_in(const std::vector<RoutePart>& split, const std::string& version) {
  const auto has_it = [&](const RoutePart& part) { return has_version(part.versions, version); };
  return static_cast<std::size_t>(std::ranges::find_if(split, has_it) - split.begin());
}

bool gets_calls(const Instance& instance, const std::vector<RoutePart>& split) {
  return instance.state == InstanceState::up && !is_shut_out(instance.version, split);
}

/// With `only_up`, a part loses its weight while none of its instances is up. The new version would get some of its calls.
std::vector<RoutePart> old_parts(const RolloutState& rollout, const std::vector<Instance>& instances, bool only_up) {
  const std::vector<RoutePart>& before = rollout.before;
  std::vector<std::size_t> registered(before.size() + 1), up(before.size() + 1);
  for (const Instance& one : instances) {
    if (one.version == rollout.version) continue;
    const std::size_t nth = place_in(before, one.version);
    ++registered[nth];
    up[nth] += one.state == InstanceState::up ? 1 : 0;
  }
  std::vector<RoutePart> parts;
  bool is_served = false;
  for (std::size_t nth = 0; nth < before.size(); ++nth) {
    if (registered[nth] != 0) parts.push_back({before[nth].versions, only_up && up[nth] == 0 ? 0 : before[nth].weight});
    is_served |= up[nth] != 0 && before[nth].weight != 0;
  }
  // Callers ignore a split whose weights lead to no instance.
  if (!is_served) return {{"*", 100}};
  if (parts.back().versions != "*") parts.push_back({"*", 0});
  return parts;
}

}  // namespace

std::vector<RoutePart> split_at(std::uint32_t percent, const RolloutState& rollout,
                                const std::vector<Instance>& instances) {
  std::vector<RoutePart> parts = old_parts(rollout, instances, percent != 0);
  std::uint64_t sum = 0;
  for (const RoutePart& part : parts) sum += part.weight;
  std::uint32_t scale = 1;  // the weights are percentages if these are whole numbers
  if (percent != 0 && sum != 0) {
    const std::uint64_t rest = 100 - percent;
    if (std::ranges::any_of(parts, [&](const RoutePart& part) { return part.weight * rest % sum != 0; })) scale = 100;
    for (RoutePart& part : parts)
      part.weight = static_cast<std::uint32_t>((part.weight * rest * scale + sum - 1) / sum);
  }
  parts.insert(parts.begin(), {rollout.version, percent * scale});
  return parts;
}

std::size_t count_old(const RolloutState& rollout, const std::vector<Instance>& instances) {
  const std::vector<RoutePart> split = split_at(0, rollout, instances);
  return static_cast<std::size_t>(
      std::ranges::count_if(instances, [&](const Instance& one) { return gets_calls(one, split); }));
}

std::size_t count_fresh(const std::string& version, const std::vector<Instance>& instances) {
  return static_cast<std::size_t>(std::ranges::count_if(
      instances, [&](const Instance& one) { return one.version == version && one.state == InstanceState::up; }));
}

std::string name_of_old(const RolloutState& rollout, const std::vector<Instance>& instances) {
  const std::vector<RoutePart> split = split_at(0, rollout, instances);
  std::string name;
  for (const Instance& one : instances)
    if (gets_calls(one, split))
      name = !one.version.empty() && (name.empty() || name == one.version) ? one.version : "others";
  return name.empty() ? "others" : name;
}

bool is_shut_out(const std::string& version, const std::vector<RoutePart>& split) {
  const std::size_t nth = place_in(split, version);
  return !split.empty() && (nth == split.size() || split[nth].weight == 0);
}

bool has_all_calls(const std::string& version, const std::vector<RoutePart>& split,
                   const std::vector<Instance>& instances) {
  return count_fresh(version, instances) != 0 && !is_shut_out(version, split) &&
         std::ranges::none_of(instances,
                              [&](const Instance& one) { return one.version != version && gets_calls(one, split); });
}

}  // namespace sluice::cli::rollout
