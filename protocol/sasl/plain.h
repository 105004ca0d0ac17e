// The only message of SASL PLAIN (RFC 4616):
//
//   [AUTHZID] NUL USER NUL SECRET
//
// Invariant: no error contains a part of the message. Owner: protocol/sasl. Pure.
#pragma once

#include <string_view>

#include "protocol/sasl/crypto.h"

namespace sluice::sasl {

/// Both fields point into the message.
struct PlainLogin {
  std::string_view user;
  std::string_view secret;
};

/// The authzid must be empty or equal the user name, as kafka-python sends it.
Result<PlainLogin> parse_plain(std::string_view message);

}  // namespace sluice::sasl
