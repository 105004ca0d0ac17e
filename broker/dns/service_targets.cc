#include "broker/dns/service_targets.h"

#include <algorithm>
#include <unordered_set>

#include "broker/core/registry/networks.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

/// Other machines may not know the name of the host that has registered. So they get its address.
DnsTarget target_of(const Instance& instance, const InstanceEndpoint* endpoint) {
  std::string_view host = instance.node;
  if (endpoint != nullptr && (instance.foreign_name || instance.external || !address_bytes(endpoint->host).empty()))
    host = endpoint->host;
  if (host.ends_with('.')) host.remove_suffix(1);
  DnsTarget target{address_bytes(host == "localhost" ? "127.0.0.1" : host),
                   {},
                   static_cast<std::uint16_t>(endpoint != nullptr ? endpoint->port : 0),
                   static_cast<std::uint16_t>(instance.warns() ? instance.warning_weight : instance.weight)};
  if (target.address.empty()) target.name = lower_cased(host);
  return target;
}

}  // namespace

bool is_dns_name(std::string_view name) {
  constexpr std::size_t kMostNameBytes = 253, kMostLabelBytes = 63;
  if (name.size() > kMostNameBytes || name.find('\\') != std::string_view::npos) return false;
  for (std::size_t from = 0; from <= name.size();) {
    const std::size_t end = std::min(name.find('.', from), name.size());
    if (end == from || end - from > kMostLabelBytes) return false;
    from = end + 1;
  }
  return true;
}

ServiceTargets::ServiceTargets(const RegistryView& registry, std::string_view service) {
  const Split& split = registry.split(service);
  registry.for_each(instance_keys(service),
                    [&](const Row&, const Instance& instance) { add(instance, rank_of(split, instance.version)); });
}

ServiceTargets::ServiceTargets(const std::vector<Instance>& instances) {
  for (const Instance& instance : instances) add(instance, 0);
}

void ServiceTargets::add(const Instance& instance, std::size_t rank) {
  if (instance.state() != InstanceState::up) return;
  std::vector<std::string> tags = {""};
  for (const std::string& tag : instance.tags) tags.push_back(lower_cased(tag));
  if (const InstanceEndpoint* const mesh = endpoint_to_call(instance.endpoints, true)) {
    std::erase(tags, kMeshEndpointName);
    add(target_of(instance, mesh), {std::string(kMeshEndpointName)}, rank);
  }
  add(target_of(instance, instance.endpoint()), tags, rank);
}

void ServiceTargets::add(DnsTarget target, const std::vector<std::string>& tags, std::size_t rank) {
  if (target.address.empty() && !is_dns_name(target.name)) return;
  const auto place = static_cast<std::uint32_t>(targets_.size());
  for (const std::string& tag : tags) {
    Tagged& tagged = by_tag_[tag];
    if (rank > tagged.rank) continue;
    if (rank < tagged.rank) tagged = {{}, rank, false, {}};
    if (tagged.all.empty() || tagged.all.back() != place) tagged.all.push_back(place);
    tagged.has_address |= !target.address.empty();
  }
  targets_.push_back(std::move(target));
}

ServiceTargets::List ServiceTargets::list_for(const Tagged& tagged, DnsWish wish) const {
  List list;
  std::unordered_set<std::string_view> seen;
  for (const std::uint32_t place : tagged.all) {
    const DnsTarget& one = targets_[place];
    if (wish.type == DnsWish::Type::srv
            ? one.port != 0
            : !one.address.empty() && wish.takes(one.address) && seen.insert(one.address).second)
      list.push_back(place);
  }
  return list;
}

PickedTargets ServiceTargets::pick(const std::string& tag, DnsWish wish, Random& random) {
  const auto found = by_tag_.find(tag);
  if (found == by_tag_.end() || wish.type == DnsWish::Type::other || wish.type == DnsWish::Type::ptr) return {};
  Tagged& tagged = found->second;
  const bool is_srv = wish.type == DnsWish::Type::srv;
  // A CNAME has to be the only record of its name.
  if (!is_srv && !tagged.has_address) return {{targets_[tagged.all[random.below(tagged.all.size())]]}};
  const auto [kept, is_new] = tagged.by_type.try_emplace(wish.type);
  List& list = kept->second;
  if (is_new) list = list_for(tagged, wish);
  PickedTargets picked{.has_more = list.size() > wish.most};
  for (std::size_t nth = 0; nth < std::min(list.size(), wish.most); ++nth) {
    if (!is_srv) std::swap(list[nth], list[nth + random.below(list.size() - nth)]);
    picked.targets.push_back(targets_[list[nth]]);
  }
  return picked;
}

}  // namespace sluice::broker
