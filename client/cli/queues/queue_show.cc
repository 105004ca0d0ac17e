// `sluice queue list` and `describe`.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>

#include "client/cli/base/figures.h"
#include "client/cli/base/help.h"
#include "client/cli/base/output.h"
#include "client/cli/base/topic_facts.h"
#include "client/cli/groups/backlog_view.h"
#include "client/cli/queues/queue.h"
#include "client/cli/queues/topic_queues.h"
#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

using nlohmann::ordered_json;

struct QueueShowOptions {
  std::string name, topic, output = "table";
  bool settings = false;
};

ordered_json job_counts_json(const JobCounts& jobs) {
  return {{"ready", jobs.ready},
          {"running", jobs.running},
          {"waiting", jobs.waiting},
          {"blocked", jobs.blocked},
          {"dead", jobs.dead},
          {"lost", jobs.lost},
          {"oldest_ms", jobs.ready == 0 ? ordered_json(nullptr) : ordered_json(jobs.oldest_ms)}};
}

ordered_json queue_info_json(const QueueInfo& queue) {
  ordered_json json = {{"queue", queue.name},
                       {"name", queue.name},
                       {"topics", queue.topics},
                       {"paused", queue.paused},
                       {"complete", queue.complete}};
  json.update(job_counts_json(queue.jobs));
  if (queue.has_gaps) json["has_gaps"] = true;
  return json;
}

std::string oldest_job_text(const JobCounts& jobs) {
  return jobs.ready == 0 ? "-" : age_text(static_cast<std::int64_t>(jobs.oldest_ms));
}

std::string queue_notes_text(const QueueInfo& queue, const HeldRecords& held) {
  std::vector<std::string> notes;
  if (queue.paused) notes.emplace_back("paused");
  if (queue.jobs.blocked != 0) notes.push_back(count_text(queue.jobs.blocked) + " blocked");
  if (queue.jobs.lost != 0) notes.push_back(count_text(queue.jobs.lost) + " lost");
  if (held.contains(queue.name)) notes.push_back(held_records_text(held.at(queue.name)));
  if (!queue.complete) notes.emplace_back("a partition does not answer");
  return fmt::format("{}", fmt::join(notes, ", "));
}

std::string queue_list_table(const std::vector<QueueInfo>& queues, const HeldRecords& held, bool colour) {
  std::vector<Column> columns = {{"QUEUE"},      {"READY", true},  {"RUNNING", true}, {"WAITING", true},
                                 {"DEAD", true}, {"OLDEST", true}, {"WORKERS", true}};
  const bool has_notes =
      std::ranges::any_of(queues, [&](const QueueInfo& one) { return !queue_notes_text(one, held).empty(); });
  if (has_notes) columns.push_back({"NOTES"});
  std::vector<std::vector<std::string>> rows;
  for (const QueueInfo& one : queues) {
    rows.push_back({visible(one.name), at_most_if(one.has_gaps && one.complete) + count_text(one.jobs.ready),
                    count_text(one.jobs.running), count_text(one.jobs.waiting), count_text(one.jobs.dead),
                    oldest_job_text(one.jobs), count_text(one.workers)});
    if (has_notes) rows.back().push_back(queue_notes_text(one, held));
  }
  return table(std::move(columns), std::move(rows), colour);
}

int list_queues(Session& session, const QueueShowOptions& given) {
  const auto client = session.connect();
  if (!client) return kFailed;
  const auto queues = client->admin().list_queues(given.topic, session.timeout()).get();
  if (!queues) return session.complain("cannot list the queues", queues.error());
  const HeldRecords held = held_by_transactions(session, client->admin(), *queues);
  if (given.output == "json") {
    auto json = ordered_json::array();
    for (const QueueInfo& one : *queues) {
      json.emplace_back(queue_info_json(one))["workers"] = one.workers;
      if (held.contains(one.name)) json.back()["uncommitted"] = held.at(one.name);
    }
    return session.print(queue_json_text(json));
  }
  if (!queues->empty()) return session.print(queue_list_table(*queues, held, session.terminal.colour_out));
  session.note(fmt::format("there is no queue{} that you may see; `sluice work` or `sluice queue create` makes one",
                           given.topic.empty() ? "" : " of this topic"));
  return kDone;
}

ordered_json queue_partition_json(const QueueDescription::Partition& one) {
  ordered_json json = {{"topic", one.topic}, {"partition", one.partition}, {"leader", one.leader_node}};
  if (one.error) {
    json["error"] = one.error->message;
    return json;
  }
  json.update(job_counts_json(one.jobs));
  json.update({{"next", one.next_offset}, {"held_bytes", one.held_bytes}, {"spool_bytes", one.spool_bytes}});
  return json;
}

ordered_json queue_description_json(const QueueDescription& told) {
  ordered_json json = queue_info_json(told.queue);
  json.update({{"done", told.done}, {"retried", told.retried}, {"purged", told.purged}, {"expired", told.expired}});
  for (const char* list : {"causes", "partitions", "workers"}) json[list] = ordered_json::array();
  for (const auto& one : told.causes)
    json["causes"].push_back({{"code", one.code},
                              {"severity", one.is_warning ? "warning" : "notice"},
                              {"text", one.text},
                              {"advice", one.advice},
                              {"job", one.job.empty() ? ordered_json(nullptr) : ordered_json(one.job)}});
  for (const auto& one : told.partitions) json["partitions"].push_back(queue_partition_json(one));
  for (const auto& one : told.workers)
    json["workers"].push_back({{"id", one.id},
                               {"name", one.name},
                               {"protocol", one.protocol},
                               {"address", one.address},
                               {"principal", one.principal},
                               {"running", one.running}});
  for (const SettingInfo& one : told.settings)
    json["settings"][one.name] = {{"value", one.value}, {"default", one.default_value}, {"is_default", one.is_default}};
  return json;
}

std::string queue_facts_text(const QueueDescription& told) {
  constexpr std::size_t kValues = 10;  ///< the column where the values begin
  std::string text = fmt::format(
      "queue     {}{}\njobs      {}\nso far    {}{} done, {} retried, {} purged, {} expired, {} lost\nworkers   {}\n",
      visible(told.queue.name), told.queue.paused ? " (paused)" : "", jobs_text(told.queue),
      told.queue.complete ? "" : "at least ", count_text(told.done), count_text(told.retried), count_text(told.purged),
      count_text(told.expired), count_text(told.queue.jobs.lost), count_text(told.queue.workers));
  std::string settings;
  for (const SettingInfo& one : told.settings)
    settings += fmt::format("{}{}={}", settings.empty() ? "" : " ", one.name, visible(one.value));
  text += wrapped(settings, kValues).replace(0, kValues, "settings  ");
  // The commands in the advice are for pasting, so these lines stay whole.
  for (const auto& cause : told.causes) {
    text += fmt::format("\n{:<{}}{}\n", cause.is_warning ? "warning" : "notice", kValues, visible(cause.text));
    if (!cause.advice.empty()) text += fmt::format("  next:   {}\n", visible(cause.advice));
  }
  return text;
}

std::string queue_partitions_table(const QueueDescription& told, bool colour) {
  std::vector<Column> columns = {{"TOPIC"}};
  for (const char* heading : {"PARTITION", "READY", "RUNNING", "WAITING", "BLOCKED", "DEAD", "OLDEST", "SPOOL"})
    columns.push_back({heading, true});
  std::vector<std::vector<std::string>> rows;
  for (const auto& one : told.partitions) {
    std::vector<std::string> row = {one.topic, std::to_string(one.partition)};
    if (!one.error)
      row.insert(row.end(), {count_text(one.jobs.ready), count_text(one.jobs.running), count_text(one.jobs.waiting),
                             count_text(one.jobs.blocked), count_text(one.jobs.dead), oldest_job_text(one.jobs),
                             size_text(one.spool_bytes)});
    row.resize(columns.size(), "?");
    rows.push_back(std::move(row));
  }
  return table(std::move(columns), std::move(rows), colour);
}

std::string queue_workers_table(const QueueDescription& told, bool colour) {
  std::vector<std::vector<std::string>> rows;
  for (const auto& one : told.workers)
    rows.push_back({one.id, text_or_dash(one.name), one.protocol, text_or_dash(one.address),
                    text_or_dash(one.principal), count_text(one.running)});
  return table({{"WORKER"}, {"NAME"}, {"PROTOCOL"}, {"ADDRESS"}, {"USER"}, {"RUNNING", true}}, std::move(rows), colour);
}

int describe_queue(Session& session, const QueueShowOptions& given) {
  const auto client = session.connect();
  if (!client) return kFailed;
  const auto told = client->admin().describe_queue(given.name, session.timeout()).get();
  if (!told) return complain_of_queue(session, "describe", given.name, told.error());
  if (given.output == "json") {
    ordered_json json = queue_description_json(*told);
    json["backlog"] = nullptr;
    if (told->queue.complete)
      if (const auto sum = client->admin().backlog(given.name, kBacklogPatience).get()) json["backlog"] = sum->backlog;
    return session.print(queue_json_text(json));
  }
  const bool colour = session.terminal.colour_out;
  std::string text = queue_facts_text(*told);
  if (!told->partitions.empty()) text += "\n" + queue_partitions_table(*told, colour);
  if (!told->workers.empty()) text += "\n" + queue_workers_table(*told, colour);
  if (!given.settings) return session.print(text);
  std::vector<const SettingInfo*> settings;
  for (const SettingInfo& one : told->settings) settings.push_back(&one);
  return session.print(text + "\n" + settings_table(settings, true, colour));
}

}  // namespace

Command queue_list_verb(Session& session) {
  auto given = std::make_shared<QueueShowOptions>();
  Command verb;
  verb.name = "list";
  verb.summary = "list the queues with their jobs and workers";
  verb.details = {
      "READY includes the records that the queue has not read. WAITING jobs are delayed, or wait for their retry. "
      "OLDEST "
      "is the age of the oldest ready job.",
      "json is [{\"queue\", \"topics\", \"paused\", \"complete\", \"ready\", \"running\", \"waiting\", \"blocked\", "
      "\"dead\", \"lost\", \"oldest_ms\", \"workers\"}]. A queue that waits for a transaction also has "
      "\"uncommitted\"."};
  verb.flags = {
      known_as("-t",
               {"--topic", "TOPIC", "only the queues and jobs of this topic", &given->topic, {}, Completes::topics}),
      output_flag(given->output)};
  verb.examples = {{"sluice queue list", "which queue is behind, or has dead jobs"}};
  verb.run = [given, &session] { return list_queues(session, *given); };
  return verb;
}

Command queue_describe_verb(Session& session) {
  auto given = std::make_shared<QueueShowOptions>();
  Command verb;
  verb.name = "describe";
  verb.summary = "show a queue's settings, partitions and workers, and why nothing moves";
  verb.details = {
      "BLOCKED jobs wait for an earlier job of their key. SPOOL is the disk space for copies of waiting and dead jobs.",
      "json is as in the list, with \"backlog\", \"done\", \"retried\", \"purged\", \"expired\", \"settings\", and the "
      "arrays "
      "\"causes\", \"partitions\" and \"workers\"."};
  verb.arguments = {queue_argument(given->name)};
  verb.flags = {{"--settings", "", "explain each setting, and show its default", &given->settings},
                output_flag(given->output)};
  verb.examples = {{"sluice queue describe mailer", "what its jobs wait for, and what to do"}};
  verb.run = [given, &session] { return describe_queue(session, *given); };
  return verb;
}

}  // namespace sluice::cli
