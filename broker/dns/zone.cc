#include "broker/dns/zone.h"

#include <arpa/inet.h>
#include <fmt/core.h>

#include <array>
#include <charconv>

#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

using Kind = ZoneEntry::Kind;

std::string address_bytes(const std::string& host) {
  std::array<char, 16> bytes{};
  if (::inet_pton(AF_INET, host == "localhost" ? "127.0.0.1" : host.c_str(), bytes.data()) == 1)
    return {bytes.data(), 4};
  return ::inet_pton(AF_INET6, host.c_str(), bytes.data()) == 1 ? std::string(bytes.data(), bytes.size()) : "";
}

/// Resolvers that ask only this node could not look a host's name up. So they get the address that has registered.
DnsTarget target_of(const Instance& instance) {
  const InstanceEndpoint* const endpoint = instance.endpoint();
  const std::string& host = endpoint != nullptr ? endpoint->host : instance.node;
  std::string address = host == "localhost" ? "" : address_bytes(host);
  if (address.empty()) address = address_bytes(instance.node);
  return {std::move(address), instance.node, static_cast<std::uint16_t>(endpoint != nullptr ? endpoint->port : 0),
          static_cast<std::uint16_t>(instance.warns() ? instance.warning_weight : instance.weight)};
}

void find_address(const std::vector<std::string>& labels, ZoneEntry& entry) {
  if (labels.size() != 1 || (labels[0].size() != 8 && labels[0].size() != 32)) return;
  std::string address;
  for (std::size_t at = 0; at < labels[0].size(); at += 2) {
    const char* const digits = labels[0].data() + at;
    unsigned char byte = 0;
    if (std::from_chars(digits, digits + 2, byte, 16).ptr != digits + 2) return;
    address += static_cast<char>(byte);
  }
  entry.kind = Kind::address;
  entry.targets = {{address, {}}};
}

void find_service(const RegistryView& registry, std::vector<std::string> labels, ZoneEntry& entry) {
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
  if (registry.service(service) == nullptr) return;
  entry.kind = Kind::service;
  registry.for_each(instance_keys(service), [&](const Row&, const Instance& instance) {
    if (instance.state() == InstanceState::up && (tag.empty() || instance.has_tag(tag)))
      entry.targets.push_back(target_of(instance));
  });
}

}  // namespace

ZoneEntry look_up(const RegistryView& registry, std::string_view environment, std::vector<std::string> labels) {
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
  if (!takes(environment) && has_dc && !labels.empty()) return entry;
  const bool is_service = takes("service"), is_address = !is_service && takes("addr");
  if (labels.empty())
    entry.kind = Kind::service;
  else if (is_service)
    find_service(registry, std::move(labels), entry);
  else if (is_address)
    find_address(labels, entry);
  return entry;
}

std::string name_of(const DnsTarget& target, std::string_view domain) {
  if (target.address.empty()) return target.name + ".";
  std::string digits;
  for (const char byte : target.address) digits += fmt::format("{:02x}", static_cast<unsigned char>(byte));
  return fmt::format("{}.addr.{}.", digits, domain);
}

}  // namespace sluice::broker
