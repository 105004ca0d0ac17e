// The cluster as a whole: its problems, its nodes, and its history.
#include <fmt/format.h>

#include <algorithm>

#include "broker/core/balance/visible_notes.h"
#include "broker/core/cluster/cluster_words.h"
#include "broker/core/cluster/node_changes.h"
#include "broker/core/console/phrases.h"
#include "broker/core/console/problems.h"
#include "broker/core/queues/queue_rows.h"
#include "broker/http/api/plan.h"
#include "protocol/base/version.h"
#include "protocol/transport/net/address.h"

namespace sluice::broker {
namespace {

/// Monitors of release 0.2.0 page for an "error", so all that was one there stays one. `grade` has the severity of `sluice status`.
bool is_error_for_monitors(const Problem& problem) {
  return problem.severity == Problem::Severity::error || problem.is_urgent || problem.code == "node_replaced" ||
         problem.code == "group_without_members";
}

JsonText problem_json(const Problem& problem) {
  return JsonText::object({{"code", problem.code},
                           {"severity", is_error_for_monitors(problem) ? "error" : problem.severity_name()},
                           {"grade", problem.severity_name()},
                           {"urgent", problem.is_urgent},
                           {"text", problem.text},
                           {"advice", problem.advice},
                           {"page", problem.page},
                           {"subject", problem.subject}});
}

JsonText disk_json(const pb::NodeFigures* node) {
  if (node == nullptr || node->disk_total_bytes() == 0) return nullptr;
  return JsonText::object({{"free_bytes", node->disk_free_bytes()}, {"total_bytes", node->disk_total_bytes()}});
}

void add_totals(const Figures& figures, JsonText& into) {
  const Totals totals = totals_of(figures);
  const auto left = totals.until_full();
  std::uint64_t lag = 0;
  for (const GroupFigures& group : figures.groups) lag += group.lag();
  into.add({{"topics", totals.topics},
            {"partitions", totals.partitions},
            {"groups", figures.groups.size()},
            {"groups_complete", figures.has_all_groups},
            {"lag", figures.has_all_groups ? JsonText(lag) : JsonText()},
            {"groups_with_unknown_lag", std::ranges::count(figures.groups, false, &GroupFigures::has_known_lag)},
            {"topics_with_unknown_rate", totals.without_rates},
            {"has_gaps", totals.has_gaps},
            {"records_in_per_second", totals.records_a_second},
            {"bytes_in_per_second", totals.bytes_a_second},
            {"bytes_out_per_second", figures.fetched_a_second},
            {"write_p99_ms",
             totals.write_p99_us == 0 ? JsonText() : JsonText(static_cast<double>(totals.write_p99_us) / 1000)},
            {"disk", disk_json(totals.fullest)},
            {"disk_full_ms", left ? JsonText(figures.time_ms + left->count()) : JsonText()},
            {"nodes", figures.nodes.size() + figures.missing.size()},
            {"missing", ids_json(figures.missing)}});
}

JsonText replica_move_json(const BalanceReport::Move& move) {
  const auto node = [](NodeId id) { return id == NodeId() ? JsonText() : JsonText(id.value); };
  return JsonText::object({{"group", move.group.value},
                           {"from", node(move.from)},
                           {"to", node(move.to)},
                           {"reason", move_reason_name(move.reason)},
                           {"state", move_state_name(move)},
                           {"bytes", move.bytes},
                           {"copied_bytes", move.copied_bytes},
                           {"blocked_by", move.blocked_by}});
}

JsonText balance_json(const BalanceReport& report, const Access& rights) {
  return JsonText::object(
      {{"balanced", report.balanced},
       {"bytes_to_go", report.bytes_to_go},
       {"text", balance_text(report)},
       {"moves", JsonText::list(report.moves, replica_move_json)},
       {"notes", JsonText::list(sees_all_topics(rights) ? report.notes : without_topics(report.notes))}});
}

JsonText node_json(const ApiCall& call, const ClusterHealth::Member& member, const Figures& figures) {
  const NodeInfo& row = member.row;
  const pb::NodeFigures* const told = figures.node(row.id);
  const StopVerdict verdict = may_stop(call.broker.cluster(call.caller), call.broker.self(), row.id);
  JsonText json = JsonText::object({{"id", row.id.value},
                                    {"address", row.peer_port != 0 ? host_port_text(row.peer_host, row.peer_port)
                                                                   : host_port_text(row.kafka_host, row.kafka_port)},
                                    {"host", row.kafka_host},
                                    {"state", member.state()},
                                    {"drained", row.drained},
                                    {"leads", member.leads},
                                    {"votes", member.votes},
                                    {"in_sync", member.in_sync},
                                    {"replicas", member.replicas},
                                    {"replaced", member.replaced},
                                    {"zone", row.zone},
                                    {"level", row.level},
                                    {"may_stop", verdict.may_stop},
                                    {"reason", verdict.reason},
                                    {"answers", told != nullptr}});
  if (told == nullptr) return json;
  if (figures.balance)
    if (const auto used = figures.balance->nodes.find(row.id); used != figures.balance->nodes.end())
      json.add({{"replica_bytes", used->second.replica_bytes}, {"load_bytes_per_second", used->second.load}});
  if (told->has_archive())
    json.add({{"archive", told->has_archive_age_ms() ? JsonText::object({{"age_ms", told->archive_age_ms()}})
                                                     : JsonText::object({})}});
  if (told->telemetry_budget_bytes() != 0)
    json.add({{"telemetry", JsonText::object({{"used_bytes", told->telemetry_bytes()},
                                              {"budget_bytes", told->telemetry_budget_bytes()}})}});
  const auto text_of = [](const pb::NodeFigures::Problem& problem) { return problem.text(); };
  return json.add({{"version", told->version()},
                   {"problems", JsonText::list(told->problems(), text_of)},
                   {"uptime_ms", told->uptime_ms()},
                   {"shards", told->shards()},
                   {"disk", disk_json(told)},
                   {"memory", JsonText::object({{"used_bytes", told->memory_bytes()},
                                                {"budget_bytes", told->memory_budget_bytes()}})},
                   {"connections", JsonText::object({{"kafka", told->kafka_connections()},
                                                     {"native", told->native_connections()},
                                                     {"limit", told->max_connections()}})}});
}

void reply_with_series(ApiCall& call, std::span<const std::pair<std::string_view, std::vector<std::string>>> figures,
                       std::string_view span) {
  const auto points = [&](std::span<const std::string> names) {
    return call.console.history(span == "5m")
        .points(names, span == "1d" ? History::Span::day : History::Span::hour, call.clock.wall().count());
  };
  JsonText series = JsonText::object();
  for (const auto& [figure, names] : figures) series.add(figure, JsonText::list(points(names).values));
  call.reply(JsonText::object({{"from_ms", points({}).from_ms}, {"step_ms", points({}).step_ms}, {"series", series}}));
}

/// The sums over one queue, or over all that the caller may see.
void reply_with_queue_series(ApiCall& call, const std::optional<std::string>& only, std::string_view span) {
  if (only && call.lacks(Resource::group, Operation::describe, *only)) return;
  const QueueView& queues = call.broker.cluster(call.caller).queues();
  if (only && queues.find(*only) == nullptr) return call.fail(no_queue_named(*only));
  std::vector<std::pair<std::string_view, std::vector<std::string>>> figures;
  for (const std::string_view figure : History::kOfQueue) figures.push_back({figure, {}});
  for (const auto& [topic, names] : queues.by_topic())
    for (const std::string& name : names)
      if ((only ? name == *only : may_see_group(call.rights(), name)) && may_see_topic(call.rights(), topic))
        for (auto& [figure, series] : figures) series.push_back(History::of_queue(name, topic, figure));
  reply_with_series(call, figures, span);
}

}  // namespace

/// A caller without Describe on the cluster gets the problems of its own groups.
void get_status(const ApiCallPtr& call) {
  if (call->refuses_arguments()) return;
  call->console.figures(false, [call](const FiguresPtr& figures) {
    const std::vector<Problem> problems = problems_of(*figures, call->rights());
    const bool complete = may_see_cluster(call->rights());
    const bool is_well = problems.empty() || problems.front().severity == Problem::Severity::notice;
    const std::string_view grade = is_well ? "ok" : problems.front().severity_name();
    JsonText json =
        JsonText::object({{"status", std::ranges::any_of(problems, is_error_for_monitors) ? "error" : grade},
                          {"grade", grade},
                          {"complete", complete},
                          {"time_ms", figures->time_ms},
                          {"version", kVersion},
                          {"cluster_id", call->broker.cluster_id()},
                          {"node", call->broker.self().value},
                          {"environment", call->broker.rows().environment()},
                          {"problems", JsonText::list(problems, problem_json)}});
    if (complete) {
      const ProblemGaps gaps = gaps_of(*figures, problems);
      json.add("problems_complete", !gaps.is_partial && gaps.nodes.empty());
      add_totals(*figures, json);
    }
    call->reply(json);
  });
}

void get_nodes_of_cluster(const ApiCallPtr& call) {
  const ListPage page(call->given);
  if (call->refuses_arguments() || call->lacks(Resource::cluster, Operation::describe, kClusterName)) return;
  call->console.figures(false, [call, page](const FiguresPtr& figures) {
    const ClusterView& view = call->broker.cluster(call->caller);
    const std::optional<BalanceReport>& balance = figures->balance;
    const ClusterHealth health = health_of(view, call->broker.self());
    std::vector<ClusterHealth::Member> members = health.members;
    std::erase_if(members, [&](const auto& one) { return !page.finds(one.row.kafka_host); });
    call->reply(page.of(
                        std::move(members),
                        [](const auto& one, const auto& other) { return one.row.id < other.row.id; },
                        [&](const auto& one) { return node_json(*call, one, *figures); })
                    .add({{"whole", health.whole},
                          {"groups", health.groups},
                          {"groups_without_leader", health.without_leader},
                          {"groups_without_failover", health.without_failover},
                          {"groups_without_zone_failover",
                           health.zones.empty() ? JsonText() : JsonText(health.without_zone_failover)},
                          {"zones_text", zones_text(health)},
                          {"balances", !view.group_rows().empty()},
                          {"paused", view.is_balance_paused()},
                          {"balance", balance ? balance_json(*balance, call->rights()) : JsonText()},
                          {"missing", ids_json(figures->missing)}}));
  });
}

void get_history(const ApiCallPtr& call) {
  constexpr std::array<std::string_view, 3> kSpans = {"1h", "1d", "5m"};
  const std::string of = call->given.optional_text("of").value_or("cluster"), name = of.substr(of.find(':') + 1);
  const std::string span(call->given.choice("span", kSpans));
  if (of != "cluster" && of != "queues" && !of.starts_with("queue:") && !of.starts_with("topic:") &&
      !of.starts_with("group:"))
    call->given.refuse("`of` is cluster, topic:NAME, group:NAME, queue:NAME or queues");
  if (call->refuses_arguments()) return;
  if (of == "queues") return reply_with_queue_series(*call, std::nullopt, span);
  if (of.starts_with("queue:")) return reply_with_queue_series(*call, name, span);
  if (of.starts_with("group:")) {
    if (call->lacks(Resource::group, Operation::describe, name)) return;
    return call->console.group(call->caller, name, false, [call, span](const Result<GroupFigures>& group) {
      if (call->refuses(group)) return;
      std::set<std::string> names;
      for (const PositionFigures& position : group->positions) names.insert(History::of_lag(group->id, position.topic));
      const std::pair<std::string_view, std::vector<std::string>> lag("lag", {names.begin(), names.end()});
      reply_with_series(*call, std::span(&lag, 1), span);
    });
  }
  std::vector<std::pair<std::string_view, std::vector<std::string>>> figures;
  if (of == "cluster") {
    if (call->lacks(Resource::cluster, Operation::describe, kClusterName)) return;
    for (const std::string_view figure : History::kOfCluster) figures.push_back({figure, {std::string(figure)}});
  } else {
    if (call->topic_for(Operation::describe, name) == nullptr) return;
    for (const std::string_view figure : {"records_in", "bytes_in"})
      figures.push_back({figure, {History::of_topic(name, figure)}});
  }
  reply_with_series(*call, figures, span);
}

void post_node_drain(const ApiCallPtr& call) {
  const auto plan = std::make_shared<Plan>(call->given);
  const NodeId node(static_cast<std::int32_t>(call->given.number("node", 1, INT32_MAX)));
  const bool ends = call->given.flag("end");
  if (call->refuses_arguments() || call->lacks(Resource::cluster, Operation::alter, kClusterName)) return;
  const ClusterView& view = call->broker.cluster(call->caller);
  if (call->refuses(drain_node(view.node_rows(), node, !ends))) return;
  plan->is_logged = true;
  plan->command = fmt::format("sluice node drain {}{}", node.value, ends ? " --end" : "");
  plan->depends_on(plan->command + encode_node_row(view.node_rows().at(node)));
  if (ends)
    plan->effects = {fmt::format("Node {} leads its share of the partitions again.", node.value)};
  else
    plan->effects = {fmt::format("Node {} hands {} over to the other nodes, and leads nothing.", node.value,
                                 phrase::count(view.led_by(node).size(), "Raft group")),
                     "It keeps its replicas and its votes."};
  if (plan->goes_ahead(*call))
    call->console.drain_node(call->caller, node, !ends,
                             [call, plan](const Result<void>& outcome) { plan->report(*call, outcome); });
}

void post_cluster_balance(const ApiCallPtr& call) {
  const auto plan = std::make_shared<Plan>(call->given);
  const bool ends = call->given.flag("end");
  if (call->refuses_arguments() || call->lacks(Resource::cluster, Operation::alter, kClusterName)) return;
  plan->is_logged = true;
  plan->command = ends ? "sluice cluster balance --resume" : "sluice cluster balance --pause";
  plan->depends_on(plan->command);
  if (ends)
    plan->effects = {"The cluster evens out its disks and leaders again."};
  else
    plan->effects = {"The cluster stops evening out its disks and leaders.",
                     "Moves that have begun, repairs and removals go on."};
  if (plan->goes_ahead(*call))
    call->console.pause_balance(call->caller, !ends,
                                [call, plan](const Result<void>& outcome) { plan->report(*call, outcome); });
}

}  // namespace sluice::broker
