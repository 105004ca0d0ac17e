#include "client/cli/gateway/webhook_queue.h"

#include <fmt/format.h>

#include <algorithm>

namespace sluice::cli {
namespace {

Result<void> create_webhook_queue(const GatewaySet& set, const std::string& name, const std::string& topic) {
  const auto made = set.admin().create_queue(webhook_queue_spec(set.names, name, topic), set.timeout).get();
  return made ? Result<void>() : made.error();
}

}  // namespace

QueueSpec webhook_queue_spec(const gateway::Names& names, const std::string& name, const std::string& topic) {
  // With `keep` or `per_key`, a receiver that is down could fill the disk.
  return {
      names.queue_of(name),
      {topic},
      {{"from", "end"}, {"backoff", "5s,5m,30m,2h,5h,10h"}, {"attempts", "8"}, {"keep", "false"}, {"per_key", "off"}}};
}

Result<void> begin_webhook_queue(const GatewaySet& set, const std::string& name, const std::string& topic) {
  if (auto made = create_webhook_queue(set, name, topic); made || made.error().code != ErrorCode::queue_exists)
    return made;
  if (const auto is_free = set.write({.key = set.names.webhook_keys() + name}, "{}", {.validate_only = true}); !is_free)
    return is_free.error();
  if (auto deleted = delete_webhook_queue(set, name); !deleted) return deleted;
  return create_webhook_queue(set, name, topic);
}

Result<bool> repair_webhook_queue(const GatewaySet& set, const std::string& name, const std::string& topic) {
  const std::string queue = set.names.queue_of(name);
  const auto told = set.admin().describe_queue(queue, set.timeout).get();
  if (!told && told.error().code != ErrorCode::unknown_queue) return told.error();
  if (told && std::ranges::count(told->queue.topics, topic) != 0) return false;
  const auto repaired = told ? set.admin().alter_queue(queue, {.add_topics = {topic}}, set.timeout).get()
                             : create_webhook_queue(set, name, topic);
  if (!repaired) return repaired.error();
  return true;
}

Result<void> delete_webhook_queue(const GatewaySet& set, const std::string& name) {
  if (!gateway::check_item_name("webhook", name)) return {};
  const auto deleted = set.admin().delete_queue(set.names.queue_of(name), set.timeout).get();
  return deleted || deleted.error().code == ErrorCode::unknown_queue ? Result<void>() : deleted;
}

Result<WebhookQueues> read_webhook_queues(const GatewaySet& set, const StoredWebhooks& webhooks) {
  WebhookQueues all;
  const auto queues = set.admin().list_queues({}, set.timeout).get();
  if (!queues) return webhooks.empty() ? Result<WebhookQueues>(all) : queues.error();
  const std::string prefix = set.names.queue_of("");
  for (const QueueInfo& queue : *queues)
    if (queue.name.starts_with(prefix)) all[queue.name.substr(prefix.size())] = queue;
  for (const auto& [name, webhook] : webhooks) {
    if (!webhook.value || all.contains(name)) continue;
    const auto told = set.admin().describe_queue(prefix + name, set.timeout).get();
    if (!told && told.error().code != ErrorCode::unknown_queue) break;
    all[name] = told ? std::optional(told->queue) : std::nullopt;
  }
  return all;
}

bool is_webhook_queue(std::string_view queue) {
  const gateway::Names names{std::string(queue.substr(0, queue.find('.')))};
  return gateway::check_set_name(names.set) && queue.starts_with(names.queue_of(""));
}

void restore_webhook_queues(const Session& session, const Client& client, const std::vector<ConfigWrite>& keys,
                            const std::set<std::string>& saved) {
  bool has_webhooks = false;
  for (const ConfigWrite& row : keys) {
    const GatewaySet set{session, client, {row.key.substr(0, row.key.find('/'))}};
    if (!row.key.starts_with(set.names.webhook_keys()) || !gateway::check_set_name(set.names.set)) continue;
    has_webhooks = true;
    const std::string name = row.key.substr(set.names.webhook_keys().size());
    const auto webhook =
        gateway::check_item_name("webhook", name).and_then([&] { return gateway::decode_webhook(*row.value); });
    if (const std::string queue = set.names.queue_of(name); webhook && saved.contains(queue))
      if (const auto told = set.admin().describe_queue(queue, set.timeout).get();
          told && told->queue.topics == std::vector{webhook->topic})
        continue;
    const auto made = webhook ? begin_webhook_queue(set, name, webhook->topic)
                              : Error{ErrorCode::invalid_argument, webhook.error().message};
    if (made)
      session.note(fmt::format("the webhook '{}' posts only records that come from now on", visible(name)));
    else
      session.note(fmt::format("warning: the webhook '{}' has no queue: {}. {} tries again", visible(name),
                               visible(made.error().message), set.command("webhook set", name)));
  }
  if (has_webhooks)
    session.note(
        "a new installation gives the webhooks new secrets, which "
        "`sluice gateway webhook secret WEBHOOK` prints");
}

}  // namespace sluice::cli
