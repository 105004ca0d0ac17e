#include "broker/dns/zone.h"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>

#include "broker/core/registry/catalog_nodes.h"
#include "broker/core/registry/networks.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

using Kind = ZoneEntry::Kind;

std::vector<std::string> labels_in(std::string_view name) {
  std::vector<std::string> labels(1);
  for (const char c : name)
    if (c == '.')
      labels.emplace_back();
    else
      labels.back() += c;
  return labels;
}

std::string name_of_labels(const std::vector<std::string>& labels) {
  std::string name;
  for (const std::string& label : labels) name += (name.empty() ? "" : ".") + label;
  return name;
}

bool is_rfc2782_name(const std::vector<std::string>& labels) {
  return labels.empty() || labels.back().starts_with('_');
}

/// The bytes of the address in a name below `arpa`; empty: it is none.
std::string reversed_address(std::vector<std::string> labels) {
  constexpr std::size_t kNibbles = 32;
  if (labels.size() < 2) return {};
  const std::string family = labels[labels.size() - 2];
  labels.resize(labels.size() - 2);
  std::ranges::reverse(labels);
  if (family == "in-addr" && labels.size() == 4) return address_bytes(name_of_labels(labels));
  if (family != "ip6" || labels.size() != kNibbles) return {};
  std::string text;
  for (std::size_t nth = 0; nth < kNibbles; ++nth) text += (nth != 0 && nth % 4 == 0 ? ":" : "") + labels[nth];
  return address_bytes(text);
}

void find_address(const std::vector<std::string>& labels, DnsWish wish, ZoneEntry& entry) {
  if (labels.size() != 1 || (labels[0].size() != 8 && labels[0].size() != 32)) return;
  std::string address;
  for (std::size_t at = 0; at < labels[0].size(); at += 2) {
    const char* const digits = labels[0].data() + at;
    unsigned char byte = 0;
    if (std::from_chars(digits, digits + 2, byte, 16).ptr != digits + 2) return;
    address += static_cast<char>(byte);
  }
  entry.kind = Kind::address;
  if (wish.takes(address)) entry.picked.targets = {{address, {}}};
}

}  // namespace

ServiceTargets& Zone::targets_of(const std::string& service, std::uint64_t revision) {
  if (const auto old = kept_.find(service); old != kept_.end()) {
    if (old->second.revision == revision) return old->second.targets;
    kept_size_ -= 1 + old->second.targets.size();
    kept_.erase(old);
  }
  // Beyond this size, most of the lists belong to instances that are gone. An instance has up to two targets.
  if (kept_size_ > 4 * (registry_.instance_count() + registry_.services().size())) {
    kept_.clear();
    kept_size_ = 0;
  }
  ServiceTargets& targets = kept_.emplace(service, Kept{revision, {registry_, service}}).first->second.targets;
  kept_size_ += 1 + targets.size();
  return targets;
}

void Zone::find_service(std::vector<std::string> labels, DnsWish wish, ZoneEntry& entry) {
  std::string service = name_of_labels(labels), tag;
  // Resolvers that ask for one label after another give up at a missing name, such as `_tcp.service`.
  if (registry_.ends_a_name(service)) entry.kind = Kind::service;
  const std::string last = std::move(labels.back());
  labels.pop_back();
  if (last.starts_with('_') && (labels.empty() || registry_.ends_a_name(name_of_labels(labels))))
    entry.kind = Kind::service;
  if (!labels.empty() && labels[0].starts_with('_') && last.starts_with('_')) {
    if (last != "_tcp") tag = last.substr(1);
    service = name_of_labels(labels).substr(1);
  } else {
    for (const std::string& label : labels) {
      if (registry_.service(service) != nullptr) break;
      tag += (tag.empty() ? "" : ".") + label;
      service.erase(0, label.size() + 1);
    }
  }
  const ServiceSummary* const summary = registry_.service(service);
  if (summary == nullptr && service != kBrokersService) return;
  entry.kind = Kind::service;
  entry.picked = summary != nullptr ? targets_of(service, summary->revision).pick(tag, wish, random_)
                                    : ServiceTargets(broker_instances(cluster_)).pick(tag, wish, random_);
}

std::string Zone::host_of(const std::string& node) const { return find_host_of_node(registry_, cluster_, node); }

/// Other name servers own the addresses that the registry does not know.
ZoneEntry Zone::find_pointer(std::vector<std::string> labels, DnsWish wish) const {
  const std::string address = reversed_address(std::move(labels));
  if (address.empty() || wish.type != DnsWish::Type::ptr) return {Kind::foreign};
  std::array<char, INET6_ADDRSTRLEN> text{};
  ::inet_ntop(address.size() == 4 ? AF_INET : AF_INET6, address.data(), text.data(), text.size());
  const InstancePtr found = registry_.at_address(address);
  const std::string node = found && found->is_node() ? found->node : text.data();
  std::string name;
  if (address_bytes(host_of(node)) == address)
    name = fmt::format("{}.node.{}.consul", shown_node_name(cluster_, node), datacenter_.name);
  else if (found)
    name = found->service + ".service.consul";
  if (!is_dns_name(name)) return {Kind::foreign};
  return {Kind::address, "consul", {{DnsTarget{{}, lower_cased(name)}}}};
}

ZoneEntry Zone::look_up(std::vector<std::string> labels, DnsWish wish) {
  if (!labels.empty() && labels.back() == "arpa") return find_pointer(std::move(labels), wish);
  if (labels.empty() || (labels.back() != "sluice" && labels.back() != "consul")) return {Kind::foreign};
  ZoneEntry entry{Kind::missing, labels.back()};
  const auto takes = [&](std::string_view last) {
    const bool is_there = !labels.empty() && same_word(labels.back(), last);
    if (is_there) labels.pop_back();
    return is_there;
  };
  labels.pop_back();
  if (labels.empty()) return {Kind::apex, entry.domain};
  const bool has_dc = takes("dc");
  if (!labels.empty() && datacenter_.has_name(labels.back()))
    labels.pop_back();
  else if (has_dc && !labels.empty() && !datacenter_.has_name("dc"))
    return entry;
  const bool is_service = takes("service") || is_rfc2782_name(labels), is_address = !is_service && takes("addr");
  if (!is_service && !is_address && takes("node") && !labels.empty()) {
    const std::string host = host_of(stored_node_name(cluster_, name_of_labels(labels)));
    if (host.empty()) return entry;
    return {Kind::address, entry.domain, ServiceTargets({Instance{.node = host}}).pick("", wish, random_)};
  }
  if (labels.empty())
    entry.kind = Kind::service;
  else if (is_service)
    find_service(std::move(labels), wish, entry);
  else if (is_address)
    find_address(labels, wish, entry);
  return entry;
}

AliasEnd Zone::follow(std::string name, DnsWish::Type type) {
  constexpr std::size_t kMostSteps = 8, kMostAddresses = 8;
  for (std::size_t step = 0; step < kMostSteps; ++step) {
    ZoneEntry entry = look_up(labels_in(name), {type, kMostAddresses});
    if (entry.kind == Kind::foreign) return {.foreign_name = std::move(name)};
    std::vector<DnsTarget>& targets = entry.picked.targets;
    if (targets.empty() || !targets.front().address.empty()) return {std::move(targets)};
    name = std::move(targets.front().name);
  }
  return {};
}

std::string name_of(const DnsTarget& target, std::string_view domain) {
  if (target.address.empty()) return target.name + ".";
  std::string digits;
  for (const char byte : target.address) digits += fmt::format("{:02x}", static_cast<unsigned char>(byte));
  return fmt::format("{}.addr.{}.", digits, domain);
}

}  // namespace sluice::broker
