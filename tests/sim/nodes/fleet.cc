#include "tests/sim/nodes/fleet.h"

#include <fmt/format.h>

#include "tests/sim/node/direct_write_choice.h"
#include "tests/sim/node/replica_state.h"
#include "tests/sim/nodes/users.h"
#include "tests/sim/queues/workload.h"
#include "tests/sim/transactions/workload.h"

namespace sluice::broker::sim {

using namespace std::chrono_literals;

Fleet::Fleet(std::uint64_t seed, Millis pace)
    : seed_(seed),
      random_(seed * 7919 + 3),
      scheduler_(sluice::sim::TieBreak::seeded, seed),
      network_(scheduler_, seed),
      users_(std::make_unique<Users>(*this, pace)) {
  settings_.data_dir = "data";
  settings_.journal_file_bytes = 128U << 10;  // followers soon fall behind such a journal
  settings_.journal_capacity_bytes = 1U << 20;
  settings_.kafka_max_request_bytes = 64U << 10;
  settings_.memory_budget_bytes = 128U << 20;
  settings_.disk_min_free_bytes = 1U << 20;
  settings_.disk_reserve_bytes = 64U << 10;
  settings_.checkpoint_idle_ms = 200;
  settings_.cluster_copy_bytes_per_s = 256U << 10;
  settings_.cluster_hand_back_ms = 500;
  settings_.cluster_downgrade_ms = 1'000;
  choose_direct_writes(settings_, random_);
}

Fleet::~Fleet() { machines_.clear(); }

void Fleet::violate(const std::string& what) {
  if (!ok()) return;
  violation_ = what;
  for (const auto& machine : machines_) machine->log_state();
}

ShardServices* Fleet::api_of(NodeId node) {
  for (const auto& machine : machines_)
    if (machine->id() == node && machine->serves())
      return &machine->life()->api(static_cast<std::uint32_t>(random_.below(machine->life()->shard_count())));
  return nullptr;
}

std::vector<Machine*> Fleet::running() const {
  std::vector<Machine*> found;
  for (const auto& machine : machines_)
    if (machine->life() != nullptr) found.push_back(machine.get());
  return found;
}

std::vector<NodeLife*> Fleet::serving() const {
  std::vector<NodeLife*> found;
  for (const auto& machine : machines_)
    if (machine->serves()) found.push_back(machine->life());
  return found;
}

// ---- Time ----

void Fleet::run_until(Nanos limit, const std::function<std::string()>& missing) {
  for (const SteadyTime end = scheduler_.now() + limit; ok(); step()) {
    const std::string what = missing();
    if (what.empty()) return;
    if (scheduler_.now() >= end) violate("it does not come right: " + what);
  }
}

void Fleet::run_for(Nanos time) {
  for (const SteadyTime end = scheduler_.now() + time; ok() && scheduler_.now() < end;) step();
}

bool Fleet::run_to_event(Nanos limit, const std::function<bool()>& has_come) {
  for (const SteadyTime end = scheduler_.now() + limit; ok() && scheduler_.now() < end; look())
    for (const SteadyTime next = scheduler_.now() + kStep; scheduler_.now() < next;) {
      if (has_come()) return true;
      if (!scheduler_.run_next()) return false;
    }
  return false;
}

void Fleet::step() {
  scheduler_.run_for(kStep);
  look();
}

void Fleet::look() {
  if (shared_ && !has_lost_records_ && !stage().violation().empty()) violate(stage().violation());
  for (const auto& machine : machines_) machine->look();
  after_step();
}

// ---- Machines ----

std::vector<HostPort> Fleet::invitation() const {
  std::vector<HostPort> nodes;
  for (const auto& machine : machines_) nodes.push_back({machine->host(), kSimPeerPort});
  return nodes;
}

Machine& Fleet::add_machine() {
  const MachineSeams seams{scheduler_, network_, random_, settings_, [this](const std::string& what) { violate(what); },
                           on_boot_};
  machines_.push_back(std::make_unique<Machine>(seams, fmt::format("machine-{}", machines_.size() + 1), invitation()));
  return *machines_.back();
}

void Fleet::die(Machine& machine) {
  if (!machine.is_on()) return;
  ++counts_.deaths;
  const bool without_power = random_.one_in(2);
  for (const auto& other : machines_)  // a machine without power closes no connection
    if (without_power && other->is_on() && other.get() != &machine) network_.block(machine.owner(), other->owner());
  machine.die(without_power);
}

void Fleet::switch_off(Machine& machine) {
  random_.one_in(2) ? machine.stop() : die(machine);
  run_until(kEndsWithin, [&] { return machine.is_on() ? "the node still runs" : ""; });
}

void Fleet::trouble() {
  Machine& victim = any_machine();
  if (!victim.is_on()) return;
  const OwnerId owner = victim.owner();
  switch (random_.below(6)) {
    case 0:
    case 1: die(victim); break;
    case 2: victim.pause(up_to(1500ms)); break;
    case 3: victim.stop(); break;
    case 4:
      for (const auto& other : machines_) {
        if (!other->is_on() || other.get() == &victim || random_.one_in(4)) continue;
        const OwnerId peer = other->owner();
        random_.one_in(3) ? network_.block_one_way(owner, peer) : network_.block(owner, peer);
        scheduler_.schedule_after(up_to(2s), 0, [this, owner, peer] { network_.unblock(owner, peer); });
      }
      break;
    default: network_.cut_one();
  }
}

// ---- Transactions and queues ----

void Fleet::add_shared_workload(bool of_queues, Millis pace) {
  const ServingNodes nodes = [this] { return serving(); };
  if (of_queues)
    shared_ = queues::make_workload(scheduler_, nodes, seed_ + 101, pace);
  else
    shared_ = std::make_unique<txn::Workload>(scheduler_, nodes, seed_ + 101, pace);
  shared_->tune(settings_, std::chrono::seconds(1));
}

void Fleet::end_shared_workload() {
  if (!shared_) return;
  shared_->wind_down();
  run_until(kEndsWithin, [this] { return shared_->waits_for(); });
}

void Fleet::check_shared_workload() {
  if (shared_ && ok()) shared_->check_everything();
  end_shared_workload();
}

// ---- Checks ----

std::string Fleet::inequality() {
  const std::vector<Machine*> nodes = running();
  std::string apart;
  for (const auto& [group, leadership] : nodes.front()->life()->api(0).cluster().groups()) {
    const Machine* model = nullptr;
    for (const Machine* const node : nodes) {
      const Replica* const other = node->life()->find_replica(group);
      if ((other != nullptr) != node->life()->should_have(group))
        apart = fmt::format("node {} {} group {}", node->id().value, other != nullptr ? "keeps" : "lacks", group.value);
      if (other == nullptr) continue;
      if (model == nullptr) {
        model = node;
        continue;
      }
      const Replica& first = model->life()->replica(group);
      if (other->applied_index() != first.applied_index() || first.held() || other->held())
        apart = fmt::format("the replicas of group {} stay apart", group.value);
      else if (const std::string differs = difference_of(first, *other); !differs.empty())
        violate(fmt::format("nodes {} and {} have applied the same of group {} and differ in{}", model->id().value,
                            node->id().value, group.value, differs));
    }
  }
  return apart;
}

std::string Fleet::disagreement() {
  if (std::string apart = inequality(); !apart.empty()) return apart;
  const std::vector<Machine*> nodes = running();
  const ClusterView& first = nodes.front()->life()->api(0).cluster();
  for (const auto& [name, topic] : first.topics())
    if (topic.phase != TopicPhase::live || topic.altering || !topic.growing.empty()) return "the job of " + name;
  const auto settings_of = [](const Machine* node) {
    return node->life()->api(0).views().table(Users::caller(), kConfigTable).revision();
  };
  for (const Machine* const node : nodes) {
    if (settings_of(node) != settings_of(nodes.front())) return "the settings differ";
    for (std::uint32_t shard = 0; shard < node->life()->shard_count(); ++shard) {
      const ClusterView& view = node->life()->api(shard).cluster();
      if (view.topics() != first.topics() || view.nodes() != first.nodes()) return "the rows of the views differ";
      if (view.groups() != first.groups()) return "the views have different leaders";
    }
  }
  return leaderless();
}

std::string Fleet::leaderless() {
  for (const Machine* const node : running())
    for (const auto& [group, is] : node->life()->api(0).cluster().groups())
      if (!is.ready || api_of(is.leader) == nullptr) return fmt::format("group {} has no leader", group.value);
  return {};
}

}  // namespace sluice::broker::sim
