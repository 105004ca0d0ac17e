// Changes preferred leaders, so that all shards lead a similar load.
//
// Each change lowers a sum of squares, which has the loads of the shards and those of whole nodes. A busy node may share
// no group with an idle one. So a change can be a chain, in which each node passes one group on to the next.
#include <algorithm>
#include <cmath>
#include <span>

#include "broker/core/balance/goals.h"

namespace sluice::broker {
namespace {

class LeadersPass {
 public:
  LeadersPass(Draft& draft, Measure measure) : draft_(draft), measure_(measure), tallies_(draft.nodes.size()) {
    for (const Node& node : draft.nodes) tallies_[node.place].shards.resize(node.shards);
    for (Group& group : draft.groups) {
      if (group.preferred != nullptr) add(*group.preferred, group, group.load.in(measure));
      if (may_change(group)) heaviest_first_.push_back(&group);
    }
    std::ranges::sort(heaviest_first_, {},
                      [](const Group* group) { return std::pair(-group->load.amount, group->id); });
    if (measure == Measure::count && draft.controller.preferred != nullptr)
      tallies_[draft.controller.preferred->place].load += 0.5;
    double load = 0, shards = 0;
    for (const Node* const node : draft.sharing()) {
      if (!node->can_lead()) continue;
      load += tallies_[node->place].load;
      shards += node->shards;
    }
    mean_ = shards == 0 ? 0 : load / shards;
  }

  bool run(double begins_at) {
    constexpr int kMostSweeps = 64;
    if (!sweep(begins_at)) return false;
    for (int sweeps = 1; sweeps < kMostSweeps && sweep(kEvenWithin);) ++sweeps;
    return true;
  }

 private:
  using Node = Draft::Node;
  using Group = Draft::Group;
  struct Tally {
    double load = 0;
    std::vector<double> shards;
  };
  struct Step {
    Group* group = nullptr;
    Node* to = nullptr;
  };

  bool may_change(const Group& group) const {
    const bool rests = measure_ == Measure::weight && group.facts->row &&
                       draft_.facts.is_recent(group.facts->row->preferred_ms, draft_.facts.options.calm);
    return group.load.changes_in(measure_) && !rests && !group.facts->keeps_leader && group.preferred != nullptr &&
           group.preferred->can_lead();
  }

  /// Returns the rise of the sum of squares.
  double add(const Node& node, const Group& group, double load) {
    constexpr double kShareOfNodes = 0.75;
    Tally& tally = tallies_[node.place];
    double& shard = tally.shards[node.shard_of(group)];
    const double rise =
        kShareOfNodes * (2 * tally.load + load) / node.shards + (1 - kShareOfNodes) * (2 * shard + load);
    tally.load += load;
    shard += load;
    return rise * load;
  }
  double shift(const Step& step, double sign) {
    const double load = sign * step.group->load.in(measure_);
    return add(*step.group->preferred, *step.group, -load) + add(*step.to, *step.group, load);
  }

  /// Makes the change if it helps clearly, so that loads that swing a little don't undo it.
  bool try_change(std::span<const Step> steps) {
    double rise = 0, heaviest = 0;
    for (const Step& step : steps) {
      rise += shift(step, 1);
      heaviest = std::max(heaviest, step.group->load.in(measure_));
    }
    const bool helps = -rise > heaviest * slack_ * (measure_ == Measure::weight ? 2 : 1);
    for (const Step& step : steps) helps ? draft_.prefer(*step.group, step.to) : void(shift(step, -1));
    return helps;
  }

  double level(const Node* node) const { return tallies_[node->place].load / node->shards; }
  bool is_uneven(const Node* node) const {
    return node->can_lead() &&
           (level(node) < mean_ - slack_ || std::ranges::max(tallies_[node->place].shards) > mean_ + slack_);
  }

  bool sweep(double tolerance) {
    slack_ = tolerance * mean_;
    if (std::ranges::none_of(draft_.sharing(), [this](const Node* node) { return is_uneven(node); })) return false;
    bool changed = false;
    for (Group* const group : heaviest_first_)
      for (Node* const to : group->members)
        if (const Step step{group, to}; to != group->preferred && to->can_lead()) changed |= try_change({&step, 1});
    if (changed) return true;
    for (Node* const node : draft_.sharing())
      if (level(node) > mean_ - slack_) changed |= try_chains(*node);
    return changed;
  }

  /// Searches breadth first, so it tries one shortest chain to each node.
  bool try_chains(Node& first) {
    std::vector<std::vector<Step>> chains(tallies_.size());
    std::vector<Node*> reached{&first};
    for (std::size_t nth = 0; nth < reached.size(); ++nth) {
      const Node* const from = reached[nth];
      for (Group* const group : from->groups) {
        if (group->preferred != from || !may_change(*group)) continue;
        for (Node* const to : group->members) {
          std::vector<Step>& chain = chains[to->place];
          if (to == &first || !chain.empty() || !to->can_lead()) continue;
          chain = chains[from->place];
          chain.push_back({group, to});
          if (try_change(chain)) return true;
          reached.push_back(to);
        }
      }
    }
    return false;
  }

  Draft& draft_;
  const Measure measure_;
  std::vector<Tally> tallies_;  ///< by the nodes' places
  std::vector<Group*> heaviest_first_;
  double mean_ = 0, slack_ = 0;  ///< of a shard's load
};

}  // namespace

bool even_leaders(Draft& draft, Measure measure, double begins_at) {
  return LeadersPass(draft, measure).run(begins_at);
}

}  // namespace sluice::broker
