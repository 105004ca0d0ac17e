#include "broker/dns/zone.h"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>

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

bool is_rfc2782_name(const std::vector<std::string>& labels) {
  return labels.size() <= 2 && std::ranges::all_of(labels, [](const std::string& one) { return one.starts_with('_'); });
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
  // Beyond this size, most of the lists belong to instances that are gone.
  if (kept_size_ > 2 * (registry_.instance_count() + registry_.services().size())) {
    kept_.clear();
    kept_size_ = 0;
  }
  ServiceTargets& targets = kept_.emplace(service, Kept{revision, {registry_, service}}).first->second.targets;
  kept_size_ += 1 + targets.size();
  return targets;
}

void Zone::find_service(std::vector<std::string> labels, DnsWish wish, ZoneEntry& entry) {
  std::string service = std::move(labels.back()), tag;
  labels.pop_back();
  if (labels.size() == 1 && labels[0].starts_with('_') && service.starts_with('_')) {
    if (service != "_tcp") tag = service.substr(1);
    service = labels[0].substr(1);
  } else {
    for (const std::string& label : labels) tag += (tag.empty() ? "" : ".") + label;
  }
  // Resolvers that ask for one label after another give up at a missing `_tcp.service`.
  if (labels.empty() && service.starts_with('_')) entry.kind = Kind::service;
  const ServiceSummary* const summary = registry_.service(service);
  if (summary == nullptr) return;
  entry.kind = Kind::service;
  entry.picked = targets_of(service, summary->revision).pick(tag, wish, random_);
}

ZoneEntry Zone::look_up(std::vector<std::string> labels, DnsWish wish) {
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
