// Moves replicas from the fullest nodes to the emptiest ones. A node's level is its weight divided by its capacity.
//
// Each move lowers the sum of the squared levels, in which a node counts by its capacity. In one pass a node either
// gives or takes. So each move also lowers that sum if it is made before the others, or without them.
#include <fmt/core.h>

#include <algorithm>
#include <cmath>

#include "broker/core/balance/goals.h"

namespace sluice::broker {
namespace {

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
    bool lacks_room = false, rests = false, keeps_leader = false;
    for (Group* const group : from.groups) {
      const double weight = group->bytes.in(measure_);
      // The slack keeps sizes that swing a little from moving a group back.
      const double gap = level(from, -weight / 2) - level(to, weight / 2);
      if (gap <= slack_ || !group->bytes.changes_in(measure_) || group->has(to) ||
          group->zones(&from, &to) < group->zones())
        continue;
      if (!draft_.has_room(to, *group, kFullForBalance)) {
        lacks_room = true;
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
    if (keeps_leader)
      draft_.note(fmt::format("Node {} keeps the groups whose memory topics get records.", from.id.value));
    if (rests) draft_.note("Some groups have moved lately, and rest before they move again.");
    return nullptr;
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

}  // namespace

bool even_bytes(Draft& draft, Measure measure, double begins_at) { return BytesPass(draft, measure).run(begins_at); }

}  // namespace sluice::broker
