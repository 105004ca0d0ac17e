#include "broker/service/cluster/members.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/core/balance/cluster_plan.h"
#include "broker/core/cluster/cluster_health.h"
#include "broker/core/cluster/levels.h"
#include "broker/core/tables/table_feed.h"
#include "broker/service/cluster/own_replicas.h"
#include "broker/service/cluster/steering.h"
#include "broker/shard/shard.h"
#include "protocol/base/log.h"

namespace sluice::broker {

namespace {

constexpr Nanos kMembersTick = std::chrono::milliseconds(100);
/// A connection that is made again at once does not count.
constexpr Nanos kDownAfter = std::chrono::milliseconds(250);
/// After a start or a join, a missing link is no news for the log.
constexpr Nanos kFirstLinkWithin = std::chrono::seconds(5);
constexpr Nanos kReplaceableAfter = std::chrono::seconds(10), kServesWithoutLeaderAfter = std::chrono::seconds(5);
/// A single slow sync sidelines a node for a shorter time.
constexpr Nanos kClientsLeaveAfter = std::chrono::seconds(5);
constexpr Nanos kServesAloneAfter = std::chrono::seconds(2), kClientsLearnWithin = std::chrono::seconds(3);

NodeRows node_rows_of(const TableState& table) {
  NodeRows rows;
  for (NodeId id(1); const TableRow* const row = table.find(node_row_key(id)); id = id.next())
    if (auto node = decode_node_row(row->value)) rows.emplace(id, std::move(*node));
  return rows;
}

std::uint32_t level_of(const TableState& table) {
  const TableRow* const row = table.find(kLevelKey);
  return row == nullptr ? 0 : decode_level_row(row->value).value_or(0);
}

/// A decision that depends on the rows of all nodes writes this row. So two of them conflict.
TableWrite decided_on(const TableState& table) {
  return {std::string(kNodeChangesKey), encode_number_row(static_cast<std::int64_t>(table.revision())), {}};
}

void tell_remembered_nodes(ServiceContext& context, const std::map<NodeId, PeerAddress>& peers,
                           std::uint32_t founders) {
  std::vector<NodeInfo> nodes;
  for (const auto& [id, peer] : peers)
    if (!peer.removed) nodes.push_back({.id = id, .kafka_host = {}, .peer_host = peer.host, .peer_port = peer.port});
  for (std::uint32_t thread = 0; thread < context.peers.size(); ++thread)
    context.post(ShardId(thread), [nodes, founders](ServiceContext& there) {
      there.view.remember_nodes(nodes);
      there.view.set_founders(founders);
    });
}

SharedBytes bytes_of(const pb::Joined& joined) { return SharedBytes::copy_of(as_bytes(joined.SerializeAsString())); }

}  // namespace

Members::Members(ServiceContext& context, Leaders& leaders, TableClient& tables,
                 UniqueFunction<void(NodeId, bool)> tell)
    : context_(context),
      leaders_(leaders),
      tables_(tables),
      tell_(std::move(tell)),
      steering_(std::make_unique<Steering>(context, leaders)) {
  context.offer(*this);
  tables.follow(kClusterTable, [this](const std::string& key, const auto& value, std::uint64_t revision) {
    if (key.starts_with("node/")) take_row(value, revision);
    if (key == kLevelKey) take_level(value);
  });
  auto& questions = context.service<QuestionHandlers>();
  questions.add_for_leader(
      [](const pb::Question& question) { return group_if(question.has_hand_back(), question.hand_back().group()); },
      [this](const pb::Question& question, QuestionHandlers::Reply reply) {
        hand_back(RaftGroupId(question.hand_back().group()),
                  [done = std::move(reply)](const Result<void>& begun) mutable {
                    pb::Answer answer;
                    if (!begun) set_error(answer, begun.error());
                    done(std::move(answer));
                  });
      });
  questions.add_for_leader(
      [](const pb::Question& question) { return controller_if(!question.admit().empty()); },
      [this](const pb::Question& question, QuestionHandlers::Reply done) { admit(question.admit(), std::move(done)); });
}

Members::~Members() {
  if (timer_ != 0) context_.clock.cancel(timer_);
}

void Members::connect(Peers& nodes, MemberSeams seams) {
  context_.nodes = &nodes;
  seams_ = std::move(seams);
  replicas_ = std::make_unique<OwnReplicas>(context_, seams_);
  connected_at_ = context_.clock.steady();
  const auto from_rows = std::exchange(peers_, {});
  for (const PeerAddress& peer : seams_.peers)
    if (!from_rows.contains(peer.id) || from_rows.at(peer.id).revision <= peer.revision) take_peer(peer);
  for (const auto& [id, peer] : from_rows) take_peer(peer);
  if (on_controller_shard()) tell_remembered_nodes(context_, peers_, seams_.founders);
  take_level(std::nullopt);
  tick();
}

void Members::hand_over(UniqueFunction<void()> done) { steering_->stop(std::move(done)); }

// ---- Addresses ----

void Members::take_row(const std::optional<std::string>& value, std::uint64_t revision) {
  const auto node = decode_node_row(value.value_or(""));
  if (!node || node->shards == 0) return;
  take_peer({node->id, node->shards, node->peer_host, node->peer_port, node->state == NodeState::removed, revision});
  remember();
}

/// A node that was down while the level rose learns of it from the row.
void Members::take_level(const std::optional<std::string>& value) {
  level_ = std::max({level_, seams_.level, decode_level_row(value.value_or("")).value_or(0)});
  remember();
  if (context_.nodes != nullptr && level_ > context_.options.level)
    seams_.dismissed(check_level(level_, context_.options.level).error());
}

void Members::take_peer(const PeerAddress& peer) {
  const auto [known, added] = peers_.try_emplace(peer.id, peer);
  if (!added && known->second.revision >= peer.revision) return;
  known->second = peer;
  if (context_.nodes == nullptr) return;
  if (peer.id != context_.options.node) return context_.nodes->set_peer(peer);
  if (peer.removed) dismissed(context_.view.leadership(kControllerGroup).leader);
}

void Members::remember() {
  if (context_.nodes == nullptr || !on_controller_shard()) return;
  std::vector<PeerAddress> all;
  for (const auto& [id, peer] : peers_) all.push_back(peer);
  if (all != seams_.peers || level_ != seams_.level)
    seams_.remember(seams_.peers = std::move(all), seams_.level = level_);
}

void Members::dismissed(NodeId by) {
  seams_.dismissed({Errc::in_use, fmt::format("node {} says that this node, {}, was removed from the cluster. Empty {} "
                                              "before this machine joins again",
                                              by.value, context_.options.node.value, context_.options.data_directory)});
}

void Members::refused_as_clone(NodeId by) {
  seams_.dismissed(
      {Errc::in_use,
       fmt::format("node {} says that another process runs as this node, {}. One of the two has a copy of the other's "
                   "data directory. `sluice cluster status` shows the address of the one that stays; empty {}",
                   by.value, context_.options.node.value, context_.options.data_directory)});
}

// ---- Watching ----

ToldTime Members::time() { return context_.shard->cluster_time().tell(context_.clock); }

void Members::share_time(NodeId node, ToldTime told) {
  for (std::uint32_t shard = 1; shard < context_.shard_count; ++shard)
    context_.post_to<Members>(ShardId(shard), [node, told](Members& there) { there.take_time(node, told); });
}

void Members::take_time(NodeId node, ToldTime told) {
  std::int64_t newest_ms = 0;
  for (const auto& replica : context_.shard->replicas()) newest_ms = std::max(newest_ms, replica->group_time_ms());
  context_.shard->cluster_time().hear(node, told, context_.clock, WallTime(newest_ms));
}

void Members::tick() {
  timer_ = context_.clock.call_at((context_.clock.steady() / kMembersTick + 1) * kMembersTick, [this] { tick(); });
  const auto is_other = [this](const auto& peer) {
    return peer.first != context_.options.node && !peer.second.removed;
  };
  context_.shard->cluster_time().look(context_.clock, std::ranges::none_of(peers_, is_other));
  leaders_.elections().look();
  faults_.look();
  leaders_.look_at_replicas();
  for (const NodeId node : leaders_.reports().stopping()) lasting_.begin_restart(node);
  if (ticks_++ % (LastingFaults::kLookEvery / kMembersTick) == 0)
    lasting_.look(health_of(context_.view, context_.options.node), leaders_.reports().stopping());
  look_at_growth();
  sidelined_ticks_ = context_.view.is_sidelined(context_.options.node) ? sidelined_ticks_ + 1 : 0;
  if (sidelined_ticks_ == kClientsLeaveAfter / kMembersTick) seams_.send_clients_away();
  steering_->step();
  replicas_->look();
  if (!on_controller_shard() || context_.draining) return;
  look_at_nodes();
  end_removals();
  raise_level_if_due();
  if (announce_again_) std::exchange(announce_again_, nullptr)();
}

/// A client that knows only this node would not outlive it. The status says that a node may die when the others vote.
void Members::look_at_growth() {
  const bool was_alone = is_alone_;
  is_alone_ = context_.view.member_count() < 2 || (was_alone && context_.view.nodes().size() < 2);
  if (was_alone && !is_alone_ && seams_.tell_growth())
    steering_->promote_from(context_.clock.steady() + kClientsLearnWithin);
}

void Members::look_at_nodes() {
  const SteadyTime now = context_.clock.steady();
  const NodeId self = context_.options.node;
  silences_.begin_look(now, context_.view.is_cut_off());
  for (const auto& [id, peer] : peers_) {
    const bool reachable = id == self || context_.nodes->reachable(id, kControllerGroup);
    Contact& contact = contacts_.try_emplace(id, Contact{now}).first->second;
    if (reachable) contact.reached = now;
    contact.had_link |= reachable;
    const bool down = !reachable && (now - contact.reached >= kDownAfter || context_.view.is_down(id));
    if (!down) silences_.see_up(id, contact.had_link);
    if (down != context_.view.is_down(id)) tell_(id, down);
    const bool is_missed = down && (contact.had_link || now - contact.reached >= kFirstLinkWithin);
    if (peer.removed || std::exchange(contact.is_logged_down, is_missed) == is_missed) continue;
    if (is_missed)
      log_warn("node {} at {} is down, or can't be reached", id.value, peer.host);
    else
      log_info("node {} at {} is up", id.value, peer.host);
  }
  was_in_sync_ = was_in_sync_ || is_in_sync();
}

/// A large cluster needs a node only where it votes. A replica that moves there may take hours.
bool Members::is_in_sync() const {
  const NodeId self = context_.options.node;
  const bool has_all = context_.view.group_rows().empty() || context_.view.member_count() <= kMostVoters;
  return std::ranges::all_of(context_.view.groups(), [&](const auto& group) {
    const GroupReplicas replicas = context_.view.replicas(group.first, self);
    const bool is_needed =
        has_all || group.first == kControllerGroup || std::ranges::binary_search(replicas.voters, self);
    return !is_needed || (group.second.ready && std::ranges::binary_search(replicas.in_sync, self));
  });
}

bool Members::may_serve() const {
  // Entries that this node lacks may have rules of access that clients must not get around.
  if (!leaders_.has_caught_up()) return false;
  const Nanos waited = context_.clock.steady() - connected_at_;
  // An only voter may be an old copy. The others get a moment to say so.
  const GroupReplicas replicas = context_.view.replicas(kControllerGroup, context_.options.node);
  if (replicas.voters == std::vector{context_.options.node} && replicas.in_sync != replicas.all &&
      waited < kServesAloneAfter)
    return false;
  if (announced_ && std::ranges::all_of(context_.view.groups(), [](const auto& group) { return group.second.ready; }))
    return true;
  return waited >= kServesWithoutLeaderAfter && context_.view.nodes().contains(context_.options.node);
}

/// A node is removed when no row of a group names it, and no leader counts it as a server.
void Members::end_removals() {
  if (ends_removal_ || !context_.shard->replica(kControllerGroup)->ready()) return;
  for (const auto& [id, row] : context_.view.node_rows()) {
    const auto has_left = [&, node = id](const auto& group) {
      const GroupRow* const wanted = context_.view.group_row(group.first);
      return group.second.ready && (wanted == nullptr || !wanted->names(node)) &&
             !std::ranges::binary_search(context_.view.replicas(group.first, node).all, node);
    };
    if (row.state != NodeState::leaving || !std::ranges::all_of(context_.view.groups(), has_left)) continue;
    ends_removal_ = true;
    return change_rows(
        [node = id](const NodeRows& rows) -> Result<std::vector<NodeInfo>> {
          NodeInfo removed = rows.at(node);
          removed.state = NodeState::removed;
          return std::vector{std::move(removed)};
        },
        [this](const Result<void>&) { ends_removal_ = false; });
  }
}

void Members::hand_back(RaftGroupId group, Done done) {
  if (!is_led_elsewhere(context_, group)) return done(steering_->hand_back(group));
  pb::Question question;
  question.mutable_hand_back()->set_group(group.value);
  leaders_.ask(group, question, [done = std::move(done)](const pb::Answer& answer) mutable {
    const auto error = error_of(answer);
    done(error ? fail(*error) : Result<void>());
  });
}

// ---- The level ----

void Members::raise_level_if_due() {
  const auto due = [this](const NodeRows& rows) {
    const CommonLevel common = common_level(rows);
    return common.due_ms <= context_.cluster_time().count() ? common.level : 0;
  };
  if (raises_level_ || !context_.shard->replica(kControllerGroup)->ready() || due(context_.view.node_rows()) <= level_)
    return;
  raises_level_ = true;
  raise_level([due](const NodeRows& rows) { return Result<std::uint32_t>(due(rows)); },
              [this](const Result<void>&) { raises_level_ = false; });
}

void Members::finish_upgrade(Done done) { raise_level(finished_level, std::move(done)); }

void Members::raise_level(UniqueFunction<Result<std::uint32_t>(const NodeRows&)> choose, Done done) {
  tables_.update(
      kClusterTable,
      [choose = std::move(choose)](const TableState& table) mutable -> Result<std::vector<TableWrite>> {
        const auto level = choose(node_rows_of(table));
        if (!level) return fail(level.error());
        if (*level <= level_of(table)) return std::vector<TableWrite>();
        log_info("all nodes know level {}; older releases can't be members any more", *level);
        return std::vector<TableWrite>{{std::string(kLevelKey), encode_number_row(*level), {}}, decided_on(table)};
      },
      [done = std::move(done)](const Result<std::uint64_t>& written) mutable {
        done(written.map([](std::uint64_t) {}));
      });
}

// ---- Rows ----

void Members::announce(const NodeInfo& self, Done done) {
  tables_.update(
      kClusterTable,
      [this, self](const TableState& table) -> Result<std::vector<TableWrite>> {
        NodeInfo node = self;
        const std::string key = node_row_key(self.id), feed = topic_row_key(kClusterTable);
        const TableRow* const there = table.find(key);
        if (there == nullptr && self.id != NodeId(1)) return fail(Errc::not_ready, "the rows are being copied");
        const NodeInfo known = decode_node_row(there == nullptr ? "" : there->value).value_or(NodeInfo());
        node.state = known.state;
        node.drained = known.drained;
        node.level_due_ms = known.level_due_ms;
        std::vector<TableWrite> writes;
        if (node.level != known.level) {
          node.level_due_ms = (context_.cluster_time() + context_.options.downgrade_within).count();
          writes.push_back(decided_on(table));
        }
        if (node.level != 0 && level_of(table) == 0 && self.id == NodeId(1))
          writes.push_back({std::string(kLevelKey), encode_number_row(node.level), {}});
        if (there == nullptr || there->value != encode_node_row(node))
          writes.push_back({key, encode_node_row(node), {}});
        if (table.find(feed) == nullptr)
          writes.push_back({feed, encode_topic_row(table_feed_topic(kClusterTable, kControllerGroup)), {}});
        return writes;
      },
      [this, self, done = std::move(done)](const Result<std::uint64_t>& written) mutable {
        // Old rows of a follower may happen to be right.
        announced_ = written && (context_.nodes == nullptr || leaders_.has_caught_up());
        if (announced_ || context_.nodes == nullptr) return done(written.map([](std::uint64_t) {}));
        announce_again_ = [this, self, done = std::move(done)]() mutable { announce(self, std::move(done)); };
      });
}

void Members::change_rows(UniqueFunction<Result<std::vector<NodeInfo>>(const NodeRows&)> change, Done done,
                          RowAttributes author) {
  tables_.update(
      kClusterTable,
      [change = std::move(change),
       author = std::move(author)](const TableState& table) mutable -> Result<std::vector<TableWrite>> {
        const auto changed = change(node_rows_of(table));
        if (!changed) return fail(changed.error());
        std::vector<TableWrite> writes;
        for (const NodeInfo& node : *changed)
          writes.push_back({node_row_key(node.id), encode_node_row(node), {}, author});
        if (!writes.empty()) writes.push_back(decided_on(table));
        return writes;
      },
      [done = std::move(done)](const Result<std::uint64_t>& written) mutable {
        done(written.map([](std::uint64_t) {}));
      });
}

void Members::drain(NodeId node, bool drained, const RowAttributes& author, Done done) {
  change_rows(
      [this, node, drained](const NodeRows& rows) {
        auto changed = drain_node(rows, node, drained);
        if (!changed || !drained) return changed;
        return check_drain(rows, context_.view.group_rows(), node).map([&] { return std::move(*changed); });
      },
      std::move(done), author);
}

void Members::remove(NodeId node, const RowAttributes& author, Done done) {
  change_rows([this, node](const NodeRows& rows) { return remove_node(rows, node, context_.view.down()); },
              std::move(done), author);
}

// ---- Newcomers ----

void Members::admit(const std::string& row, UniqueFunction<void(pb::Answer)> done) {
  auto node = decode_node_row(row);
  if (node && (!node->joining() || node->state != NodeState::member))
    node = fail(Errc::malformed, "the row is not that of a newcomer");
  if (node) node->level_due_ms = (context_.cluster_time() + context_.options.downgrade_within).count();
  const auto id = std::make_shared<NodeId>();
  change_rows(
      [this, node, id](const NodeRows& rows) -> Result<std::vector<NodeInfo>> {
        if (!node) return fail(node.error());
        if (!announced_) return fail(Errc::not_ready, "the controller is starting");
        if (auto known = check_level(level_, node->level); !known) return fail(Errc::config, known.error().message);
        std::set<NodeId> silent;
        for (const auto& [other, contact] : contacts_)
          if (context_.clock.steady() - contact.reached >= kReplaceableAfter) silent.insert(other);
        auto changed = admit_node(rows, *node, silent, level_);
        if (changed) *id = changed->front().id;
        return changed;
      },
      [id, done = std::move(done)](const Result<void>& written) mutable {
        pb::Answer answer;
        written ? answer.set_number(static_cast<std::uint64_t>(id->value)) : set_error(answer, written.error());
        done(std::move(answer));
      });
}

void Members::answer_newcomer(const SharedBytes& question, UniqueFunction<void(SharedBytes)> done) {
  auto answer = [this, done = std::move(done)](const pb::Answer& admitted) mutable {
    done(bytes_of(welcome(admitted)));
  };
  pb::Join join;
  pb::Answer refusal;
  if (!join.ParseFromString(as_text(question)) || join.node_row().empty() || !on_controller_shard())
    set_error(refusal, {Errc::malformed, "the question of a newcomer can't be read"});
  else if (!join.cluster_id().empty() && join.cluster_id() != context_.options.cluster_id)
    set_error(refusal, {Errc::config, "this node belongs to another cluster than the invitation names"});
  else if (const auto whole = decode_node_row(join.whole_row()))
    if (const auto own = check_client_addresses(context_.view.nodes(), *whole); !own) set_error(refusal, own.error());
  if (!refusal.error().empty() || join.only_looks()) return answer(refusal);
  if (!is_led_elsewhere(context_, kControllerGroup)) return admit(join.node_row(), std::move(answer));
  pb::Question forwarded;
  forwarded.set_admit(join.node_row());
  leaders_.ask(kControllerGroup, forwarded, std::move(answer));
}

pb::Joined Members::welcome(const pb::Answer& admitted) const {
  pb::Joined joined;
  joined.set_error(admitted.error());
  joined.set_why(admitted.why());
  joined.set_cluster_id(context_.options.cluster_id);
  if (admitted.number() == 0) return joined;
  joined.set_node(static_cast<std::int32_t>(admitted.number()));
  joined.set_groups(static_cast<std::uint32_t>(context_.view.groups().size()));
  joined.set_founders(context_.view.founders());
  joined.set_only_controller(level_ >= kLevelOfGroupRows);
  for (const auto& [id, peer] : peers_) {
    if (peer.removed && joined.only_controller()) continue;  // their number has no limit, and the rows bring them
    pb::Joined::Peer& to = *joined.add_peers();
    to.set_node(id.value);
    to.set_shards(peer.shards);
    to.set_host(peer.host);
    to.set_port(static_cast<std::uint32_t>(peer.port));
    to.set_removed(peer.removed);
    to.set_revision(peer.revision);
  }
  joined.set_guarded(context_.options.initial_policy.login);
  joined.set_auth_key(seams_.auth_key);
  if (seams_.authority) joined.set_authority(seams_.authority());
  return joined;
}

}  // namespace sluice::broker
