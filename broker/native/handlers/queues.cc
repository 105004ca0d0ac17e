// The frames of protocol/native/queues.proto: the definitions, figures and jobs of work queues.
#include <algorithm>
#include <utility>

#include "broker/api/queue_api.h"
#include "broker/core/console/queue_causes.h"
#include "broker/core/queues/job_states.h"
#include "broker/native/handlers.h"
#include "protocol/native/queues.pb.h"

namespace sluice::broker {
namespace {
namespace queue_frames {

using native::FrameKind;
namespace wire = native::pb;

constexpr std::uint32_t kMostPeekedJobs = 1'000;

/// A call, and the parts of it that are still needed when its callback has taken it.
struct Asking {
  explicit Asking(NativeCallPtr asked)
      : queues(asked->broker().queues()), caller(asked->caller()), call(std::move(asked)) {}
  /// The callback answers with the message that `convert` makes of the value.
  template <class Value, class Convert>
  QueueApi::Done<Value> answer(FrameKind kind, Convert convert) {
    return [asked = std::move(call), kind, convert = std::move(convert)](const Result<Value>& outcome) {
      outcome ? asked->reply(kind, *outcome.map(convert)) : asked->fail(outcome.error());
    };
  }
  QueueApi& queues;
  const CallerPtr caller;
  NativeCallPtr call;
};

std::uint64_t age_of(std::int64_t ms) { return static_cast<std::uint64_t>(std::max<std::int64_t>(ms, 0)); }

void fill(wire::QueueEntry& into, const QueueSummary& queue) {
  into.set_name(queue.name);
  for (const std::string& topic : queue.topics) into.add_topics(topic);
  into.set_workers(queue.workers);
  into.set_paused(queue.paused);
  into.set_incomplete(queue.incomplete);
  into.set_has_gaps(queue.has_gaps);
  wire::JobFigures& jobs = *into.mutable_jobs();
  jobs.set_ready(queue.ready);
  jobs.set_running(queue.running);
  jobs.set_waiting(queue.waiting);
  jobs.set_blocked(queue.blocked);
  jobs.set_dead(queue.dead);
  jobs.set_lost(queue.lost);
  jobs.set_oldest_ms(age_of(queue.oldest_ready_ms));
}

wire::QueueList list_of(const std::vector<QueueSummary>& queues) {
  wire::QueueList list;
  for (const QueueSummary& queue : queues) fill(*list.add_queues(), queue);
  return list;
}

void add_partition(wire::QueueDescription& all, const DescribedQueue::Part& part) {
  auto& into = *all.add_partitions();
  into.set_topic(part.topic);
  into.set_partition(part.id.index.value);
  into.set_leader_node(part.leader.value);
  if (part.error) return native::fill_error(*into.mutable_error(), *part.error);
  const auto& led = part.figures;
  wire::JobFigures& jobs = *into.mutable_jobs();
  jobs.set_ready(led.ready());
  jobs.set_running(led.running());
  jobs.set_waiting(led.waiting());
  jobs.set_blocked(led.blocked());
  jobs.set_dead(led.dead());
  jobs.set_lost(led.lost_total());
  jobs.set_oldest_ms(age_of(led.oldest_ready_ms()));
  into.set_next_offset(led.next());
  into.set_held_bytes(led.held_bytes());
  into.set_spool_bytes(led.spool_bytes());
  all.set_done(all.done() + led.done_total());
  all.set_retried(all.retried() + led.retried_total());
  all.set_purged(all.purged() + led.purged_total());
  all.set_expired(all.expired() + led.expired_total());
  all.set_redriven_ms(std::max(all.redriven_ms(), led.redriven_ms()));
}

wire::QueueDescription description_of(const DescribedQueue& described) {
  wire::QueueDescription all;
  fill(*all.mutable_queue(), described.summary);
  for (const TopicSettingText& setting : described.settings) {
    auto& into = *all.add_settings();
    into.set_name(setting.name);
    into.set_value(setting.value);
    into.set_default_value(setting.default_value);
    into.set_help(std::string(setting.help));
    into.set_is_default(setting.is_default);
  }
  for (const DescribedQueue::Part& part : described.partitions) add_partition(all, part);
  for (const auto& worker : described.workers) {
    auto& into = *all.add_workers();
    into.set_id(worker.id());
    into.set_name(worker.name());
    into.set_kafka(worker.kafka());
    into.set_address(worker.address());
    into.set_principal(worker.user());
    into.set_running(worker.running());
  }
  for (const QueueCause& cause : causes_of(described)) {
    auto& into = *all.add_causes();
    into.set_code(cause.code);
    into.set_is_warning(cause.is_warning);
    into.set_text(cause.text);
    into.set_advice(cause.advice);
    into.set_job(cause.job);
  }
  return all;
}

wire::JobList page_of(const JobPage& page) {
  wire::JobList list;
  list.set_cursor(page.cursor);
  for (const auto& [topic, partition, facts] : page.jobs) {
    auto& into = *list.add_jobs();
    into.mutable_job()->set_topic(topic);
    into.mutable_job()->set_partition(partition.value);
    into.mutable_job()->set_offset(facts.offset.value);
    into.set_state(std::string(job_state_word(facts.state)));
    into.set_attempts(facts.attempts);
    into.set_time_ms(facts.time_ms);
    into.set_reason(facts.reason);
    into.set_worker(facts.worker.value);
    into.set_record(std::string(as_text(facts.record.span())));
    into.set_shortened(facts.shortened);
  }
  return list;
}

wire::JobsChanged count_of(std::uint64_t jobs) {
  wire::JobsChanged changed;
  changed.set_count(jobs);
  return changed;
}

JobName name_of(const wire::JobPlace& job) {
  return {job.topic(), PartitionIndex(job.partition()), Offset(job.offset())};
}

template <class Question>
ChosenJobs chosen_by(const Question& asked, JobChoice::States states) {
  return {asked.queue(), states, asked.has_job() ? std::optional(name_of(asked.job())) : std::nullopt};
}

Result<JobName> saved_jobs_of(const wire::EditQueue& asked) {
  constexpr int kMostSavedJobs = 5'000;
  const wire::SavedJobs& all = asked.restore();
  if (asked.create() || asked.validate_only() || asked.changes_size() + asked.attach_size() + asked.detach_size() != 0)
    return fail(Errc::invalid_argument, "EDIT_QUEUE takes no other change beside `restore`");
  if (all.jobs_size() > kMostSavedJobs) return fail(Errc::invalid_argument, "a partition takes up to 5,000 saved jobs");
  JobName part{all.topic(), PartitionIndex(all.partition()), Offset(all.next_offset())};
  std::vector<SavedJob>& saved = part.saved.emplace();
  for (std::int64_t before = -1; const auto& job : all.jobs()) {
    const auto state = listed_job_state(job.state());
    if (!state || job.offset() <= before || job.offset() >= all.next_offset())
      return fail(Errc::invalid_argument, "saved jobs need a state, and ascending offsets below `next_offset`");
    before = job.offset();
    saved.push_back({Offset(job.offset()), *state, job.attempts(), job.time_ms(), job.key_hash(), job.reason()});
  }
  return part;
}

void restore_jobs(NativeCallPtr call, const wire::EditQueue& asked) {
  auto part = saved_jobs_of(asked);
  if (!part) return call->fail(part.error());
  Asking to(std::move(call));
  auto answer = to.answer<void>(FrameKind::queue_edited, [] { return wire::QueueEdited(); });
  to.queues.reset(to.caller, asked.queue(), {std::move(*part)},
                  [answer = std::move(answer)](const Result<std::vector<Result<void>>>& parts) mutable {
                    answer(parts ? parts->front() : fail(parts.error()));
                  });
}

}  // namespace queue_frames
}  // namespace

void handle_edit_queue(NativeCallPtr call) {
  using enum TopicSettingChange::Operation;
  const auto asked = call->parse_short<native::pb::EditQueue>();
  if (!asked) return;
  if (asked->has_restore()) return queue_frames::restore_jobs(std::move(call), *asked);
  QueueEdit edit{asked->create() ? QueueEdit::Kind::create : QueueEdit::Kind::alter, asked->queue()};
  for (const auto& change : asked->changes())
    edit.settings.push_back(change.has_value() ? TopicSettingChange{change.name(), set, change.value()}
                                               : TopicSettingChange{change.name(), remove, {}});
  for (const std::string& topic : asked->attach()) edit.attach.push_back(topic);
  for (const std::string& topic : asked->detach()) edit.detach.push_back(topic);
  edit.validate_only = asked->validate_only();
  if (call->offloaded(edit.settings.size() + edit.attach.size() + edit.detach.size())) return;
  const auto convert = [](const EditedQueue& edited) {
    native::pb::QueueEdited answer;
    answer.set_note(edited.note);
    return answer;
  };
  queue_frames::Asking to(std::move(call));
  to.queues.edit(to.caller, std::move(edit), to.answer<EditedQueue>(native::FrameKind::queue_edited, convert));
}

void handle_delete_queue(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::DeleteQueue>();
  if (!asked) return;
  queue_frames::Asking to(std::move(call));
  to.queues.remove(to.caller, asked->queue(), false,
                   to.answer<void>(native::FrameKind::done, [] { return native::pb::Done(); }));
}

void handle_list_queues(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::ListQueues>();
  // The queues may have any number of partitions.
  if (!asked || (!call->cluster().queues().rows().empty() && call->offloaded())) return;
  queue_frames::Asking to(std::move(call));
  to.queues.list(to.caller, asked->topic(),
                 to.answer<std::vector<QueueSummary>>(native::FrameKind::queue_list, queue_frames::list_of));
}

void handle_describe_queue(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::DescribeQueue>();
  if (!asked) return;
  std::size_t partitions = 0;
  for (const TopicInfo* topic : attached_topics(call->cluster(), asked->queue()))
    partitions += topic->partitions.size();
  if (call->offloaded(partitions)) return;
  queue_frames::Asking to(std::move(call));
  to.queues.describe(to.caller, asked->queue(),
                     to.answer<DescribedQueue>(native::FrameKind::queue_description, queue_frames::description_of));
}

void handle_peek_jobs(NativeCallPtr call) {
  using queue_frames::kMostPeekedJobs;
  const auto asked = call->parse<native::pb::PeekJobs>();
  if (!asked) return;
  JobPeek peek{listed_job_state(asked->state()), asked->cursor(),
               asked->limit() == 0 ? kMostPeekedJobs : std::min(asked->limit(), kMostPeekedJobs)};
  peek.without_unread = asked->without_unread();
  if (!peek.state && !asked->state().empty())
    return call->fail(Errc::invalid_argument, "the state is ready, running, waiting, blocked or dead");
  queue_frames::Asking to(std::move(call));
  to.queues.peek(to.caller, asked->queue(), std::move(peek),
                 to.answer<JobPage>(native::FrameKind::job_list, queue_frames::page_of));
}

void handle_find_job(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::FindJob>();
  if (!asked) return;
  const JobName job = queue_frames::name_of(asked->job());
  const auto convert = [job](const JobFacts& facts) {
    return queue_frames::page_of({.jobs = {{job.topic, job.partition, facts}}});
  };
  queue_frames::Asking to(std::move(call));
  to.queues.look_up(to.caller, {asked->queue(), job, asked->with_record(), asked->searches_on()},
                    to.answer<JobFacts>(native::FrameKind::job_list, convert));
}

void handle_redrive_jobs(NativeCallPtr call) {
  using enum JobChoice::States;
  const auto asked = call->parse<native::pb::RedriveJobs>();
  if (!asked) return;
  queue_frames::Asking to(std::move(call));
  to.queues.redrive(to.caller,
                    queue_frames::chosen_by(*asked, asked->retries()   ? retries
                                                    : asked->waiting() ? waiting
                                                                       : dead),
                    to.answer<std::uint64_t>(native::FrameKind::jobs_changed, queue_frames::count_of));
}

void handle_purge_jobs(NativeCallPtr call) {
  using enum JobChoice::States;
  const auto asked = call->parse<native::pb::PurgeJobs>();
  if (!asked) return;
  const JobChoice::States states = asked->dead() ? dead : asked->has_job() ? all : alive;
  queue_frames::Asking to(std::move(call));
  to.queues.purge(to.caller, queue_frames::chosen_by(*asked, states),
                  to.answer<std::uint64_t>(native::FrameKind::jobs_changed, queue_frames::count_of));
}

}  // namespace sluice::broker
