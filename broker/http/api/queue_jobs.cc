// The jobs of a queue are listed, shown, redriven and purged.
#include <fmt/format.h>

#include "broker/api/queue_api.h"
#include "broker/core/console/phrases.h"
#include "broker/core/queues/job_states.h"
#include "broker/http/api/plan.h"
#include "protocol/base/record_stream.h"
#include "protocol/base/shell_word.h"
#include "protocol/platform/job_id.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kShownOfAListedJobBytes = 512;

std::string job_id_text(const JobName& job) {
  return fmt::format("{}/{}/{}", job.topic, job.partition.value, job.offset.value);
}

JobName job_named(Arguments& given, const std::string& id) {
  if (const auto parts = split_job_id(id))
    return {parts->topic, PartitionIndex(parts->partition), Offset(parts->offset)};
  given.refuse("a job's id is topic/partition/offset, such as mail/0/17");
  return {};
}

std::optional<FoundRecord> record_of_job(const NamedJob& job, std::size_t shown_bytes) {
  const auto header = parse_batch_header(job.facts.record);
  if (!header) return std::nullopt;
  RecordStream stream(job.facts.record, *header);
  RecordView record;
  if (!stream.next(record).value_or(false)) return std::nullopt;
  FoundRecord found = FoundRecord::of(job.partition.value, record, shown_bytes);
  found.has_all_headers &= !job.facts.shortened;
  return found;
}

JsonText job_json(const NamedJob& job, std::size_t shown_bytes) {
  const JobFacts& facts = job.facts;
  JsonText json = JsonText::object(
      {{"id", job_id_text({job.topic, job.partition, facts.offset})},
       {"state", job_state_word(facts.state)},
       {"attempts", facts.attempts},
       {"time_ms", facts.time_ms > 0 ? JsonText(facts.time_ms) : JsonText()},
       {"reason", facts.reason},
       {"worker", facts.worker.value != 0 ? JsonText(fmt::format("{:016x}", facts.worker.value)) : JsonText()},
       {"unreadable", facts.unreadable},
       {"shortened", facts.shortened}});
  if (const auto record = record_of_job(job, shown_bytes)) json.add("record", record_json(job.topic, *record));
  return json;
}

/// A redrive or a purge.
struct JobChange {
  JobChange(Arguments& given, bool is_purge) : plan(given), purges(is_purge), chosen{given.text("name")} {
    using enum JobChoice::States;
    // The flags are those of the command line.
    const bool only_retries = !purges && given.flag("retries");
    const char* const flag = purges ? "dead" : only_retries ? "retries" : "waiting";
    const bool has_flag = given.flag(purges ? "dead" : "waiting") || only_retries;
    if (const auto id = given.optional_text("job")) chosen.job = job_named(given, *id);
    chosen.states = purges == has_flag ? dead : only_retries ? retries : !purges ? waiting : chosen.job ? all : alive;
    plan.is_logged = true;
    plan.command = queue_command(purges ? "purge" : "redrive", chosen.queue,
                                 (has_flag ? fmt::format(" --{}", flag) : "") +
                                     (chosen.job ? " --job " + shell_word(job_id_text(*chosen.job)) : ""));
  }

  std::string subject(const QueueSummary& sums) const {
    if (chosen.job) return "job " + job_id_text(*chosen.job);
    if (chosen.states == JobChoice::States::retries) return "all jobs that wait for their next attempt";
    const auto [kind, count] = chosen.states == JobChoice::States::dead ? std::pair("dead", sums.dead)
                               : chosen.states == JobChoice::States::waiting
                                   ? std::pair("waiting", sums.waiting)
                                   : std::pair("ready, waiting and blocked", sums.ready + sums.waiting + sums.blocked);
    const bool has_gaps = sums.has_gaps && chosen.states == JobChoice::States::alive;
    return fmt::format("all {} jobs ({}{} at the moment)", kind,
                       sums.incomplete ? "at least "
                       : has_gaps      ? "at most "
                                       : "",
                       phrase::number(static_cast<std::int64_t>(count)));
  }

  void describe(const DescribedQueue& queue) {
    plan.depends_on(fmt::format("{} {}", plan.command, queue.definition.id.value));
    if (purges)
      plan.effects = {fmt::format("The queue drops {} for good.", subject(queue.summary)),
                      "Running jobs go on. The topic and its other readers don't change."};
    else
      plan.effects = {fmt::format("The queue runs {} now. The attempts count from 1 again.", subject(queue.summary)),
                      "Nothing is written to the topic, so its other readers see no duplicate."};
    if (!purges && (queue.summary.paused || queue.summary.workers == 0))
      plan.effects.push_back(
          fmt::format("The queue {}, so no job starts yet.", queue.summary.paused ? "is paused" : "has no worker"));
  }

  void report(ApiCall& call, const Result<std::uint64_t>& count) {
    if (call.refuses(count)) return;
    if (chosen.job && *count == 0)
      return call.fail(
          {Errc::conflict, fmt::format("job {} has another state, so nothing was done", job_id_text(*chosen.job))});
    plan.effects.front() =
        fmt::format("The queue has {} {}.", purges ? "dropped" : "redriven", phrase::count(*count, "job"));
    plan.report(call, {}, {{"jobs", *count}});
  }

  Plan plan;
  const bool purges;
  ChosenJobs chosen;
};

void change_jobs(const ApiCallPtr& call, bool purges) {
  const auto change = std::make_shared<JobChange>(call->given, purges);
  const std::string& name = change->chosen.queue;
  if (call->refuses_arguments() || call->lacks(Resource::group, purges ? Operation::remove : Operation::read, name))
    return;
  if (const auto& job = change->chosen.job; job && !purges && call->lacks(Resource::topic, Operation::read, job->topic))
    return;
  call->broker.queues().describe(call->caller, name, [call, change](const Result<DescribedQueue>& queue) {
    if (call->refuses(queue)) return;
    change->describe(*queue);
    if (!change->plan.goes_ahead(*call)) return;
    auto report = [call, change](const Result<std::uint64_t>& count) { change->report(*call, count); };
    QueueApi& queues = call->broker.queues();
    change->purges ? queues.purge(call->caller, change->chosen, report)
                   : queues.redrive(call->caller, change->chosen, report);
  });
}

}  // namespace

void get_jobs(const ApiCallPtr& call) {
  const std::string queue = call->given.text("queue");
  JobPeek peek{.cursor = call->given.optional_text("cursor").value_or(""),
               .most_jobs = static_cast<std::uint32_t>(call->given.optional_number("limit", 1, 500).value_or(50))};
  if (call->given.optional_text("state")) {
    const auto listed = std::span(kJobStateWords).first(static_cast<std::size_t>(JobState::unread));
    peek.state = listed_job_state(call->given.choice("state", listed));
  }
  if (call->refuses_arguments() || call->lacks(Resource::group, Operation::read, queue)) return;
  call->broker.queues().peek(call->caller, queue, std::move(peek), [call](const Result<JobPage>& page) {
    if (call->refuses(page)) return;
    const auto convert = [](const NamedJob& job) { return job_json(job, kShownOfAListedJobBytes); };
    call->reply(JsonText::object({{"items", JsonText::list(page->jobs, convert)},
                                  {"cursor", page->cursor.empty() ? JsonText() : JsonText(page->cursor)}}));
  });
}

void get_job(const ApiCallPtr& call) {
  const std::string queue = call->given.text("queue");
  const JobName job = job_named(call->given, call->given.text("id"));
  if (call->refuses_arguments() || call->lacks(Resource::group, Operation::read, queue) ||
      call->lacks(Resource::topic, Operation::read, job.topic))
    return;
  call->broker.queues().look_up(call->caller, {queue, job, true}, [call, job](const Result<JobFacts>& facts) {
    if (!call->refuses(facts)) call->reply(job_json({job.topic, job.partition, *facts}, kMostShownRecordBytes));
  });
}

void post_queue_redrive(const ApiCallPtr& call) { change_jobs(call, false); }
void post_queue_purge(const ApiCallPtr& call) { change_jobs(call, true); }

}  // namespace sluice::broker
