#include "broker/core/group_plan.h"

#include <algorithm>

namespace sluice::broker {

namespace {

class GroupPlan {
 public:
  using enum RaftGroupChange::What;

  GroupPlan(const std::map<NodeId, NodeInfo>& rows, const RaftGroupFacts& facts) : rows_(rows), facts_(facts) {
    for (const auto& [id, row] : rows) {
      members_ += row.state == NodeState::member ? 1 : 0;
      somebody_leaves_ |= row.state == NodeState::leaving;
    }
    for (const PlannedServer& server : facts.servers) {
      if (server.voter) voters_.push_back(server.id);
      if (leaves(server.id)) continue;
      staying_voters_ += server.voter ? 1 : 0;
      if (!server.voter && server.in_sync && server.can_write && !server.stopping && has_joined(server.id))
        candidates_.push_back(server.id);
    }
  }

  std::optional<RaftGroupChange> next() const {
    if (!may_lead(*find(facts_.leader)))
      if (const auto successor = choose_successor()) return RaftGroupChange{hand_over, *successor};
    if (find(facts_.leader)->stopping) return std::nullopt;
    if (const auto change = next_removal()) return change;
    if (const auto change = next_voter()) return change;
    for (const NodeId node : facts_.reachable)
      if (rows_.contains(node) && !leaves(node) && find(node) == nullptr) return RaftGroupChange{add, node};
    const PlannedServer& preferred = *find(preferred_leader(facts_.group, voters_));
    if (preferred.id != facts_.leader && preferred.in_sync && preferred.settled && may_lead(preferred) &&
        voters_.size() == kMostVoters && !facts_.keeps_leader)
      return RaftGroupChange{hand_over, preferred.id};
    return std::nullopt;
  }

 private:
  const PlannedServer* find(NodeId node) const {
    const auto found = std::ranges::find(facts_.servers, node, &PlannedServer::id);
    return found == facts_.servers.end() ? nullptr : &*found;
  }
  bool leaves(NodeId node) const { return rows_.contains(node) && rows_.at(node).state != NodeState::member; }
  bool has_joined(NodeId node) const { return rows_.contains(node) && !rows_.at(node).joining(); }
  bool is_drained(NodeId node) const { return rows_.contains(node) && rows_.at(node).drained; }
  /// Why a server should not lead. A later reason is graver.
  enum class Handicap : std::uint8_t { none, unwanted, wrong_clock, damaged, cannot_write, stopping };
  Handicap handicap_of(const PlannedServer& server) const {
    if (server.stopping) return Handicap::stopping;
    if (!server.can_write) return Handicap::cannot_write;
    if (server.damaged) return Handicap::damaged;
    if (server.wrong_clock) return Handicap::wrong_clock;
    return leaves(server.id) || is_drained(server.id) ? Handicap::unwanted : Handicap::none;
  }
  bool may_lead(const PlannedServer& server) const { return handicap_of(server) == Handicap::none; }
  std::size_t wanted_voters() const { return members_ >= kMostVoters ? kMostVoters : 1; }

  /// The groups of a node go to all the others that have the least handicap, if that is less than its own.
  std::optional<NodeId> choose_successor() const {
    std::map<Handicap, std::vector<NodeId>> better;
    for (const PlannedServer& server : facts_.servers)
      if (server.voter && server.in_sync && handicap_of(server) < handicap_of(*find(facts_.leader)))
        better[handicap_of(server)].push_back(server.id);
    if (better.empty()) return std::nullopt;
    const std::vector<NodeId>& good = better.begin()->second;
    const NodeId preferred = preferred_leader(facts_.group, voters_);
    return std::ranges::binary_search(good, preferred) ? preferred : preferred_leader(facts_.group, good);
  }

  /// A live voter leaves after its successor was promoted, because four voters tolerate a loss. A dead one leaves first.
  /// Otherwise the group would need three live servers.
  ///
  /// A node stays a standby while it votes in another group. Without the controller's entries it may never learn that it
  /// leaves, and would go on leading. And the last entries of a group that it has left would keep its journal full.
  std::optional<RaftGroupChange> next_removal() const {
    for (const PlannedServer& server : facts_.servers) {
      if (!leaves(server.id) || server.id == facts_.leader) continue;
      if (server.voter && (!server.in_sync || staying_voters_ >= wanted_voters()))
        return RaftGroupChange{demote, server.id};
      if (!server.voter && std::ranges::count(facts_.voting, server.id) == 0) return RaftGroupChange{remove, server.id};
    }
    return std::nullopt;
  }

  /// Two voters need both. So a single voter waits until two standbys are in sync, unless it leaves.
  std::optional<RaftGroupChange> next_voter() const {
    const std::size_t needed = voters_.size() == 1 && staying_voters_ == 1 ? 2 : 1;
    if (staying_voters_ < wanted_voters() && candidates_.size() >= needed)
      return RaftGroupChange{promote, candidates_.front()};
    if (voters_.size() == 2 && staying_voters_ == 2 && wanted_voters() == 1 && !somebody_leaves_ &&
        std::ranges::all_of(facts_.servers, [this](const auto& server) { return rows_.contains(server.id); }))
      return RaftGroupChange{demote, voters_[voters_[0] == facts_.leader ? 1 : 0]};
    return std::nullopt;
  }

  const std::map<NodeId, NodeInfo>& rows_;
  const RaftGroupFacts& facts_;
  std::vector<NodeId> voters_, candidates_;
  std::size_t members_ = 0, staying_voters_ = 0;
  bool somebody_leaves_ = false;
};

}  // namespace

std::optional<RaftGroupChange> plan_group(const std::map<NodeId, NodeInfo>& rows, const RaftGroupFacts& facts) {
  return GroupPlan(rows, facts).next();
}

}  // namespace sluice::broker
