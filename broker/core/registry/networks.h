// IP addresses, and ranges of them. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sluice::broker {

/// Returns the 4 or 16 bytes of an address, or nothing for a name. `::ffff:10.0.0.7` has 4.
std::string address_bytes(std::string_view host);
bool is_loopback(std::string_view address);

class Networks {
 public:
  static constexpr std::size_t kMost = 256;

  /// Reads a list such as `10.0.0.0/8, fd00::/8, 192.168.1.7`. nullopt: it has another form, or is too long.
  static std::optional<Networks> parse(std::string_view text);
  /// A wide range such as 0.0.0.0/0 leaves out loopback and link-local addresses. Servers there trust their callers.
  bool contain(std::string_view address) const;

 private:
  struct Range {
    std::string bytes;
    std::size_t bits = 0;
    bool has(std::string_view address) const;
  };
  std::vector<Range> ranges_;
};

}  // namespace sluice::broker
