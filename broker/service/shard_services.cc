#include "broker/service/shard_services.h"

#include <fmt/format.h>

#include "broker/core/queues/spool_id.h"
#include "broker/core/topics/coordinator_topics.h"
#include "broker/group/queue_machine.h"
#include "broker/service/archive/archive_service.h"
#include "broker/service/balance/balance_service.h"
#include "broker/service/cluster/on_shard.h"
#include "broker/service/cluster/stored_formats.h"
#include "broker/service/jobs/job_operations.h"
#include "broker/service/queues/queue_service.h"
#include "broker/service/records/tombstone_checks.h"
#include "broker/service/recovery/recovery_service.h"
#include "broker/service/topics/telemetry_shares.h"
#include "broker/shard/shard.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {
constexpr Nanos kSweepEvery = std::chrono::seconds(1);
}  // namespace

ShardServices::ShardServices(ServiceOptions options, ShardId id, unsigned shard_count, Clock& clock, Random& random)
    : context_{.options = std::move(options), .id = id, .shard_count = shard_count, .clock = clock, .random = random},
      questions_(context_),
      access_(context_),
      leaders_(context_, [this](auto... change) { tell_leadership(change...); }),
      tables_(context_),
      members_(context_, leaders_, tables_, [this](NodeId node, bool down) { tell_down(node, down); }),
      table_home_(
          context_, tables_,
          [](ServiceContext& there, const std::vector<RowPtr>& rows) { there.service<AccessService>().take(rows); }),
      platform_(context_),
      rows_(context_),
      registry_(context_, platform_),
      registrars_(context_),
      produce_(context_),
      fetch_(context_),
      feeds_(context_),
      subscriptions_(context_),
      queue_groups_(context_, subscriptions_),
      requests_(context_),
      offsets_(context_),
      log_directory_(context_),
      partition_info_(context_),
      topic_jobs_(context_, tables_),
      topics_(context_, topic_jobs_),
      topic_changes_(context_, topic_jobs_),
      producer_ids_(context_, tables_),
      groups_(context_, context_.options.consumer_groups),
      queues_(std::make_unique<QueueService>(context_, topic_jobs_)),
      telemetry_(std::make_unique<TelemetryShares>(context_, tables_, topic_jobs_)),
      tombstones_(std::make_unique<TombstoneChecks>(context_)),
      balance_(std::make_unique<BalanceService>(context_, tables_)),
      archive_(std::make_unique<ArchiveService>(context_)),
      recovery_(std::make_unique<RecoveryService>(context_)) {
  context_.offer(*this);
  add_jobs_handler(context_);
  add_part_handler(context_, trim_partitions);
  // The topics that a client sees depend on its rights.
  rules_watch_ = access_.watch([this] {
    layout_moved();
    subscriptions_.rules_changed();
  });
  tables_.follow(kClusterTable, [this](const std::string& key, const std::optional<std::string>& value,
                                       std::uint64_t revision) { take_row(key, value, revision); });
  for (RaftGroupId group : context_.options.groups) context_.view.set_leadership(group, {});
}

ShardServices::~ShardServices() { context_.ended = true; }

void ShardServices::connect(Shard* shard, const std::vector<ShardServices*>& peers, std::vector<Mailbox*> mailboxes,
                            ShardId platform) {
  context_.shard = shard;
  context_.platform = platform;
  for (ShardServices* peer : peers) context_.peers.push_back(&peer->context_);
  context_.mailboxes = std::move(mailboxes);
}

void ShardServices::start() {
  tables_.start();
  table_home_.start();
  telemetry_->start();
  look_for_stored_groups();
  arm_sweep();
}

void ShardServices::arm_sweep() {
  context_.clock.call_after(kSweepEvery, [this, alive = std::weak_ptr(alive_)] {
    if (alive.expired()) return;
    produce_.sweep();
    transactions_.sweep();
    defaults_.spread();
    telemetry_->divide();
    balance_->wake();
    archive_->look();
    recovery_->look();
    node_admin_.apply_log_level();
    if (context_.view.find(kGroupsTopic) != nullptr) look_for_stored_groups();  // a copy of a group may bring them
    arm_sweep();
  });
}

void ShardServices::drain() {
  context_.draining = true;
  fetch_.drain();
  groups_.drain();
  transactions_.drain();
  work_.drain();
  registry_.stop();
  locks_.timers().set_reachable(false);
}

QueueApi& ShardServices::queues() { return *queues_; }

void ShardServices::list_offsets(const CallerPtr&, std::vector<ListOffsetsPart> parts, Isolation isolation,
                                 Millis limit, UniqueFunction<void(std::vector<ListOffsetsResult>)> done) {
  for (ListOffsetsPart& part : parts) part.isolation = isolation;
  offsets_.list(std::move(parts), limit, std::move(done));
}
void ShardServices::hand_back(const CallerPtr&, RaftGroupId group, UniqueFunction<void(Result<void>)> done) {
  on_shard_of(context_, group, std::chrono::seconds(5), std::move(done), [group](ServiceContext& there, auto begun) {
    there.service<Members>().hand_back(group, std::move(begun));
  });
}
void ShardServices::epoch_ends(const CallerPtr&, std::vector<EpochEndPart> parts,
                               UniqueFunction<void(std::vector<EpochEndResult>)> done) {
  offsets_.epoch_ends(std::move(parts), std::move(done));
}
void ShardServices::describe_partitions(const CallerPtr&, std::vector<DescribePartitionPart> parts, Millis timeout,
                                        UniqueFunction<void(std::vector<PartitionDescription>)> done) {
  partition_info_.describe(std::move(parts), timeout, std::move(done));
}
void ShardServices::describe_log_directory(const CallerPtr&, UniqueFunction<void(LogDirectory)> done) {
  log_directory_.describe(std::move(done));
}
void ShardServices::init_producer_id(const CallerPtr&, std::optional<ProducerIdentity>, Millis limit,
                                     UniqueFunction<void(Result<ProducerIdentity>)> done) {
  producer_ids_.init(limit, std::move(done));
}
void ShardServices::begin_producer(const CallerPtr& caller, Millis limit,
                                   UniqueFunction<void(Result<ProducerIdentity>)> done) {
  producer_ids_.begin(caller->login.user, limit, std::move(done));
}
void ShardServices::end_producer(const CallerPtr& caller, ProducerIdentity producer) {
  producer_ids_.end(caller->login.user, producer);
}

std::optional<LeaderEpoch> ShardServices::leader_epoch(const TopicInfo& topic, PartitionIndex partition) const {
  if (partition.value < 0 || static_cast<std::size_t>(partition.value) >= topic.partitions.size()) return std::nullopt;
  const PartitionPlacement& placement = topic.partitions[static_cast<std::size_t>(partition.value)];
  const GroupLeadership leadership = context_.view.leadership(placement.group);
  if (!leadership.ready) return std::nullopt;
  return placement.epoch_base.plus(static_cast<std::int32_t>(leadership.term.value));
}

// ---- What the shard applies ----

void ShardServices::subscribe(const CallerPtr& caller, SubscribeRequest request,
                              UniqueFunction<void(Result<SubscribeResult>)> done) {
  request.caller = caller;
  if (subscriptions_.crowded()) queue_groups_.forget_waiting();
  if (!request.queue_group.empty()) return queue_groups_.subscribe(std::move(request), std::move(done));
  subscriptions_.subscribe(std::move(request), std::move(done));
}

void ShardServices::partition_changed(const PartitionId& partition, bool) {
  fetch_.partition_changed(partition);
  feeds_.partition_changed(partition);
  work_.partition_changed(partition);
  if (!node_admin_.has_stored_groups() && is_groups_topic(partition.topic)) look_for_stored_groups();
}

void ShardServices::table_row_changed(const std::string& table, const std::string& key,
                                      const std::optional<std::string>& value, std::uint64_t revision) {
  if (is_platform_table(table)) return table_home_.row_changed(table, key);
  tables_.row_changed(table, key, value, revision);
  if (const auto topic = topic_of_row(key); topic && table == kClusterTable) topics_.topic_changed(std::string(*topic));
}

void ShardServices::locks_applied(std::uint64_t token, LockOutcome&& outcome) {
  if (!table_home_.has_sent_locks()) return;  // the journal is replayed
  context_.post_to<LockService>(context_.platform, [token, outcome = std::move(outcome)](LockService& locks) mutable {
    locks.take_outcome(token, std::move(outcome));
  });
}

void ShardServices::leadership_changed(RaftGroupId group, const GroupLeadership& leadership) {
  groups_.leadership_changed(group, leadership.ready);
  transactions_.leadership_changed(group, leadership.ready);
  leaders_.changed(group, leadership);
  if (group == kControllerGroup && !leadership.ready && archive_->workers() != nullptr)
    context_.defer([this] { archive_->look(); });
  if (group == kControllerGroup && leadership.ready)
    context_.defer([this] {
      topic_jobs_.resume();
      queues_->resume();
      balance_->wake();
    });
}

bool ShardServices::is_listed(const PartitionId& partition) const {
  const TopicInfo* const topic = context_.view.find(partition.topic);
  return topic != nullptr && topic->phase != TopicPhase::deleting;
}

bool ShardServices::is_being_deleted(const PartitionId& partition) const {
  return context_.view.find(partition.topic) != nullptr && !is_listed(partition);
}

bool ShardServices::allows_runs() {
  if (has_formats(context_, kRunFormats)) return true;
  const SteadyTime now = context_.clock.steady();
  if (now < ask_for_runs_at_) return false;
  ask_for_runs_at_ = now + std::chrono::seconds(1);
  context_.defer(
      [this] { allow_formats(context_, kRunFormats, Errc::unsupported, "direct writes", [](const Result<void>&) {}); });
  return false;
}

bool ShardServices::allows_carrying() const { return context_.view.level() >= kLevelOfCarrying; }

bool ShardServices::allows_repairs() const { return has_formats(context_, kRepairFormats); }

void ShardServices::ask_for_repairs() {
  context_.defer(
      [this] { allow_formats(context_, kRepairFormats, Errc::unsupported, "repairs", [](const Result<void>&) {}); });
}

void ShardServices::check_tombstones(const PartitionId& partition, Offset below, TombstonesChecked done) {
  tombstones_->check(partition, below, std::move(done));
}

std::string ShardServices::text_of(const PartitionId& partition) const {
  if (is_spool(partition))
    for (const auto& replica : context_.shard->replicas())
      for (const auto& [attached, queue] : replica->queues().all())
        if (queue->spool == partition)
          return fmt::format("the spool {} of queue {:?} in {}", partition.text(), queue->name,
                             text_of(queue->partition));
  const TopicInfo* const topic = context_.view.find(partition.topic);
  if (topic == nullptr) return ApplyObserver::text_of(partition);
  return fmt::format("partition {} of topic '{}' ({})", partition.index.value, topic->name, partition.text());
}

void ShardServices::take_row(const std::string& key, const std::optional<std::string>& value, std::uint64_t revision) {
  const QueueId queue = queues_->queue_in_row(key);
  auto taken = context_.view.apply_row(key, value ? std::optional<std::string_view>(*value) : std::nullopt, revision);
  if (!taken) log_error("row '{}' of {} can't be read and is ignored: {}", key, kClusterTable, taken.error().message);
  if (key == kRecoveryKey) return context_.defer([this] { recovery_->look(); });
  if (key == kArchiveKey) return context_.defer([this] { archive_->look(); });
  layout_moved();
  defaults_.row_changed(key);
  telemetry_->row_changed(key);
  queues_->row_changed(key, queue);
  const auto name = topic_of_row(key);
  if (!name) return;
  groups_.topic_changed(*name);
  if (subscriptions_.count() != 0)
    context_.defer([this, topic = std::string(*name)] { subscriptions_.topic_changed(topic); });
}

template <class Take>
void ShardServices::tell_all(const Take& take) {
  take(*this);
  for (std::uint32_t shard = 0; shard < context_.peers.size(); ++shard)
    if (shard != context_.id.value) context_.post_to<ShardServices>(ShardId(shard), take);
}

void ShardServices::tell_leadership(RaftGroupId group, const GroupLeadership& leadership,
                                    const std::optional<GroupReplicas>& replicas) {
  tell_all([group, leadership, replicas](ShardServices& thread) {
    // The rows of new groups come from another thread, and may be a moment later.
    for (auto earlier = static_cast<std::uint32_t>(thread.context_.view.groups().size()); earlier < group.value;
         ++earlier)
      thread.context_.view.set_leadership(RaftGroupId(earlier), thread.context_.view.leadership(RaftGroupId(earlier)));
    if (replicas) thread.context_.view.set_replicas(group, *replicas);
    const GroupLeadership before = thread.context_.view.leadership(group);
    if (before == leadership) return;
    thread.context_.view.set_leadership(group, leadership);
    thread.layout_moved();
    const auto is_own = [&](const GroupLeadership& one) { return one.ready && one.leader == thread.self(); };
    if (thread.context_.view.node_rows().size() > 1 && is_own(before) != is_own(leadership))
      thread.context_.defer([&thread, group] {
        thread.queue_groups_.forget_waiting();
        thread.subscriptions_.leader_moved(group);
      });
    if (group != kControllerGroup) return;
    thread.registry_.nodes_changed(false);
    thread.locks_.timers().review_leader();
  });
}

void ShardServices::look_for_stored_groups() {
  if (node_admin_.finds_stored_groups())
    tell_all([](ShardServices& thread) { thread.node_admin_.note_stored_groups(); });
}

void ShardServices::tell_down(NodeId node, bool down) {
  tell_all([node, down](ShardServices& thread) {
    thread.context_.view.set_down(node, down, thread.context_.clock.steady());
    thread.layout_moved();
    thread.registry_.nodes_changed(down);
    thread.leaders_.nodes_changed();
  });
}

/// Watchers are told in a later step, because many changes come at the same time.
void ShardServices::layout_moved() {
  ++layout_revision_;
  if (layout_watchers_.empty() || std::exchange(telling_layout_, true)) return;
  context_.defer([this] {
    telling_layout_ = false;
    for (auto& changed : std::exchange(layout_watchers_, {})) changed();
  });
}

}  // namespace sluice::broker
