// Work queues: their figures, their workers, and why their jobs don't move.
#include <fmt/format.h>

#include "broker/api/queue_api.h"
#include "broker/core/console/queue_causes.h"
#include "broker/core/queues/queue_rows.h"
#include "broker/http/api/plan.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostRowsOfAQueue = 2'000;

JsonText queue_cause_json(const QueueCause& cause) {
  return JsonText::object({{"code", cause.code},
                           {"severity", cause.is_warning ? "warning" : "notice"},
                           {"text", cause.text},
                           {"advice", cause.advice},
                           {"job", cause.job.empty() ? JsonText() : JsonText(cause.job)}});
}

/// Ready jobs include the unread offsets, and some of these may have no record.
bool counts_gaps(const QueueFigures& queue, const Figures& figures, const Access& rights) {
  return std::ranges::any_of(figures.topics, [&](const TopicFigures& topic) {
    const JobSums* const jobs = topic.has_gaps ? queue.in_topic(topic.name) : nullptr;
    return jobs != nullptr && jobs->ready > 0 && may_see_topic(rights, topic.name);
  });
}

JsonText job_sums_json(const JobSums& jobs, bool has_gaps) {
  return JsonText::object({{"complete", jobs.is_whole()},
                           {"ready", jobs.ready},
                           {"has_gaps", has_gaps},
                           {"running", jobs.running},
                           {"waiting", jobs.waiting},
                           {"blocked", jobs.blocked},
                           {"dead", jobs.dead},
                           {"done", jobs.done_total},
                           {"purged", jobs.purged_total},
                           {"expired", jobs.expired_total},
                           {"lost", jobs.lost_total},
                           {"oldest_ready_ms", jobs.ready > 0 ? JsonText(jobs.oldest_ready_ms) : JsonText()},
                           {"next_due_in_ms", jobs.next_due_in_ms},
                           {"held_bytes", jobs.held_bytes},
                           {"spool_bytes", jobs.spool_bytes},
                           {"done_per_second", jobs.done_a_second},
                           {"failed_per_second", jobs.failed_a_second}});
}

/// The list and the page of a queue share these.
JsonText queue_json(const QueueFigures& queue, const JobSums& jobs, bool has_gaps) {
  return JsonText::object({{"name", queue.name},
                           {"paused", queue.rules.paused},
                           {"worker_count", queue.workers},
                           {"jobs", job_sums_json(jobs, has_gaps)},
                           {"causes", JsonText::list(causes_of(queue, jobs), queue_cause_json)}});
}

JsonText queue_partition_json(const DescribedQueue::Part& part) {
  const pb::LedQueue& led = part.figures;
  JsonText json = JsonText::object({{"topic", part.topic},
                                    {"partition", part.id.index.value},
                                    {"leader", part.leader.value > 0 ? JsonText(part.leader.value) : JsonText()}});
  if (part.error) return json.add("error", part.error->message);
  return json.add({{"ready", led.ready()},
                   {"running", led.running()},
                   {"waiting", led.waiting()},
                   {"blocked", led.blocked()},
                   {"dead", led.dead()},
                   {"next", led.next()}});
}

JsonText queue_worker_json(const pb::LedWorker& worker) {
  return JsonText::object({{"id", fmt::format("{:016x}", worker.id())},
                           {"name", worker.name()},
                           {"protocol", worker.kafka() ? "kafka" : "native"},
                           {"client_id", worker.client_id()},
                           {"user", worker.user()},
                           {"address", worker.address()},
                           {"running", worker.running()}});
}

template <class Row>
std::span<const Row> first_queue_rows(const std::vector<Row>& rows) {
  return std::span(rows).first(std::min(rows.size(), kMostRowsOfAQueue));
}

bool may_read_jobs(const Access& rights, const QueueSummary& queue) {
  return rights.allows({Resource::group, Operation::read}, queue.name) &&
         std::ranges::any_of(queue.topics, [&](const std::string& topic) {
           return rights.allows({Resource::topic, Operation::read}, topic);
         });
}

/// The counts are those of this moment. Only the survey has rates.
void reply_with_queue(ApiCall& call, const DescribedQueue& described, const Figures& figures) {
  const QueueFigures queue = QueueFigures::of(described);
  JobSums jobs = queue.seen_by(call.rights());
  if (const QueueFigures* const surveyed = figures.queue(queue.name)) {
    const JobSums rates = surveyed->seen_by(call.rights());
    jobs.done_a_second = rates.done_a_second;
    jobs.failed_a_second = rates.failed_a_second;
  }
  call.reply(queue_json(queue, jobs, counts_gaps(queue, figures, call.rights()))
                 .add({{"time_ms", call.clock.wall().count()},
                       {"topics", JsonText::list(described.summary.topics)},
                       {"may_read", may_read_jobs(call.rights(), described.summary)},
                       {"settings", settings_json(described.settings)},
                       {"partition_count", jobs.partitions},
                       {"partitions", JsonText::list(first_queue_rows(described.partitions), queue_partition_json)},
                       {"workers", JsonText::list(first_queue_rows(described.workers), queue_worker_json)}}));
}

}  // namespace

void get_queues(const ApiCallPtr& call) {
  static constexpr std::array<std::string_view, 3> kSorts = {"name", "ready", "dead"};
  const ListPage page(call->given);
  const std::string_view sort = call->given.choice("sort", kSorts);
  if (call->refuses_arguments()) return;
  // As in get_groups(), only scripts wait for a new round.
  call->console.figures(!call->is_of_page, [call, page, sort](const FiguresPtr& figures) {
    const Access& rights = call->rights();
    std::vector<std::pair<std::uint64_t, const QueueFigures*>> shown;
    JobSums all;
    bool has_gaps = false;
    for (const QueueFigures& queue : figures->queues) {
      if (!may_see_group(rights, queue.name)) continue;
      const JobSums jobs = queue.seen_by(rights);
      all.add(jobs);
      has_gaps = has_gaps || (jobs.ready > 0 && counts_gaps(queue, *figures, rights));
      if (page.finds(queue.name))
        shown.emplace_back(sort == "ready" ? ~jobs.ready : sort == "dead" ? ~jobs.dead : 0, &queue);
    }
    const auto convert = [&](const auto& one) {
      return queue_json(*one.second, one.second->seen_by(rights), counts_gaps(*one.second, *figures, rights));
    };
    call->reply(page.of(std::move(shown), std::less(), convert)
                    .add({{"time_ms", figures->time_ms}, {"jobs", job_sums_json(all, has_gaps)}}));
  });
}

void get_queue(const ApiCallPtr& call) {
  const std::string name = call->given.text("name");
  if (call->refuses_arguments() || call->lacks(Resource::group, Operation::describe, name)) return;
  call->console.figures(false, [call, name](const FiguresPtr& figures) {
    call->broker.queues().describe(call->caller, name, [call, figures](const Result<DescribedQueue>& described) {
      if (!call->refuses(described)) reply_with_queue(*call, *described, *figures);
    });
  });
}

void post_queue_pause(const ApiCallPtr& call) {
  const auto plan = std::make_shared<Plan>(call->given);
  const std::string name = call->given.text("name");
  const bool ends = call->given.flag("end");
  if (call->refuses_arguments() || call->lacks(Resource::group, Operation::alter_configs, name)) return;
  const QueueDefinition* const queue = call->broker.cluster(call->caller).queues().find(name);
  if (queue == nullptr) return call->fail(no_queue_named(name));
  plan->is_logged = true;
  plan->command = queue_command(ends ? "resume" : "pause", name);
  plan->depends_on(fmt::format("{} {}", plan->command, queue->id.value));
  if (ends)
    plan->effects = {"The workers get jobs again."};
  else
    plan->effects = {"No further job starts. Running jobs go on, and so do producers.",
                     queue->rules.keep ? "retention.ms waits for the unread jobs, so the topics may grow."
                                       : "The queue lacks keep, so retention may delete unread jobs meanwhile."};
  if (!plan->goes_ahead(*call)) return;
  call->broker.queues().edit(
      call->caller,
      {.queue = name, .settings = {{"paused", TopicSettingChange::Operation::set, ends ? "false" : "true"}}},
      [call, plan](const Result<EditedQueue>& edited) { plan->report(*call, edited.map([](const EditedQueue&) {})); });
}

}  // namespace sluice::broker
