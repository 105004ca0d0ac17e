#include "broker/app/recover/recovery.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/app/directory/journal_directory.h"
#include "broker/app/shard_unit.h"
#include "broker/core/balance/balance_state_key.h"
#include "broker/core/cluster/recovery_row.pb.h"
#include "broker/core/tables/tables.h"

namespace sluice::broker {
namespace {

/// Leader epochs have 31 bits, and follow the clock. A wrong one would use them up.
constexpr std::chrono::years kOldestRecoverable{10};

NodeIdentity single_node_of(NodeIdentity identity, Random& random) {
  if (!identity.in_cluster()) return identity;
  std::erase(identity.needs, kNeedsCluster);
  std::erase(identity.needs, kNeedsRecovering);
  identity.add_need(kNeedsRecovered);
  return {new_identity(random, identity.shards).cluster_id,
          NodeId(1),
          identity.shards,
          std::move(identity.needs),
          identity.guarded,
          identity.groups};
}

/// The groups of other members bring their kinds of data.
NodeIdentity with_needs_of(NodeIdentity identity, const RecoverySources& sources) {
  for (const StoppedNode& other : sources.others)
    for (const std::string& need : other.identity.needs) identity.add_need(need);
  return identity;
}

}  // namespace

Recovery::Recovery(Settings settings, NodeIdentity found, RecoverySeams seams, RecoverySources sources)
    : settings_(std::move(settings)),
      found_(with_needs_of(std::move(found), sources)),
      seams_(std::move(seams)),
      sources_(std::move(sources)),
      single_(single_node_of(found_, seams_.random)) {}

Recovery::~Recovery() { close_shards(); }

/// This node's directory comes last, so that its shards stay open.
Result<WallTime> Recovery::read() {
  std::vector<Holdings> all(1 + sources_.others.size());
  for (std::size_t nth = all.size(); nth-- > 0;) {
    const StoppedNode node = nth == 0 ? StoppedNode{settings_, found_} : sources_.others[nth - 1];
    open_shards(node);
    auto holdings = read_holdings(seams_.disk, node.identity, shards_);
    if (!holdings)
      return nth == 0 ? fail(holdings.error()) : fail("--from " + node.settings.data_dir, holdings.error());
    all[nth] = *std::move(holdings);
  }
  auto known = static_cast<std::uint32_t>(all_groups(found_).size());
  for (const auto& shard : shards_)
    for (const auto& held : shard->replicas()) known = std::max(known, held->group().value + 1);
  std::set<RaftGroupId> absent = sources_.lost;
  for (const auto& [group, restart] : sources_.closed) absent.insert(group);
  auto choice = choose_replicas(all, known, absent);
  if (!choice && sources_.find_archived) {
    auto archived = sources_.find_archived();
    if (!archived)
      return fail(choice.error().code, fmt::format("{}.\nThe archive can't give them: {}", choice.error().message,
                                                   archived.error().message));
    archived_ = *std::move(archived);
    choice = choose_replicas(all, known, absent, archived_.times);
  }
  if (!choice) return fail(choice.error());
  choice_ = *std::move(choice);
  if (sources_.nodes > 1) choice_.empty.clear();
  if (found_.in_cluster()) single_.groups = choice_.groups;
  WallTime newest{0};
  Millis age(0);
  for (const Holdings& one : all) {
    newest = std::max(newest, one.newest);
    if (one.newest != WallTime(0)) age = std::max(age, seams_.clock.wall() - one.newest);
  }
  if (age > kOldestRecoverable)
    return fail(Errc::invalid_argument, "the data seems to be more than ten years old; set this machine's clock");
  leaps_ = Leaps(seams_.clock.wall(), age);
  read_at_ = seams_.clock.steady();
  return newest;
}

Result<std::vector<std::string>> Recovery::run() {
  const auto more_terms = [this](const Replica& one) {
    return leaps_.from(one.start_state().term.value + choice_.epoch_bases[one.group()]);
  };
  auto done = gather()
                  .and_then([this] { return remove_leftovers(); })
                  .and_then([&] { return lead_alone(more_terms); })
                  .and_then([this] { return mend_rows(); })
                  .and_then([this] { return sources_.nodes > 1 ? close_other_groups() : mend_groups(); });
  if (done) done = turn_until([this] { return seams_.clock.steady() >= read_at_ + leaps_.least_duration(); });
  return done.and_then([this] { return finish(); }).map([this] { return mended_; });
}

/// The controller fills and mends them when the other nodes have joined.
Result<void> Recovery::close_other_groups() {
  single_.add_need(kNeedsCluster);
  single_.level = settings_.level;
  single_.replicas = {{kControllerGroup}};
  pb::RecoveryRow recovery;
  recovery.set_wanted_nodes(sources_.nodes);
  for (const RaftGroupId group : sources_.lost) recovery.add_accepted(group.value);
  std::vector<TableWrite> writes{{std::string(kRecoveryKey), recovery.SerializeAsString(), {}}};
  for (const RaftGroupId group : all_groups(single_)) {
    GroupRow row{{single_.node}, single_.node};
    if (group != kControllerGroup)
      row.restart = sources_.closed.contains(group) ? sources_.closed.at(group) : GroupRestart();
    writes.push_back({group_row_key(group), encode_group_row(row), {}});
  }
  return write_rows(std::move(writes));
}

Result<void> Recovery::mend_groups() {
  const WallTime now = seams_.clock.wall();
  const EndOf end_of = [this](const TopicInfo& topic, PartitionIndex index) {
    const Partition* const partition = find(topic, index);
    return partition == nullptr ? Offset(0) : partition->state.end_offset();
  };
  Result<void> done = finish_commits();
  if (done) done = mend_all([&](Replica& one) { return mend_transactions(view_, one, now); });
  for (const auto& [name, topic] : view_.topics())
    if (done) done = mend_topic(topic);
  for (const RaftGroupId group : all_groups(single_)) {
    if (done) done = apply(group, {forget_all_producers(replica(group))});
    if (done) done = apply(group, raise_memory_offsets(replica(group), leaps_));
  }
  if (done) done = mend_all([&](Replica& one) { return mend_members(view_, one, now); });
  if (done) done = mend_all([&](Replica& one) { return mend_positions(view_, one, end_of, now); });
  if (done) done = mend_all([&](Replica& one) { return mend_claims(view_, one, now); });
  return done.and_then([this] { return mend_queues(); });
}

// ---- The shards ----

void Recovery::add_shard(ShardOptions options, std::shared_ptr<ProducerBudget> producers) {
  options.housekeeping = kOldestRecoverable;  // no retention or compaction by settings that may be outdated
  options.node = single_.node;
  options.cluster_id = single_.cluster_id;
  shards_.push_back(std::make_unique<Shard>(
      std::move(options), ShardSeams{seams_.disk, seams_.clock, seams_.random, *this, std::move(producers), [] {},
                                     [this](const Error& error) { outcome_ = fail(error); }}));
}

void Recovery::open_shards(const StoppedNode& node) {
  close_shards();
  const auto producers = make_producer_budget(settings_.max_producers);
  for (ShardId id(0); id.value < node.identity.shards; id = id.next()) {
    ShardOptions options = shard_options(node.settings, node.identity, id);
    if (options.finds_groups) options.groups.clear();  // a missing directory counts as a group that the member lacks
    add_shard(std::move(options), producers);
  }
}

void Recovery::close_shards() {
  while (seams_.disk.in_flight() > 0) seams_.disk.wait();
  shards_.clear();
}

Result<void> Recovery::turn_until(const std::function<bool()>& reached) {
  while (outcome_ && !reached()) {
    bool worked = false;
    for (const auto& shard : shards_) {
      worked |= shard->turn();
      if (shard->disk_full()) return fail(Errc::no_space, "the disk is full; make room on it");
    }
    if (auto waited = worked ? Result<void>() : seams_.wait(); !waited) return waited;
  }
  return outcome_;
}

Result<void> Recovery::await_answers() {
  return turn_until([this] { return unanswered_ == 0; });
}

void Recovery::take_answer(const Result<void>& outcome) {
  --unanswered_;
  if (outcome_) outcome_ = outcome;
}

Result<void> Recovery::mark() {
  if (!found_.in_cluster()) return {};
  NodeIdentity marked = found_;
  marked.add_need(kNeedsRecovering);
  return write_identity(seams_.disk, settings_.data_dir, marked);
}

Result<void> Recovery::lead_alone(const Shard::MoreTerms& more_terms) {
  std::vector<RaftGroupId> groups;
  for (const auto& shard : shards_) {
    if (auto started = shard->start_alone(more_terms); !started) return started;
    for (const auto& held : shard->replicas()) groups.push_back(held->group());
  }
  for (const RaftGroupId group : groups) {
    const Replica& forced = replica(group);
    if (auto led = turn_until([&] { return forced.ready() || forced.stopped(); }); !led) return led;
    if (forced.stopped()) return fail(Errc::corrupt, fmt::format("group {} can't apply its log", group.value));
  }
  return {};
}

Result<void> Recovery::drain() {
  unanswered_ = shards_.size();
  for (const auto& shard : shards_) shard->drain([this] { take_answer({}); });
  return await_answers();
}

/// The checkpoints of the drain have the new cluster id.
Result<void> Recovery::finish() {
  return drain().and_then([this] { return write_journal_owner(seams_.disk, settings_, single_); }).and_then([this] {
    return write_identity(seams_.disk, settings_.data_dir, single_);
  });
}

// ---- Mending. The groups of a survivor have lost different tails ----

const Partition* Recovery::find(const TopicInfo& topic, PartitionIndex index) const {
  const auto nth = static_cast<std::size_t>(index.value);
  return nth < topic.partitions.size() ? replica(topic.partitions[nth].group).find({topic.id, index}) : nullptr;
}

Result<void> Recovery::apply(RaftGroupId group, Mends mends) {
  Result<void> done;
  for (auto mend = mends.begin(); done && mend != mends.end(); ++mend) {
    if (!mend->sentence.empty()) mended_.push_back(mend->sentence);
    ++unanswered_;
    apply_mend(replica(group), std::move(*mend), std::bind_front(&Recovery::take_answer, this));
    done = await_answers();
  }
  return done;
}

Result<void> Recovery::mend_all(const std::function<Mends(Replica&)>& rule) {
  for (const RaftGroupId group : all_groups(single_))
    for (Mends mends = rule(replica(group)); !mends.empty(); mends = rule(replica(group)))
      if (auto done = apply(group, mends); !done) return done;
  return {};
}

Result<void> Recovery::finish_commits() {
  Result<void> done;
  for (const RaftGroupId group : all_groups(single_))
    for (const auto& [id, row] : open_transactions_in(view_, replica(group)))
      for (const PartitionId& partition : row.partitions)
        if (done && row.state == TransactionState::prepare_commit)
          done = mend_all([&](Replica& one) { return mend_commit(one, partition, commit_in(partition, row)); });
  return done;
}

Result<void> Recovery::write_rows(std::vector<TableWrite> writes) {
  return submit(kControllerGroup, WriteTableCommand{std::string(kClusterTable), std::move(writes)});
}

/// The next start writes the row of this node.
Result<void> Recovery::mend_rows() {
  if (auto quiet = turn_until([this] { return !replica(kControllerGroup).changes_files(); }); !quiet) return quiet;
  std::uint64_t newest = 0;
  for (const std::string_view name : kPlatformTables)
    if (const TableState* const table = replica(kControllerGroup).table(name))
      newest = std::max(newest, table->revision());
  replica(kControllerGroup).skip_revisions(leaps_.from(newest / kRevisionsASecond) * kRevisionsASecond);
  for (const auto& [key, row] : replica(kControllerGroup).table(kClusterTable)->rows())
    if (auto known = view_.apply_row(key, row.value, row.revision); !known) return known;
  const auto old_floor = static_cast<std::uint64_t>(std::max<std::int64_t>(view_.epoch_floor(), 0));
  const auto floor = static_cast<std::int64_t>(old_floor + leaps_.from(old_floor));
  std::vector<TableWrite> writes{{std::string(kEpochFloorKey), encode_number_row(floor), {}}};
  if (view_.level() != 0) writes.push_back({std::string(kLevelKey), std::nullopt, {}});
  if (found_.in_cluster())
    for (const auto& [id, row] : view_.node_rows()) writes.push_back({node_row_key(id), std::nullopt, {}});
  for (const auto& [group, row] : view_.group_rows()) writes.push_back({group_row_key(group), std::nullopt, {}});
  for (const std::string_view key : {kBalancePausedKey, kBalanceStateKey, kArchiveKey, kRecoveryKey})
    if (replica(kControllerGroup).table(kClusterTable)->find(key) != nullptr)
      writes.push_back({std::string(key), std::nullopt, {}});
  return write_rows(std::move(writes));
}

/// The next start finishes a topic that is being created. Its partitions that exist get the row's settings now, because
/// retention may run before the controller does.
Result<void> Recovery::mend_topic(const TopicInfo& topic) {
  std::size_t missing = 0;
  TopicSettings settings = topic.settings;
  settings.kept.clear();
  settings.inherited.clear();
  for (PartitionIndex index(0); const PartitionPlacement& placed : topic.partitions) {
    const Partition* const partition = find(topic, index);
    const PartitionId id{topic.id, std::exchange(index, index.next())};
    if (placed.group == kControllerGroup) continue;
    // It must exist before the offsets are raised.
    if (partition == nullptr && settings.storage == TopicStorage::memory && topic.phase == TopicPhase::live) {
      if (auto done = submit(placed.group, CreatePartitionCommand{id, placed.epoch_base, settings}); !done) return done;
      continue;
    }
    if (partition != nullptr && sources_.emptied.contains(topic.id))
      if (auto done = submit(placed.group, AdvanceStartCommand{partition->state.id(), partition->state.end_offset()});
          !done)
        return done;
    if (partition == nullptr)
      ++missing;
    else if (partition->state.settings() != settings)
      if (auto done = submit(placed.group, AlterPartitionCommand{partition->state.id(), settings}); !done) return done;
  }
  if (missing == 0 || topic.phase != TopicPhase::live) return {};
  mended_.push_back(
      fmt::format("This node lacked {} of the partitions of topic {}. They begin empty.", missing, topic.name));
  TopicInfo again = topic;
  again.phase = TopicPhase::creating;
  again.partitions.insert(again.partitions.end(), topic.growing.begin(), topic.growing.end());
  again.growing.clear();
  again.altering = false;
  return write_rows({{topic_row_key(topic.name), encode_topic_row(again), {}}});
}

}  // namespace sluice::broker
