// Three whole nodes without clients and without a nemesis, for tests that stage one fault. Thread safety: one thread.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>

#include "broker/core/cluster/cluster_health.h"
#include "tests/sim/nodes/fleet.h"

namespace sluice::broker::sim {

class QuietTrio : public Fleet, public ::testing::Test {
 protected:
  QuietTrio() : Fleet(1, Millis(100)) {}

  void SetUp() override {
    for (int nodes = 0; nodes < 3; ++nodes) {
      add_machine().boot();
      machines_.front()->invite();
      await("the first node invites", [this] { return machines_.front()->accepts_nodes(); });
    }
    await_whole();
    run_for(std::chrono::seconds(8));  // the leaders spread out
    ASSERT_EQ(violation_, "");
  }
  void TearDown() override { EXPECT_EQ(violation_, ""); }

  void await(const char* what, const std::function<bool()>& has_come) {
    run_until(kEndsWithin, [&] { return has_come() ? "" : what; });
  }
  void await_whole() {
    await("the cluster is whole", [this] {
      return std::ranges::all_of(machines_, [this](const auto& node) {
        if (!node->serves()) return false;
        const ClusterHealth health = health_of(view_at(*node), node->id());
        return health.whole && health.members.size() == machines_.size();
      });
    });
  }
  static const ClusterView& view_at(const Machine& node) { return node.life()->api(0).cluster(); }
  Machine& controller() {
    const NodeId leader = view_at(*running().front()).leadership(kControllerGroup).leader;
    return **std::ranges::find(machines_, leader, &Machine::id);
  }
  Machine& other_than(const Machine& node) { return *machines_[machines_.front().get() == &node ? 1 : 0]; }
  void cut_off(const Machine& node, bool is_cut = true) {
    for (const Machine* const other : running())
      if (other != &node)
        is_cut ? network_.block(node.owner(), other->owner()) : network_.unblock(node.owner(), other->owner());
  }

 private:
  void after_step() override {}
};

}  // namespace sluice::broker::sim
