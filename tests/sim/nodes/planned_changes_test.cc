// The problems that the nodes report while an operator restarts them, and when a fault lasts.
#include <set>

#include "tests/sim/nodes/quiet_trio.h"

namespace sluice::broker::sim {
namespace {

struct PlannedChanges : QuietTrio {
  using Codes = std::set<std::string>;

  /// Returns the cluster's problems that any node reports meanwhile.
  Codes problems_during(Millis time) {
    const auto seen = std::make_shared<Codes>();
    for (const SteadyTime end = scheduler_.now() + time; scheduler_.now() < end; step())
      for (const Machine* const node : running())
        if (!node->life()->api(0).context().draining)
          node->life()->unit(0).own_status([seen](const NodeStatus& status) {
            for (const char* const code :
                 {"groups_without_leader", "link_broken", "replicas_behind", "nodes_down", "node_replaced"})
              for (const Problem& one : status.problems)
                if (one.code == code) seen->insert(one.code + (one.is_planned ? " as planned" : ""));
          });
    return *seen;
  }
};

TEST_F(PlannedChanges, ARestartShowsOnlyThatTheNodeIsDown) {
  Machine& node = controller();
  node.stop();
  EXPECT_EQ(problems_during(Millis(3'000)), Codes{"nodes_down as planned"});
  node.boot();
  EXPECT_EQ(problems_during(Millis(4'000)), Codes{"nodes_down as planned"});
  await_whole();
  run_for(Millis(1'000));
  node.die(false);
  run_for(Millis(3'000));
  EXPECT_EQ(problems_during(Millis(100)), Codes{"nodes_down"});
}

TEST_F(PlannedChanges, ACrashEndsARestart) {
  Machine& node = controller();
  node.stop();
  run_for(Millis(3'000));
  node.boot();
  await("the others have its report", [&] {
    return std::ranges::none_of(running(), [&](const Machine* one) {
      return one != &node && one->life()->api(0).context().service<NodeReports>().is_stopping(node.id());
    });
  });
  node.die(false);
  run_for(Millis(3'000));
  EXPECT_EQ(problems_during(Millis(100)), Codes{"nodes_down"});
}

TEST_F(PlannedChanges, ANodeWithoutReplicasRestartsAsPlanned) {
  Machine& node = add_machine();
  node.boot();
  await("it has joined", [&] { return node.serves(); });
  run_for(Millis(1'000));
  node.stop();
  run_for(Millis(4'000));
  EXPECT_EQ(problems_during(Millis(100)), Codes{"node_replaced as planned"});
}

TEST_F(PlannedChanges, ANodeThatStaysAwayIsNoRestart) {
  Machine& node = other_than(controller());
  controller().life()->api(0).members().drain(node.id(), true, {}, [](const Result<void>&) {});
  await("it has nothing to hand over", [&] { return view_at(node).led_by(node.id()).empty(); });
  node.stop();
  run_for(LastingFaults::kRestartWithin - Millis(2'000));
  EXPECT_EQ(problems_during(Millis(100)), Codes{"nodes_down as planned"});
  run_for(Millis(4'000));
  EXPECT_EQ(problems_during(Millis(100)), Codes{"nodes_down"});
}

TEST_F(PlannedChanges, AFaultThatLastsIsAProblem) {
  network_.block(machines_[0]->owner(), machines_[1]->owner());
  run_for(Millis(6'000));
  EXPECT_EQ(problems_during(Millis(100)), Codes{"link_broken"});
}

}  // namespace
}  // namespace sluice::broker::sim
