// `sluice gateway webhook create`, `set` and `delete`.
#include <fmt/format.h>

#include "client/cli/auth/auth.h"
#include "client/cli/base/errors.h"
#include "client/cli/base/shared_flags.h"
#include "client/cli/base/values.h"
#include "client/cli/gateway/gateway.h"
#include "client/cli/gateway/target_checks.h"
#include "client/cli/gateway/webhook_queue.h"
#include "client/cli/queues/queue.h"

namespace sluice::cli {
namespace {

struct WebhookOptions : GatewayOptions {
  std::optional<std::string> topic, url, key, unset;

  std::vector<Flag> flags() {
    return {{"--topic", "TOPIC", "post the new records of this topic", &topic, {}, Completes::topics},
            {"--url", "URL", "the receiver, with https and a public address", &url},
            {"--key", "TEXT", "post only the records with this key", &key},
            comment_flag(comment)};
  }

  Result<gateway::Webhook> applied_to(gateway::Webhook webhook) const {
    if (key == "") return invalid_argument("--key is empty");
    if (key && unset) return invalid_argument("--key and --unset key contradict each other");
    if (topic) webhook.topic = *topic;
    if (url) webhook.url = *url;
    if (key || unset) webhook.key = key.value_or("");
    if (const auto checked = gateway::check_webhook(webhook); !checked)
      return invalid_argument(checked.error().message);
    return webhook;
  }
};

Result<void> check_new_webhook(const WebhookOptions& given) {
  if (const auto named = gateway::check_item_name("webhook", given.name); !named)
    return invalid_argument(named.error().message);
  if (const auto webhook = given.applied_to({.salt = "any"}); !webhook) return webhook.error();
  return {};
}

int add_webhook(const GatewaySet& set, const WebhookOptions& given) {
  const auto fails = [&](const Error& why) {
    return complain_of_config(set.session, fmt::format("cannot add the webhook '{}'", given.name), why);
  };
  const auto webhooks = set.webhooks();
  if (!webhooks) return fails(webhooks.error());
  if (webhooks->contains(given.name)) return complain_of_existing(set, "webhook", given.name);
  if (webhooks->size() >= gateway::kMostWebhooks)
    return set.session.complain(ErrorCode::limit_reached,
                                "a set of gateways has up to " + count_of(gateway::kMostWebhooks, "webhook"),
                                "remove one, or begin another set with --name");
  const auto webhook = given.applied_to({.salt = new_webhook_salt()});
  const ConfigEntry entry{.key = set.names.webhook_keys() + given.name};
  const std::string value = gateway::encode_webhook(*webhook);
  if (const auto tried = set.write(entry, value, {given.comment, true}); !tried) return fails(tried.error());
  if (const int status = prepare_topic(set, *webhook); status != kDone) return status;
  if (const auto begun = begin_webhook_queue(set, given.name, webhook->topic); !begun)
    return complain_of_queue(set.session, "create", set.names.queue_of(given.name), begun.error());
  if (const auto written = set.write(entry, value, {given.comment}); !written) return fails(written.error());
  note_obstacles(set, *webhook);
  if (set.session.terminal.err)
    set.session.note(fmt::format("the webhook '{}' is added; give this secret to its receiver", given.name));
  return print_webhook_secret(set, given);
}

/// A queue can't lose a topic while it has workers, so a webhook with another topic gets a new queue.
int prepare_other_topic(const GatewaySet& set, const WebhookOptions& given, const gateway::Webhook& webhook) {
  const std::string queue = set.names.queue_of(given.name);
  const auto told = set.admin().describe_queue(queue, set.timeout).get();
  if (!told && told.error().code != ErrorCode::unknown_queue)
    return complain_of_queue(set.session, "describe", queue, told.error());
  if (told && !set.session.may_destroy(given.yes, fmt::format("Change the topic of '{}', and drop its queue ({})?",
                                                              given.name, jobs_text(told->queue))))
    return kFailed;
  if (const int status = prepare_topic(set, webhook); status != kDone) return status;
  const auto allowed = set.admin().check_group_rights(queue, {webhook.topic}, set.timeout).get();
  return allowed ? kDone : complain_of_queue(set.session, "replace", queue, allowed.error());
}

int set_webhook(const GatewaySet& set, const WebhookOptions& given) {
  const auto fails = [&](const Error& why) {
    return complain_of_config(set.session, fmt::format("cannot change the webhook '{}'", given.name), why);
  };
  const auto old = webhook_to_change(set, given.name);
  if (!old) return kFailed;
  const auto webhook = given.applied_to(*old->value);
  if (!webhook)
    return set.session.misused(visible(webhook.error().message), "`sluice gateway webhook set --help` explains it");
  const std::string value = gateway::encode_webhook(*webhook);
  if (webhook->topic != old->value->topic) {
    if (const int status = prepare_other_topic(set, given, *webhook); status != kDone) return status;
    if (const auto tried = set.write(old->entry, value, {given.comment, true}); !tried) return fails(tried.error());
    if (const auto deleted = delete_webhook_queue(set, given.name); !deleted) return fails(deleted.error());
  }
  ConfigEntry entry = old->entry;
  if (given.take_over) entry.flags ^= 1;  // the broker leaves an equal row alone
  const auto revision = set.write(entry, value, {given.comment});
  if (!revision) return fails(revision.error());
  const auto repaired = repair_webhook_queue(set, given.name, webhook->topic);
  if (!repaired)
    return set.session.complain("the webhook is stored, but its queue is not checked or created", repaired.error());
  if (*repaired)
    set.session.note(fmt::format("the webhook begins at the end of '{}'", webhook->topic));
  else if (webhook->url != old->value->url)
    set.session.note("the new URL also gets the records that still wait, and the secret stays");
  note_obstacles(set, *webhook);
  return report_gateway_change(set, given, "webhook",
                               *webhook == *old->value ? "unchanged, and has its queue" : "changed", *revision);
}

int remove_webhook(const GatewaySet& set, const GatewayOptions& given) {
  const std::string queue = set.names.queue_of(given.name);
  const auto webhooks = set.webhooks();
  if (!webhooks) return set.session.complain("cannot read the webhooks", webhooks.error());
  const auto told = set.admin().describe_queue(queue, set.timeout).get();
  const auto old = webhooks->find(given.name);
  if (old == webhooks->end() && !told) return complain_of_missing(set, "webhook", given.name);
  if (!set.session.may_destroy(
          given.yes, fmt::format("Remove the webhook '{}' with its secret and its queue{}?", visible(given.name),
                                 told ? fmt::format(" ({})", jobs_text(told->queue)) : "")))
    return kFailed;
  const ConfigEntry entry =
      old != webhooks->end() ? old->second.entry : ConfigEntry{.key = set.names.webhook_keys() + given.name};
  const auto revision = set.write(entry, std::nullopt, {given.comment});
  if (!revision) return complain_of_config(set.session, "cannot remove the webhook", revision.error());
  if (const auto deleted = delete_webhook_queue(set, given.name); !deleted)
    return set.session.complain("the webhook is removed, but its queue stays until this command succeeds",
                                deleted.error());
  return report_gateway_change(set, given, "webhook", "removed", *revision);
}

}  // namespace

std::optional<StoredWebhook> webhook_to_change(const GatewaySet& set, const std::string& name) {
  const auto webhooks = set.webhooks();
  if (!webhooks)
    set.session.complain("cannot read the webhooks", webhooks.error());
  else if (!webhooks->contains(name))
    complain_of_missing(set, "webhook", name);
  else if (const StoredWebhook& found = webhooks->at(name); !found.value)
    complain_of_unreadable(set, "webhook", name, found.value.error().message);
  else
    return found;
  return std::nullopt;
}

Command webhook_add_verb(Session& session) {
  auto given = std::make_shared<WebhookOptions>();
  Command verb{
      .name = "create",
      .summary = "add a webhook, and print the secret of its signatures",
      .details =
          {"The webhook begins at the topic's end. A missing topic is created. Each record gets 8 attempts within "
           "about 28 hours, "
           "and then becomes a dead job of the queue SET.webhook.WEBHOOK. `sluice queue` works with that queue."},
      .arguments = {{"WEBHOOK", "1 to 63 letters, digits, '.', '_', '-'", &given->name}},
      .flags = given->flags(),
      .examples = {
          {"sluice gateway webhook create acme --topic orders --url https://acme.example/in", "prints whsec_..."}}};
  return gateway_verb(
      session, *given, std::move(verb), [given](const GatewaySet& set) { return add_webhook(set, *given); },
      [given] { return check_new_webhook(*given); });
}

Command webhook_set_verb(Session& session) {
  auto given = std::make_shared<WebhookOptions>();
  Command verb{.name = "set",
               .summary = "change a webhook, or create its missing queue",
               .details = {"The secret stays. A new URL also gets the records that still wait, so add another webhook "
                           "for another receiver. "
                           "A new topic drops the queue with its jobs and settings, and asks first."},
               .arguments = {webhook_argument(given->name)},
               .flags = given->flags(),
               .examples = {{"sluice gateway webhook set acme --url https://acme.example/v2", "the receiver has moved"},
                            {"sluice gateway webhook set acme", "its queue was deleted"}}};
  verb.flags.push_back({"--take-over", "", "become its author, even without a change", &given->take_over});
  verb.flags.push_back({"--unset", "FLAG", "take the flag key back", &given->unset, {"key"}});
  verb.flags.push_back(auth_yes_flag(given->yes));
  return gateway_verb(session, *given, std::move(verb),
                      [given](const GatewaySet& set) { return set_webhook(set, *given); });
}

Command webhook_remove_verb(Session& session) {
  auto given = std::make_shared<GatewayOptions>();
  Command verb{.name = "delete",
               .summary = "remove a webhook with its queue",
               .details = {"Its waiting and dead jobs are dropped. The topic keeps its records."},
               .arguments = {webhook_argument(given->name)},
               .flags = {comment_flag(given->comment), auth_yes_flag(given->yes)},
               .examples = {{"sluice gateway webhook delete acme", "asks first"}}};
  return gateway_verb(session, *given, std::move(verb),
                      [given](const GatewaySet& set) { return remove_webhook(set, *given); });
}

}  // namespace sluice::cli
