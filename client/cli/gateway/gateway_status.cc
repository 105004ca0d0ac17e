// `sluice gateway status`.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sluice/inspection.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "client/cli/base/figures.h"
#include "client/cli/base/output.h"
#include "client/cli/base/problem_report.h"
#include "client/cli/base/topic_facts.h"
#include "client/cli/base/values.h"
#include "client/cli/gateway/gateway.h"
#include "client/cli/gateway/registered_sets.h"
#include "client/cli/gateway/set_survey.h"
#include "client/cli/gateway/webhook_show.h"

namespace sluice::cli {
namespace {

using nlohmann::ordered_json;

std::string gateways_table(const Session& session, const SetSurvey& survey) {
  std::vector<std::vector<std::string>> rows;
  for (const auto& [id, one] : survey.gateways) {
    const bool is_heard = one.started_ms != 0;
    rows.push_back({visible(id), text_or_dash(one.state), text_or_dash(one.version),
                    is_heard ? age_text(survey.now_ms - one.started_ms) : "-",
                    is_heard ? count_text(one.connections) : "-",
                    text_or_dash(fmt::format("{}", fmt::join(one.listen, " ")))});
  }
  return table({{"GATEWAY"}, {"STATE"}, {"VERSION"}, {"AGE", true}, {"CONNECTIONS", true}, {"LISTENS"}},
               std::move(rows), session.terminal.colour_out);
}

std::string refusals_text(const std::map<std::string, std::uint64_t>& by_reason) {
  std::vector<std::string> refusals;
  for (const auto& [reason, count] : by_reason) refusals.push_back(count_text(count) + " " + reason);
  return text_or_dash(fmt::format("{}", fmt::join(refusals, ", ")));
}

std::string route_figures_table(const Session& session, const SetSurvey& survey) {
  std::vector<std::vector<std::string>> rows;
  for (const auto& [name, route] : survey.routes) {
    const gateway::RouteFigures sum = survey.figures_of_route(name);
    rows.push_back({visible(name), route_place_text(route), route_target_text(route), count_text(sum.calls),
                    count_text(sum.failed), sum.p99_ms > 0 ? request_rate_text(sum.p99_ms) + " ms" : "-",
                    count_text(sum.streams), refusals_text(sum.refusals)});
  }
  return table({{"ROUTE"},
                {"PATH"},
                {"TARGET"},
                {"CALLS", true},
                {"FAILED", true},
                {"P99", true},
                {"STREAMS", true},
                {"REFUSED", false, Cut::end, 20}},
               std::move(rows), session.terminal.colour_out,
               session.terminal.out ? session.terminal.columns_out : SIZE_MAX);
}

/// Empty: no gateway takes OTLP.
std::string otlp_text(const Session& session, const SetSurvey& survey) {
  constexpr std::int64_t kRecentMs = 15 * 60'000;
  std::map<std::string, gateway::OtlpFigures> sums;
  std::set<std::string> urls;
  for (const auto& [id, one] : survey.gateways) {
    urls.insert(one.otlp_listen.begin(), one.otlp_listen.end());
    for (const auto& [signal, counts] : one.otlp) {
      gateway::OtlpFigures& sum = sums[signal];
      sum.requests += counts.requests;
      sum.stored += counts.stored;
      sum.rejected += counts.rejected;
      for (const auto& [reason, count] : counts.refusals) sum.refusals[reason] += count;
      if (counts.last_error_ms <= std::max(sum.last_error_ms, survey.now_ms - kRecentMs)) continue;
      sum.last_error = counts.last_error;
      sum.last_error_ms = counts.last_error_ms;
    }
  }
  if (sums.empty()) return {};
  std::vector<std::vector<std::string>> rows;
  std::string notes = visible(fmt::format("Exporters send to {}", fmt::join(urls, " "))) + "\n";
  for (const auto& [signal, sum] : sums) {
    rows.push_back({visible(signal), count_text(sum.requests), count_text(sum.stored), count_text(sum.rejected),
                    refusals_text(sum.refusals)});
    if (!sum.last_error.empty())
      notes += headed_paragraph("NOTICE   ",
                                visible(fmt::format("{}: the last error was {} ago, {}", signal,
                                                    age_text(survey.now_ms - sum.last_error_ms), sum.last_error)));
  }
  return table({{"OTLP"}, {"REQUESTS", true}, {"STORED", true}, {"REJECTED", true}, {"REFUSED"}}, std::move(rows),
               session.terminal.colour_out) +
         notes + "\n";
}

ordered_json otlp_json(const gateway::Figures& figures) {
  ordered_json json = {{"listen", figures.otlp_listen}};
  for (const auto& [signal, counts] : figures.otlp)
    json[signal] = {{"requests", counts.requests}, {"bytes", counts.bytes},       {"stored", counts.stored},
                    {"rejected", counts.rejected}, {"refusals", counts.refusals}, {"last_error", counts.last_error}};
  return json;
}

/// Empty: no gateway has a registry.
std::string registries_text(const Session& session, const SetSurvey& survey) {
  std::vector<std::vector<std::string>> rows;
  for (const auto& [id, one] : survey.gateways)
    if (!one.registry_listen.empty())
      rows.push_back({visible(fmt::format("{}", fmt::join(one.registry_listen, " "))), visible(id),
                      count_text(one.registry.calls), count_text(one.registry.failed), count_text(one.transfers.active),
                      count_text(one.transfers.waiting), refusals_text(one.registry.refusals)});
  if (rows.empty()) return {};
  return table({{"REGISTRY"},
                {"GATEWAY"},
                {"CALLS", true},
                {"FAILED", true},
                {"TRANSFERS", true},
                {"WAITING", true},
                {"REFUSED"}},
               std::move(rows), session.terminal.colour_out) +
         "\n";
}

/// Empty: no gateway serves NATS' clients.
std::string nats_text(const Session& session, const SetSurvey& survey) {
  std::vector<std::vector<std::string>> ports, clients;
  for (const auto& [id, one] : survey.gateways) {
    const gateway::NatsFigures& nats = one.nats;
    if (nats.listen.empty()) continue;
    ports.push_back({visible(fmt::format("{}", fmt::join(nats.listen, " "))), count_text(nats.connections),
                     count_text(nats.subscriptions), count_text(nats.received), count_text(nats.delivered),
                     count_text(nats.refusals), refusals_text(nats.drops), refusals_text(nats.closes)});
    for (const gateway::NatsClients& alike : nats.clients)
      clients.push_back({text_or_dash(alike.name), text_or_dash(alike.lang), visible(alike.principal), visible(id),
                         count_text(alike.connections), count_text(alike.subscriptions)});
  }
  if (ports.empty()) return {};
  const bool colour = session.terminal.colour_out;
  std::string text = table({{"NATS"},
                            {"CONNECTIONS", true},
                            {"SUBS", true},
                            {"RECEIVED", true},
                            {"DELIVERED", true},
                            {"REFUSED", true},
                            {"DROPPED"},
                            {"CLOSED"}},
                           std::move(ports), colour) +
                     "\n";
  if (!clients.empty())
    text += table({{"NATS CLIENT"}, {"LANGUAGE"}, {"USER"}, {"GATEWAY"}, {"CONNECTIONS", true}, {"SUBS", true}},
                  std::move(clients), colour) +
            "\n";
  return text;
}

ordered_json registry_json(const gateway::Figures& figures) {
  return {{"listen", figures.registry_listen},          {"calls", figures.registry.calls},
          {"failed", figures.registry.failed},          {"refusals", figures.registry.refusals},
          {"transfers", figures.transfers.active},      {"waiting_transfers", figures.transfers.waiting},
          {"pushed_bytes", figures.transfers.bytes_in}, {"pulled_bytes", figures.transfers.bytes_out}};
}

std::string survey_text(const GatewaySet& set, const SetSurvey& survey) {
  std::string text;
  if (!survey.gateways.empty()) text += gateways_table(set.session, survey) + "\n";
  if (!survey.routes.empty()) text += route_figures_table(set.session, survey) + "\n";
  if (!survey.webhooks.empty()) text += webhooks_table(set.session, survey.webhooks, survey.queues) + "\n";
  text += otlp_text(set.session, survey) + registries_text(set.session, survey) + nats_text(set.session, survey);
  if (survey.problems.empty())
    text += survey.gateways.empty() ? fmt::format("No gateway runs. `sluice-gateway{}` starts one.\n", set.names.flag())
                                    : "All is well.\n";
  if (survey.routes.empty() && survey.webhooks.empty())
    text += "There is no route. `sluice gateway route create --help` has examples.\n";
  for (const SetProblem& problem : survey.problems) {
    text += problem_paragraphs(problem);
    if (problem.gateways.size() < survey.gateways.size())
      text += headed_paragraph("  at:    ", fmt::format("{}", fmt::join(problem.gateways, ", ")));
  }
  for (const auto& [name, queue] : survey.queues)
    if (queue && queue->jobs.waiting != 0 && survey.webhooks.contains(name) && survey.webhooks.at(name).value)
      text += headed_paragraph("NOTICE   ", fmt::format("the webhook '{}' has {}", name,
                                                        count_of(queue->jobs.waiting, "waiting job"))) +
              headed_paragraph("  why:   ", survey.figures_of_webhook(name).last_error) +
              headed_paragraph("  next:  ",
                               fmt::format("`sluice queue redrive {} --retries` makes these jobs ready", queue->name));
  return text;
}

ordered_json survey_json(const GatewaySet& set, const SetSurvey& survey) {
  ordered_json json = {{"name", set.names.set}, {"status", status_word(exit_status_for(survey.problems))}};
  for (const char* const list : {"gateways", "routes", "webhooks", "problems"}) json[list] = ordered_json::array();
  for (const auto& [id, one] : survey.gateways) {
    json["gateways"].push_back(
        {{"gateway", id}, {"name", id}, {"state", one.state}, {"version", one.version}, {"listen", one.listen}});
    if (one.started_ms == 0) continue;
    json["gateways"].back().update({{"uptime_ms", one.time_ms - one.started_ms},
                                    {"connections", one.connections},
                                    {"shed_connections", one.shed_connections},
                                    {"dropped_log_records", one.dropped_log_records},
                                    {"calls_without_route", one.without_route.calls}});
    if (!one.otlp.empty()) json["gateways"].back()["otlp"] = otlp_json(one);
    if (!one.registry_listen.empty()) json["gateways"].back()["registry"] = registry_json(one);
    if (!one.nats.listen.empty()) json["gateways"].back()["nats"] = ordered_json::parse(encode_figures(one))["nats"];
  }
  for (const auto& [name, route] : survey.routes) {
    const gateway::RouteFigures sum = survey.figures_of_route(name);
    json["routes"]
        .emplace_back(stored_route_json(name, route))
        .update({{"calls", sum.calls},
                 {"failed", sum.failed},
                 {"refusals", sum.refusals},
                 {"calls_per_second", sum.calls_per_second},
                 {"p99_ms", sum.p99_ms},
                 {"streams", sum.streams},
                 {"callers", sum.callers}});
  }
  for (const auto& [name, webhook] : survey.webhooks) {
    const gateway::WebhookFigures sum = survey.figures_of_webhook(name);
    json["webhooks"]
        .emplace_back(webhook_json(set, name, webhook, survey.queues))
        .update({{"delivered", sum.delivered}, {"failed", sum.failed}, {"last_error", sum.last_error}});
  }
  for (const SetProblem& problem : survey.problems)
    json["problems"].push_back({{"code", problem.code},
                                {"severity", problem.is_error ? "error" : "warning"},
                                {"text", problem.text},
                                {"advice", problem.advice},
                                {"gateways", problem.gateways}});
  return json;
}

/// The gateways' state lies in the cluster. A node knows the cluster's own problems also without a majority.
int complain_of_survey(const GatewaySet& set, const Error& why) {
  const std::string_view attempt = "cannot read the state of the gateways";
  if (why.retriable || why.code == ErrorCode::timed_out)
    if (const auto report = set.admin().problems(set.timeout).get())
      for (const ClusterProblem& problem : report->problems)
        if (problem.severity == "error")
          return set.session.complain(fmt::format("{}: {}", attempt, visible(problem.text)), visible(problem.advice));
  return set.session.complain(attempt, why);
}

int show_gateway_status(const GatewaySet& set, const GatewayOptions& given) {
  const auto survey = survey_set(set);
  if (!survey) return complain_of_survey(set, survey.error());
  const int printed =
      set.session.print(given.wants_json() ? config_json(survey_json(set, *survey)) : survey_text(set, *survey));
  if (!given.wants_json() && set.names.set == gateway::kDefaultName)
    for (const RegisteredSet& other : registered_sets(set.session, set.client))
      if (other.name != set.names.set) set.session.note(other.command + " shows another set");
  return printed == kDone ? exit_status_for(survey->problems) : printed;
}

}  // namespace

Command gateway_status_verb(Session& session) {
  auto given = std::make_shared<GatewayOptions>();
  Command verb{
      .name = "status",
      .summary = "show the gateways, routes and webhooks, and what is wrong",
      .details =
          {"The figures are up to 5 seconds old, and count since the start of each running gateway. A failed call got "
           "a 5xx. "
           "P99 covers the last minute or two, at the slowest gateway. A gateway reports its 300 busiest routes.",
           "The exit status is for scripts: 0 all is well; 1 no broker answers; 3 there are warnings; 4 there are "
           "errors, and "
           "something is not served."},
      .examples = {{"sluice gateway status", "each problem comes with its remedy"},
                   {"sluice gateway status --json | jq -r '.problems[].code'", "what is wrong, for a program"}},
      .also = {"health", "list", "ls"}};
  return gateway_verb(session, *given, std::move(verb),
                      [given](const GatewaySet& set) { return show_gateway_status(set, *given); });
}

}  // namespace sluice::cli
