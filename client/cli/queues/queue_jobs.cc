// `sluice queue redrive` and `purge`. Both count their jobs, and ask first.
#include <fmt/format.h>

#include <memory>
#include <nlohmann/json.hpp>

#include "client/cli/queues/queue.h"
#include "client/cli/queues/topic_queues.h"
#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

struct QueueJobsOptions {
  bool purges = false;  ///< otherwise it redrives
  std::string name, output = "table";
  std::optional<std::string> job;
  bool waiting = false, retries = false, dead = false, yes = false;

  const char* attempt() const { return purges ? "purge" : "redrive"; }
};

JobCounts chosen_job_counts(const QueueJobsOptions& given, const JobCounts& all) {
  if (given.purges && !given.dead) return {.ready = all.ready, .waiting = all.waiting, .blocked = all.blocked};
  return given.waiting || given.retries ? JobCounts{.waiting = all.waiting} : JobCounts{.dead = all.dead};
}

int report_changed_jobs(const Session& session, const QueueJobsOptions& given, std::uint64_t count) {
  const char* const done = given.purges ? "purged" : "redriven";
  if (given.output == "json") return session.print(queue_json_text({{"queue", given.name}, {done, count}}));
  const char* const hint = count != 0 || given.dead || given.waiting || given.retries ? ""
                           : given.purges                                             ? "; --dead purges the dead ones"
                                          : "; --retries and --waiting redrive waiting ones";
  session.note(fmt::format("{} of '{}' {} {}{}", count_of(count, "job"), visible(given.name), count == 1 ? "is" : "are",
                           done, hint));
  return kDone;
}

/// The one job did not have the chosen state.
int complain_of_job_state(const Session& session, const Admin& admin, const QueueJobsOptions& given) {
  const auto job = admin.job(given.name, *given.job, session.timeout()).get();
  const std::string state = job ? job->state : "unknown";
  if (state == "unread") {
    const auto page = admin.peek_jobs(given.name, {.job = *given.job}, session.timeout()).get();
    if (page && !page->jobs.empty() && !page->jobs.front().record)
      return session.complain(
          ErrorCode::not_found,
          fmt::format("there is no job {}: the topic has no record at this offset", visible(*given.job)),
          "`sluice queue peek QUEUE` shows the ids");
  }
  const char* const advice = state == "finished" ? "it is done, purged or lost; `sluice produce` makes a new job"
                             : given.purges      ? "--dead takes only a dead job, and a running job can't be purged"
                             : given.retries     ? "--retries takes only a waiting job that has used an attempt"
                                                 : "a redrive takes a dead job, or a waiting one with --waiting";
  return session.complain(
      fmt::format("cannot {} the job {}: its state is {}", given.attempt(), visible(*given.job), state), advice);
}

int change_jobs(Session& session, const QueueJobsOptions& given) {
  if (const int wrong = check_job_flag(session, given.job); wrong != kDone) return wrong;
  const auto client = session.connect();
  if (!client) return kFailed;
  const Admin admin = client->admin();
  if (given.purges && !given.dead && !given.job)
    if (const auto told = admin.describe_queue(given.name, session.timeout()).get())
      for (const auto& [name, records] : held_by_transactions(session, admin, {told->queue}))
        session.note(fmt::format(
            "warning: the purge leaves {}, and these jobs run when it ends; `sluice transaction list` shows it",
            held_records_text(records)));
  if (!given.yes) {
    const auto told = admin.describe_queue(given.name, session.timeout()).get();
    if (!told) return complain_of_queue(session, given.attempt(), given.name, told.error());
    const QueueInfo chosen{.jobs = chosen_job_counts(given, told->queue.jobs),
                           .complete = told->queue.complete,
                           .has_gaps = told->queue.has_gaps};
    if (!given.job && chosen.complete && !has_jobs(chosen.jobs)) return report_changed_jobs(session, given, 0);
    const std::string jobs = given.job
                                 ? fmt::format("the job {} of '{}'", visible(*given.job), visible(given.name))
                                 : fmt::format("{}jobs of '{}' ({})", given.retries ? "the retries among the " : "",
                                               visible(given.name), jobs_text(chosen));
    if (given.waiting && !given.retries && !given.job)
      session.note("this also runs all delayed jobs before their time; --retries spares them");
    if (!session.may_destroy(false, given.purges ? "Drop " + jobs + " for good?" : "Run " + jobs + " now?"))
      return kFailed;
  }
  const auto count =
      given.purges ? admin.purge_jobs(given.name, {given.dead, given.job}, session.timeout()).get()
                   : admin.redrive_jobs(given.name, {given.waiting, given.job, given.retries}, session.timeout()).get();
  if (!count) return complain_of_queue(session, given.attempt(), given.name, count.error());
  if (given.job && *count == 0) return complain_of_job_state(session, admin, given);
  return report_changed_jobs(session, given, *count);
}

Command changing_jobs_verb(Session& session, const std::shared_ptr<QueueJobsOptions>& given, Flag state) {
  Command verb;
  verb.name = given->attempt();
  verb.arguments = {queue_argument(given->name)};
  verb.flags = {std::move(state),
                {"--job", "ID", "only this job, such as mail/0/17", &given->job},
                known_as("-y", {"--yes", "", "do not ask", &given->yes}),
                output_flag(given->output)};
  verb.foreign = {{"--dry-run", "`sluice queue peek QUEUE` shows the jobs, and without --yes this verb asks first"}};
  verb.run = [given, &session] { return change_jobs(session, *given); };
  return verb;
}

}  // namespace

Command queue_redrive_verb(Session& session) {
  const auto given = std::make_shared<QueueJobsOptions>();
  Command verb = changing_jobs_verb(
      session, given, {"--waiting", "", "the waiting jobs instead: retries, and delayed jobs too", &given->waiting});
  verb.flags.insert(verb.flags.begin(),
                    Flag{"--retries", "", "the jobs that wait for their next attempt instead", &given->retries});
  verb.also = {"retry", "requeue"};
  verb.aliases = {{"--dead", ""}};
  verb.summary = "let dead or waiting jobs run now";
  verb.details = {
      "The jobs get all their attempts again. Nothing is written to the topic, so its other readers see no duplicate.",
      R"(json is {"queue", "redriven"}.)"};
  verb.examples = {{"sluice queue redrive mailer", "all dead jobs; asks first"},
                   {"sluice queue redrive mailer --retries", "end the back-offs after an outage"},
                   {"sluice queue redrive mailer --waiting --job mail/0/17", "one job need not wait any longer"}};
  return verb;
}

Command queue_purge_verb(Session& session) {
  const auto given = std::make_shared<QueueJobsOptions>();
  given->purges = true;
  Command verb = changing_jobs_verb(session, given, {"--dead", "", "the dead jobs instead", &given->dead});
  verb.summary = "drop the ready, waiting and blocked jobs, or the dead ones";
  verb.details = {"Running jobs are never dropped. The topic keeps its records. The job of --job may also be dead.",
                  R"(json is {"queue", "purged"}.)"};
  verb.examples = {{"sluice queue purge mailer --dead", "all dead jobs; asks first"},
                   {"sluice queue purge mailer --job mail/0/17", "cancel a delayed job"}};
  return verb;
}

}  // namespace sluice::cli
