// Base64 with the alphabet for URLs and without padding (RFC 4648, section 5), as secrets and tokens use it.
// Owner: protocol/sasl. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace sluice::sasl {

std::string to_base64url(std::string_view bytes);
/// Returns nothing unless `text` is exactly what to_base64url() makes of some bytes.
std::optional<std::string> from_base64url(std::string_view text);

}  // namespace sluice::sasl
