// The secrets with which gateways sign a webhook. No table holds them. Pure.
//
//   secret = HMAC-SHA-256(auth.key, "webhook" LF KEY LF SALT)
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/error.h"

namespace sluice::broker {

/// `key` and `value` are a row of `_config`. Returns the bytes for its member `salt`, and then for `previous_salt` if it
/// has one. Errors: invalid_argument.
base::Result<std::vector<std::string>> derive_webhook_secrets(std::string_view auth_key, std::string_view key,
                                                              std::string_view value);

}  // namespace sluice::broker
