#include "protocol/sasl/plain.h"

#include <algorithm>

namespace sluice::sasl {

Result<PlainLogin> parse_plain(std::string_view message) {
  if (std::ranges::count(message, '\0') != 2)
    return fail(Errc::malformed, "a PLAIN message must have three fields with NUL between them");
  const std::size_t first = message.find('\0');
  const std::size_t second = message.rfind('\0');
  const PlainLogin login{.user = message.substr(first + 1, second - first - 1), .secret = message.substr(second + 1)};
  if (login.user.empty()) return fail(Errc::malformed, "the user name is empty");
  if (login.secret.empty()) return fail(Errc::malformed, "the secret is empty");
  if (first != 0 && message.substr(0, first) != login.user)
    return fail(Errc::unsupported, "a client can't act as another user; leave the authzid empty");
  return login;
}

}  // namespace sluice::sasl
