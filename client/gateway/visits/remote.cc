#include "client/gateway/visits/remote.h"

#include <vector>

#include "protocol/base/words.h"

namespace sluice::gateway {

Remote Remote::of(const web::Peer& peer, const web::Fields& request, std::span<const web::IpRange> trusted) {
  if (!peer.trusted)
    return {peer.address, peer.address_text, peer.encrypted, peer.encrypted || peer.address.is_loopback()};
  std::vector<std::string_view> hops;
  std::optional<bool> https;
  for (auto [name, list] : request) {
    while (same_word(name, "x-forwarded-for") && !list.empty()) hops.push_back(web::take_item(list));
    while (same_word(name, "x-forwarded-proto") && !list.empty()) {
      const std::string_view scheme = web::take_item(list);
      https = https.value_or(true) && (same_word(scheme, "https") || same_word(scheme, "wss"));
    }
  }
  web::IpAddress address = peer.address;
  for (; !hops.empty() && web::is_within(address, trusted); hops.pop_back()) {
    const auto hop = web::IpAddress::of_peer(hops.back());
    if (!hop) break;
    address = *hop;
  }
  const bool is_encrypted = https.value_or(peer.encrypted);
  return {address, address.text(), is_encrypted, is_encrypted || (address.is_loopback() && peer.address.is_loopback())};
}

}  // namespace sluice::gateway
