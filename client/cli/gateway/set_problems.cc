#include "client/cli/gateway/set_problems.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/core/access/author_rights.h"
#include "client/cli/base/own_rights.h"
#include "client/gateway/definitions/shared_addresses.h"

namespace sluice::cli {
namespace {

void add_webhook_problems(const GatewaySet& set, const std::string& name, const StoredWebhook& webhook,
                          const WebhookQueues& queues, bool sees_all_topics, SetProblems& into) {
  const std::string about = "webhook " + gateway::quote(name);
  const auto add = [&](const char* code, bool is_error, std::string_view text, std::string advice) {
    into.push_back({{code, is_error, fmt::format("the {} {}", about, text), std::move(advice)}, about});
  };
  if (!webhook.value)
    return add("bad_webhook", true, "has an error: " + webhook.value.error().message,
               fmt::format("Run {}, and add it again. Upgrade if a newer release wrote it",
                           set.command("webhook delete", name)));
  if (!queues.contains(name)) return;
  const std::optional<QueueInfo>& queue = queues.at(name);
  if (!queue || (sees_all_topics && std::ranges::count(queue->topics, webhook.value->topic) == 0))
    return add("missing_queue", true,
               fmt::format("posts nothing, because it has no queue for '{}'", webhook.value->topic),
               set.command("webhook set", name) + " lets it begin at the topic's end");
  if (queue->paused) into.push_back(as_set_problem(gateway::paused_webhook(set.names, name)));
  if (queue->jobs.dead != 0)
    add("webhook_dead_jobs", false,
        (queue->complete ? "has " : "has at least ") + count_of(queue->jobs.dead, "dead job"),
        fmt::format(
            "`sluice queue peek {0} --dead` shows the reasons, and `sluice queue redrive {0}` posts the records again",
            queue->name));
  if (queue->jobs.lost == 0) return;
  // The count never falls, so only the broker knows whether a loss is new.
  if (const auto told = set.admin().describe_queue(queue->name, set.timeout).get())
    for (const QueueDescription::Cause& cause : told->causes)
      if (cause.code == "lost" && cause.is_warning)
        add("webhook_lost_jobs", false,
            "has lost " + count_of(queue->jobs.lost, "job") + " to retention, compaction or a trim",
            fmt::format("Publish those records again. `sluice queue describe {}` names the latest one", queue->name));
}

}  // namespace

SetProblems problems_of_routes(const GatewaySet& set, const StoredRoutes& routes) {
  SetProblems all;
  const ClaimedPlaces places(routes);
  for (const auto& [name, route] : routes) {
    const std::string about = "route " + gateway::quote(name);
    const auto add = [&](std::string_view flaw, std::string advice) {
      all.push_back(
          {{"bad_route", true, fmt::format("the {} answers 503: {}", about, flaw), std::move(advice)}, about});
    };
    if (!route.value)
      add(route.value.error().message, fmt::format("Run {}, and add it again. Upgrade if a newer release wrote it",
                                                   set.command("route delete", name)));
    else if (const auto rival = places.rival_of(name, *route.value))
      add(fmt::format("the route {} claims the same requests", gateway::quote(*rival)),
          fmt::format("Remove one of them, or give {} another --path, --host or --method",
                      set.command("route set", name)));
  }
  return all;
}

SetProblems problems_of_webhooks(const GatewaySet& set, const StoredWebhooks& webhooks, const WebhookQueues& queues) {
  SetProblems all;
  // Rules may hide a key or a topic from other users.
  const bool sees_all = !queues.empty() && may_read_everything(set.admin(), set.timeout);
  for (const auto& [name, webhook] : webhooks) add_webhook_problems(set, name, webhook, queues, sees_all, all);
  for (const auto& [name, queue] : queues)
    if (sees_all && !webhooks.contains(name) && gateway::check_item_name("webhook", name))
      all.push_back(as_set_problem(gateway::queue_without_webhook(set.names, name)));
  return all;
}

SetProblems problems_of_authors(const GatewaySet& set, const StoredRoutes& routes, const StoredWebhooks& webhooks) {
  broker::ItemReview review;
  const auto take = [&](const ConfigEntry& entry) { review.set(entry.key, entry.value, entry.by, entry.flags); };
  for (const auto& [name, route] : routes) take(route.entry);
  for (const auto& [name, webhook] : webhooks) take(webhook.entry);
  SetProblems all;
  for (const auto& found : review.opened()) all.push_back({{found.code, false, found.text, found.advice}});
  if (!review.has_authors() || !may_read_everything(set.admin(), set.timeout)) return all;
  using namespace broker::auth_key;
  const auto rows =
      set.admin()
          .read_auth({std::string(kUsers), std::string(kRoles), std::string(kRules), std::string(kIssuers)},
                     set.timeout)
          .get();
  if (!rows) return all;
  broker::AuthView users;
  for (const ConfigEntry& row : rows->entries) users.apply(row.key, row.value);
  for (const auto& found : review.unentitled(users)) all.push_back({{found.code, false, found.text, found.advice}});
  if (!review.needs_addresses(users)) return all;
  if (const auto catalog = set.admin().catalog({}, set.timeout).get())
    for (const auto& found : review.misdirected(users, gateway::shared_addresses(catalog->instances)))
      all.push_back({{found.code, false, found.text, found.advice}});
  return all;
}

void note_problems(const Session& session, const SetProblems& problems) {
  for (const SetProblem& problem : problems)
    session.note(visible(fmt::format("warning: {}. {}", problem.text, problem.advice)));
}

}  // namespace sluice::cli
