// Webhooks with their queues, as a table and as JSON.
// Invariant: a URL loses its query here, because that may hold a secret. Owner: `sluice gateway`.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "client/cli/gateway/webhook_queue.h"

namespace sluice::cli {

std::string webhooks_table(const Session& session, const StoredWebhooks& webhooks, const WebhookQueues& queues);
nlohmann::ordered_json webhook_json(const GatewaySet& set, const std::string& name, const StoredWebhook& webhook,
                                    const WebhookQueues& queues);

}  // namespace sluice::cli
