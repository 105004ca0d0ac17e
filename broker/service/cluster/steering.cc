#include "broker/service/cluster/steering.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "broker/shard/shard.h"
#include "protocol/base/log.h"

namespace sluice::broker {

namespace {

constexpr Millis kInSyncFor{100}, kSettledDespite{1'000};
constexpr Nanos kHandBackEvery = std::chrono::seconds(1), kLongestHandOver = std::chrono::seconds(3);
/// The records of memory topics end with their leader.
constexpr Nanos kMemoryKeepsLeaderFor = std::chrono::minutes(1);

}  // namespace

Steering::~Steering() {
  if (stop_timer_ != 0) context_.clock.cancel(stop_timer_);
}

void Steering::step() {
  for (const auto& replica : context_.shard->replicas()) {
    // A new leader whose disk takes nothing never applies its barrier.
    const bool is_stuck = replica->log().leads() && !replica->stopped() &&
                          !context_.view.faults(context_.options.node).can_write() &&
                          std::ranges::count(replica->log().members(), ServerRole::voter, &RaftServer::role) > 1 &&
                          std::ranges::count(replica->log().members(), context_.options.node, &RaftServer::id) > 0;
    if (!replica->ready() && !is_stuck) continue;
    if (const auto change = plan_group(context_.view.node_rows(), facts_of(*replica))) make(*replica, *change);
  }
}

RaftGroupFacts Steering::facts_of(const Replica& replica) {
  const SteadyTime now = context_.clock.steady();
  Steered& steered = groups_[replica.group()];
  if (std::exchange(steered.term, replica.log().term()) != replica.log().term()) steered.in_sync_since.clear();
  if (std::exchange(steered.memory_appends, replica.memory_appends()) != replica.memory_appends())
    steered.keeps_leader_until = now + kMemoryKeepsLeaderFor;

  RaftGroupFacts facts{replica.group(), context_.options.node, {}};
  facts.keeps_leader = now < std::max(steered.keeps_leader_until, next_hand_back_);
  const GroupReplicas replicas = replica.log().replicas(kInSyncFor);
  const std::vector<NodeId> lately = replica.log().replicas(kSettledDespite).in_sync;
  std::erase_if(steered.in_sync_since, [&](const auto& since) {
    return !std::ranges::binary_search(lately, since.first) || !context_.view.faults(since.first).can_write();
  });
  for (const NodeId node : replicas.all) {
    const SteadyTime since = steered.in_sync_since.try_emplace(node, now).first->second;
    const NodeFaults& faults = context_.view.faults(node);
    facts.servers.push_back(
        {node, std::ranges::binary_search(replicas.voters, node), std::ranges::binary_search(replicas.in_sync, node),
         now - since >= context_.options.hand_back_after, leaders_.is_stopping(node), faults.can_write(),
         faults.damaged.contains(replica.group()), faults.clock_ahead.count() != 0});
  }
  for (const auto& [node, row] : context_.view.node_rows()) {
    const auto votes_in = [&](const auto& group) {
      return std::ranges::binary_search(context_.view.replicas(group.first, context_.options.node).voters, node);
    };
    if (context_.nodes->reachable(node, replica.group())) facts.reachable.push_back(node);
    if (row.state == NodeState::leaving && std::ranges::any_of(context_.view.groups(), votes_in))
      facts.voting.push_back(node);
  }
  return facts;
}

void Steering::make(Replica& replica, RaftGroupChange change) {
  using enum RaftGroupChange::What;
  const std::uint32_t group = replica.group().value;
  if (change.what == hand_over) {
    next_hand_back_ = context_.clock.steady() + kHandBackEvery;
    if (replica.hand_over(change.node)) log_info("group {} is handed over to node {}", group, change.node.value);
    return;
  }
  if (change.what == promote && context_.clock.steady() < promotes_from_) return;
  RaftConfiguration servers = replica.log().members();
  const auto server = std::ranges::find(servers, change.node, &RaftServer::id);
  if (change.what == add)
    servers.push_back({change.node, fmt::format("node-{}", change.node.value), ServerRole::standby});
  else if (change.what == remove)
    servers.erase(server);
  else
    server->role = change.what == promote ? ServerRole::voter : ServerRole::standby;
  if (replica.change_members(servers))
    log_info("group {}: node {} {}", group, change.node.value,
             change.what == remove    ? "leaves"
             : change.what == promote ? "becomes a voter"
                                      : "becomes a standby");
}

Result<void> Steering::hand_back(RaftGroupId group) {
  Replica* const replica = context_.nodes == nullptr ? nullptr : context_.shard->replica(group);
  if (replica == nullptr || !replica->ready()) return fail(Errc::not_ready, "its replicas are electing a leader");
  const GroupReplicas replicas = replica->log().replicas(kSettledDespite);
  const NodeId preferred = preferred_leader(group, replicas.voters);
  if (preferred == context_.options.node) return {};
  RaftGroupFacts facts = facts_of(*replica);
  facts.keeps_leader = false;
  for (PlannedServer& server : facts.servers)
    server.settled = server.in_sync = std::ranges::binary_search(replicas.in_sync, server.id);
  const RaftGroupChange wanted{RaftGroupChange::What::hand_over, preferred};
  if (plan_group(context_.view.node_rows(), facts) != wanted)
    return fail(Errc::not_ready, fmt::format("node {} is down, behind, drained, or has a fault", preferred.value));
  make(*replica, wanted);
  return {};
}

void Steering::stop(UniqueFunction<void()> done) {
  leaders_.begin_stop();
  continue_stop({}, context_.clock.steady() + kLongestHandOver, std::move(done));
}

/// Waits until the successors lead, so that the last answers of this node name them.
void Steering::continue_stop(std::set<RaftGroupId> led, SteadyTime until, UniqueFunction<void()> done) {
  for (const auto& replica : context_.shard->replicas()) {
    if (!replica->ready()) continue;
    const GroupReplicas replicas = replica->log().replicas(kSettledDespite);
    const auto stays = [&](NodeId node) {
      return !leaders_.is_stopping(node) && std::ranges::binary_search(replicas.in_sync, node);
    };
    const auto staying = static_cast<std::size_t>(std::ranges::count_if(replicas.voters, stays));
    2 * staying > replicas.voters.size() ? void(led.insert(replica->group())) : void(led.erase(replica->group()));
  }
  const bool waits = std::ranges::any_of(led, [this](RaftGroupId group) {
    const GroupLeadership leadership = context_.view.leadership(group);
    return !leadership.ready || leadership.leader == context_.options.node;
  });
  if (!waits || context_.clock.steady() >= until) return done();
  step();
  stop_timer_ =
      context_.clock.call_after(Millis(5), [this, led = std::move(led), until, done = std::move(done)]() mutable {
        stop_timer_ = 0;
        continue_stop(std::move(led), until, std::move(done));
      });
}

}  // namespace sluice::broker
