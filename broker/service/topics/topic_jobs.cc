#include "broker/service/topics/topic_jobs.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/core/cluster/partition_limit.h"
#include "broker/core/topics/schema_rows.h"
#include "broker/core/topics/topic_author.h"
#include "broker/core/topics/user_topics.h"
#include "broker/service/cluster/leaders.h"
#include "broker/service/records/offset_service.h"
#include "broker/shard/shard.h"
#include "protocol/base/log.h"
#include "protocol/platform/recovered_epochs.h"

namespace sluice::broker {
namespace {

constexpr Nanos kCommandRetryAfter = std::chrono::milliseconds(50);
constexpr Nanos kRetryRowAfter = std::chrono::seconds(1);
constexpr std::size_t kMostWaitingJobs = 1000;  // instances of a service may start together, and all create the topic

PartitionId partition_id(const TopicInfo& topic, std::size_t index) {
  return {topic.id, PartitionIndex(static_cast<std::int32_t>(index))};
}

/// Whether a command may succeed later. Commands are idempotent.
bool may_pass(Errc code) {
  return code == Errc::not_leader || code == Errc::not_ready || code == Errc::leadership_lost || code == Errc::busy ||
         code == Errc::no_space || code == Errc::timed_out;
}

/// Submits an attach that begins at the first record from `since` on. The end is looked up first, so that a record that arrives
/// in between is not skipped. A partition that can't be searched begins at its start.
void attach_since(ServiceContext& owner, RaftGroupId group, const AttachQueueCommand& command, WallTime since,
                  OffsetQuery query, Submitted done) {
  const ListOffsetsPart part{
      {{}, command.partition.topic}, command.partition.index, query, since.count(), std::nullopt, true};
  OffsetService::list_local(
      owner, {command.partition, group, owner.id}, part,
      [&owner, group, attach = command, since, query, done = std::move(done)](const ListOffsetsResult& found) mutable {
        if (found.error && (may_pass(found.error->code) || found.error->code == Errc::offset_not_available))
          return done(fail(Errc::not_ready, found.error->message));
        if (found.error || found.offset >= Offset(0)) attach.next = found.error ? Offset(0) : found.offset;
        if (query == OffsetQuery::latest)
          return attach_since(owner, group, attach, since, OffsetQuery::at_time, std::move(done));
        submit_to_leader(owner, group, std::move(attach), std::move(done));
      });
}

}  // namespace

Result<void> TopicJobs::controller_ready() const {
  if (context_.draining) return fail(Errc::not_leader, "the node shuts down");
  const Replica* const controller = context_.shard->replica(kControllerGroup);
  if (controller == nullptr || !controller->ready()) return fail(Errc::not_ready, "the controller is starting; retry");
  return {};
}

void TopicJobs::when_free(const std::string& topic, UniqueFunction<void(Result<void>)> work) {
  if (!busy(topic)) return work({});
  auto& waiting = waiting_[topic];
  if (waiting.size() >= kMostWaitingJobs)
    return work(
        fail(Errc::busy, fmt::format("{} changes of topic '{}' wait already; retry later", waiting.size(), topic)));
  waiting.push_back(std::move(work));
}

void TopicJobs::wake_waiting(const std::string& topic) {
  // One at a time: the work may begin a job, whose end wakes the next.
  while (!busy(topic)) {
    const auto at = waiting_.find(topic);
    if (at == waiting_.end()) return;
    auto work = std::move(at->second.front());
    at->second.pop_front();
    if (at->second.empty()) waiting_.erase(at);
    work({});
  }
}

Result<void> TopicJobs::has_room_for(std::size_t count, std::string_view limited_user) const {
  const std::string_view user = user_of_holder(limited_user);
  if (const auto limit = user.empty() ? std::nullopt : context_.auth.limits_of(user).partitions) {
    const Access& rights = context_.auth.access_of(limited_user);
    std::size_t held = partition_sum(topics_of_user(rights, context_.view));
    for (const auto& [topic, planned] : working_)
      if (counts_for_user(rights, topic)) held += planned;
    if (std::cmp_greater(held + count, *limit))
      return fail(
          Errc::limit_reached,
          fmt::format(
              "the topics of user '{}' have {} partitions and may have {}, so {} more do not fit (`sluice auth limit`)",
              user, held, *limit, count),
          {base::Cause::user_limit});
  }
  const std::size_t have = context_.view.partition_count() + planned_partitions_;
  const std::size_t most = partition_limit(context_.view, context_.options.max_partitions);
  if (have + count <= most) return {};
  if (std::cmp_equal(most, context_.options.max_partitions))
    return fail(Errc::limit_reached,
                fmt::format("the node has {} partitions and may have {} (topics.max_partitions)", have, most));
  return fail(Errc::limit_reached,
              fmt::format("the cluster has {} partitions and may have {} (topics.max_partitions for every three nodes)",
                          have, most));
}

std::int64_t TopicJobs::epoch_floor() const { return std::max(epoch_floor_, context_.view.epoch_floor()); }

void TopicJobs::add_epoch_floor(std::vector<TableWrite>& writes) const {
  if (epoch_floor_ > context_.view.epoch_floor())
    writes.push_back({std::string(kEpochFloorKey), encode_number_row(epoch_floor_), {}});
}

/// The floor follows the clock, so no client can use the epochs up. It rises faster than elections raise an epoch. It stays
/// far below the epochs of a recovery, because that adds its whole leap to them.
void TopicJobs::raise_epoch_floor() {
  constexpr std::int64_t kStartOf2025S = 1'735'689'600, kStepS = 10;
  const std::int64_t steps = (context_.clock.wall() / std::chrono::seconds(1) - kStartOf2025S) / kStepS;
  epoch_floor_ = std::max(epoch_floor_, std::min<std::int64_t>(steps, kLeastRecoveredEpoch / 2));
}

Result<std::vector<PartitionPlacement>> TopicJobs::place(std::size_t count, bool internal,
                                                         const std::vector<PartitionPlacement>& present) const {
  if (auto room = has_room_for(count); !room && !internal) return fail(room.error());
  std::vector<PartitionPlacement> placed;
  for (const RaftGroupId group : place_partitions(context_.view, count, present, planned_partitions_)) {
    const auto term = static_cast<std::int64_t>(context_.view.leadership(group).term.value);
    const std::int64_t base = std::max<std::int64_t>(0, epoch_floor() + 1 - term);
    placed.push_back({group, LeaderEpoch(static_cast<std::int32_t>(base))});
  }
  if (placed.size() < count) return fail(Errc::not_ready, "no group takes partitions yet; retry");
  return placed;
}

// ---- Beginning a job ----

TopicJobs::JobPtr TopicJobs::begin(Kind kind, TopicInfo topic, std::size_t planned, Done done) {
  auto job = std::make_shared<Job>();
  job->kind = kind;
  job->topic = std::move(topic);
  job->planned = planned;
  job->controller = context_.view.leadership(kControllerGroup).term;
  job->done = std::move(done);
  CHECK(working_.emplace(job->topic.name, planned).second, "one job a topic");
  planned_partitions_ += planned;
  return job;
}

void TopicJobs::create(TopicInfo topic, const RowAttributes& attributes, Done done) {
  topic.phase = TopicPhase::creating;
  topic.revision = 0;
  topic.after_epoch = epoch_floor();
  const std::size_t planned = topic.partitions.size();
  const JobPtr job = begin(Kind::create, std::move(topic), planned, std::move(done));
  std::vector<TableWrite> writes{first_row_of(*job, attributes)};
  add_epoch_floor(writes);
  write(job, std::move(writes), &TopicJobs::send_commands);
}

void TopicJobs::change(TopicInfo topic, const RowAttributes& attributes, Done done) {
  CHECK(topic.phase == TopicPhase::live);
  const std::size_t planned = topic.growing.size();
  const JobPtr job = begin(Kind::change, std::move(topic), planned, std::move(done));
  write(job, {first_row_of(*job, attributes)}, &TopicJobs::send_commands);
}

void TopicJobs::remove(TopicInfo topic, const RowAttributes& attributes, Done done) {
  topic.phase = TopicPhase::deleting;
  topic.partitions.insert(topic.partitions.end(), topic.growing.begin(), topic.growing.end());
  topic.growing.clear();
  topic.altering = false;
  topic.first_offsets.clear();
  const JobPtr job = begin(Kind::remove, std::move(topic), 0, std::move(done));
  write(job, {first_row_of(*job, attributes)}, &TopicJobs::send_commands);
}

void TopicJobs::command(TopicInfo topic, Command of_queue, std::optional<WallTime> since, Done done) {
  // Partitions that a failed job has left half made may have queues. They get new ones when that job goes on.
  if (std::holds_alternative<AttachQueueCommand>(of_queue)) topic.growing.clear();
  const JobPtr job = begin(Kind::command, std::move(topic), 0, std::move(done));
  job->of_queues.push_back(std::move(of_queue));
  job->since = since;
  send_commands(job);
}

void TopicJobs::resume() {
  std::vector<TopicInfo> unfinished;
  for (const auto& [name, topic] : context_.view.topics()) {
    const bool whole = topic.phase == TopicPhase::live && topic.growing.empty() && !topic.altering;
    if (!whole && !busy(name)) unfinished.push_back(topic);
  }
  for (TopicInfo& topic : unfinished) {
    const Kind kind = topic.phase == TopicPhase::creating ? Kind::create
                      : topic.phase == TopicPhase::live   ? Kind::change
                                                          : Kind::remove;
    log_info("going on to {} topic '{}', which a stop interrupted",
             kind == Kind::create   ? "create"
             : kind == Kind::change ? "change"
                                    : "delete",
             topic.name);
    send_commands(begin(kind, topic, 0, [name = topic.name](const std::optional<Error>& error) {
      if (error) log_warn("topic '{}' is still half made, changed or deleted: {}", name, error->message);
    }));
  }
}

// ---- The steps ----

TableWrite TopicJobs::row_of(const Job& job) const {
  return {topic_row_key(job.topic.name), encode_topic_row(job.topic), job.topic.revision};
}

TableWrite TopicJobs::first_row_of(const Job& job, const RowAttributes& attributes) const {
  TableWrite row = row_of(job);
  if (tables_.keeps_attributes())
    row.attributes = attributes;
  else
    row.value = row.value.value_or("") + encode_topic_author(attributes);
  return row;
}

void TopicJobs::write(const JobPtr& job, std::vector<TableWrite> writes, void (TopicJobs::*then)(const JobPtr&)) {
  tables_.write(kClusterTable, std::move(writes), [this, job, then](Result<std::uint64_t> revision) {
    if (!revision) return finish(job, revision.error());
    job->topic.revision = *revision;
    (this->*then)(job);
  });
}

/// The settings that partitions need. Settings that are kept for Kafka's tools, and the list of defaults,
/// belong only to the topic. Otherwise each partition would have a copy.
TopicSettings TopicJobs::partition_settings(const TopicInfo& topic) {
  TopicSettings settings = topic.settings;
  settings.kept.clear();
  settings.inherited.clear();
  return settings;
}

/// Writes the row that ends a job. The topic must not stay half changed. So this is tried again until the row
/// is written, or until the controller changes or the node stops. Then the next leader continues (resume()).
void TopicJobs::write_last(const JobPtr& job, const TableWrite& row) {
  std::vector<TableWrite> writes{row};
  if (job->kind == Kind::remove && controller_ready())
    for (const bool of_key : {false, true})
      if (std::string key = schema_row_key(job->topic.name, of_key);
          context_.shard->replica(kControllerGroup)->table(kClusterTable)->find(key) != nullptr)
        writes.push_back({std::move(key), std::nullopt, {}});
  // Later topics begin above every epoch that clients of a deleted topic may have seen.
  add_epoch_floor(writes);
  tables_.write(kClusterTable, std::move(writes), [this, job, row](Result<std::uint64_t> revision) {
    if (revision) {
      job->topic.revision = *revision;
      return until_all_shards_saw(job);
    }
    if (revision.error().code == Errc::conflict || !in_time(*job)) return finish(job, revision.error());
    log_warn("topic '{}': its row could not be written and is tried again: {}", job->topic.name,
             revision.error().message);
    context_.clock.call_after(kRetryRowAfter, [this, job, row] { write_last(job, row); });
  });
}

std::size_t TopicJobs::step_count(const Job& job) {
  if (!job.of_queues.empty())
    return job.of_queues.size() * (job.topic.partitions.size() + job.topic.growing.size() - job.first);
  if (job.kind != Kind::change) return job.topic.partitions.size();
  return (job.topic.altering ? job.topic.partitions.size() : 0) + job.topic.growing.size();
}

TopicJobs::Step TopicJobs::step_of(const Job& job, std::size_t nth) {
  const TopicInfo& topic = job.topic;
  if (!job.of_queues.empty()) {
    const std::size_t index = job.first + nth / job.of_queues.size(), old = topic.partitions.size();
    Step step{(index < old ? topic.partitions[index] : topic.growing[index - old]).group,
              job.of_queues[nth % job.of_queues.size()]};
    std::visit(
        [&]<class Body>(Body& body) {
          if constexpr (requires { body.queue; }) body.partition = partition_id(topic, index);
        },
        step.command);
    return step;
  }
  if (job.kind == Kind::remove) return {topic.partitions[nth].group, DeletePartitionCommand{partition_id(topic, nth)}};
  if (job.kind == Kind::create) {
    const PartitionPlacement& made = topic.partitions[nth];
    return {made.group, CreatePartitionCommand{partition_id(topic, nth), made.epoch_base, partition_settings(topic),
                                               topic.first_offsets.empty() ? Offset(0) : topic.first_offsets[nth]}};
  }
  const std::size_t altered = topic.altering ? topic.partitions.size() : 0;
  if (nth < altered)
    return {topic.partitions[nth].group, AlterPartitionCommand{partition_id(topic, nth), partition_settings(topic)}};
  const PartitionPlacement& made = topic.growing[nth - altered];
  const std::size_t index = topic.partitions.size() + nth - altered;
  return {made.group, CreatePartitionCommand{partition_id(topic, index), made.epoch_base, partition_settings(topic)}};
}

void TopicJobs::send_commands(const JobPtr& job) {
  planned_partitions_ -= std::exchange(job->planned, 0);  // they are in the view now
  working_.at(job->topic.name) = 0;
  job->waiting = step_count(*job);
  if (job->waiting == 0) return write_end(job);
  for (std::size_t nth = 0, count = job->waiting; nth < count; ++nth) send_command(job, nth);
}

void TopicJobs::send_command(const JobPtr& job, std::size_t nth) {
  Step step = step_of(*job, nth);
  const SentIn sent{job->controller, context_.view.leadership(step.group).term};
  std::visit(
      [&]<class Body>(Body& body) {
        if constexpr (requires { body.sent; }) body.sent = sent;
      },
      step.command);
  const ShardId shard = context_.shard_of(step.group);
  context_.post(shard, [this, job, nth, step = std::move(step), since = job->since,
                        home = context_.id](ServiceContext& owner) mutable {
    auto answer = [this, job, nth, home, &owner](Result<std::uint64_t> result) {
      owner.post(home,
                 [this, job, nth, result = std::move(result)](ServiceContext&) { take_answer(job, nth, result); });
    };
    if (since)
      return attach_since(owner, step.group, std::get<AttachQueueCommand>(step.command), *since, OffsetQuery::latest,
                          std::move(answer));
    submit_to_leader(owner, step.group, std::move(step.command), std::move(answer));
  });
}

bool TopicJobs::in_time(const Job& job) const {
  return controller_ready() && context_.view.leadership(kControllerGroup).term == job.controller;
}

void TopicJobs::take_answer(const JobPtr& job, std::size_t nth, const Result<std::uint64_t>& answer) {
  if (job->waiting == 0) return;  // the job has ended in the meantime
  if (context_.draining)
    return finish(job, Error{Errc::not_leader, "the node shuts down; the rest is done at its start"});
  if (!in_time(*job)) return finish(job, Error{Errc::not_leader, "the next controller does the rest"});
  if (!answer) {
    if (!may_pass(answer.error().code)) return finish(job, answer.error());
    context_.clock.call_after(kCommandRetryAfter, [this, job, nth] {
      if (job->waiting > 0) send_command(job, nth);
    });
    return;
  }
  if (job->kind == Kind::remove)  // the answer is the last term of the partition
    epoch_floor_ =
        std::max(epoch_floor_, job->topic.partitions[nth].epoch_base.value + static_cast<std::int64_t>(*answer));
  if (--job->waiting == 0) write_end(job);
}

/// A queue whose rows change after this sends its own commands, when this job has ended.
void TopicJobs::attach_queues(const JobPtr& job) {
  const QueueView& queues = context_.view.queues();
  job->first = job->topic.partitions.size();
  for (const std::string& name : queues.queues_of(job->topic.name)) {
    const QueueTie& tie = queues.ties_of(name).at(job->topic.name);
    const QueueDefinition* const queue = queues.find(name);
    if (queue != nullptr && tie.topic == job->topic.id && tie.phase != QueueTie::Phase::detaching)
      job->of_queues.emplace_back(AttachQueueCommand{{}, queue->id, name, queue->rules});
  }
  job->of_queues.empty() ? write_end(job) : send_commands(job);
}

void TopicJobs::write_end(const JobPtr& job) {
  if (job->kind == Kind::command) return finish(job, std::nullopt);
  if (!job->topic.growing.empty() && job->first < job->topic.partitions.size()) return attach_queues(job);
  if (job->kind == Kind::remove)
    return write_last(job, {topic_row_key(job->topic.name), std::nullopt, job->topic.revision});
  TopicInfo& topic = job->topic;
  topic.phase = TopicPhase::live;
  topic.partitions.insert(topic.partitions.end(), topic.growing.begin(), topic.growing.end());
  topic.growing.clear();
  topic.altering = false;
  topic.first_offsets.clear();
  write_last(job, row_of(*job));
}

void TopicJobs::until_all_shards_saw(const JobPtr& job) {
  // The row changes were posted to every shard before this message.
  // Messages keep their order, so a shard that answers has seen them.
  job->waiting = static_cast<decltype(job->waiting)>(context_.peers.size());
  for (std::uint32_t shard = 0; shard < context_.peers.size(); ++shard)
    context_.post(ShardId(shard), [this, job, home = context_.id](ServiceContext& seen) {
      seen.post(home, [this, job](ServiceContext&) {
        if (--job->waiting == 0) finish(job, std::nullopt);
      });
    });
}

void TopicJobs::finish(const JobPtr& job, std::optional<Error> error) {
  job->waiting = 0;
  working_.erase(job->topic.name);
  planned_partitions_ -= std::exchange(job->planned, 0);
  if (job->done) std::exchange(job->done, nullptr)(std::move(error));
  // This node may lead again already. Then resume() has left this topic out, because it had a job.
  if (controller_ready() && !in_time(*job)) resume();
  wake_waiting(job->topic.name);
}

}  // namespace sluice::broker
