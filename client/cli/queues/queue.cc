// The family `sluice queue`.
#include "client/cli/queues/queue.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "client/cli/verbs.h"
#include "protocol/platform/job_id.h"

namespace sluice::cli {

void note_timeout_flag(const Session& session) {
  if (session.options.timeout_s != GlobalOptions().timeout_s) session.note(kJobTimeoutAdvice);
}

Argument queue_argument(std::string& into) {
  return {"QUEUE", "its name", &into, true, Completes::queues, {}, "--queue,--group"};
}

int check_job_flag(const Session& session, const std::optional<std::string>& id) {
  if (!id || split_job_id(*id)) return kDone;
  return session.misused(fmt::format("--job takes TOPIC/PARTITION/OFFSET, not '{}'", visible(*id)),
                         "for example --job mail/0/17; `sluice queue peek QUEUE` shows the ids");
}

int complain_of_queue(const Session& session, std::string_view verb, std::string_view queue, Error error) {
  const std::string attempt = fmt::format("cannot {} the queue '{}'", verb, visible(queue));
  error.message = visible(error.message);
  if (error.code == ErrorCode::invalid_setting)
    return session.complain(error.code, attempt + ": " + error.message, "`sluice help queue set` lists the settings");
  if (error.code == ErrorCode::group_not_empty)
    return session.complain(error.code, attempt + ": " + error.message,
                            "stop its workers; `sluice queue describe QUEUE` shows them");
  if (error.code == ErrorCode::invalid_topic)
    return session.complain(error.code, attempt + ": " + error.message,
                            "name a topic on disk; `sluice topic list` shows them");
  return session.complain(attempt, error);
}

std::string jobs_text(const QueueInfo& queue) {
  const JobCounts& jobs = queue.jobs;
  std::string text;
  for (const auto& [count, state] :
       {std::pair(jobs.ready, "ready"), std::pair(jobs.running, "running"), std::pair(jobs.waiting, "waiting"),
        std::pair(jobs.blocked, "blocked"), std::pair(jobs.dead, "dead")})
    if (count != 0) text += fmt::format("{}{} {}", text.empty() ? "" : ", ", count_text(count), state);
  if (!queue.complete) return text.empty() ? "an unknown number" : "at least " + text;
  if (queue.has_gaps && jobs.ready != 0) return "at most " + text;
  return text.empty() ? "no jobs" : text;
}

std::string queue_json_text(const nlohmann::ordered_json& json) {
  return json.dump(2, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + "\n";
}

Command queue_verbs(Session& session) {
  Command family;
  family.name = "queue";
  family.also = {"queues", "share-groups"};
  family.summary = "create and watch work queues; find, redrive and purge their jobs";
  family.details = {
      "A queue hands the records of its topics to workers as jobs, and remembers each outcome. `sluice produce` adds "
      "jobs, and `sluice work` does them. Kafka's share groups are the same queues."};
  family.aliases = {{"work", "work"},
                    {"wait", "group wait"},
                    {"--list", "queue list"},
                    {"--describe", "queue describe"},
                    {"--delete", "queue delete"}};
  family.foreign = {{"publish", "jobs are records: `sluice produce TOPIC`"},
                    {"consume", "`sluice work TOPIC --queue NAME -- PROGRAM` does the jobs"},
                    {"bind", "`sluice queue set QUEUE --topic TOPIC` adds a topic"}};
  family.commands = {queue_create_verb(session),     queue_list_verb(session),        queue_describe_verb(session),
                     queue_set_verb(session),        queue_pause_verb(session, true), queue_pause_verb(session, false),
                     queue_peek_verb(session),       queue_redrive_verb(session),     queue_purge_verb(session),
                     queue_mute_verb(session, true), queue_mute_verb(session, false), queue_delete_verb(session)};
  return family;
}

}  // namespace sluice::cli
