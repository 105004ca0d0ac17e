#include "client/agent/xds/destination.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocol/platform/route_choice.h"
#include "protocol/transport/web/ip_address.h"

namespace sluice::agent::xds {
namespace {

const Endpoint* endpoint_in_use(const Instance& instance, bool tls) {
  return instance.state == InstanceState::up ? sluice_discovery::called_endpoint(instance, tls) : nullptr;
}

std::optional<web::IpAddress> numeric_host(const std::string& host) { return web::IpAddress::of_peer(host); }

std::vector<web::IpAddress> addresses_of(const std::string& host, const HostAddresses& hosts) {
  if (const auto address = numeric_host(host)) return {*address};
  std::vector<web::IpAddress> all;
  if (const auto found = hosts.find(host); found != hosts.end())
    for (const std::string& text : found->second)
      if (const auto address = web::IpAddress::parse(text)) all.push_back(*address);
  std::ranges::sort(all, {}, [](const web::IpAddress& one) { return std::pair(!one.is_v4(), one); });
  return all;
}

/// Empty: the addresses may be called.
std::string_view flaw_of(const std::vector<web::IpAddress>& addresses, int port, const std::vector<Upstream>& own) {
  const auto is_local = [](const web::IpAddress& one) { return one.is_loopback() || one.text() == "0.0.0.0"; };
  if (addresses.empty()) return "has no address in the name service";
  if (!std::ranges::all_of(addresses, web::may_be_instance)) return "is link-local, or serves a cloud's metadata";
  if (std::ranges::count(own, port, &Upstream::port) > 0 && std::ranges::any_of(addresses, is_local))
    return "is this machine, and its port belongs to an --upstream";
  return {};
}

/// gRPC refuses all endpoints if one comes twice, and it refuses a part without a weight.
std::vector<Part> usable(std::vector<Part> parts) {
  std::erase_if(parts, [](const Part& part) { return part.weight == 0; });
  std::set<std::pair<std::string, std::uint16_t>> seen;
  for (Part& part : parts) {
    for (Member& member : part.members)
      std::erase_if(member.addresses, [&](const std::string& one) { return !seen.emplace(one, member.port).second; });
    std::erase_if(part.members, [](const Member& member) { return member.addresses.empty(); });
  }
  std::erase_if(parts, [](const Part& part) { return part.members.empty(); });
  return parts;
}

}  // namespace

std::size_t count_members(const std::vector<Part>& parts) {
  std::size_t count = 0;
  for (const Part& part : parts) count += part.members.size();
  return count;
}

std::set<std::string> host_names_of(const ServiceSnapshot& service) {
  std::set<std::string> names;
  for (const bool tls : {true, service.tls()})
    for (const Instance& instance : service.instances)
      if (const Endpoint* at = endpoint_in_use(instance, tls); at != nullptr && !numeric_host(at->host))
        names.insert(at->host);
  return names;
}

Parts parts_of(const ServiceSnapshot& service, bool tls, const HostAddresses& hosts, const std::vector<Upstream>& own) {
  Split split;
  Parts found;
  for (const RoutePart& part : service.split) {
    found.parts.push_back({split.size(), part.weight});
    split.push_back({part.versions, part.weight});
  }
  std::map<std::size_t, std::vector<Member>> by_rank;
  for (const Instance& instance : service.instances) {
    const Endpoint* const at = endpoint_in_use(instance, tls);
    if (at == nullptr || (!numeric_host(at->host) && !hosts.contains(at->host))) continue;
    const std::vector<web::IpAddress> addresses = addresses_of(at->host, hosts);
    if (const std::string_view flaw = flaw_of(addresses, at->port, own); !flaw.empty()) {
      if (found.left_out.empty())
        found.left_out = fmt::format("the instance {} of {} gets no calls: its host {} {}", instance.id,
                                     instance.service, at->host, flaw);
      continue;
    }
    Member member{{}, static_cast<std::uint16_t>(at->port), std::max(instance.weight, 1U)};
    for (const web::IpAddress& address : addresses) member.addresses.push_back(address.text());
    if (const auto part = part_of(split, instance.version)) found.parts[*part].members.push_back(member);
    by_rank[rank_of(split, instance.version)].push_back(std::move(member));
  }
  found.parts = usable(std::move(found.parts));
  if (found.parts.empty() && !by_rank.empty())
    found.parts = usable({Part{.index = split.size(), .members = std::move(by_rank.begin()->second)}});
  return found;
}

}  // namespace sluice::agent::xds
