#include "client/gateway/base/json_text.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocol/base/utf8.h"

namespace sluice::gateway {

void append_json_text(std::string& into, std::string_view text) {
  const auto is_plain = [](unsigned char c) { return c >= ' ' && c < 0x7f && c != '"' && c != '\\'; };
  into += '"';
  while (!text.empty()) {
    auto size = static_cast<std::size_t>(std::ranges::find_if_not(text, is_plain) - text.begin());
    if (size == 0 && utf8_sequence(text) > 1) size = utf8_sequence(text);
    if (size > 0)
      into += text.substr(0, size);
    else if (text[0] == '"' || text[0] == '\\')
      into.append("\\").push_back(text[0]);
    else
      into += fmt::format("\\u{:04x}", static_cast<unsigned char>(text[0]));
    text.remove_prefix(std::max<std::size_t>(size, 1));
  }
  into += '"';
}

}  // namespace sluice::gateway
