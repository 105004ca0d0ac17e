// A credential as a caller shows it, and the identity that it proves. Plain values. Owner: client/gateway/logins.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "broker/core/access/credentials.h"

namespace sluice::gateway {

struct Credential {
  enum class Form : std::uint8_t {
    bearer,        ///< a secret or a token
    basic,         ///< `USER:SECRET` in base64
    certificates,  ///< each behind its size, in four bytes
  };
  Form form{};
  std::string_view text;
};

/// A local user has no issuer, no subject and no claims. A secret that never expires has the largest `expires_ms`.
struct Caller : broker::OutsideIdentity {
  std::uint64_t id = 0;  ///< id_of(principal)
  Credential::Form form{};
  std::string credential = {};
  bool is_private = false;               ///< no target may get the credential
  mutable std::uint64_t checked_at = 0;  ///< belongs to Logins

  /// Whether `User:NAME`, `User:ISSUER:SUBJECT`, `Role:NAME` or `Issuer:NAME` includes this caller.
  bool is_named_by(std::string_view name) const;
};

/// Null stands for an anonymous caller.
using CallerPtr = std::shared_ptr<const Caller>;

/// A number for a name. It is the same at all gateways, and nobody can find a second name for a given number.
std::uint64_t id_of(std::string_view name);

}  // namespace sluice::gateway
