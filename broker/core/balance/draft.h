// The cluster as it will be after all moves that are under way or planned. The goals (goals.h) change it in turn.
//
// Invariants: a node's `groups` and sums match the groups' `members`. The controller's group is in none of them,
// because every node has it. Owner: one call of plan_cluster(), whose facts outlive it.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "broker/core/balance/cluster_facts.h"

namespace sluice::broker {

/// Balancing begins and ends at these distances from the mean.
inline constexpr double kUnevenFrom = 0.2, kEvenWithin = 0.1;
/// A move may fill a disk up to these shares.
inline constexpr double kFullForBalance = 0.8, kFullForRepair = 0.9;

/// The groups that a pass counts, and those that it may change.
enum class Measure : std::uint8_t {
  weight,  ///< all groups count by their weight, and those that matter change
  data,    ///< only groups that are in use and matter count, and they change
  count,   ///< all groups count as one, and those change that `data` leaves alone
};

/// The bytes or the load of a group.
struct GroupWeight {
  double amount = 0;     ///< not below the least one of BalanceOptions
  bool matters = false;  ///< it is not tiny beside the other groups
  bool in_use = false;

  double in(Measure measure) const {
    if (measure == Measure::count) return 1;
    return measure == Measure::weight || changes_in(measure) ? amount : 0;
  }
  bool changes_in(Measure measure) const {
    return measure == Measure::weight ? matters : (matters && in_use) == (measure == Measure::data);
  }
};

class Draft {
 public:
  struct Group;
  struct Node : ClusterFacts::Node {
    std::size_t place = 0, zone_number = 0;  ///< both are below the number of nodes
    bool replaced = false;                   ///< it leaves or is dead, so others take its replicas
    bool shares = false;                     ///< it is one of sharing()
    double capacity = 1;                     ///< its disk, as a multiple of the mean one
    double data = 0;                         ///< the sum of its groups in Measure::data
    std::uint64_t arriving_bytes = 0;
    std::size_t leads = 0;
    std::vector<Group*> groups = {};
    std::vector<std::size_t> on_shards = {};  ///< the number of replicas on each

    std::size_t shard_of(const Group& group) const { return group.id.value % shards; }
    bool is_well() const { return !down && can_write; }
    bool can_lead() const { return shares && is_well() && may_lead && !drained; }
    /// As `df` computes it, with so many more bytes.
    double fullness(std::uint64_t more_bytes = 0) const;
  };
  struct Group {
    RaftGroupId id;
    const ClusterFacts::Group* facts = nullptr;
    std::vector<Node*> members = {};
    Node* preferred = nullptr;
    GroupWeight bytes = {}, load = {};
    std::size_t moves = 0;  ///< under way or planned

    bool has(const Node& node) const { return std::ranges::find(members, &node) != members.end(); }
    bool has_voter(const Node& node) const { return std::ranges::binary_search(facts->replicas.voters, node.id); }
    /// The number of its zones if `to` took the place of `from`. Both may be null.
    std::size_t zones(const Node* from = nullptr, const Node* to = nullptr) const;
  };
  struct Move {
    Group* group = nullptr;
    Node* from = nullptr;
    Node* to = nullptr;  ///< null: the replica has no place
    MoveReason reason = MoveReason::none;
    NodeId preferred = {};        ///< after the move
    std::string blocked_by = {};  ///< says why there is no place
    bool gives_up = false;        ///< `from` is the target of a stuck move
  };

  explicit Draft(const ClusterFacts& known);
  Draft(const Draft&) = delete;
  Draft& operator=(const Draft&) = delete;

  Node* find(NodeId id);
  /// The members that should have replicas. Some of them may be down.
  const std::vector<Node*>& sharing() const { return sharing_; }
  /// The number of members that have joined, the dead ones included.
  std::size_t member_count() const { return member_count_; }
  /// Each group should be in so many zones.
  std::size_t wanted_zones() const { return wanted_zones_; }
  bool has_room(const Node& node, const Group& group, double limit) const;

  /// Appends a group without members.
  Group& add_group();
  void add(Group& group, Node& node);
  void drop(Group& group, Node& node);
  void prefer(Group& group, Node* node);
  /// Makes the member that leads least the preferred one.
  void choose_preferred(Group& group);
  Move& move(Group& group, Node& from, Node& to, MoveReason reason);
  /// Adds a sentence for operators, unless it is there.
  void note(std::string sentence);

  const ClusterFacts& facts;
  std::vector<Node> nodes;
  Group controller;
  std::deque<Group> groups;  ///< all others
  std::vector<Move> moves;   ///< planned, the most urgent first
  std::vector<std::string> notes;

 private:
  void take_nodes();
  void take_members(Group& group);
  void weigh(GroupWeight Group::* weight, std::uint64_t ClusterFacts::Group::* amount, std::uint64_t least);
  void find_replaced();

  const ClusterFacts::Group new_group_ = {};
  std::vector<Node*> sharing_;
  std::size_t member_count_ = 0, wanted_zones_ = 0;
  double least_fullness_ = 1;
};

}  // namespace sluice::broker
