#include "client/gateway/webhooks/address_guard.h"

#include <fmt/format.h>

#include <algorithm>

namespace sluice::gateway {
namespace {

constexpr std::string_view kNotPublic[] = {
    "0.0.0.0/8",        // Linux takes 0.0.0.0 for the machine itself
    "10.0.0.0/8",       // private
    "100.64.0.0/10",    // carriers' NAT, and some clouds' services
    "127.0.0.0/8",      // loopback
    "168.63.129.16",    // Azure's agent on each host
    "169.254.0.0/16",   // link-local
    "172.16.0.0/12",    // private
    "192.0.0.0/24",     // protocols; its anycast addresses lead to the nearest router
    "192.0.2.0/24",     // documentation
    "192.88.99.0/24",   // relays of 6to4
    "192.168.0.0/16",   // private
    "198.18.0.0/15",    // benchmarks
    "198.51.100.0/24",  // documentation
    "203.0.113.0/24",   // documentation
    "224.0.0.0/3",      // multicast, reserved and broadcast
    "2001::/23",        // protocols, among them Teredo
    "2001:db8::/32",    // documentation
    "2002::/16",        // 6to4
    "3fff::/20",        // documentation
};

bool lies_in(const web::IpAddress& address, std::string_view range) {
  return web::IpRange::parse(range).value().contains(address);
}

bool is_public(const web::IpAddress& address) {
  return (address.is_v4() || lies_in(address, "2000::/3")) &&
         std::ranges::none_of(kNotPublic, [&](std::string_view range) { return lies_in(address, range); });
}

}  // namespace

base::Result<void> check_receiver(const web::IpAddress& address, bool https, std::span<const web::IpRange> allowed,
                                  const IsOurs& is_ours) {
  if (web::is_within(address, allowed)) return {};
  const auto refuse = [&](std::string_view why) {
    return fail(Errc::unauthorized, fmt::format("--webhook-allow does not list {}, {}", address.text(), why));
  };
  // A network without IPv4 reaches most receivers through NAT64.
  const web::IpAddress reached = lies_in(address, "64:ff9b::/96") ? address.embedded_v4(12) : address;
  if (!is_public(reached)) return refuse("which is no public address");
  if (is_ours(reached) || is_ours(address)) return refuse("which belongs to this machine or to a broker");
  if (!https) return refuse("so the URL needs https");
  return {};
}

}  // namespace sluice::gateway
