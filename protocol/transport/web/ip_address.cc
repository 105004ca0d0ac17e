#include "protocol/transport/web/ip_address.h"

#include <arpa/inet.h>

#include <algorithm>
#include <charconv>
#include <vector>

namespace sluice::web {
namespace {

constexpr std::size_t kV4Offset = 12;
constexpr IpAddress kMapped{{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff}};

}  // namespace

std::optional<IpAddress> IpAddress::parse(std::string_view text) {
  const bool is_v6 = text.find(':') != std::string_view::npos;
  const std::string plain(is_v6 ? text.substr(0, text.find('%')) : text);
  IpAddress address = kMapped;
  if (::inet_pton(is_v6 ? AF_INET6 : AF_INET, plain.c_str(), &address.bytes[is_v6 ? 0 : kV4Offset]) != 1)
    return std::nullopt;
  return address;
}

std::optional<IpAddress> IpAddress::of_peer(std::string_view text) {
  if (text.starts_with('[')) return parse(text.substr(1, text.find(']') - 1));
  return parse(std::ranges::count(text, ':') == 1 ? text.substr(0, text.find(':')) : text);
}

bool IpAddress::is_v4() const { return std::equal(bytes.begin(), bytes.begin() + kV4Offset, kMapped.bytes.begin()); }

bool IpAddress::is_loopback() const {
  return is_v4() ? bytes[kV4Offset] == 127 : *this == IpAddress{{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1}};
}

IpAddress IpAddress::embedded_v4(std::size_t offset) const {
  IpAddress address = kMapped;
  std::copy_n(bytes.begin() + offset, 4, address.bytes.begin() + kV4Offset);
  return address;
}

IpAddress IpAddress::site() const {
  IpAddress address = *this;
  if (!is_v4()) std::fill(address.bytes.begin() + 8, address.bytes.end(), 0);
  return address;
}

std::string IpAddress::text() const {
  std::array<char, INET6_ADDRSTRLEN> written{};
  ::inet_ntop(is_v4() ? AF_INET : AF_INET6, &bytes[is_v4() ? kV4Offset : 0], written.data(), written.size());
  return written.data();
}

std::optional<IpRange> IpRange::parse(std::string_view text) {
  const std::string_view address = text.substr(0, text.find('/'));
  const auto start = IpAddress::parse(address);
  if (!start) return std::nullopt;
  if (address == text) return IpRange{*start};
  const unsigned most = address.find(':') == std::string_view::npos ? 32 : 128;
  unsigned given = 0;
  const auto [end, error] = std::from_chars(address.end() + 1, text.end(), given);
  if (error != std::errc() || end != text.end() || given > most) return std::nullopt;
  return IpRange{*start, 128 - most + given};
}

bool IpRange::contains(const IpAddress& address) const {
  const std::size_t whole = bits / 8;
  return first.is_v4() == address.is_v4() &&
         std::equal(first.bytes.begin(), first.bytes.begin() + whole, address.bytes.begin()) &&
         (bits % 8 == 0 || (first.bytes[whole] ^ address.bytes[whole]) >> (8 - bits % 8) == 0);
}

bool is_within(const IpAddress& address, std::span<const IpRange> ranges) {
  return std::ranges::any_of(ranges, [&](const IpRange& range) { return range.contains(address); });
}

bool may_be_instance(const IpAddress& address) {
  static const auto kRefused = [] {
    std::vector<IpRange> ranges;
    for (const char* text : {"169.254.0.0/16", "fe80::/10", "64:ff9b::169.254.0.0/112", "168.63.129.16",
                             "100.100.100.200", "fd00:ec2::/32", "fd20:ce::254"})
      ranges.push_back(IpRange::parse(text).value());
    return ranges;
  }();
  return !is_within(address, kRefused);
}

}  // namespace sluice::web
