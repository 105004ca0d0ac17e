// Base64 as RFC 4648 defines it, with padding. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace sluice {

std::string to_base64(std::string_view bytes);
/// Returns nothing if the text is not base64.
std::optional<std::string> from_base64(std::string_view text);

}  // namespace sluice
