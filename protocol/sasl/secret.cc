#include "protocol/sasl/secret.h"

#include <algorithm>

#include "protocol/sasl/base64url.h"
#include "protocol/sasl/crypto.h"

namespace sluice::sasl {

std::string make_secret(Random& random) { return std::string(kSecretPrefix) + to_base64url(random_bytes(random, 32)); }

bool looks_like_token(std::string_view text) {
  if (std::ranges::count(text, '.') != 2) return false;
  const auto header = from_base64url(text.substr(0, text.find('.')));
  return header && header->starts_with('{') && header->find("\"alg\"") != std::string::npos;
}

}  // namespace sluice::sasl
