// `sluice gateway webhook secret` and `rotate`.
#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "client/cli/auth/auth.h"
#include "client/cli/base/errors.h"
#include "client/cli/base/moment.h"
#include "client/cli/base/shared_flags.h"
#include "client/cli/base/values.h"
#include "client/cli/gateway/gateway.h"
#include "protocol/base/base64.h"
#include "protocol/sasl/crypto.h"

namespace sluice::cli {
namespace {

struct WebhookRotation : GatewayOptions {
  std::string keep = "24h";
  std::int64_t keep_ms = 0;

  Result<void> read_keep() {
    const auto ms = keep == "0" ? Result<std::int64_t>(0) : parse_duration(keep);
    if (!ms || std::chrono::milliseconds(*ms) > std::chrono::days(366))
      return invalid_argument("--keep is 0, or a duration of up to 366 days");
    keep_ms = *ms;
    return {};
  }
};

int rotate_webhook(const GatewaySet& set, const WebhookRotation& given) {
  const auto old = webhook_to_change(set, given.name);
  if (!old) return kFailed;
  const auto status = set.admin().auth_status(false, set.timeout).get();
  if (!status) return set.session.complain("cannot read the broker's time", status.error());
  gateway::Webhook webhook = *old->value;
  const bool keeps = given.keep_ms != 0;
  if (keeps && webhook.previous_until_ms > status->broker_time_ms &&
      !set.session.may_destroy(
          given.yes,
          fmt::format("Gateways still sign with the secret that '{}' had before its last rotation. End that now?",
                      given.name)))
    return kFailed;
  webhook.previous_salt = keeps ? webhook.salt : "";
  webhook.previous_until_ms = keeps ? status->broker_time_ms + given.keep_ms : 0;
  webhook.salt = new_webhook_salt();
  if (const auto written = set.write(old->entry, gateway::encode_webhook(webhook), {given.comment}); !written)
    return complain_of_config(set.session, "cannot rotate the secret", written.error());
  set.session.note(keeps ? "gateways also sign with the old secret for " + given.keep
                         : "gateways sign only with the new secret");
  return print_webhook_secret(set, given);
}

}  // namespace

std::string new_webhook_salt() {
  sasl::SecureRandom random;
  return fmt::format("{:016x}{:016x}", random.next(), random.next());
}

int print_webhook_secret(const GatewaySet& set, const GatewayOptions& given) {
  const auto secrets = set.admin().webhook_secrets(set.names.webhook_keys() + given.name, set.timeout).get();
  if (secrets ? secrets->empty() : secrets.error().code == ErrorCode::not_found)
    return complain_of_missing(set, "webhook", given.name);
  if (!secrets)
    return complain_of_config(set.session, set.command("webhook secret", given.name) + " has failed", secrets.error());
  const std::string secret = "whsec_" + to_base64(secrets->front());
  return set.session.print(given.wants_json() ? config_json({{"webhook", given.name}, {"secret", secret}})
                                              : secret + "\n");
}

Command webhook_secret_verb(Session& session) {
  auto given = std::make_shared<GatewayOptions>();
  Command verb{
      .name = "secret",
      .summary = "print a webhook's secret again",
      .details = {"The receiver gives it to a library of Standard Webhooks, which checks the signature of each post."},
      .arguments = {webhook_argument(given->name)},
      .examples = {{"sluice gateway webhook secret acme", "prints whsec_..."}}};
  return gateway_verb(session, *given, std::move(verb),
                      [given](const GatewaySet& set) { return print_webhook_secret(set, *given); });
}

Command webhook_rotate_verb(Session& session) {
  auto given = std::make_shared<WebhookRotation>();
  Command verb{
      .name = "rotate",
      .summary = "give a webhook a new secret, and sign with both for a while",
      .arguments = {webhook_argument(given->name)},
      .flags = {{"--keep", "DURATION", "also sign with the old secret for so long; 0 ends it at once [24h]",
                 &given->keep},
                comment_flag(given->comment),
                auth_yes_flag(given->yes)},
      .examples = {{"sluice gateway webhook rotate acme --keep 7d", "the receiver has a week to take the new secret"}}};
  return gateway_verb(
      session, *given, std::move(verb), [given](const GatewaySet& set) { return rotate_webhook(set, *given); },
      [given] { return given->read_keep(); });
}

}  // namespace sluice::cli
