// Sluice's own secrets, and how to tell one from a token. Owner: protocol/sasl. Pure.
#pragma once

#include <string>
#include <string_view>

#include "protocol/base/random.h"

namespace sluice::sasl {

/// Secret scanners find secrets by this prefix.
inline constexpr std::string_view kSecretPrefix = "slu_";
/// A secret that was made elsewhere has at least this size. Only a password for Kafka's clients can be shorter.
inline constexpr std::size_t kLeastSecretBytes = 32;
/// A gateway reads an administrator's secret as an empty row with this comment, and a password as one without.
inline constexpr std::string_view kWithheldHash = "withheld";

/// Returns the prefix and 32 random bytes in base64url: 47 characters that need no escaping anywhere.
std::string make_secret(Random& random);

/// Whether `text` has the form of a signed JWT: three parts, of which the first is a JSON object that mentions "alg".
/// Dots alone do not make a token, because a secret that was generated elsewhere may contain them.
bool looks_like_token(std::string_view text);

}  // namespace sluice::sasl
