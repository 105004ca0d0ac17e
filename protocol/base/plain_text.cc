#include "protocol/base/plain_text.h"

#include <fmt/format.h>

#include <utility>

#include "protocol/base/utf8.h"

namespace sluice {

std::string count_text(std::uint64_t count) {
  std::string digits = std::to_string(count);
  for (std::size_t at = digits.size(); at > 3; at -= 3) digits.insert(at - 3, 1, ',');
  return digits;
}

std::string count_of(std::uint64_t count, std::string_view thing) {
  return fmt::format("{} {}{}", count_text(count), thing, count == 1 ? "" : "s");
}

std::string visible(std::string_view bytes) {
  std::string text;
  while (!bytes.empty()) {
    const std::size_t size = utf8_sequence(bytes);
    const auto first = static_cast<unsigned char>(bytes[0]);
    // C0, DEL, and C1 in its two-byte form.
    const bool control = first < 0x20 || first == 0x7f || (size == 2 && first == 0xc2 && (bytes[1] & 0x20) == 0);
    if (size == 0 || control) {
      for (const char byte : bytes.substr(0, size == 0 ? 1 : size))
        text += byte == '\t' ? "\t" : byte == '\n' ? "\\n" : fmt::format("\\x{:02x}", static_cast<unsigned char>(byte));
      bytes.remove_prefix(size == 0 ? 1 : size);
      continue;
    }
    text += bytes.substr(0, size);
    bytes.remove_prefix(size);
  }
  return text;
}

std::string duration_text(std::int64_t ms) {
  constexpr std::pair<std::int64_t, const char*> kUnits[] = {
      {86'400'000, "day"}, {3'600'000, "hour"}, {60'000, "minute"}, {1'000, "second"}};
  for (const auto& [unit, name] : kUnits)
    if (ms >= unit && ms % unit == 0) return count_of(static_cast<std::uint64_t>(ms / unit), name);
  return fmt::format("{} ms", ms);
}

std::string age_text(std::int64_t ms) {
  constexpr std::pair<std::int64_t, char> kUnits[] = {{86'400'000, 'd'}, {3'600'000, 'h'}, {60'000, 'm'}, {1'000, 's'}};
  for (const auto& [unit, letter] : kUnits)
    if (ms >= unit) return fmt::format("{}{}", ms / unit, letter);
  return "now";
}

std::string address_text(const std::string& host, int port) {
  return visible(host.find(':') == std::string::npos ? fmt::format("{}:{}", host, port)
                                                     : fmt::format("[{}]:{}", host, port));
}

}  // namespace sluice
