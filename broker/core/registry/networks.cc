#include "broker/core/registry/networks.h"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <charconv>

namespace sluice::broker {

std::string address_bytes(std::string_view host) {
  const std::string text(host.substr(0, host.find('%')));
  std::array<char, 16> bytes{};
  if (::inet_pton(AF_INET, text.c_str(), bytes.data()) == 1) return {bytes.data(), 4};
  if (::inet_pton(AF_INET6, text.c_str(), bytes.data()) != 1) return {};
  const std::string all(bytes.data(), bytes.size()), mapped = std::string(10, '\0') + "\xff\xff";
  return all.substr(all.starts_with(mapped) ? mapped.size() : 0);
}

bool is_loopback(std::string_view address) {
  return address == "::1" || (address.starts_with("127.") && !address_bytes(address).empty());
}

bool Networks::Range::has(std::string_view address) const {
  const std::size_t whole = bits / 8, rest = bits % 8;
  if (address.size() != bytes.size() || !bytes.starts_with(address.substr(0, whole))) return false;
  return rest == 0 || static_cast<unsigned char>(address[whole] ^ bytes[whole]) >> (8 - rest) == 0;
}

std::optional<Networks> Networks::parse(std::string_view text) {
  Networks networks;
  while (!text.empty()) {
    const std::string_view one = text.substr(0, text.find_first_of(", "));
    text.remove_prefix(std::min(text.size(), one.size() + 1));
    if (one.empty()) continue;
    const std::size_t slash = one.find('/');
    Range range{address_bytes(one.substr(0, slash))};
    range.bits = 8 * range.bytes.size();
    if (slash != std::string_view::npos) {
      const auto [end, error] = std::from_chars(one.data() + slash + 1, one.data() + one.size(), range.bits);
      if (error != std::errc() || end != one.data() + one.size()) return std::nullopt;
    }
    if (range.bytes.empty() || range.bits > 8 * range.bytes.size() || networks.ranges_.size() == kMost)
      return std::nullopt;
    networks.ranges_.push_back(std::move(range));
  }
  return networks;
}

bool Networks::contain(std::string_view address) const {
  static const Networks local = *parse("0.0.0.0/8, 127.0.0.0/8, 169.254.0.0/16, ::/127, fe80::/10");
  const std::string bytes = address_bytes(address);
  std::size_t least_bits = 0;
  for (const Range& range : local.ranges_)
    if (range.has(bytes)) least_bits = range.bits;
  return std::ranges::any_of(ranges_, [&](const Range& range) { return range.bits >= least_bits && range.has(bytes); });
}

}  // namespace sluice::broker
