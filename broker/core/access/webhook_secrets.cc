#include "broker/core/access/webhook_secrets.h"

#include <fmt/format.h>

#include "broker/core/access/row_fields.h"
#include "protocol/sasl/crypto.h"

namespace sluice::broker {

base::Result<std::vector<std::string>> derive_webhook_secrets(std::string_view auth_key, std::string_view key,
                                                              std::string_view value) {
  constexpr std::size_t kMostWebhookBytes = 64U << 10;
  if (key.find("/webhook/") == std::string_view::npos)
    return fail(Errc::invalid_argument, "the key of a webhook is GATEWAY/webhook/NAME");
  AuthFields fields(value, kMostWebhookBytes);
  std::vector<std::string> secrets;
  for (const char* const name : {"salt", "previous_salt"}) {
    if (const std::string salt = fields.text(fields.row, name); !salt.empty())
      secrets.push_back(sasl::hmac(sasl::Hash::sha256, auth_key, fmt::format("webhook\n{}\n{}", key, salt)));
    fields.require(!secrets.empty(), name);
  }
  return fields.result(std::move(secrets), "a webhook");
}

}  // namespace sluice::broker
