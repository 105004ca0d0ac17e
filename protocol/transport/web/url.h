// URLs of http and https (RFC 3986), percent-encoding, and the parameters of a query. Pure. Owner: protocol/transport/web.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "protocol/transport/web/head.h"

namespace sluice::web {

struct Url {
  bool https = false;
  std::string host = {};  ///< in lower case; an IPv6 address has no brackets
  int port = 0;
  std::string target = "/";  ///< the path and the query

  /// The value of the field Host. It lacks the scheme's usual port.
  std::string authority() const;
};

/// Puts brackets around an IPv6 address.
std::string bracketed(const std::string& host);

/// Errors: invalid_argument, also for a URL with a user or a fragment.
Result<Url> parse_url(std::string_view text);

/// Decodes `%2F`. A percent sign without two hexadecimal digits stays as it is.
std::string percent_decoded(std::string_view text);
/// Encodes the bytes that `needs_escape` selects.
std::string percent_encoded(std::string_view text, bool (*needs_escape)(unsigned char));
constexpr bool is_beyond_ascii(unsigned char c) { return c > 0x7f; }

/// The decoded values of all parameters with this name. The value of `?name` is empty.
std::vector<std::string> query_values(std::string_view query, std::string_view name);

}  // namespace sluice::web
