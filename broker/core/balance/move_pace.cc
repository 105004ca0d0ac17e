// Decides which of the planned moves begin now, and says what the others wait for.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "broker/core/balance/goals.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostFedMoves = 2;

class MovePace {
 public:
  MovePace(Draft& draft, const MoveHolds& holds, ClusterPlan& plan) : draft_(draft), holds_(holds), plan_(plan) {}

  void list_under_way(const Draft::Group& group) {
    const ClusterFacts::Group& facts = *group.facts;
    const std::vector<NodeId> incoming = facts.incoming(), outgoing = facts.outgoing();
    for (std::size_t nth = 0; nth < std::max(incoming.size(), outgoing.size()); ++nth) {
      BalanceReport::Move move{group.id, nth < outgoing.size() ? outgoing[nth] : NodeId(),
                               nth < incoming.size() ? incoming[nth] : NodeId(), facts.row->reason, true};
      const Draft::Node* const to = draft_.find(move.to);
      move.stuck = is_stuck(group);
      if (to != nullptr && group.id != kControllerGroup) {
        move.bytes = facts.bytes;
        move.copied_bytes = std::min(facts.bytes, facts.copied_bytes);
        if (!move.stuck && !to->down) occupy(group, *to);
      }
      if (to == nullptr && outgoing.size() == 1) move.to = facts.row->to;  // it has its vote already
      move.blocked_by = fault_of(group, to);
      if (facts.damaged && to != nullptr && move.blocked_by.empty())
        move.blocked_by = fmt::format(
            "All live replicas of group {} have damaged files. If this lasts, "
            "`sluice topic trim TOPIC --damaged --dry-run` says why.",
            group.id.value);
      if (move.stuck && move.blocked_by.empty())
        move.blocked_by = fmt::format("The move has made no progress for {} seconds. The log of node {} may say why.",
                                      facts.stalled_for.count() / 1000, (to != nullptr ? to->id : facts.leader).value);
      plan_.report.moves.push_back(std::move(move));
    }
  }

  void take(const Draft::Move& planned) {
    const Draft::Group& group = *planned.group;
    BalanceReport::Move move{group.id, planned.from->id, {}, planned.reason, false, group.facts->bytes};
    if (planned.to == nullptr) {
      move.stuck = true;
      move.blocked_by = planned.blocked_by;
    } else {
      move.to = planned.to->id;
      move.stuck = planned.from->replaced && planned.to->down;
      move.blocked_by = obstacle_of(planned);
      move.begun = move.blocked_by.empty();
      if (move.begun) begin(planned);
      planned_.insert(group.id);
    }
    plan_.report.moves.push_back(std::move(move));
  }

 private:
  bool is_stuck(const Draft::Group& group) const {
    return group.facts->stalled_for >= draft_.facts.options.stuck_after;
  }

  static std::string fault_of(const Draft::Group& group, const Draft::Node* to) {
    if (group.facts->leader == NodeId()) return fmt::format("Group {} has no leader.", group.id.value);
    if (to == nullptr || to->is_well()) return {};
    return to->down ? fmt::format("Node {} is down.", to->id.value)
                    : fmt::format("The disk of node {} is full or slow.", to->id.value);
  }

  std::string obstacle_of(const Draft::Move& move) {
    const Draft::Group& group = *move.group;
    const Draft::Node& to = *move.to;
    const bool repairs = move.from->replaced || move.gives_up;
    const std::string& hold = repairs ? holds_.repairs : move.reason == MoveReason::zone ? holds_.zones : holds_.bytes;
    if (!hold.empty()) return hold;
    if (std::string fault = fault_of(group, &to); !fault.empty()) return fault;
    if (to.shunned && !repairs) return fmt::format("A move to node {} was stuck lately.", to.id.value);

    const bool may_overtake =
        repairs && (move.from->down || !group.has_voter(*move.from) || group.has_voter(to) || is_stuck(group));
    if (planned_.contains(group.id) || plan_.rows.contains(group.id) || (group.facts->is_moving() && !may_overtake))
      return fmt::format("Group {} moves one replica at a time.", group.id.value);
    if (group.has_voter(to)) return {};
    const std::set<std::size_t>& busy = receiving_[to.id];
    if (move.from->replaced ? busy.contains(to.shard_of(group)) : !busy.empty())
      return fmt::format("Node {} receives another replica first.", to.id.value);
    const Draft::Node* const leader = draft_.find(group.facts->leader);
    if (leader != nullptr && feeding_[leader->id] >= kMostFedMoves * (move.from->replaced ? leader->shards : 1))
      return fmt::format("Node {} sends other replicas first.", leader->id.value);
    return {};
  }

  void occupy(const Draft::Group& group, const Draft::Node& to) {
    receiving_[to.id].insert(to.shard_of(group));
    ++feeding_[group.facts->leader];
  }

  void begin(const Draft::Move& move) {
    GroupRow row = *move.group->facts->row;
    std::ranges::replace(row.members, move.from->id, move.to->id);
    std::ranges::sort(row.members);
    row.first = false;
    row.reason = move.reason;
    row.from = move.from->id;
    row.to = move.to->id;
    row.moved_ms = draft_.facts.now.count();
    if (std::exchange(row.preferred, move.preferred) != move.preferred) row.preferred_ms = row.moved_ms;
    plan_.rows.emplace(move.group->id, std::move(row));
    if (move.gives_up) plan_.given_up.push_back(move.from->id);
    if (!move.group->has_voter(*move.to)) occupy(*move.group, *move.to);
  }

  Draft& draft_;
  const MoveHolds& holds_;
  ClusterPlan& plan_;
  std::set<RaftGroupId> planned_;                      ///< a group's later moves build on its first one
  std::map<NodeId, std::set<std::size_t>> receiving_;  ///< the shards of each node
  std::map<NodeId, std::size_t> feeding_;
};

}  // namespace

void begin_moves(Draft& draft, const MoveHolds& holds, ClusterPlan& plan) {
  MovePace pace(draft, holds, plan);
  pace.list_under_way(draft.controller);
  for (const Draft::Group& group : draft.groups) pace.list_under_way(group);
  for (const Draft::Move& move : draft.moves) pace.take(move);
  for (const BalanceReport::Move& move : plan.report.moves) plan.report.bytes_to_go += move.bytes - move.copied_bytes;
}

}  // namespace sluice::broker
