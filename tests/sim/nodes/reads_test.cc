// Reads of the controller's tables at a node that may have been deposed. Users::read_setting() checks them under all faults.
#include "tests/sim/nodes/quiet_trio.h"

namespace sluice::broker::sim {
namespace {

struct ControllerReads : QuietTrio {
  /// The read runs before all else that a paused node has missed.
  bool may_read_at(const Machine& node) {
    const auto outcome = std::make_shared<std::optional<bool>>();
    node.life()->api(0).context().service<Leaders>().catch_up(
        [outcome](const Result<void>& newest) { *outcome = newest.has_value(); });
    await("the read ends", [&] { return outcome->has_value(); });
    return outcome->value_or(false);
  }
};

TEST_F(ControllerReads, APausedLeaderDoesNotTrustItsOldTerm) {
  Machine& old = controller();
  cut_off(old);
  old.pause(Millis(2'000));
  run_for(Millis(1'990));
  EXPECT_FALSE(may_read_at(old));
  EXPECT_TRUE(may_read_at(other_than(old)));
}

TEST_F(ControllerReads, OneSilentFollowerDelaysNoRead) {
  other_than(controller()).pause(Millis(900));
  const SteadyTime begun = scheduler_.now();
  EXPECT_TRUE(may_read_at(controller()));
  EXPECT_LT(scheduler_.now() - begun, Millis(100));
}

TEST_F(ControllerReads, AReadOutlivesAHandOver) {
  Machine& old = controller();
  ASSERT_TRUE(old.life()->replica(kControllerGroup).hand_over(other_than(old).id()));
  EXPECT_TRUE(may_read_at(old));
}

TEST_F(ControllerReads, ADeposedLeaderJudgesNoChangeByItsOldRows) {
  Machine& old = controller();
  cut_off(old);
  const auto codes = std::make_shared<std::vector<Errc>>();
  const auto note = [codes](const Result<void>& outcome) {
    codes->push_back(outcome ? Errc::internal : outcome.error().code);
  };
  ShardServices& api = old.life()->api(0);
  api.members().drain(NodeId(4), true, {}, note);
  api.members().finish_upgrade(note);  // it has nothing to write
  GrowTopicRequest growth;
  growth.name = "new";
  growth.count = 2;
  api.topics().grow_topics(Users::caller(), {growth}, Millis(14'000),
                           [note](const std::vector<Result<void>>& all) { note(all.front()); });
  await("the changes end", [&] { return codes->size() == 3; });
  EXPECT_EQ(std::ranges::count(*codes, Errc::not_ready), 3);
}

}  // namespace
}  // namespace sluice::broker::sim
