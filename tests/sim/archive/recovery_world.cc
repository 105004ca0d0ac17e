#include "tests/sim/archive/recovery_world.h"

#include <fmt/format.h>

#include "broker/core/groups/group_rows.h"
#include "broker/core/topics/coordinator_topics.h"
#include "broker/group/queue_machine.h"
#include "broker/service/recovery/inquiry.h"
#include "protocol/base/log.h"
#include "tests/sim/nodes/users.h"

namespace sluice::broker::sim {
namespace {

constexpr const char* kLedgerTopic = "account";
constexpr std::int32_t kLedgerPartitions = 8;

}  // namespace

using namespace std::chrono_literals;

std::string RecoveryWorld::run() {
  if (seed_ % 3 != 0) add_shared_workload(seed_ % 3 == 2, 400ms);
  archive_.every = 4s;
  if (random_.one_in(3)) archive_.url.clear();
  found_with(random_.one_in(3) ? 6 : 5);
  settle();
  insist("creating the ledger", [](ShardServices& api, const Done& done) {
    api.topics().create_topics(
        Users::caller(), {{kLedgerTopic, kLedgerPartitions, -1, {}, {}}}, 1s, [done](const auto& results) {
          done(results[0].error && results[0].error->code != Errc::topic_exists ? fail(*results[0].error)
                                                                                : Result<void>());
        });
  });
  if (ok()) lose_two_nodes();
  if (ok()) recover();
  if (ok() && sound_.empty()) disturb();
  await([this]() -> std::string {
    if (leader_of(kControllerGroup) == nullptr) return "there is no controller";
    return std::ranges::any_of(rows(), [](const auto& row) { return row.second.is_closed(); }) ? "a group is closed"
                                                                                               : leaderless();
  });
  sound_.clear();
  if (ok()) check_positions();
  // Each lost node learns that it was removed, and changes nothing.
  for (const NodeId node : lost_) {
    Machine& machine = *machine_of(node);
    machine.boot();
    await([&] { return machine.dismissed() ? "" : "a lost node runs on"; });
  }
  written_.clear();
  await([this] { return write_ledger(), written_.size() == kLedgerPartitions ? "" : "a partition takes no records"; });
  settle();
  await([this] { return hanging_transaction(); });
  await([this] { return disagreement(); });
  await([this] {
    return std::ranges::any_of(rows(), [](const auto& row) { return row.second.restart.has_value(); })
               ? "a restart has not ended"
               : "";
  });
  if (!archive_.url.empty()) make_point();
  if (!archive_.url.empty() && ok()) drill(points().back());
  return violation_;
}

void RecoveryWorld::write_ledger() {
  const ShardServices* const any = any_api();
  const TopicInfo* const topic = any == nullptr ? nullptr : any->cluster().find(kLedgerTopic);
  if (topic == nullptr) return;
  for (PartitionIndex index(0); const PartitionPlacement& placed : topic->partitions) {
    BatchBuilder builder({});
    builder.add(true_time().count(), std::nullopt, as_bytes("entry"));
    if (ShardServices* const api = api_of(any->cluster().leadership(placed.group).leader))
      api->produce(Users::caller(),
                   {Acks::all, 400ms, {{{kLedgerTopic, {}}, index, SharedBytes::take(builder.build())}}},
                   [this, index](const std::vector<ProducePartResult>& results) {
                     if (!results[0].error) commit(index, results[0].base_offset.next());
                   });
    index = index.next();
  }
}

void RecoveryWorld::commit(PartitionIndex index, Offset position) {
  written_.insert(index);
  // Only the coordinator takes it.
  scheduler_.schedule_after(Nanos(1), 0, [=, this] {
    for (NodeLife* const node : serving())
      node->api(0).groups().commit(Users::caller(),
                                   {.group = fmt::format("clerk-{}", index.value),
                                    .name = {},
                                    .parts = {{kLedgerTopic, index, position, LeaderEpoch(-1), ""}}},
                                   [](const CommitReply&) {});
  });
}

// ---- The disaster ----

void RecoveryWorld::lose_two_nodes() {
  const auto all = rows();
  const RaftGroupId group(1 + static_cast<std::uint32_t>(random_.below(all.size() - 1)));
  std::vector<NodeId> nodes = all.at(group).members;
  std::swap(nodes[random_.below(3)], nodes[2]);
  Machine& third = *machine_of(nodes[2]);
  if (!random_.one_in(4)) {
    ++events_["lagging survivors"];
    die(third);
    kept_off_.insert(&third);
    if (random_.one_in(4)) third.lose_replica(group);
  }
  for (std::uint64_t times = 2 + random_.below(12); times > 0; --times) {
    write_ledger();
    run_for(100ms);
    if (times == 2 && !archive_.url.empty() && random_.one_in(2)) make_point();
  }
  // The controller has four voters while it replaces the third node. It would then lose its majority, too.
  await([this]() -> std::string {
    const Machine* const node = leader_of(kControllerGroup);
    if (node == nullptr) return "there is no controller";
    std::set<NodeId> voters;
    for (const RaftServer& server : node->life()->replica(kControllerGroup).log().members())
      if (server.role == ServerRole::voter) voters.insert(server.id);
    return std::ranges::equal(voters, rows().at(kControllerGroup).members) ? "" : "the controller's voters change";
  });
  users_->wind_down();
  if (shared_) shared_->wind_down();
  has_lost_records_ = excuses_users_ = true;
  lose(*machine_of(nodes[0]));
  lose(*machine_of(nodes[1]));
  kept_off_.erase(&third);
  await([&] { return third.serves() && leader_of(kControllerGroup) != nullptr ? "" : "the survivors do not serve"; });
}

void RecoveryWorld::lose(Machine& machine) {
  log_info("---- node {} is lost", machine.id().value);
  for (const Machine* const node : running())
    for (const Replica* const replica : node->life()->replicas())
      if (!replica->is_closed()) terms_[replica->group()] = std::max(terms_[replica->group()], replica->log().term());
  die(machine);
  kept_off_.insert(&machine);
  lost_.insert(machine.id());
  unwatched_.insert(machine.id());
  kept_.clear();
}

void RecoveryWorld::note_survivors() {
  for (const Machine* const node : running())
    for (const Replica* const replica : node->life()->replicas()) {
      Kept& kept = kept_[replica->group()];
      kept.index = std::max(kept.index, replica->applied_index());
      for (const auto& [id, partition] : replica->partitions())
        if (partition->log) kept.ends[id] = std::max(kept.ends[id], partition->state.end_offset());
    }
  const auto newest = archive_status().exact;
  for (const ChosenPoint& point : points())
    for (RaftGroupId group; const auto& parts : point.manifest.groups()) {
      if (newest && point.name.id() == newest->id)
        kept_[group].index = std::max(kept_[group].index, LogIndex(parts.finished().index()));
      group = group.next();
    }
}

void RecoveryWorld::recover() {
  run_for(3s);
  if (lost_.size() == 2) note_survivors();
  forget_entries();
  RecoverOrder order{.lost = lost_};
  const bool is_calm = lost_.size() == 2 && random_.one_in(3);
  for (const auto& [group, row] : rows()) {
    if (is_calm && leader_of(group) != nullptr) sound_.insert(group);
    if (group != kControllerGroup) order.accepted.insert(group), order.shown.insert(group);
  }
  await([&]() -> std::string {
    ShardServices* const api = any_api();
    if (api == nullptr || api->context().id != ShardId(0)) return "no node serves";
    const auto answers = std::make_shared<std::vector<Result<std::vector<PlannedRestart>>>>();
    recover_groups(api->context(), order, {}, [answers](auto answer) { answers->push_back(std::move(answer)); });
    if (!run_to_event(30s, [&] { return !answers->empty(); })) return "the command gets no answer";
    return answers->front() ? "" : answers->front().error().message;
  });
}

void RecoveryWorld::disturb() {
  for (std::uint64_t times = 1 + random_.below(4); times > 0 && ok(); --times) {
    run_to_event(up_to(600ms), [] { return false; });
    Machine* const controller = leader_of(kControllerGroup);
    controller != nullptr&& random_.one_in(3) ? die(*controller) : trouble();
    ++events_["faults in recoveries"];
    // The controller must keep its majority.
    for (const auto& [group, row] : rows()) {
      const auto has_vote = [&](const Machine* node) {
        return std::ranges::count(node->life()->api(0).cluster().replicas(kControllerGroup, node->id()).voters,
                                  row.restart->source) > 0 ||
               rows().at(kControllerGroup).names(row.restart->source);
      };
      if (!row.is_closed() || row.restart->source == NodeId() || lost_.size() > 2 ||
          std::ranges::any_of(running(), has_vote))
        continue;
      ++events_["lost sources"];
      lose(*machine_of(row.restart->source));
      return recover();
    }
  }
}

// ---- Checks ----

void RecoveryWorld::after_step() {
  ArchiveCluster::after_step();
  for (const Machine* const node : running()) {
    if (lost_.empty() || lost_.contains(node->id())) continue;
    const ClusterView& view = node->life()->api(0).cluster();
    for (const RaftGroupId group : sound_)
      if (view.is_closed(group) ||
          (node->life()->find_replica(group) != nullptr && node->life()->replica(group).is_closed()))
        violate(fmt::format("the sound group {} is closed", group.value));
    for (Replica* const replica : node->life()->replicas())
      if (replica->ready() && replica->log().term() > Term(86'400) && opened_.insert(replica->group()).second)
        check_opened(view, *replica);
  }
}

void RecoveryWorld::check_opened(const ClusterView& view, Replica& replica) {
  const RaftGroupId group = replica.group();
  const GroupRow* const row = view.group_row(group);
  if (row->restart)
    ++events_[std::array{"groups from replicas", "groups from parts",
                         "empty groups"}[static_cast<std::size_t>(row->restart->from)]];
  const auto blame = [&](const std::string& what) { violate(fmt::format("group {} opens {}", group.value, what)); };
  if (replica.log().term() <= terms_[group]) blame("in an old term");
  if (replica.log().configuration_index() < kept_[group].index) blame("without committed entries");
  for (const auto& [id, partition] : replica.partitions()) {
    if (partition->state.end_offset() < kept_[group].ends[id]) blame("without committed records");
    if (const auto open = partition->state.oldest_transaction(); open && open->first_offset < kept_[group].ends[id])
      blame("with an open transaction");
  }
  for (const auto& [name, topic] : view.topics())
    for (PartitionId id{topic.id, PartitionIndex(0)}; const PartitionPlacement& placed : topic.partitions) {
      if (placed.group == group && topic.phase == TopicPhase::live) {
        if (replica.find(id) == nullptr) blame("without a partition of " + name);
        for (const auto& [key, queue] : view.queues().rows())
          if (queue.exists() && std::ranges::count(attached_topics(view, key), &topic) > 0 &&
              replica.queues().find(id, queue.id) == nullptr)
            blame("without the queue " + key);
      }
      id.index = id.index.next();
    }
}

void RecoveryWorld::check_positions() {
  const ClusterView& view = running().front()->life()->api(0).cluster();
  const auto led = [&](std::string_view name, PartitionIndex index) -> const Partition* {
    const TopicInfo* const topic = view.find(name);
    const RaftGroupId group =
        topic == nullptr ? kControllerGroup : topic->partitions[static_cast<std::size_t>(index.value)].group;
    return topic == nullptr || leader_of(group) == nullptr
               ? nullptr
               : leader_of(group)->life()->replica(group).find({topic->id, index});
  };
  for (PartitionIndex index(0); index.value < kCoordinatorPartitions; index = index.next())
    if (const Partition* const stored = led(kGroupsTopic, index))
      stored->latest->for_each(all_offsets_prefix(), {}, [&](std::string_view key, const LatestRecord& record) {
        const auto of = parse_offset_key(key);
        const Partition* const read = of && of->topic == kLedgerTopic ? led(kLedgerTopic, of->partition) : nullptr;
        if (read != nullptr && decode_offset(record.value, record.headers)->offset > read->state.end_offset())
          violate("a consumer would skip new records");
        events_["positions"] += read != nullptr ? 1 : 0;
        return true;
      });
}

std::string RecoveryWorld::hanging_transaction() const {
  for (const Machine* const node : running())
    for (const Replica* const replica : node->life()->replicas())
      for (const auto& [id, partition] : replica->partitions())
        if (partition->state.oldest_transaction()) return "a transaction hangs in " + id.text();
  return {};
}

}  // namespace sluice::broker::sim
