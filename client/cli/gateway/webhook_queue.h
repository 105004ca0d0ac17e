// The queue of a webhook. Only the command line creates and deletes it.
//
// Invariants: the queue comes before the webhook's key, and goes after it. A queue without a key is left over, and a new
// webhook never gets its jobs. A queue begins at its topic's end. Owner: `sluice gateway`.
#pragma once

#include <sluice/queues.h>

#include <set>

#include "client/cli/gateway/gateway_set.h"

namespace sluice::cli {

QueueSpec webhook_queue_spec(const gateway::Names& names, const std::string& name, const std::string& topic);
/// Creates the queue of a webhook that has no key yet. Errors: conflict (it has got a key meanwhile), and the broker's.
Result<void> begin_webhook_queue(const GatewaySet& set, const std::string& name, const std::string& topic);
/// Gives a stored webhook a queue that has its topic. Returns whether it had none.
Result<bool> repair_webhook_queue(const GatewaySet& set, const std::string& name, const std::string& topic);
/// A missing queue is no error.
Result<void> delete_webhook_queue(const GatewaySet& set, const std::string& name);

/// By the names of their webhooks. nullopt: the queue is missing. A queue that this client may not see has no entry.
using WebhookQueues = std::map<std::string, std::optional<QueueInfo>>;
/// The result also has the queues that are left over.
Result<WebhookQueues> read_webhook_queues(const GatewaySet& set, const StoredWebhooks& webhooks);

bool is_webhook_queue(std::string_view queue);
/// Creates the queues for the webhooks among the keys that a restore is about to write. It notes failures.
/// A queue among the `saved` ones keeps its restored jobs.
void restore_webhook_queues(const Session& session, const Client& client, const std::vector<ConfigWrite>& keys,
                            const std::set<std::string>& saved);

}  // namespace sluice::cli
