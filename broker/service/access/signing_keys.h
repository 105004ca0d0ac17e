// The life of the keys that sign tokens, as rows `key/KID` and `secret/key/KID` of `_auth`:
//
//   published        signs from                 signs until          removed
//       |--- 1 day ----|--------- 30 days ----------|------ 1 day -------|
//
// Verifiers may cache `jwks.json` for a while, so a key is published early. It stays until its last token has expired.
// Only if no key can sign, a new one signs at once: at the first need, after a long stop, or if `auth.key` was
// replaced.
// The last case also removes the earlier keys, which may have been stolen together with that file.
// Pure. Owner: Tokens.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/access/credentials.h"
#include "broker/core/commands.h"
#include "protocol/base/clock.h"
#include "protocol/sasl/signing_key.h"

namespace sluice::broker {

inline constexpr Millis kKeySigningTime = std::chrono::days(30);
/// The controller asks for changes this often.
inline constexpr Millis kKeyCheckInterval = std::chrono::hours(1);
/// A clock that jumps back again and again would otherwise leave any number of keys.
inline constexpr std::size_t kMostSigningKeys = 8;

struct Signer {
  std::string id;
  std::string private_key;
};
/// The key that signs at this time. `auth_key` is the content of the node's `auth.key`.
std::optional<Signer> current_signer(const AuthView& view, std::string_view auth_key, WallTime now);

/// The rows to write so that a key signs now, the next one is published in time, and old ones are gone.
std::vector<TableWrite> signing_key_changes(const AuthView& view, std::string_view auth_key, WallTime now,
                                            Random& random);

}  // namespace sluice::broker
