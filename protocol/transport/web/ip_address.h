// Addresses of IPv4 and IPv6, and their ranges. An IPv4 address equals its mapped form `::ffff:a.b.c.d`.
// Pure. Owner: protocol/transport/web.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace sluice::web {

struct IpAddress {
  std::array<std::uint8_t, 16> bytes = {};

  /// Takes `10.0.0.1` and `::1`, also with a zone.
  static std::optional<IpAddress> parse(std::string_view text);
  /// Also takes `10.0.0.1:80`, `[::1]` and `[::1]:80`.
  static std::optional<IpAddress> of_peer(std::string_view text);

  bool is_v4() const;
  bool is_loopback() const;
  /// The IPv4 address in the four bytes from `offset`.
  IpAddress embedded_v4(std::size_t offset) const;
  /// The part that counts as one client: a whole IPv4 address, or the first 64 bits of another.
  IpAddress site() const;
  std::string text() const;
  friend auto operator<=>(const IpAddress&, const IpAddress&) = default;
};

struct IpRange {
  IpAddress first = {};
  unsigned bits = 128;  ///< of the 16 bytes

  /// Takes `10.0.0.0/8`, `fd00::/8`, or one address.
  static std::optional<IpRange> parse(std::string_view text);
  /// A range of IPv6 contains no address of IPv4.
  bool contains(const IpAddress& address) const;
};

bool is_within(const IpAddress& address, std::span<const IpRange> ranges);
/// Any holder of `serve` chooses the addresses of instances. So none may be link-local, or a cloud's service for metadata.
bool may_be_instance(const IpAddress& address);

}  // namespace sluice::web
