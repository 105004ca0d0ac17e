// The problems of a set that both `sluice gateway status` and the alerts find. Pure. Owner: client/gateway.
#pragma once

#include "client/gateway/definitions/figures.h"
#include "protocol/gateway/names.h"

namespace sluice::gateway {

inline constexpr std::int64_t kSilentAfterMs = 4 * kFiguresEveryMs;

inline Problem silent_gateway(const std::string& id) {
  return {"gateway_silent", "the gateway " + quote(id) + " has fallen silent",
          "Check its process, its log, its clock and its way to the broker", false};
}

inline Problem paused_webhook(const Names& names, const std::string& webhook) {
  const std::string queue = names.queue_of(webhook);
  return {"webhook_paused", "the webhook " + quote(webhook) + " is paused, by an operator or by a 410 of its receiver",
          "`sluice queue resume " + queue + "` ends the pause", false, queue};
}

inline Problem queue_without_webhook(const Names& names, const std::string& webhook) {
  const std::string queue = names.queue_of(webhook);
  return {"queue_without_webhook", "the queue '" + queue + "' has no webhook",
          "`sluice gateway webhook remove " + webhook + names.flag() + "` deletes it", false, queue};
}

}  // namespace sluice::gateway
