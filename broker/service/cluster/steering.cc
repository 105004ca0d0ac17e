#include "broker/service/cluster/steering.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/core/cluster/levels.h"
#include "broker/service/cluster/membership.pb.h"
#include "broker/shard/shard.h"
#include "protocol/base/log.h"

namespace sluice::broker {

namespace {

constexpr Millis kInSyncFor{100}, kSettledDespite{1'000};
constexpr Nanos kHandBackEvery = std::chrono::seconds(1), kLongestHandOver = std::chrono::seconds(3);
/// The records of memory topics end with their leader.
constexpr Nanos kMemoryKeepsLeaderFor = std::chrono::minutes(1);
/// A node repeats its question each second.
constexpr Nanos kClaimLasts = std::chrono::seconds(2);

std::optional<RaftGroupId> group_of_membership(const pb::Question& question) {
  pb::MembershipQuestion asked;
  const bool is_own = !question.membership().empty() && asked.ParseFromString(question.membership());
  return group_if(is_own, asked.group());
}

/// The long wait protects a group from a node that keeps failing. A leader that the balancer has just chosen needs less.
Millis settles_within(const ServiceContext& context, const GroupRow* row) {
  const Millis wait = context.options.hand_back_after;
  const bool is_new =
      row != nullptr && context.cluster_time() - wait < WallTime(std::max(row->preferred_ms, row->moved_ms));
  return is_new ? wait / 30 : wait;
}

/// The core has no other way to end a term than a message from a later one.
void end_own_term(Replica& replica, NodeId self, NodeId other) {
  RaftMessage later;
  later.kind = RaftMessage::Kind::append_result;
  later.from = other;
  later.to = self;
  later.term = replica.log().term().next();
  replica.receive(std::move(later));
}

}  // namespace

Steering::Steering(ServiceContext& context, Leaders& leaders) : context_(context), leaders_(leaders) {
  context.service<QuestionHandlers>().add_for_leader(
      group_of_membership,
      [this](const pb::Question& question, QuestionHandlers::Reply reply) { reply(answer(question.membership())); });
}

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
    if (replica->ready() || is_stuck) steer(*replica);
  }
}

void Steering::steer(Replica& replica) {
  RaftGroupFacts facts = facts_of(replica);
  auto change = plan_group(context_.view.node_rows(), facts);
  if (change && change->what != RaftGroupChange::What::hand_over && !has_newest_rows(replica)) {
    facts.keeps_members = true;
    change = plan_group(context_.view.node_rows(), facts);
  }
  if (change) make(replica, *change);
}

Steering::Tenure& Steering::tenure_of(const Replica& replica) {
  Tenure& tenure = groups_[replica.group()].tenure;
  if (tenure.term != replica.log().term()) tenure = {replica.log().term()};
  return tenure;
}

/// With older rows than its predecessor, a leader would undo a move.
bool Steering::has_newest_rows(const Replica& replica) {
  Tenure& tenure = tenure_of(replica);
  if (tenure.has_rows || std::exchange(tenure.awaits_rows, true)) return tenure.has_rows;
  catch_up_view(context_, [alive = std::weak_ptr(alive_), &tenure, term = tenure.term](const Result<void>& caught) {
    if (alive.expired() || tenure.term != term) return;
    tenure.awaits_rows = false;
    tenure.has_rows = caught.has_value();
  });
  return false;
}

pb::Answer Steering::answer(const std::string& membership) {
  pb::MembershipQuestion asked;
  const NodeId node(asked.ParseFromString(membership) ? asked.node() : 0);
  const Replica& replica = *context_.shard->replica(RaftGroupId(asked.group()));
  const GroupLog& log = replica.log();
  if (!replica.ready() || !context_.view.node_rows().contains(node))
    return refusing_answer({Errc::not_ready, "the leader is starting, or does not know the node yet"});
  tenure_of(replica).claims[node] = {asked.has_replica(), Term(asked.term()), context_.clock.steady() + kClaimLasts};
  // The node may have acknowledged a configuration that this leader has not committed.
  if (Term(asked.term()) > log.term() || log.newest_configuration_index() != log.configuration_index())
    return refusing_answer({Errc::not_ready, "the group's leader or members are changing"});

  pb::MembershipAnswer told;
  told.set_listed(std::ranges::count(log.members(), node, &RaftServer::id) > 0);
  told.set_configuration(log.configuration_index().value);
  if (const GroupRow* const row = context_.view.group_row(replica.group())) {
    told.set_named(row->names(node));
    told.set_row_revision(row->revision);
  }
  pb::Answer answer;
  answer.set_body(told.SerializeAsString());
  return answer;
}

RaftGroupFacts Steering::facts_of(const Replica& replica) {
  const SteadyTime now = context_.clock.steady();
  Steered& steered = groups_[replica.group()];
  Tenure& tenure = tenure_of(replica);
  if (std::exchange(steered.memory_appends, replica.memory_appends()) != replica.memory_appends())
    steered.keeps_leader_until = now + kMemoryKeepsLeaderFor;

  RaftGroupFacts facts{replica.group(), context_.options.node, {}, context_.view.group_row(replica.group())};
  facts.keeps_members =
      facts.row == nullptr && facts.group != kControllerGroup && context_.view.level() >= kLevelOfGroupRows;
  facts.keeps_leader = now < std::max(steered.keeps_leader_until, next_hand_back_);
  const GroupReplicas replicas = replica.log().replicas(kInSyncFor);
  const std::vector<NodeId> lately = replica.log().replicas(kSettledDespite).in_sync;
  std::erase_if(tenure.in_sync_since, [&](const auto& since) {
    return !std::ranges::binary_search(lately, since.first) || !context_.view.faults(since.first).can_write();
  });
  for (const NodeId node : replicas.all) {
    const SteadyTime since = tenure.in_sync_since.try_emplace(node, now).first->second;
    const NodeFaults& faults = context_.view.faults(node);
    facts.servers.push_back(
        {node, std::ranges::binary_search(replicas.voters, node), std::ranges::binary_search(replicas.in_sync, node),
         now - since >= settles_within(context_, facts.row), leaders_.is_stopping(node), faults.can_write(),
         faults.damaged.contains(replica.group()), faults.clock_ahead.count() != 0, context_.view.is_down(node),
         replica.log().silence_of(node) && replica.log().acknowledged_by(node) == LogIndex()});
  }
  facts.row != nullptr&& facts.group != kControllerGroup ? add_claims(tenure, facts) : add_all_nodes(facts);
  return facts;
}

void Steering::add_claims(Tenure& tenure, RaftGroupFacts& facts) const {
  std::erase_if(tenure.claims, [this](const auto& claim) { return claim.second.until < context_.clock.steady(); });
  for (const auto& [node, claim] : tenure.claims) {
    const auto server = std::ranges::find(facts.servers, node, &PlannedServer::id);
    const bool asks_to_join = server == facts.servers.end() && claim.has_replica && facts.row->names(node);
    if (claim.term > tenure.term || (asks_to_join && tenure.removed.contains(node)))
      facts.needs_later_term = node;
    else if (asks_to_join)
      facts.available.push_back(node);
    else if (server != facts.servers.end())
      server->lost = !claim.has_replica;
  }
}

/// For a group of which every member has had a replica since it joined.
void Steering::add_all_nodes(RaftGroupFacts& facts) const {
  for (const auto& [node, row] : context_.view.node_rows()) {
    const auto counts_on_it = [&](const auto& group) {
      const GroupRow* const wanted = context_.view.group_row(group.first);
      return (wanted != nullptr && wanted->names(node)) ||
             std::ranges::binary_search(context_.view.replicas(group.first, context_.options.node).voters, node);
    };
    if (context_.nodes->reachable(node, facts.group)) facts.available.push_back(node);
    if (row.state == NodeState::leaving && std::ranges::any_of(context_.view.groups(), counts_on_it))
      facts.needed.push_back(node);
  }
}

void Steering::make(Replica& replica, RaftGroupChange change) {
  using enum RaftGroupChange::What;
  const std::uint32_t group = replica.group().value;
  if (change.what == hand_over) {
    next_hand_back_ = context_.clock.steady() + kHandBackEvery;
    if (replica.hand_over(change.node)) log_info("group {} is handed over to node {}", group, change.node.value);
    return;
  }
  if (change.what == end_term) return end_own_term(replica, context_.options.node, change.node);
  if (change.what == promote && context_.clock.steady() < promotes_from_) return;
  RaftConfiguration servers = replica.log().members();
  const auto server = std::ranges::find(servers, change.node, &RaftServer::id);
  if (change.what == add)
    servers.push_back({change.node, fmt::format("node-{}", change.node.value), ServerRole::standby});
  else if (change.what == remove)
    servers.erase(server);
  else
    server->role = change.what == promote ? ServerRole::voter : ServerRole::standby;
  if (!replica.change_members(servers)) return;
  if (change.what == remove) tenure_of(replica).removed.insert(change.node);
  log_info("group {}: node {} {}", group, change.node.value,
           change.what == remove    ? "leaves"
           : change.what == promote ? "becomes a voter"
                                    : "becomes a standby");
}

Result<void> Steering::hand_back(RaftGroupId group) {
  Replica* const replica = context_.nodes == nullptr ? nullptr : context_.shard->replica(group);
  if (replica == nullptr || !replica->ready()) return fail(Errc::not_ready, "its replicas are electing a leader");
  const GroupReplicas replicas = replica->log().replicas(kSettledDespite);
  const NodeId preferred = context_.view.listed_replicas(group, context_.options.node).all.front();
  if (preferred == context_.options.node) return {};
  RaftGroupFacts facts = facts_of(*replica);
  facts.keeps_leader = false;
  facts.keeps_members = true;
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
