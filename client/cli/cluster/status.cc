// `sluice status`: reports the state of the broker, and advice for its problems.
#include <fmt/format.h>
#include <sluice/discovery.h>
#include <sluice/inspection.h>

#include <algorithm>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>

#include "client/cli/base/problem_report.h"
#include "client/cli/base/topic_facts.h"
#include "client/cli/cluster/archive_text.h"
#include "client/cli/cluster/cluster_text.h"
#include "client/cli/gateway/registered_sets.h"
#include "client/cli/mesh/mesh_status.h"
#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

using nlohmann::ordered_json;

constexpr int kNotKnown = 5;  ///< an exit status

struct StatusOptions {
  std::string output = "table";
};

/// Every broker tells clients its version and cluster. Newer ones also answer the status request.
struct ToldStatus {
  ClusterInfo cluster;
  std::optional<BrokerStatus> status;  ///< none: the broker is too old for the request
  PlatformInfo platform = {};
  ProblemReport report = {};
  std::vector<RegisteredSet> gateways = {};
  std::uint64_t telemetry_bytes = 0, telemetry_budget_bytes = 0;
  ClusterReport nodes = {};
  ArchiveReport archive = {};
  std::optional<MeshSummary> mesh = {};
  std::map<std::string, RolloutState> rollouts = {};  ///< by service
};

/// `sluiced/0.2.0` is version 0.2.0.
std::string version_of(const ToldStatus& told) {
  if (told.status) return told.status->version;
  const std::string& software = told.cluster.server_software;
  return software.substr(software.find('/') + 1);
}

/// Notices do not change it.
int exit_status(const ToldStatus& told) {
  const auto has = [&](std::string_view severity) {
    return std::ranges::count(told.report.problems, severity, &ClusterProblem::severity) > 0;
  };
  return !told.status ? kNotKnown : has("error") ? kHasErrors : has("warning") ? kHasWarnings : kDone;
}

void add_notices(const std::vector<BrokerProblem>& notices, ProblemReport& into) {
  for (const BrokerProblem& one : notices) into.problems.push_back({one.code, {}, "notice", one.text, one.advice});
}

/// An older broker has only the short list of its status, without subjects.
ProblemReport problems_for_status(Result<ProblemReport> listed, const BrokerReport& brief) {
  if (listed) {
    // The exit status is about the node that answers, and that node still serves.
    for (ClusterProblem& one : listed->problems)
      if (one.severity == "error" && one.node != 0 && one.node != listed->node) one.severity = "warning";
    return std::move(*listed);
  }
  ProblemReport report;
  for (const BrokerProblem& one : brief.status.problems)
    report.problems.push_back({one.code, {}, one.is_error ? "error" : "warning", one.text, one.advice});
  add_notices(brief.notices, report);
  return report;
}

std::string status_problems_text(const ProblemReport& report) {
  constexpr std::size_t kMostOfACode = 20;
  std::string text;
  std::map<std::string, std::size_t> counts;
  std::size_t left_out = 0;
  for (const ClusterProblem& one : report.problems)
    if (++counts[one.code] > kMostOfACode)
      ++left_out;
    else if (one.severity == "notice")
      text += headed_paragraph("NOTICE   ", one.text) + headed_paragraph("  next:  ", one.advice);
    else
      text += problem_paragraphs({one.code, one.severity == "error", one.text, one.advice});
  if (left_out > 0) text += fmt::format("`--json` shows {} of these kinds.\n", count_of(left_out, "more problem"));
  if (!report.complete) text += "The broker lacks some figures or has cut the list, so problems may be missing.\n";
  return text;
}

/// The uptime in its two largest units: `3 days 4 hours`.
std::string uptime_text(std::chrono::milliseconds uptime) {
  constexpr std::int64_t kUnits[] = {86'400'000, 3'600'000, 60'000, 1'000};
  const std::int64_t ms = std::max<std::int64_t>(uptime.count(), 1'000);
  const auto* const unit = std::ranges::find_if(kUnits, [&](std::int64_t one) { return ms >= one; });
  std::string text = duration_text(ms / *unit * *unit);
  const std::int64_t rest = ms % *unit;
  if (unit + 1 != std::end(kUnits) && rest >= unit[1]) text += " " + duration_text(rest / unit[1] * unit[1]);
  return text;
}

std::string disk_text(const std::optional<DiskRoom>& disk) {
  if (!disk) return "not known";
  return fmt::format("{} of {} free", size_text(disk->free_bytes), size_text(disk->total_bytes));
}

std::string broker_facts(const BrokerStatus& status) {
  std::string text;
  const auto line = [&](std::string_view name, std::string_view value) {
    text += fmt::format("{:<12} {}\n", name, value);
  };
  line("topics", fmt::format("{}, with {}", count_text(status.topics), count_of(status.partitions, "partition")));
  line("disk", disk_text(status.disk));
  if (status.journal_disk) line("journal disk", disk_text(status.journal_disk));
  line("journal", status.journal ? fmt::format("{} of {} used", size_text(status.journal->used_bytes),
                                               size_text(status.journal->capacity_bytes))
                                 : "not known");
  line("memory", fmt::format("{} used; the budget for data is {}", size_text(status.memory_bytes),
                             size_text(status.memory_budget_bytes)));
  line("connections",
       status.connections
           ? fmt::format("{} by Kafka clients, {} by native ones; at most {}", count_text(status.connections->kafka),
                         count_text(status.connections->native), count_text(status.max_connections))
           : "not known");
  return text;
}

std::string as_text(const ToldStatus& told) {
  std::string text = fmt::format("broker       {}, node {}\n", told.status ? "alive" : "alive, and too old to say more",
                                 told.cluster.connected_node);
  text += fmt::format("cluster      {}\n", visible(told.cluster.cluster_id));
  text += fmt::format("version      {}", visible(version_of(told)));
  if (!told.status)
    return text + "\n\n" +
           wrapped(
               "This broker is older than `sluice status`: it does not tell how it stands. Upgrade it, or read its "
               "metrics (--metrics-listen).",
               0, kReportColumns);
  text += fmt::format(", up for {}\n", uptime_text(told.status->uptime)) + broker_facts(*told.status);
  if (is_spread(told.nodes)) text += fmt::format("balance      {}\n", progress_of(told.nodes));
  if (!told.archive.url.empty()) text += fmt::format("archive      {}\n", archive_line(told.archive));
  if (told.telemetry_budget_bytes != 0)
    text += fmt::format("telemetry    {} of {} used\n", size_text(told.telemetry_bytes),
                        size_text(told.telemetry_budget_bytes));
  if (!told.platform.environment.empty())
    text += fmt::format("environment  {}\nhttp         {}\n", visible(told.platform.environment),
                        told.platform.http_address.empty() ? "not served" : visible(told.platform.http_address));
  if (!told.platform.dns_address.empty()) text += fmt::format("dns          {}\n", visible(told.platform.dns_address));
  if (told.platform.sessions != 0)
    text += fmt::format("locks        {} held; {}\n", count_text(told.platform.locks),
                        count_of(told.platform.sessions, "session"));
  for (const RegisteredSet& set : told.gateways)
    text += fmt::format("gateways     {} of {} up{}; see {}\n", set.up, set.registered,
                        set.alerting == 0 ? "" : fmt::format(", {} with alerts", set.alerting), set.command);
  if (told.mesh) text += fmt::format("mesh         {}\n", told.mesh->text());
  for (const auto& [service, state] : told.rollouts)
    text += fmt::format("rollout      {}: {} at {} %\n", visible(service), visible(state.version), state.percent);
  text += "\n";
  const bool gateways_are_well =
      std::ranges::count(told.report.problems, "gateway_problems", &ClusterProblem::code) == 0;
  if (exit_status(told) == kDone) text += gateways_are_well ? "All is well.\n" : "The broker itself is well.\n";
  return text + status_problems_text(told.report);
}

ordered_json disk_json(const std::optional<DiskRoom>& disk) {
  if (!disk) return nullptr;
  return {{"free_bytes", disk->free_bytes}, {"total_bytes", disk->total_bytes}};
}

ordered_json as_json(const ToldStatus& told) {
  ordered_json json = {{"alive", true},
                       {"status", nullptr},
                       {"version", version_of(told)},
                       {"cluster_id", told.cluster.cluster_id},
                       {"node", told.cluster.connected_node}};
  if (!told.status) {
    json["status"] = "unknown";
    return json;
  }
  const BrokerStatus& status = *told.status;
  json["status"] = status_word(exit_status(told));
  json["uptime_ms"] = status.uptime.count();
  json["shards"] = status.shards;
  json["topics"] = status.topics;
  json["partitions"] = status.partitions;
  json["disk"] = disk_json(status.disk);
  if (status.journal_disk) json["journal_disk"] = disk_json(status.journal_disk);
  json["journal"] = nullptr;
  if (status.journal)
    json["journal"] = {{"used_bytes", status.journal->used_bytes}, {"capacity_bytes", status.journal->capacity_bytes}};
  json["memory"] = {{"used_bytes", status.memory_bytes}, {"budget_bytes", status.memory_budget_bytes}};
  if (!told.archive.url.empty()) json["archive"] = archive_json(told.archive);
  if (told.telemetry_budget_bytes != 0)
    json["telemetry"] = {{"used_bytes", told.telemetry_bytes}, {"budget_bytes", told.telemetry_budget_bytes}};
  if (is_spread(told.nodes)) {
    json["balance"] = nullptr;
    if (const std::optional<ClusterBalance>& balance = told.nodes.balance)
      json["balance"] = {
          {"balanced", balance->balanced}, {"paused", told.nodes.paused}, {"bytes_to_go", balance->bytes_to_go}};
  }
  json["connections"] = nullptr;
  if (status.connections)
    json["connections"] = {{"kafka", status.connections->kafka},
                           {"native", status.connections->native},
                           {"limit", status.max_connections}};
  if (!told.platform.environment.empty()) {
    json["environment"] = told.platform.environment;
    json["http"] = told.platform.http_address.empty() ? ordered_json() : ordered_json(told.platform.http_address);
    json["dns"] = told.platform.dns_address.empty() ? ordered_json() : ordered_json(told.platform.dns_address);
  }
  if (told.platform.sessions != 0)
    json["locks"] = {{"held", told.platform.locks}, {"sessions", told.platform.sessions}};
  for (const RegisteredSet& set : told.gateways) {
    json["gateways"].push_back({{"name", set.name}, {"up", set.up}, {"registered", set.registered}});
    if (set.alerting != 0) json["gateways"].back()["with_alerts"] = set.alerting;
  }
  if (told.mesh)
    json["mesh"] = {
        {"encrypted", told.mesh->encrypted}, {"plaintext", told.mesh->plaintext}, {"outside", told.mesh->outside}};
  for (const auto& [service, state] : told.rollouts)
    json["rollouts"].push_back({{"service", service}, {"version", state.version}, {"percent", state.percent}});
  json["problems"] = ordered_json::array();
  for (const ClusterProblem& one : told.report.problems)
    json["problems"].push_back({{"code", one.code},
                                {"subject", one.subject},
                                {"severity", one.severity},
                                {"text", one.text},
                                {"advice", one.advice}});
  if (told.report.node != 0) json["problems_complete"] = told.report.complete && told.report.missing_nodes.empty();
  return json;
}

/// Replaces invalid bytes, since a broker's texts may not be UTF-8.
std::string dump(const ordered_json& json) {
  return json.dump(2, ' ', false, ordered_json::error_handler_t::replace) + "\n";
}

int status(Session& session, const StatusOptions& given) {
  const bool json = given.output == "json";
  const auto fails = [&] {
    if (json) session.print(dump({{"alive", false}, {"status", "unreachable"}}));
    return kFailed;
  };
  auto client = session.connect();
  if (!client) return fails();
  auto cluster = client->admin().cluster(session.timeout()).get();
  const auto platform = client->admin().platform(session.timeout());
  const auto listed = client->admin().problems(session.timeout());
  auto answer = client->admin().report(session.timeout()).get();
  if (!cluster || (!answer && answer.error().code != ErrorCode::unsupported)) {
    session.complain("the broker does not say how it stands", cluster ? answer.error() : cluster.error());
    return fails();
  }
  ToldStatus told{std::move(*cluster), {}};
  if (answer) {
    told.report = problems_for_status(listed.get(), *answer);
    // The client may have changed nodes since its first question, because a full node sends its clients away.
    if (told.report.node != 0) told.cluster.connected_node = told.report.node;
    told.status = std::move(answer->status);
    told.telemetry_bytes = answer->telemetry_bytes;
    told.telemetry_budget_bytes = answer->telemetry_budget_bytes;
    if (auto archive = client->admin().archive_report(session.timeout()).get()) told.archive = std::move(*archive);
    if (told.cluster.nodes.size() > 1)
      if (auto nodes = client->admin().cluster_report(session.timeout()).get()) told.nodes = std::move(*nodes);
    const auto routes = client->admin().routes(std::min(session.timeout(), std::chrono::milliseconds(2'000)));
    told.mesh = summarize_mesh(session, client->admin());
    if (auto catalog = routes.get()) told.rollouts = std::move(catalog->rollouts);
    told.gateways = registered_sets(session, *client);
    for (ClusterProblem& one : problems_of_sets(session, *client, told.gateways))
      told.report.problems.push_back(std::move(one));
  }
  if (auto offered = platform.get()) told.platform = std::move(*offered);
  const int printed = session.print(json ? dump(as_json(told)) : as_text(told));
  return printed == kDone ? exit_status(told) : printed;
}

}  // namespace

Command status_verb(Session& session) {
  auto given = std::make_shared<StatusOptions>();
  Command verb;
  verb.name = "status";
  verb.also = {"health"};
  verb.summary = "say whether the broker is well, and what to do if it is not";
  verb.details = {
      "The exit status is for scripts: 0 all is well; 1 no broker answers; 3 there are warnings, and everything is "
      "served; 4 there are errors, and something is not served; 5 the broker is alive, and too old to say more. A "
      "notice does not change it.",
      "A broker that just started answers once it has read its data. /livez and /readyz answer before "
      "(`sluiced --metrics-listen`)."};
  verb.flags = {output_flag(given->output)};
  verb.examples = {{"sluice status", "version, topics, disk, memory, journal, connections, and what is wrong"},
                   {"sluice status --json | jq -r '.problems[].code'", "what is wrong, for a program"},
                   {"sluice status --timeout 5 >/dev/null || echo look", "in a script"}};
  verb.run = [given, &session] { return status(session, *given); };
  return verb;
}

}  // namespace sluice::cli
