#include "tests/sim/nodes/scale_cluster.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/service/balance/balancer.h"
#include "protocol/base/log.h"
#include "tests/sim/nodes/users.h"

namespace sluice::broker::sim {

using namespace std::chrono_literals;

ScaleCluster::ScaleCluster(std::uint64_t seed) : Fleet(seed, 1'000ms) {
  settings_.checkpoint_idle_ms = 2'000;
  settings_.cluster_hand_back_ms = 200;
  settings_.cluster_calm_ms = 200;
  settings_.cluster_replace_after_ms = kReplacedAfter.count();
}

void ScaleCluster::after_step() {
  if (++steps_ % 10 == 0) log_debug("---- {} ms", scheduler_.now() / 1ms);
  if (steps_ % 4 != 0) return;
  for (const Machine* const node : running())
    if (!unwatched_.contains(node->id())) watch_.look_at(*node->life());
}

// ---- Machines ----

void ScaleCluster::found(std::uint32_t shards, std::string zone) {
  settings_.tune_shard = [this, tune = settings_.tune_shard](ShardOptions& options) {
    if (tune) tune(options);
    options.witness.applied = [this, node = options.node, other = options.witness.applied](const Replica& replica,
                                                                                           const SharedBytes& entry) {
      if (!unwatched_.contains(node)) watch_.applied(node, replica, entry);
      if (other) other(replica, entry);
    };
  };
  settings_.tune_services = [tune = settings_.tune_services](ServiceOptions& options) {
    if (tune) tune(options);
    options.balance.report_every = 200ms;
    options.balance.stuck_after = 5s;
  };
  Machine& first = join(shards, std::move(zone));
  users_->begin([this] {
    if (shared_) shared_->begin();
  });
  await([this] { return users_->first_partition() ? "" : "there are no records"; });
  first.invite();
  await([&] { return first.accepts_nodes() ? "" : "the first node does not invite"; });
}

Machine& ScaleCluster::join(std::uint32_t shards, std::string zone) {
  Machine& machine = add_machine();
  machine.set_shards(shards);
  machine.set_zone(std::move(zone));
  machine.boot();
  return machine;
}

std::vector<Machine*> ScaleCluster::members() const {
  std::vector<Machine*> found;
  for (const auto& machine : machines_)
    if (!machine->dismissed()) found.push_back(machine.get());
  return found;
}

Machine* ScaleCluster::machine_of(NodeId node) const {
  const auto found = std::ranges::find(machines_, node, &Machine::id);
  return found == machines_.end() ? nullptr : found->get();
}

Machine* ScaleCluster::leader_of(RaftGroupId group) const {
  Machine* leader = nullptr;
  Term highest;
  for (Machine* const node : running()) {
    const Replica* const replica = node->life()->find_replica(group);
    if (replica == nullptr || !replica->ready() || replica->log().term() < highest) continue;
    leader = node;
    highest = replica->log().term();
  }
  return leader;
}

std::map<RaftGroupId, GroupRow> ScaleCluster::rows() const {
  const std::vector<Machine*> nodes = running();
  if (nodes.empty()) return {};
  const auto applied = [](const Machine* node) { return node->life()->replica(kControllerGroup).applied_index(); };
  return std::ranges::max(nodes, {}, applied)->life()->api(0).cluster().group_rows();
}

void ScaleCluster::set_apart(const std::vector<Machine*>& some, bool apart) {
  for (const Machine* const one : some)
    for (const Machine* const other : running())
      if (one->is_on() && std::ranges::count(some, other) == 0)
        apart ? network_.block(one->owner(), other->owner()) : network_.unblock(one->owner(), other->owner());
}

// ---- The operator ----

void ScaleCluster::await(const std::function<std::string()>& missing) {
  for (const SteadyTime end = scheduler_.now() + kCalmsWithin; ok(); run_for(100ms)) {
    const std::string what = missing();
    if (what.empty()) return;
    if (scheduler_.now() >= end) violate("it does not come right: " + what);
  }
}

void ScaleCluster::insist(const std::string& what, const Send<void>& call) {
  log_info("---- {}", what);
  await([&]() -> std::string {
    const std::vector<NodeLife*> nodes = serving();
    if (nodes.empty()) return "no node serves";
    const auto answers = std::make_shared<std::vector<Result<void>>>();
    call(nodes[random_.below(nodes.size())]->api(0),
         [answers](Result<void> answer) { answers->push_back(std::move(answer)); });
    if (!run_to_event(1s, [&] { return !answers->empty(); })) return what + " gets no answer";
    return answers->front() ? "" : fmt::format("{}: {}", what, answers->front().error().message);
  });
}

void ScaleCluster::pause_balancer(bool paused) {
  insist(paused ? "pausing the balancer" : "resuming the balancer",
         [paused](ShardServices& api, const Done& done) { pause_balance(api.context(), paused, {}, done); });
}

void ScaleCluster::remove(NodeId node) {
  insist(fmt::format("removing node {}", node.value), [node](ShardServices& api, const Done& done) {
    const auto row = api.cluster().node_rows().find(node);
    if (row != api.cluster().node_rows().end() && row->second.state != NodeState::member) return done({});
    remove_member(api.context(), node, {}, done);
  });
}

void ScaleCluster::write_row(RaftGroupId group, std::vector<NodeId> nodes, NodeId preferred) {
  std::ranges::sort(nodes);
  std::string what = fmt::format("giving group {} to nodes", group.value);
  for (const NodeId node : nodes) what += fmt::format(" {}", node.value);
  GroupRow row{std::move(nodes), preferred};
  row.moved_ms = true_time().count();
  insist(what, [&](ShardServices& api, const Done& done) {
    const GroupRow* const old = api.cluster().group_row(group);
    if (old == nullptr) return done(fail(Errc::not_ready, "the view lacks the row"));
    api.tables().write(kClusterTable, {{group_row_key(group), encode_group_row(row), old->revision}},
                       [done](const Result<std::uint64_t>& written) { done(written.map([](std::uint64_t) {})); });
  });
}

}  // namespace sluice::broker::sim
