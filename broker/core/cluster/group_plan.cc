#include "broker/core/cluster/group_plan.h"

#include <algorithm>
#include <utility>

namespace sluice::broker {

namespace {

class GroupPlan {
 public:
  using enum RaftGroupChange::What;

  GroupPlan(const std::map<NodeId, NodeInfo>& rows, const RaftGroupFacts& facts) : rows_(rows), facts_(facts) {
    std::size_t members = 0;
    for (const auto& [id, row] : rows) {
      members += row.state == NodeState::member ? 1 : 0;
      somebody_leaves_ |= row.state == NodeState::leaving;
    }
    members = facts.row != nullptr ? facts.row->members.size() : std::min(members, kMostVoters);
    wanted_voters_ = members >= kMostVoters ? members : 1;
    for (const PlannedServer& server : facts.servers) {
      if (server.voter) voters_.push_back(server.id);
      if (!may_vote(server.id)) continue;
      staying_voters_ += server.voter ? 1 : 0;
      if (!server.voter && server.in_sync && server.can_write && !server.stopping && !server.lost &&
          has_joined(server.id))
        candidates_.push_back(server.id);
    }
  }

  std::optional<RaftGroupChange> next() const {
    const PlannedServer& leader = *find(facts_.leader);
    if (const auto successor = choose_successor(handicap_of(leader))) return RaftGroupChange{hand_over, *successor};
    if (leader.stopping) return std::nullopt;
    if (!facts_.keeps_members)
      for (const auto choose :
           {&GroupPlan::next_loss_of_vote, &GroupPlan::next_voter, &GroupPlan::next_standby, &GroupPlan::next_term})
        if (const auto change = (this->*choose)()) return change;
    const PlannedServer* const wanted = find(preferred());
    if (wanted != nullptr && wanted != &leader && wanted->voter && wanted->in_sync && wanted->settled &&
        handicap_of(*wanted) == Handicap::none && voters_.size() >= kMostVoters && !facts_.keeps_leader)
      return RaftGroupChange{hand_over, wanted->id};
    return std::nullopt;
  }

 private:
  const PlannedServer* find(NodeId node) const {
    const auto found = std::ranges::find(facts_.servers, node, &PlannedServer::id);
    return found == facts_.servers.end() ? nullptr : &*found;
  }
  bool leaves_cluster(NodeId node) const { return rows_.contains(node) && rows_.at(node).state != NodeState::member; }
  bool has_joined(NodeId node) const { return rows_.contains(node) && !rows_.at(node).joining(); }
  bool is_drained(NodeId node) const { return rows_.contains(node) && rows_.at(node).drained; }
  bool may_vote(NodeId node) const { return facts_.row != nullptr ? facts_.row->names(node) : !leaves_cluster(node); }
  bool may_stay(NodeId node) const {
    return may_vote(node) || (facts_.group == kControllerGroup && !leaves_cluster(node));
  }
  NodeId preferred() const {
    return facts_.row != nullptr ? facts_.row->preferred : preferred_leader(facts_.group, voters_);
  }

  /// Why a server should not lead. A later reason is graver.
  enum class Handicap : std::uint8_t { none, unwanted, leaving, wrong_clock, damaged, cannot_write, stopping };
  Handicap handicap_of(const PlannedServer& server) const {
    if (server.stopping) return Handicap::stopping;
    if (!server.can_write) return Handicap::cannot_write;
    if (server.damaged) return Handicap::damaged;
    if (server.wrong_clock) return Handicap::wrong_clock;
    if (!may_vote(server.id)) return Handicap::leaving;
    return leaves_cluster(server.id) || is_drained(server.id) ? Handicap::unwanted : Handicap::none;
  }

  /// The groups of a node go to all the others that have the least handicap, if that is less than `below`.
  std::optional<NodeId> choose_successor(Handicap below) const {
    if (below == Handicap::none) return std::nullopt;
    std::map<Handicap, std::vector<NodeId>> better;
    for (const PlannedServer& server : facts_.servers)
      if (server.id != facts_.leader && server.voter && server.in_sync && handicap_of(server) < below)
        better[handicap_of(server)].push_back(server.id);
    if (better.empty()) return std::nullopt;
    const std::vector<NodeId>& good = better.begin()->second;
    return std::ranges::binary_search(good, preferred()) ? preferred() : preferred_leader(facts_.group, good);
  }

  /// A change counts from the moment in which it is logged. Without this majority, nothing could take it back.
  bool has_majority_without(NodeId voter) const {
    const auto sound = std::ranges::count_if(facts_.servers, [voter](const PlannedServer& server) {
      return server.id != voter && server.voter && server.in_sync;
    });
    return 2 * sound >= std::ssize(voters_);
  }

  /// A voter keeps its vote until its successor is in sync. A live one leaves after the promotion, because four voters
  /// tolerate a loss. A dead one leaves just before it. Otherwise the group would need three live servers.
  ///
  /// A lost replica is removed at once. As a standby it would still count with the entries that it has acknowledged.
  std::optional<RaftGroupChange> next_loss_of_vote() const {
    for (const PlannedServer& server : facts_.servers) {
      if (!server.voter || server.id == facts_.leader) continue;
      // A copy may wait for the trim of damaged records, and that waits for the answers of all servers.
      const bool blocks_repair = server.down && leaves_cluster(server.id) && find(facts_.leader)->damaged;
      const bool is_replaced =
          staying_voters_ >= wanted_voters_ || blocks_repair || (!server.in_sync && !candidates_.empty());
      if ((server.lost || (!may_vote(server.id) && is_replaced)) && has_majority_without(server.id))
        return RaftGroupChange{server.lost ? remove : demote, server.id};
    }
    return std::nullopt;
  }

  /// Two voters need both. So a single voter waits until two standbys are in sync, unless it leaves.
  std::optional<RaftGroupChange> next_voter() const {
    const std::size_t needed = voters_.size() == 1 && staying_voters_ == 1 ? 2 : 1;
    if (staying_voters_ < wanted_voters_ && candidates_.size() >= needed)
      return RaftGroupChange{promote, candidates_.front()};
    if (voters_.size() == 2 && staying_voters_ == 2 && wanted_voters_ == 1 && !somebody_leaves_ &&
        std::ranges::all_of(facts_.servers, [this](const auto& server) { return rows_.contains(server.id); }))
      return RaftGroupChange{demote, voters_[voters_[0] == facts_.leader ? 1 : 0]};
    return std::nullopt;
  }

  /// A group keeps a spare copy while it lacks sound voters.
  bool is_needed(const PlannedServer& standby) const {
    if (std::ranges::count(facts_.needed, standby.id) > 0) return true;
    if (facts_.row == nullptr || facts_.group == kControllerGroup || standby.down || standby.empty ||
        !standby.can_write)
      return false;
    const auto is_sound = [](const PlannedServer& one) { return one.voter && !one.down && !one.damaged; };
    return std::cmp_less(std::ranges::count_if(facts_.servers, is_sound), wanted_voters_);
  }

  std::optional<RaftGroupChange> next_standby() const {
    for (const PlannedServer& server : facts_.servers)
      if (!server.voter && (server.lost || (!may_stay(server.id) && !is_needed(server))))
        return RaftGroupChange{remove, server.id};
    for (const NodeId node : facts_.available)
      if (rows_.contains(node) && may_stay(node) && find(node) == nullptr) return RaftGroupChange{add, node};
    return std::nullopt;
  }

  std::optional<RaftGroupChange> next_term() const {
    if (facts_.needs_later_term == NodeId()) return std::nullopt;
    if (voters_.size() == 1) return RaftGroupChange{end_term, facts_.needs_later_term};
    const auto successor = choose_successor(Handicap::cannot_write);
    return successor ? std::optional(RaftGroupChange{hand_over, *successor}) : std::nullopt;
  }

  const std::map<NodeId, NodeInfo>& rows_;
  const RaftGroupFacts& facts_;
  std::vector<NodeId> voters_, candidates_;
  std::size_t wanted_voters_ = 1, staying_voters_ = 0;
  bool somebody_leaves_ = false;
};

}  // namespace

std::optional<RaftGroupChange> plan_group(const std::map<NodeId, NodeInfo>& rows, const RaftGroupFacts& facts) {
  return GroupPlan(rows, facts).next();
}

}  // namespace sluice::broker
