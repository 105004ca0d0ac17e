#include "broker/core/balance/cluster_plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/core/balance/goals.h"

namespace sluice::broker {
namespace {

/// Nodes that join within this time of each other get one plan.
constexpr Millis kNewcomersWithin{2'000};

class ClusterPlanner {
 public:
  explicit ClusterPlanner(const ClusterFacts& facts) : facts_(facts), draft_(facts) {}

  ClusterPlan plan() && {
    follow_members();
    find_holds();
    if (!std::ranges::all_of(facts_.groups, [](const auto& group) { return group.row.has_value(); })) {
      write_first_rows();
    } else {
      keep_safe();
      if (draft_.sharing().size() >= kMostVoters && plan_.rows.empty())
        balance();
      else if (draft_.member_count() < kMostVoters)
        plan_.state.reshaping = false;
      begin_moves(draft_, holds_, plan_);
      judge();
    }
    remember_topics();
    plan_.report.paused = facts_.paused;
    plan_.report.notes = std::move(draft_.notes);
    return std::move(plan_);
  }

 private:
  using Node = Draft::Node;
  using Group = Draft::Group;

  bool is_small() const { return draft_.member_count() <= kMostVoters; }

  void follow_members() {
    plan_.state = facts_.state;
    std::vector<NodeId> members;
    for (const Node* const node : draft_.sharing())
      if (!node->down || std::ranges::binary_search(facts_.state.members, node->id)) members.push_back(node->id);
    if (members == facts_.state.members) return;
    plan_.state.reshaping |= std::max(members.size(), facts_.state.members.size()) > kMostVoters;
    plan_.state.members = std::move(members);
    plan_.state.changed_ms = facts_.now.count();
  }

  void remember_topics() {
    std::vector<bool>& had_topics = plan_.state.had_topics;
    if (!plan_.state.reshaping) return had_topics.clear();
    if (!had_topics.empty()) return;
    for (const ClusterFacts::Group& group : facts_.groups) had_topics.push_back(group.has_topics);
  }

  /// A later reason replaces an earlier one, because it lasts longer.
  void find_holds() {
    const Millis calm = facts_.options.calm, moment = std::min(kNewcomersWithin, calm);
    if (facts_.awaits_reports) holds_.repairs = "The controller waits for the reports of the nodes.";
    plan_.waits_a_moment = facts_.is_recent(plan_.state.changed_ms, moment);
    if (plan_.waits_a_moment) holds_.zones = "Balancing waits a moment for further changes of members.";
    for (const Node& node : draft_.nodes) {
      if (node.joining && !node.leaving && facts_.is_recent(plan_.state.changed_ms, 5 * moment))
        holds_.zones = fmt::format("Balancing waits until node {} has joined.", node.id.value);
      if (!node.shares) continue;
      // A start before the last change of members is that of a newcomer, or the operator has moved on since.
      if (node.uptime && *node.uptime < calm &&
          (facts_.now - *node.uptime - moment / 4).count() > plan_.state.changed_ms)
        holds_.bytes = fmt::format("Balancing waits for {} more seconds, because node {} has restarted.",
                                   (calm - *node.uptime).count() / 1000 + 1, node.id.value);
      if (node.disk_bytes == 0 && !node.down) {
        holds_.zones = fmt::format("Balancing waits for the report of node {}.", node.id.value);
        is_due_ = is_blind_ = true;
      }
    }
    for (const Node* const node : draft_.sharing()) {
      if (node->drained) holds_.bytes = fmt::format("Balancing waits while node {} is drained.", node->id.value);
      if (node->down) holds_.zones = fmt::format("Balancing waits while node {} is down.", node->id.value);
      is_blind_ |= node->down;
    }
    if (facts_.paused) holds_.zones = "Balancing is paused. `sluice cluster balance --resume` ends that.";
    if (!holds_.zones.empty()) holds_.bytes = holds_.zones;
  }

  /// Each node of a cluster without rows has all data. So the rows can be the end of a balancing.
  void write_first_rows() {
    constexpr int kMostPasses = 8;
    if (draft_.member_count() == 0 || (!is_small() && facts_.awaits_reports)) return;
    // The spare copies would go now, and that node's share would have to be copied later.
    for (const Node& node : draft_.nodes)
      if (node.down && node.stays() && !node.replaced && !is_small())
        return draft_.note(fmt::format("The groups spread when node {} is back or removed.", node.id.value));
    choose_members(draft_.controller);
    for (Group& group : draft_.groups) choose_members(group);
    if (!is_small()) {
      replace_replicas(draft_);
      spread_over_zones(draft_);
      for (const Measure measure : {Measure::data, Measure::count})
        for (int passes = 0; passes < kMostPasses && even_bytes(draft_, measure, kEvenWithin);) ++passes;
      reshape_leaders();
    }
    if (!draft_.controller.facts->row) write(draft_.controller);
    for (Group& group : draft_.groups)
      if (!group.facts->row) write(group);
  }

  void choose_members(Group& group) {
    if (is_small()) return name_all_members(draft_, group);
    group.id == kControllerGroup ? choose_controller_voters(draft_) : fill_group(draft_, group);
  }

  void keep_safe() {
    choose_members(draft_.controller);
    write(draft_.controller);
    for (Group& group : draft_.groups) {
      choose_members(group);
      write(group);
    }
    if (is_small()) return;
    replace_replicas(draft_);
    redirect_stuck_moves(draft_);
    spread_over_zones(draft_);
  }

  void balance() {
    BalanceState& state = plan_.state;
    const auto is_repair = [](const Draft::Move& move) { return move.to != nullptr && move.from->replaced; };
    if (std::ranges::any_of(facts_.groups, [](const auto& group) { return group.row->is_closed(); })) return;
    if (is_blind_ || std::ranges::any_of(draft_.moves, is_repair)) return;
    if (!is_small() && relieve_disks(draft_)) return;
    const bool all_led = std::ranges::count(facts_.groups, NodeId(), &ClusterFacts::Group::leader) == 0;
    if (state.reshaping) {
      even_bytes(draft_, Measure::data, kEvenWithin);
    } else {
      const bool uneven = even_bytes(draft_, Measure::weight, state.evens_bytes ? kEvenWithin : kUnevenFrom);
      state.evens_bytes = uneven && (state.evens_bytes || holds_.bytes.empty());
    }
    // New groups come after the moves in the draft, so that they fill the gaps that will remain.
    if (add_groups(draft_)) {
      is_due_ = true;
      for (Group& group : draft_.groups)
        if (!group.facts->row && all_led && holds_.zones.empty()) write(group);
      return;
    }
    if (state.reshaping && std::ranges::none_of(draft_.moves, &Draft::Move::to))
      even_bytes(draft_, Measure::count, kEvenWithin);
    if (all_led && std::ranges::none_of(draft_.groups, &Group::moves)) balance_leaders();
  }

  bool reshape_leaders() {
    const bool changed = even_leaders(draft_, Measure::data, kEvenWithin);
    return even_leaders(draft_, Measure::count, kEvenWithin) || changed;
  }

  void balance_leaders() {
    BalanceState& state = plan_.state;
    // A short fault must not cost a node its share.
    for (const Node* const node : draft_.sharing())
      if (state.reshaping && !node->can_lead() && holds_.bytes.empty() &&
          facts_.is_recent(state.changed_ms, facts_.options.calm))
        holds_.bytes = fmt::format("Balancing waits, because node {} has a fault.", node->id.value);
    is_due_ |= state.reshaping ? reshape_leaders() : even_leaders(draft_, Measure::weight, kUnevenFrom);
    if (!holds_.bytes.empty() && (is_due_ || !std::ranges::all_of(draft_.sharing(), &Node::can_lead))) return;
    for (Group& group : draft_.groups) write(group);
    state.reshaping = false;
  }

  /// Brings the group's row to the draft in one step.
  void write(Group& group) {
    if (group.preferred == nullptr) draft_.choose_preferred(group);
    if (group.preferred == nullptr) return;
    const GroupRow before = group.facts->row.value_or(GroupRow());
    GroupRow row = before;
    row.members.clear();
    for (const Node* const node : group.members) row.members.push_back(node->id);
    row.preferred = group.preferred->id;
    if (row == before) return;
    is_due_ = true;
    if (group.facts->row && (group.facts->leader == NodeId() || before.is_closed())) return;
    if (row.preferred != before.preferred || before.members.size() < kMostVoters) row.preferred_ms = facts_.now.count();
    if (row.members != before.members) {
      row.first = group.id.value >= facts_.groups.size();
      explain(before, row);
    }
    plan_.rows.emplace(group.id, std::move(row));
  }

  void explain(const GroupRow& before, GroupRow& row) const {
    row.from = row.to = NodeId();
    row.reason = row.members.size() > before.members.size() ? MoveReason::growth : MoveReason::zone;
    if (before.members.empty()) return;
    row.moved_ms = facts_.now.count();
    for (const Node& node : draft_.nodes) {
      if (row.names(node.id) && !before.names(node.id)) row.to = node.id;
      if (row.names(node.id) || !before.names(node.id) || row.reason == MoveReason::removal) continue;
      row.from = node.id;
      if (node.leaving || node.down) row.reason = node.leaving ? MoveReason::removal : MoveReason::dead_node;
    }
  }

  void judge() {
    is_due_ |= plan_.state.reshaping || !plan_.report.moves.empty();
    if (!holds_.bytes.empty() && (is_due_ || (is_blind_ && !is_small()))) draft_.note(holds_.bytes);
    bool settled = true;
    for (const ClusterFacts::Group& group : facts_.groups) {
      const Node* const preferred = draft_.find(group.row->preferred);
      const bool awaits_leader =
          preferred != nullptr && preferred->id != group.leader && preferred->can_lead() && !group.keeps_leader;
      if (awaits_leader && !is_due_)
        draft_.note(fmt::format("Node {} has yet to take over groups that it should lead.", preferred->id.value));
      settled &= !awaits_leader && group.leader != NodeId() &&
                 (&group == draft_.controller.facts || group.replicas.all == group.row->members);
    }
    plan_.report.balanced = !is_due_ && settled;
    if (!is_due_ && !is_blind_) name_heavy_groups(draft_);
  }

  const ClusterFacts& facts_;
  Draft draft_;
  ClusterPlan plan_;
  MoveHolds holds_;
  bool is_due_ = false;    ///< something should change, now or later
  bool is_blind_ = false;  ///< the figures of a node are missing
};

}  // namespace

ClusterPlan plan_cluster(const ClusterFacts& facts) { return ClusterPlanner(facts).plan(); }

}  // namespace sluice::broker
