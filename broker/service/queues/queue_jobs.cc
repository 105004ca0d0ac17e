#include "broker/service/queues/queue_jobs.h"

#include <fmt/format.h>

#include <utility>

#include "broker/core/cluster/partition_limit.h"
#include "broker/core/queues/queue_rows.h"
#include "broker/core/topics/coordinator_topics.h"
#include "broker/service/cluster/stored_formats.h"
#include "broker/service/queues/queue_questions.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {
constexpr std::size_t kMostQueueOrders = 10'000;
constexpr Nanos kResumeQueueAfter = std::chrono::seconds(1);
constexpr std::size_t kMostDeletedTopics = 100;

void remember_deleted_topic(QueueDefinition& queue, const std::string& topic) {
  if (queue.deleted_topics.size() >= kMostDeletedTopics) queue.deleted_topics.erase(queue.deleted_topics.begin());
  queue.deleted_topics.push_back(topic);
}
}  // namespace

// ---- The line of a queue ----

void QueueJobs::submit(const pb::QueueOrder& order, Done done) {
  if (auto ready = topics_.controller_ready(); !ready) return done(fail(ready.error()));
  if (const QueueDefinition* const queue = enlisted_already(context_.view, order)) {
    pb::QueueOrdered outcome;
    outcome.set_id(queue->id.value);
    return done(std::move(outcome));
  }
  if (jobs_ >= kMostQueueOrders && order.kind() != pb::QueueOrder::FINISH)
    return done(fail(Errc::busy, fmt::format("{} changes of queues wait already; retry later", jobs_)));
  ++jobs_;
  std::deque<Job>& line = lines_[order.queue()];
  line.push_back({order, std::move(done), context_.view.leadership(kControllerGroup).term});
  if (line.size() == 1) go_on(line.front(), {});
}

void QueueJobs::resume(const std::string& queue) {
  if (!topics_.controller_ready() || lines_.contains(queue) || is_queue_settled(context_.view, queue)) return;
  pb::QueueOrder order;
  order.set_queue(queue);
  submit(order, [queue](const Result<pb::QueueOrdered>& outcome) {
    if (!outcome) log_warn("queue '{}' is still half made, changed or deleted: {}", queue, outcome.error().message);
  });
}

Result<void> QueueJobs::leads_in(Term controller) const {
  if (context_.view.leadership(kControllerGroup).term == controller) return topics_.controller_ready();
  return fail(Errc::not_leader, "the next controller does the rest");
}

void QueueJobs::go_on(Job& job, const Result<void>& outcome) {
  context_.defer([this, &job, outcome] { outcome ? step(job) : finish(job, outcome); });
}

void QueueJobs::step(Job& job) {
  if (auto leads = leads_in(job.controller); !leads) return finish(job, leads);
  const bool removes = job.order.kind() == pb::QueueOrder::REMOVE;
  if (removes && !job.planned) return begin_removal(job);
  if (!is_queue_settled(context_.view, job.order.queue())) return settle(job);
  if (removes) return release_name(job);
  if (job.planned || job.order.kind() == pb::QueueOrder::FINISH) return finish(job, {});
  plan(job);
}

void QueueJobs::finish(Job& job, const Result<void>& outcome) {
  const std::string queue = job.order.queue();
  job.done(outcome.map([&] { return job.outcome; }));
  --jobs_;
  std::deque<Job>& line = lines_.at(queue);
  line.pop_front();
  if (!line.empty()) return go_on(line.front(), {});
  lines_.erase(queue);
  if (!is_queue_settled(context_.view, queue))
    context_.clock.call_after(kResumeQueueAfter, [this, queue] { resume(queue); });
}

// ---- The first rows of an order ----

UserQueues QueueJobs::queues_of_caller(std::string_view holder) const {
  UserQueues held = queues_of_user(context_.auth, holder, context_.view);
  if (held.user.empty()) return held;
  const Access& rights = context_.auth.access_of(holder);
  for (const auto& [queue, line] : lines_) {
    if (line.empty() || !queue_counts_for_user(rights, queue)) continue;
    held.names += line.front().more_names;
    held.partitions += line.front().more_partitions;
  }
  return held;
}

/// It plans again after each wait, because topics may have changed.
void QueueJobs::plan(Job& job) {
  const std::string& name = job.order.queue();
  auto plan = check_formats(context_, kQueueFormats, Errc::unsupported, "queues").and_then([&] {
    room_.most = partition_limit(context_.view, context_.options.max_partitions);
    room_.caller = queues_of_caller(job.order.limited_user());
    return plan_queue(context_.view, job.order, room_);
  });
  if (!plan && job.claimed && job.outcome.id() == 0)
    return ask_about_name(context_, pb::QueueQuestion::Name::RELEASE, name, job.controller,
                          [this, &job, error = plan.error()](const Result<pb::Answer>&) { go_on(job, fail(error)); });
  if (!plan) return finish(job, fail(plan.error()));
  const bool writes = plan->writes && !job.order.validate_only();
  if (writes && !has_formats(context_, kQueueFormats))
    return allow_formats(context_, kQueueFormats, Errc::unsupported, "queues",
                         [this, &job](const Result<void>& allowed) { go_on(job, allowed); });
  if (writes && plan->creates && !std::exchange(job.claimed, true))
    return ask_about_name(
        context_, pb::QueueQuestion::Name::CLAIM, name, job.controller,
        [this, &job](const Result<pb::Answer>& answer) { go_on(job, answer.map([](const pb::Answer&) {})); });
  job.planned = !plan->has_more;
  job.outcome.set_id(plan->queue.id.value);
  if (!plan->note.empty()) job.outcome.set_note(plan->note);
  job.outcome.clear_refused();
  for (const auto& [topic, error] : plan->refused) {
    auto& refused = *job.outcome.add_refused();
    refused.set_topic(topic);
    refused.set_error(std::string(errc_name(error.code)));
    refused.set_why(error.message);
  }
  if (!writes) return finish(job, {});
  if (plan->creates) log_info("creating queue '{}'", name);
  if (!plan->note.empty()) log_warn("{}", plan->note);
  std::vector<TableWrite> ties;
  for (const auto& [topic, tie] : plan->ties) ties.push_back({tie_row_key({name, topic}), encode_tie_row(tie), {}});
  write(job, plan->queue, std::move(ties), load_attributes(job.order), plan->partitions);
}

void QueueJobs::begin_removal(Job& job) {
  job.planned = true;
  const auto row = context_.view.queues().rows().find(job.order.queue());
  if (row == context_.view.queues().rows().end()) return go_on(job, {});
  QueueDefinition queue = row->second;
  if (job.order.id() != queue.id.value)
    return finish(job, {});  // the order's queue is gone, and the name is in use again
  job.removed = true;
  log_info("deleting queue '{}'", queue.name);
  if (queue.phase == QueuePhase::absent)
    queue.given.clear();
  else
    queue.phase = QueuePhase::deleting;
  write(job, queue, {}, load_attributes(job.order));
}

/// A crash may have left a claim without a row.
void QueueJobs::release_name(Job& job) {
  const Result<void> unclaimed =
      job.removed || job.order.id() != 0 ? Result<void>() : fail(no_queue_named(job.order.queue()));
  if (context_.view.find(kGroupsTopic) == nullptr) return finish(job, unclaimed);
  ask_about_name(context_, pb::QueueQuestion::Name::RELEASE, job.order.queue(), job.controller,
                 [this, &job, unclaimed](const Result<pb::Answer>& answer) {
                   finish(job, !answer && answer.error().code == Errc::unknown_queue
                                   ? unclaimed
                                   : answer.map([](const pb::Answer&) {}));
                 });
}

/// A queue that is absent and has no settings loses its row.
void QueueJobs::write(Job& job, const QueueDefinition& queue, std::vector<TableWrite> ties,
                      const RowAttributes& attributes, std::size_t partitions) {
  if (auto leads = leads_in(job.controller); !leads) return go_on(job, leads);
  const bool is_gone = queue.phase == QueuePhase::absent && queue.given.empty();
  ties.push_back(
      {queue_row_key(queue.name), is_gone ? std::nullopt : std::optional(encode_queue_row(queue)), queue.revision});
  for (TableWrite& row : ties) row.attributes = attributes;
  job.more_names = queue.revision == 0 ? 1 : 0;
  job.more_partitions = partitions;
  room_.planned_names += job.more_names;
  room_.planned_partitions += partitions;
  context_.service<TableClient>().write(kClusterTable, std::move(ties),
                                        [this, &job](const Result<std::uint64_t>& written) {
                                          room_.planned_names -= std::exchange(job.more_names, 0);
                                          room_.planned_partitions -= std::exchange(job.more_partitions, 0);
                                          go_on(job, written.map([](std::uint64_t) {}));
                                        });
}

// ---- What the rows have left to do ----

/// The ties come first, a few at a time. The last round finishes the queue's own phase.
void QueueJobs::settle(Job& job) {
  using Phase = QueueTie::Phase;
  const QueueDefinition queue = context_.view.queues().rows().at(job.order.queue());
  const auto round = std::make_shared<Round>(Round{queue});
  const bool counts_ties = check_formats(context_, kSpoolFormats, Errc::unsupported, "counts of topics").has_value();
  QueueView::Ties due;
  for (auto [topic, tie] : context_.view.queues().ties_of(queue.name)) {
    const bool is_deleted = tie.phase != Phase::detaching && tied_topic(context_.view, tie) == nullptr;
    if (queue.phase == QueuePhase::deleting || is_deleted) tie.phase = Phase::detaching;
    if (tie.phase == Phase::attached || due.size() == kMostTiesAWrite) continue;
    due.emplace(topic, tie);
    if (is_deleted) remember_deleted_topic(round->queue, topic);
    if (counts_ties && tie.phase == Phase::detaching) ++round->queue.left_topics;
    round->ties.push_back({tie_row_key({queue.name, topic}), std::nullopt, {}});
    if (tie.phase == Phase::attaching) round->ties.back().value = encode_tie_row({tie.topic, Phase::attached});
  }
  if (due.empty() && queue.phase == QueuePhase::deleting)
    return write(job, {.name = queue.name, .revision = queue.revision}, {});
  if (due.empty()) {
    due = context_.view.queues().ties_of(queue.name);
    round->queue.phase = QueuePhase::live;
  }
  round->waiting = due.size() + 1;
  const auto answered = [this, &job, round](std::optional<Error> error) {
    if (error) round->error = std::move(error);
    if (--round->waiting > 0) return;
    round->error ? go_on(job, fail(*round->error)) : write(job, round->queue, std::move(round->ties));
  };
  for (const auto& [topic, tie] : due) command_topic(queue, topic, tie, job.controller, answered);
  answered(std::nullopt);
}

void QueueJobs::command_topic(const QueueDefinition& queue, const std::string& topic, const QueueTie& tie,
                              Term controller, TopicJobs::Done done) {
  if (tied_topic(context_.view, tie) == nullptr)
    return done(std::nullopt);  // the deletion of its partitions detaches them
  Command command = AlterQueueCommand{{}, queue.id, queue.rules};
  std::optional<WallTime> since;
  if (tie.phase == QueueTie::Phase::detaching) command = DetachQueueCommand{{}, queue.id};
  if (tie.phase == QueueTie::Phase::attaching) {
    const QueueStart from = tie.from_start ? QueueStart() : queue.from;
    command = AttachQueueCommand{
        {}, queue.id, queue.name, queue.rules, Offset(from.at == QueueStart::At::end ? INT64_MAX : 0)};
    if (from.at == QueueStart::At::age) since = std::max<WallTime>(context_.cluster_time() - from.age, WallTime(0));
  }
  topics_.when_free(topic, [this, tie, controller, since, command = std::move(command),
                            done = std::move(done)](const Result<void>& free) mutable {
    if (auto may = free.and_then([&] { return leads_in(controller); }); !may) return done(may.error());
    const TopicInfo* const found = tied_topic(context_.view, tie);
    if (found == nullptr) return done(std::nullopt);
    topics_.command(*found, std::move(command), since, std::move(done));
  });
}

}  // namespace sluice::broker
