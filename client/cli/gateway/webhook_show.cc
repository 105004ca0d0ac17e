// `sluice gateway webhook list` and `describe`.
#include "client/cli/gateway/webhook_show.h"

#include <nlohmann/json.hpp>

#include "client/cli/base/figures.h"
#include "client/cli/base/moment.h"
#include "client/cli/base/output.h"
#include "client/cli/base/values.h"
#include "client/cli/gateway/gateway.h"
#include "client/cli/gateway/set_problems.h"
#include "client/cli/queues/queue.h"

namespace sluice::cli {
namespace {

std::string without_query(const std::string& url) {
  const std::size_t query = url.find('?');
  return query == std::string::npos ? url : url.substr(0, query) + "?...";
}

const QueueInfo* queue_of_webhook(const std::string& name, const WebhookQueues& queues) {
  const auto found = queues.find(name);
  return found != queues.end() && found->second ? &*found->second : nullptr;
}

std::string webhook_state(const std::string& name, const StoredWebhook& webhook, const WebhookQueues& queues) {
  if (!webhook.value) return "error";
  const QueueInfo* const queue = queue_of_webhook(name, queues);
  if (queue == nullptr) return queues.contains(name) ? "error" : "unknown";
  return queue->paused ? "paused" : queue->workers == 0 ? "unserved" : "active";
}

int list_webhooks(const GatewaySet& set, const GatewayOptions& given) {
  const auto webhooks = set.webhooks();
  const auto queues = webhooks ? read_webhook_queues(set, *webhooks) : webhooks.error();
  if (!queues) return set.session.complain("cannot read the webhooks", queues.error());
  if (given.wants_json()) {
    auto all = nlohmann::ordered_json::array();
    for (const auto& [name, webhook] : *webhooks) all.push_back(webhook_json(set, name, webhook, *queues));
    return set.session.print(config_json(all));
  }
  if (webhooks->empty() && set.session.terminal.err)
    set.session.note("there is no webhook; `sluice gateway webhook create --help` has an example");
  const int status = webhooks->empty() ? kDone : set.session.print(webhooks_table(set.session, *webhooks, *queues));
  note_problems(set.session, problems_of_webhooks(set, *webhooks, *queues));
  return status;
}

int show_webhook(const GatewaySet& set, const GatewayOptions& given) {
  const auto webhooks = set.webhooks();
  const auto queues = webhooks ? read_webhook_queues(set, *webhooks) : webhooks.error();
  if (!queues) return set.session.complain("cannot read the webhooks", queues.error());
  if (!webhooks->contains(given.name)) return complain_of_missing(set, "webhook", given.name);
  const StoredWebhook& webhook = webhooks->at(given.name);
  nlohmann::ordered_json json = webhook_json(set, given.name, webhook, *queues);
  if (webhook.value) json["url"] = webhook.value->url;
  if (given.wants_json()) return set.session.print(config_json(json));
  std::string text;
  for (const char* const member : {"webhook", "state", "error", "topic", "key", "url", "queue"})
    text += shown_line(member, json.value(member, ""));
  if (const QueueInfo* const queue = queue_of_webhook(given.name, *queues))
    text += shown_line("jobs", jobs_text(*queue));
  if (json.contains("old_secret_until"))
    text += shown_line("rotation", "the old secret also signs until " + json.value("old_secret_until", ""));
  return set.session.print(text + last_change_text(webhook.entry));
}

}  // namespace

std::string webhooks_table(const Session& session, const StoredWebhooks& webhooks, const WebhookQueues& queues) {
  std::vector<std::vector<std::string>> rows;
  for (const auto& [name, stored] : webhooks) {
    const gateway::Webhook webhook = stored.value.value_or(gateway::Webhook());
    const QueueInfo* const queue = queue_of_webhook(name, queues);
    const auto jobs = [queue](std::uint64_t JobCounts::* count) {
      return queue ? (queue->complete ? "" : "at least ") + count_text(queue->jobs.*count) : "-";
    };
    rows.push_back({visible(name), text_or_dash(webhook.topic), text_or_dash(webhook.key),
                    webhook_state(name, stored, queues), jobs(&JobCounts::ready), jobs(&JobCounts::waiting),
                    jobs(&JobCounts::dead), text_or_dash(without_query(webhook.url))});
  }
  return table({{"WEBHOOK"},
                {"TOPIC"},
                {"KEY", false, Cut::end, 12},
                {"STATE"},
                {"READY", true},
                {"WAITING", true},
                {"DEAD", true},
                {"URL", false, Cut::end, 24}},
               std::move(rows), session.terminal.colour_out,
               session.terminal.out ? session.terminal.columns_out : SIZE_MAX);
}

nlohmann::ordered_json webhook_json(const GatewaySet& set, const std::string& name, const StoredWebhook& webhook,
                                    const WebhookQueues& queues) {
  nlohmann::ordered_json json = {{"webhook", name},
                                 {"name", name},
                                 {"state", webhook_state(name, webhook, queues)},
                                 {"queue", set.names.queue_of(name)}};
  if (const auto& value = webhook.value) {
    json.update({{"topic", value->topic}, {"url", without_query(value->url)}});
    if (!value->key.empty()) json["key"] = value->key;
    if (value->previous_until_ms > wall_ms()) json["old_secret_until"] = moment_text(value->previous_until_ms);
    if (queues.contains(name) && !queues.at(name)) json["error"] = "its queue is missing";
  } else {
    json["error"] = value.error().message;
  }
  if (const QueueInfo* const queue = queue_of_webhook(name, queues))
    json.update({{"ready", queue->jobs.ready},
                 {"running", queue->jobs.running},
                 {"waiting", queue->jobs.waiting},
                 {"dead", queue->jobs.dead},
                 {"lost", queue->jobs.lost},
                 {"complete", queue->complete}});
  json.update(last_change_json(webhook.entry));
  return json;
}

Command webhook_list_verb(Session& session) {
  auto given = std::make_shared<GatewayOptions>();
  Command verb{.name = "list",
               .summary = "list the webhooks with their waiting and dead jobs",
               .details = {"A ready job can be posted now, a waiting one has failed and is tried again, and a dead one "
                           "has used its attempts. "
                           "A webhook is unserved while no gateway works on it. The list hides the query of a URL."},
               .examples = {{"sluice gateway webhook list", "which receivers are behind"}}};
  return gateway_verb(session, *given, std::move(verb),
                      [given](const GatewaySet& set) { return list_webhooks(set, *given); });
}

Command webhook_show_verb(Session& session) {
  auto given = std::make_shared<GatewayOptions>();
  Command verb{.name = "describe",
               .summary = "show a webhook with its whole URL, and its last change",
               .arguments = {webhook_argument(given->name)},
               .examples = {{"sluice gateway webhook describe acme", "also names its queue"}},
               .also = {"get"}};
  return gateway_verb(session, *given, std::move(verb),
                      [given](const GatewaySet& set) { return show_webhook(set, *given); });
}

}  // namespace sluice::cli
