#include "protocol/base/base64.h"

#include <cstdint>

namespace sluice {
namespace {
constexpr std::string_view kBase64Digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
}

std::string to_base64(std::string_view bytes) {
  std::string text;
  text.reserve((bytes.size() + 2) / 3 * 4);
  const auto at = [&](std::size_t index) {
    return index < bytes.size() ? static_cast<std::uint32_t>(static_cast<unsigned char>(bytes[index])) : 0U;
  };
  for (std::size_t index = 0; index < bytes.size(); index += 3) {
    const std::uint32_t three = at(index) << 16 | at(index + 1) << 8 | at(index + 2);
    for (std::size_t digit = 0; digit < 4; ++digit)
      text += index + digit <= bytes.size() ? kBase64Digits[(three >> (18 - 6 * digit)) & 63] : '=';
  }
  return text;
}

std::optional<std::string> from_base64(std::string_view text) {
  if (text.size() % 4 != 0) return std::nullopt;
  std::size_t padding = 0;
  while (padding < 2 && padding < text.size() && text[text.size() - 1 - padding] == '=') ++padding;
  std::string bytes;
  bytes.reserve(text.size() / 4 * 3);
  std::uint32_t held = 0;
  for (std::size_t index = 0; index < text.size(); ++index) {
    const std::size_t digit = index >= text.size() - padding ? 0 : kBase64Digits.find(text[index]);
    if (digit == std::string_view::npos) return std::nullopt;
    held = held << 6 | static_cast<std::uint32_t>(digit);
    if (index % 4 != 3) continue;
    for (int shift = 16; shift >= 0; shift -= 8) bytes += static_cast<char>(held >> shift & 0xff);
    held = 0;
  }
  bytes.resize(bytes.size() - padding);
  return bytes;
}

}  // namespace sluice
