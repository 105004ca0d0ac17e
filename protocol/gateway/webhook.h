// A webhook: the value of the configuration's key NAME/webhook/WEBHOOK. It holds no secret. The broker derives that from a salt.
// Pure. Owner: client/gateway.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "protocol/base/error.h"

namespace sluice::gateway {

struct Webhook {
  std::string topic = {}, url = {};
  std::string key = {};  ///< only the records with this key; empty: all
  std::string salt = {};
  /// After a rotation, gateways also sign with the secret of this salt, until this time.
  std::string previous_salt = {};
  std::int64_t previous_until_ms = 0;
  friend bool operator==(const Webhook&, const Webhook&) = default;
};

/// Errors: invalid_argument, in the words of the flags.
base::Result<void> check_webhook(const Webhook& webhook);
std::string encode_webhook(Webhook webhook);
/// Errors: invalid_argument.
base::Result<Webhook> decode_webhook(std::string_view value);

}  // namespace sluice::gateway
