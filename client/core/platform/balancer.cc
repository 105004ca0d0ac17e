#include "client/core/platform/balancer.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace sluice {
namespace {

constexpr std::uint32_t kFailuresToEject = 5;
constexpr Nanos kFirstEjection = std::chrono::seconds(10), kLongestEjection = std::chrono::minutes(5);
constexpr double kNewShare = 0.2;     ///< of a call's duration in the moving average
constexpr double kMostSlowness = 20;  ///< so that the slowest instance keeps getting some calls
constexpr std::size_t kMostCandidateLists = 64;

/// Each member draws a score from its own key and the point, so the other members' keys stay when one comes or goes.
Balancer::MemberPtr owner_of_point(std::uint64_t point, const std::vector<Balancer::MemberPtr>& from, SteadyTime now) {
  Balancer::MemberPtr owner;
  std::pair<bool, double> best;
  for (const Balancer::MemberPtr& one : from) {
    SeededRandom mixed(point ^ point_of(one->instance.key));
    const double luck = static_cast<double>((mixed.next() >> 11) | 1) * 0x1p-53;
    const std::pair score(one->ejected_until <= now, one->instance.weight / -std::log(luck));
    if (owner && score <= best) continue;
    owner = one;
    best = score;
  }
  return owner;
}

}  // namespace

void Balancer::count(const Instance& instance, int change) {
  census_.count(instance.endpoints, instance.state == InstanceState::up, change);
}

std::optional<Instance> Balancer::put(Instance instance) {
  candidates_.clear();
  MemberPtr& member = members_[instance.key];
  count(instance, 1);
  if (member) {
    count(member->instance, -1);
    // Its program may be a new one. An instance that flaps gains only five calls by this.
    if (member->instance.state != InstanceState::up && instance.state == InstanceState::up) {
      member->ejected_until = SteadyTime(0);
      member->failures = 0;
    }
    return std::exchange(member->instance, std::move(instance));
  }
  member = std::make_shared<Member>(Member{std::move(instance)});
  return std::nullopt;
}

std::optional<Instance> Balancer::remove(const std::string& key) {
  candidates_.clear();
  const auto node = members_.extract(key);
  if (node.empty()) return std::nullopt;
  count(node.mapped()->instance, -1);
  return node.mapped()->instance;
}

void Balancer::set_split(Split split) {
  candidates_.clear();
  split_ = check_split(split) ? std::move(split) : Split();
}

void Balancer::set_policy(const ServicePolicy& policy) {
  candidates_.clear();
  policy_ = policy;
}

bool Balancer::needs_tls(const PickOptions& options) const {
  return options.mesh && (options.endpoint == kMeshEndpoint || census_.tls(static_cast<MeshSwitch>(policy_.mesh)));
}

const Endpoint* Balancer::endpoint_of(const Instance& instance, const PickOptions& options) const {
  const auto& all = instance.endpoints;
  const std::string& name = options.endpoint;
  if (all.empty()) return nullptr;
  if (needs_tls(options)) {
    const bool is_main = name.empty() || name == kMeshEndpoint || name == "http" || name == all.front().name;
    return is_main ? endpoint_to_call(all, true) : nullptr;
  }
  if (options.mesh && name.empty()) return endpoint_to_call(all, false);
  const auto found = name.empty() ? all.begin() : std::ranges::find(all, name, &Endpoint::name);
  return found == all.end() || found->port == 0 ? nullptr : &*found;
}

const Balancer::Candidates& Balancer::candidates_for(const PickOptions& options) {
  if (candidates_.size() > kMostCandidateLists) candidates_.clear();
  const auto [place, is_new] = candidates_.try_emplace({options.endpoint, options.versions, options.mesh});
  if (is_new) place->second = find_candidates(options);
  return place->second;
}

Balancer::Candidates Balancer::find_candidates(const PickOptions& options) const {
  Candidates found;
  std::size_t lowest = SIZE_MAX;
  for (const auto& [key, member] : members_) {
    const Instance& instance = member->instance;
    const Endpoint* const endpoint = endpoint_of(instance, options);
    if (instance.state != InstanceState::up || endpoint == nullptr || !has_version(options.versions, instance.version))
      continue;
    const std::size_t rank = rank_of(split_, instance.version);
    if (rank > lowest) continue;
    if (std::exchange(lowest, rank) != rank) found.all.clear();
    const auto is_it = [&](const Endpoint& one) { return one.port == endpoint->port && one.host == endpoint->host; };
    if (std::ranges::none_of(options.except, is_it)) found.all.push_back(member);
  }
  found.by_part.resize(split_.size());
  found.empty_parts.set();
  for (const MemberPtr& member : found.all)
    if (const auto part = part_of(split_, member->instance.version)) {
      found.by_part[*part].push_back(member);
      found.empty_parts.reset(*part);
    }
  return found;
}

/// Returns `except`, or an ejected one, only if there is no other.
std::size_t Balancer::draw(const std::vector<MemberPtr>& from, std::optional<std::size_t> except, SteadyTime now) {
  constexpr std::size_t kDraws = 8;
  std::size_t nth = 0;
  for (std::size_t tried = 0; tried < kDraws + from.size(); ++tried) {
    nth = tried < kDraws ? random_.below(from.size()) : (nth + 1) % from.size();
    if (nth != except && from[nth]->ejected_until <= now) return nth;
  }
  return except.value_or(nth);
}

Balancer::MemberPtr Balancer::choose(const PickOptions& options, SteadyTime now) {
  const Candidates of_retry = options.except.empty() ? Candidates() : find_candidates(options);
  const Candidates& candidates = options.except.empty() ? candidates_for(options) : of_retry;
  if (candidates.all.empty()) return nullptr;
  const std::uint64_t point = options.key.empty() ? random_.next() : point_of(options.key);
  const auto is_ejected = [now](const MemberPtr& one) { return one->ejected_until > now; };
  SplitParts empty = candidates.empty_parts;
  std::optional<std::size_t> part;
  while ((part = choose_part(split_, point, empty)) && std::ranges::all_of(candidates.by_part[*part], is_ejected))
    empty.set(*part);
  if (part != choose_part(split_, point)) ++fallbacks_;
  const std::vector<MemberPtr>& from = part ? candidates.by_part[*part] : candidates.all;
  if (options.affinity && !options.key.empty()) {
    MemberPtr owner = owner_of_point(point, from, now);
    ++owner->under_way;
    return owner;
  }
  const std::size_t first = draw(from, std::nullopt, now);
  const MemberPtr &a = from[first], &b = from[draw(from, first, now)];
  const double fastest = std::min(a->latency_ns, b->latency_ns);
  const auto cost = [&](const Member& one) {
    return (fastest > 0 ? std::min(one.latency_ns / fastest, kMostSlowness) : 1) * (one.under_way + 1) /
           one.instance.weight;
  };
  const double luck = static_cast<double>(random_.next() >> 11) * 0x1p-53;
  const MemberPtr& chosen = luck * (cost(*a) + cost(*b)) < cost(*b) ? a : b;
  ++chosen->under_way;
  return chosen;
}

void Balancer::finish(Member& member, std::optional<bool> succeeded, Nanos took, SteadyTime now) {
  --member.under_way;
  if (!succeeded) return;
  // A quick failure must not attract calls.
  const double sample = std::max({1.0, static_cast<double>(took.count()), *succeeded ? 0 : member.latency_ns});
  if (member.latency_ns > 0)
    member.latency_ns += kNewShare * (sample - member.latency_ns);
  else if (*succeeded)
    member.latency_ns = sample;
  if (now < member.ejected_until) return;
  member.failures = *succeeded ? 0 : member.failures + 1;
  if (member.failures >= kFailuresToEject) eject(member, now);
}

void Balancer::eject(Member& member, SteadyTime now) {
  const std::size_t rank = rank_of(split_, member.instance.version);
  std::size_t up = 0, ejected = 0;
  for (const auto& [key, one] : members_)
    if (one->instance.state == InstanceState::up && rank_of(split_, one->instance.version) == rank) {
      ++up;
      ejected += one->ejected_until > now ? 1 : 0;
    }
  member.failures = 0;
  if (3 * (ejected + 1) > up) return;
  if (now - member.ejected_until > kLongestEjection) member.ejections = 0;
  member.ejected_until = now + std::min(kLongestEjection, kFirstEjection * (1 << std::min(member.ejections++, 5U)));
}

}  // namespace sluice
