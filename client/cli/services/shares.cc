#include "client/cli/services/shares.h"

#include <algorithm>
#include <set>

#include "protocol/platform/route_choice.h"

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

struct PartCount {
  std::size_t registered = 0, up = 0;
};

/// Counts the instances of the other versions. The last count is for those without a part.
std::vector<PartCount> count_by_part(const std::string& version, const std::vector<RoutePart>& split,
                                     const std::vector<Instance>& instances) {
  std::vector<PartCount> counts(split.size() + 1);
  for (const Instance& one : instances) {
    if (one.version == version) continue;
    PartCount& count = counts[place_in(split, one.version)];
    ++count.registered;
    count.up += one.state == InstanceState::up ? 1 : 0;
  }
  return counts;
}

/// A part loses its weight while none of its instances is up, or the new version would get some of its calls.
void drop_idle_weights(const std::string& version, std::vector<RoutePart>& parts,
                       const std::vector<Instance>& instances) {
  const std::vector<PartCount> counts = count_by_part(version, parts, instances);
  std::vector<RoutePart> served = parts;
  for (std::size_t nth = 0; nth < parts.size(); ++nth)
    if (counts[nth].up == 0) served[nth].weight = 0;
  if (std::ranges::any_of(served, [](const RoutePart& part) { return part.weight != 0; })) parts = std::move(served);
}

}  // namespace

RolloutState first_state(const std::string& version, const std::vector<RoutePart>& split,
                         const std::vector<Instance>& instances) {
  RolloutState state{version};
  if (split.empty()) return state;
  std::vector<RoutePart>& parts = state.before;
  const std::vector<PartCount> counts = count_by_part(version, split, instances);
  for (std::size_t nth = 0; nth < split.size(); ++nth)
    if (counts[nth].registered != 0) parts.push_back(split[nth]);
  // Rejected versions stay in front of those that this rollout retires, so rank_of() puts them last.
  for (auto front = parts.begin(), part = front; part != parts.end(); ++part)
    if (part->weight == 0 && check_one_version(part->versions)) std::rotate(front++, part, part + 1);
  if (parts.empty() || parts.back().versions != "*") parts.push_back({"*", 0});
  // A plain deployment has replaced the versions of a split that nobody cleared.
  if (std::ranges::all_of(parts, [](const RoutePart& part) { return part.weight == 0; })) parts.back().weight = 100;
  return state;
}

std::vector<RoutePart> split_at(std::uint32_t percent, const RolloutState& rollout,
                                const std::vector<Instance>& instances) {
  std::vector<RoutePart> parts = rollout.before;
  if (parts.empty()) parts.push_back({"*", 100});
  if (percent != 0) drop_idle_weights(rollout.version, parts, instances);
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

std::string idle_versions(const std::vector<RoutePart>& split, const std::vector<Instance>& instances) {
  constexpr std::size_t kMostNamed = 10;
  std::set<std::string> idle;
  for (const Instance& one : instances)
    if (one.state == InstanceState::up && is_shut_out(one.version, split))
      idle.insert(one.version.empty() ? "(no version)" : one.version);
  std::string text;
  for (std::size_t nth = 0; nth < kMostNamed && !idle.empty(); ++nth)
    text.append(nth == 0 ? "" : ", ").append(idle.extract(idle.begin()).value());
  return idle.empty() ? text : text + " and more";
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
