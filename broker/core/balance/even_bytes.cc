// Moves replicas from the fullest nodes to the emptiest ones. A node's level is its weight divided by its capacity.
//
// Each move lowers the sum of the squared levels, in which a node counts by its capacity. In one pass a node either
// gives or takes. So each move also lowers that sum if it is made before the others, or without them.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <tuple>

#include "broker/core/balance/goals.h"

namespace sluice::broker {
namespace {

/// Both keep a distance from kFullForBalance, so a disk whose use swings does not give and take in turn.
constexpr double kFullForRelief = 0.75, kFullBesideEmptier = 0.7;

class BytesPass {
 public:
  BytesPass(Draft& draft, Measure measure) : draft_(draft), measure_(measure), tallies_(draft.nodes.size()) {
    double weight = 0, capacity = 0;
    for (Node* const node : draft.sharing()) {
      if (node->down) continue;
      by_level_.push_back(node);
      for (const Group* const group : node->groups) tallies_[node->place].weight += group->bytes.in(measure);
      weight += tallies_[node->place].weight;
      capacity += node->capacity;
    }
    mean_ = capacity == 0 ? 0 : weight / capacity;
  }

  bool run(double begins_at) {
    tolerate(begins_at);
    if (!move_one()) return false;
    tolerate(kEvenWithin);
    while (move_one()) {
    }
    return true;
  }

 private:
  using Node = Draft::Node;
  using Group = Draft::Group;
  struct Tally {
    double weight = 0;
    bool gives = false, takes = false;
    std::vector<bool> gets_nothing_from;
  };

  void tolerate(double share) {
    slack_ = share * mean_;
    for (Tally& tally : tallies_) tally.gets_nothing_from.assign(tallies_.size(), false);
  }
  double level(const Node& node, double more = 0) const { return (tallies_[node.place].weight + more) / node.capacity; }

  bool move_one() {
    std::ranges::sort(by_level_, {}, [this](const Node* node) { return std::pair(level(*node), node->id); });
    for (Node* const to : by_level_) {
      Tally& taker = tallies_[to->place];
      for (auto from = by_level_.rbegin(); *from != to && !taker.gives; ++from) {
        Tally& giver = tallies_[(*from)->place];
        if (giver.takes || taker.gets_nothing_from[(*from)->place]) continue;
        if (level(**from) <= mean_ + slack_ && level(*to) >= mean_ - slack_) break;
        Group* const group = best_group(**from, *to);
        taker.gets_nothing_from[(*from)->place] = group == nullptr;
        if (group == nullptr) continue;
        giver.weight -= group->bytes.in(measure_);
        taker.weight += group->bytes.in(measure_);
        giver.gives = taker.takes = true;
        draft_.move(*group, **from, *to, MoveReason::bytes);
        return true;
      }
    }
    return false;
  }

  Group* best_group(const Node& from, const Node& to) {
    Group* best = nullptr;
    double best_gain = 0;
    bool lacks_room = false, is_crowded = false, rests = false, keeps_leader = false;
    for (Group* const group : from.groups) {
      const double weight = group->bytes.in(measure_);
      // The slack keeps sizes that swing a little from moving a group back.
      const double gap = level(from, -weight / 2) - level(to, weight / 2);
      if (gap <= slack_ || !group->bytes.changes_in(measure_) || group->has(to) ||
          group->zones(&from, &to) < group->zones())
        continue;
      if (!draft_.has_room(to, *group, kFullForBalance)) {
        lacks_room = true;
      } else if (crowds(*group, from, to)) {
        is_crowded = true;
      } else if (group->facts->keeps_leader && group->facts->leader == from.id) {
        keeps_leader = true;
      } else if (is_resting(*group)) {
        rests = true;
      } else {
        // Among nearly equal moves, the emptiest shard wins, and then a group that can move at once.
        const auto crowd = static_cast<double>(3 * to.on_shards[to.shard_of(*group)] + group->moves);
        const double gain = weight * gap * std::pow(0.97, crowd);
        if (gain > best_gain) std::tie(best, best_gain) = std::pair(group, gain);
      }
    }
    if (best != nullptr) return best;
    if (lacks_room)
      draft_.note(fmt::format("Node {} takes no more replicas, because its disk would be over {:.0f} % full.",
                              to.id.value, 100 * kFullForBalance));
    if (is_crowded)
      draft_.note(fmt::format("Node {} has less than its share, because its disk is fuller than others.", to.id.value));
    if (keeps_leader)
      draft_.note(fmt::format("Node {} keeps the groups whose memory topics get records.", from.id.value));
    if (rests) draft_.note("Some groups have moved lately, and rest before they move again.");
    return nullptr;
  }

  /// Whether the move would undo the work of relieve_disks(). Nodes on one file system report nearly the same.
  static bool crowds(const Group& group, const Node& from, const Node& to) {
    return group.facts->row && to.fullness() > from.fullness() + 0.02 &&
           to.fullness(to.arriving_bytes + group.facts->bytes) > kFullBesideEmptier;
  }

  bool is_resting(const Group& group) const {
    const ClusterFacts& facts = draft_.facts;
    return measure_ == Measure::weight &&
           (group.moves > 0 ||
            (group.facts->row && facts.is_recent(group.facts->row->moved_ms, 6 * facts.options.calm)));
  }

  Draft& draft_;
  const Measure measure_;
  std::vector<Tally> tallies_;  ///< by the nodes' places
  std::vector<Node*> by_level_;
  double mean_ = 0, slack_ = 0;
};

/// The bytes beyond kFullForBalance that stay on the node's disk after all moves.
double excess_bytes(const Draft& draft, const Draft::Node& node) {
  std::uint64_t departing = node.departing_bytes;
  for (const Draft::Move& move : draft.moves)
    if (move.from == &node && move.to != nullptr) departing += move.group->facts->bytes;
  return (node.fullness() - kFullForBalance) * static_cast<double>(node.used_bytes + node.free_bytes) -
         static_cast<double>(departing);
}

/// Moves the smallest group that is enough, or else the largest, to the emptiest disk. Returns whether one can move.
bool shed_replica(Draft& draft, Draft::Node& from) {
  const double excess = excess_bytes(draft, from);
  const std::uint64_t worth_a_move = from.disk_bytes / 1000;
  Draft::Move best;
  std::tuple<bool, double, double> best_rank;
  for (Draft::Group* const group : from.groups) {
    const ClusterFacts::Group& facts = *group->facts;
    if (group->moves > 0 || facts.bytes <= worth_a_move || (facts.keeps_leader && facts.leader == from.id)) continue;
    const double rest = excess - static_cast<double>(facts.bytes);
    for (Draft::Node* const to : draft.sharing()) {
      const double fullness = to->fullness(to->arriving_bytes + facts.bytes);
      if (fullness > kFullForRelief || !to->is_well() || to->shunned || group->has(*to) ||
          group->zones(&from, to) < group->zones())
        continue;
      const std::tuple rank(rest > 0, std::abs(rest), fullness);
      if (best.group == nullptr || rank < best_rank)
        std::tie(best.group, best.to, best_rank) = std::tie(group, to, rank);
    }
  }
  if (best.group != nullptr) draft.move(*best.group, from, *best.to, MoveReason::bytes);
  return best.group != nullptr;
}

}  // namespace

bool relieve_disks(Draft& draft) {
  const std::size_t before = draft.moves.size();
  std::vector<std::int32_t> too_full;
  for (Draft::Node* const node : draft.sharing()) {
    while (excess_bytes(draft, *node) > 0 && shed_replica(draft, *node)) {
    }
    if (excess_bytes(draft, *node) > 0) too_full.push_back(node->id.value);
  }
  if (!too_full.empty())
    draft.note(fmt::format("No move can bring the {} {} below {:.0f} %. Free some space, or let another node join.",
                           too_full.size() == 1 ? "disk of node" : "disks of nodes", fmt::join(too_full, ", "),
                           100 * kFullForBalance));
  return draft.moves.size() > before;
}

bool even_bytes(Draft& draft, Measure measure, double begins_at) { return BytesPass(draft, measure).run(begins_at); }

}  // namespace sluice::broker
