// One node with data grows to between 4 and 12, and to 50 in every 500th seed. Shards and zones follow from the seed.
// Two acts of a nemesis follow (scale_faults.cc), often while the cluster still balances. Then comes a calm with all checks.
//
// All the while, traps kill nodes at a chosen operation of their disks: while they found, copy, list or delete a replica.
// Of ten seeds, one has the clients of transactions, one has those of queues, and one begins at level 1 and is upgraded.
// Owner: a test. Thread safety: one thread.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "tests/sim/nodes/scale_cluster.h"

namespace sluice::broker::sim {

class ScaleWorld final : public ScaleCluster {
 public:
  explicit ScaleWorld(std::uint64_t seed);

  /// Returns what was violated; empty: nothing.
  std::string run();
  std::string summary() const;

 private:
  struct Trap {
    std::string_view event, path;  ///< it waits for an operation on such a path, and then follows that machine
    std::uint64_t operations = 0;  ///< that still succeed
    Machine* victim = nullptr;
    bool sprung = false;
  };
  struct Move {
    RaftGroupId group;
    NodeId from, to;
  };
  struct Act {
    std::string_view event;
    void (ScaleWorld::*play)();
  };

  void after_step() override;
  std::string next_zone() const;
  void grow_to(std::size_t nodes);
  void upgrade();
  void await_safety();
  Machine& any_member();
  void set_trap();
  void watch_disk(Machine& machine);
  void before_operation(Machine& machine, const std::string& path);

  // scale_faults.cc
  Act any_act();
  std::optional<Move> begin_move();
  void hit_move();
  void move_back();
  void move_behind_old_rows();
  void add_node();
  void remove_node();
  void replace_dead_node();
  void lose_zone();
  void break_link();
  void slow_disk();
  void damage_segments();
  void squall();
  void expect_service();

  std::size_t size_ = 0, zones_ = 0;
  std::vector<Act> acts_;
  std::set<const Machine*> kept_off_;  ///< all other machines are soon switched on
  std::uint64_t traps_left_ = 0;
  Trap trap_;
};

}  // namespace sluice::broker::sim
