#include "protocol/sasl/oauthbearer.h"

#include <algorithm>

#include "protocol/base/words.h"
#include "protocol/sasl/gs2_header.h"

namespace sluice::sasl {
namespace {

Result<std::string_view> bearer_token_of(std::string_view value) {
  constexpr std::string_view kScheme = "Bearer ";
  if (!same_word(value.substr(0, kScheme.size()), kScheme))
    return fail(Errc::malformed, "the value of \"auth\" does not begin with \"Bearer \"");
  value.remove_prefix(kScheme.size());
  while (value.starts_with(' ')) value.remove_prefix(1);
  if (value.empty() || !std::ranges::all_of(value, [](char c) { return c > ' ' && c <= '~'; }))
    return fail(Errc::malformed, "the token is empty, or contains a space or a character that is not printable");
  return value;
}

}  // namespace

Result<BearerLogin> parse_oauthbearer(std::string_view message) {
  auto header = parse_gs2_header(message);
  if (!header) return fail(header.error());
  std::string_view pairs = message.substr(header->text.size());
  if (pairs.size() < 2 || !pairs.starts_with('\x01') || !pairs.ends_with("\x01\x01"))
    return fail(Errc::malformed, "an OAUTHBEARER message must have the byte 1 after its header, and twice at its end");
  pairs = pairs.substr(1, pairs.size() - 2);
  BearerLogin login{.authzid = std::move(header->authzid), .token = {}};
  while (!pairs.empty()) {
    const std::string_view pair = pairs.substr(0, pairs.find('\x01'));
    pairs.remove_prefix(pair.size() + 1);
    const std::size_t equals = pair.find('=');
    if (equals == 0 || equals == std::string_view::npos)
      return fail(Errc::malformed, "a field of the OAUTHBEARER message is not KEY=VALUE");
    if (pair.substr(0, equals) != "auth") continue;
    if (!login.token.empty()) return fail(Errc::malformed, "the OAUTHBEARER message has two tokens");
    const auto token = bearer_token_of(pair.substr(equals + 1));
    if (!token) return fail(token.error());
    login.token = *token;
  }
  if (login.token.empty()) return fail(Errc::malformed, "the OAUTHBEARER message has no field \"auth\"");
  return login;
}

}  // namespace sluice::sasl
