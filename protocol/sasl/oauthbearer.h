// The client's first message of SASL OAUTHBEARER (RFC 7628, section 3.1). ^A is the byte 1:
//
//   n,[a=AUTHZID], ^A auth=Bearer TOKEN ^A {KEY=VALUE ^A} ^A
//
// Invariant: no error contains a part of the message. Owner: protocol/sasl. Pure.
#pragma once

#include <string>
#include <string_view>

#include "protocol/sasl/crypto.h"

namespace sluice::sasl {

struct BearerLogin {
  std::string authzid;     ///< empty, or a name that the caller must compare with the token's subject
  std::string_view token;  ///< points into the message
};

/// Ignores all keys but `auth`. Kafka's clients send their extensions as such keys.
Result<BearerLogin> parse_oauthbearer(std::string_view message);

}  // namespace sluice::sasl
