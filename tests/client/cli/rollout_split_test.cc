// The splits of a rollout, and their row at a broker that loses answers.
#include <gtest/gtest.h>

#include "client/cli/rollout/split_row.h"
#include "client/cli/services/service.h"
#include "client/cli/services/shares.h"

namespace sluice::cli::rollout {
namespace {

using namespace std::chrono_literals;

/// A version that begins with `!` is down.
std::string shares_of(std::uint32_t percent, const std::vector<RoutePart>& before,
                      const std::vector<std::string>& versions) {
  std::vector<Instance> instances;
  for (const std::string& one : versions)
    instances.push_back(one.starts_with('!') ? Instance{.version = one.substr(1), .state = InstanceState::down}
                                             : Instance{.version = one, .state = InstanceState::up});
  return split_text(split_at(percent, first_state("1.5", before, instances), instances));
}

TEST(RolloutShares, TheOtherPartsKeepTheirProportions) {
  EXPECT_EQ(shares_of(5, {}, {"", "1.4"}), "1.5=5, *=95");
  EXPECT_EQ(shares_of(50, {{"1.5*", 20}, {"*", 80}}, {"1.50", ""}), "1.5=50, 1.5*=10, *=40");
  EXPECT_EQ(shares_of(5, {{"a", 3}, {"b", 1}}, {"a", "b"}), "1.5=500, a=7125, b=2375, *=0");
  EXPECT_EQ(shares_of(100, {{"a", 3}, {"b", 1}}, {"a", "b"}), "1.5=100, a=0, b=0, *=0");
  EXPECT_EQ(shares_of(0, {{"a", 3}, {"b", 1}}, {"a", "!b"}), "1.5=0, a=3, b=1, *=0");
}

TEST(RolloutShares, NoWeightLeadsNowhereAndAFailedVersionStaysOut) {
  EXPECT_EQ(shares_of(5, {{"a", 3}, {"b", 1}, {"c", 1}}, {"a", "!b"}), "1.5=5, a=95, b=0, *=0");
  EXPECT_EQ(shares_of(0, {{"gone", 100}, {"*", 0}}, {"a"}), "1.5=0, *=100");
  EXPECT_EQ(shares_of(5, {{"1.5", 10}, {"bad", 0}, {"*", 90}}, {"1.5", "bad", "a"}), "1.5=5, bad=0, *=95");
}

TEST(RolloutShares, TheWayBackDoesNotDependOnTheInstancesOfTheMoment) {
  const RolloutState state{.version = "5", .before = {{"4", 100}, {"bad", 0}, {"*", 0}}};
  const std::vector<Instance> instances = {{.version = "bad", .state = InstanceState::up}};
  EXPECT_EQ(split_text(split_at(0, state, instances)), "5=0, 4=100, bad=0, *=0");
  EXPECT_EQ(split_text(split_at(50, state, instances)), "5=50, 4=50, bad=0, *=0");
  EXPECT_EQ(count_old(state, instances), 0U);
  EXPECT_EQ(shares_of(0, state.before, {"bad", "a"}), "1.5=0, bad=0, *=100");
  EXPECT_EQ(shares_of(100, state.before, {"bad", "4"}), "1.5=100, bad=0, 4=0, *=0");
}

class RolloutRow : public testing::Test {
 protected:
  Result<std::uint64_t> store(const RouteWrite& write) {
    if (write.expected_revision.value_or(catalog_.revision) != catalog_.revision)
      return Error{ErrorCode::conflict, "", false, 0};
    catalog_.route_revisions["s"] = ++catalog_.revision;
    catalog_.routes["s"] = write.split;
    catalog_.rollouts.clear();
    if (write.rollout) catalog_.rollouts["s"] = *write.rollout;
    if (loses_answers_) return Error{ErrorCode::connection_lost, "", false, 0};
    return catalog_.revision;
  }
  SplitRow process(std::uint64_t run) {
    const auto pause = [this] {
      now_ += 1s;
      meanwhile_();
      return true;
    };
    SplitRow row({[this] { return Result<Catalog>(catalog_); },
                  [this](const RouteWrite& write) { return store(write); }, [this] { return now_; }, pause},
                 "S", run, "");
    EXPECT_TRUE(row.read());
    return row;
  }
  std::string stored() { return split_text(catalog_.routes["s"]); }

  Catalog catalog_;
  SteadyTime now_{1h};
  bool loses_answers_ = false;
  std::function<void()> meanwhile_ = [] {};
  SplitRow first_ = process(1);
};

TEST_F(RolloutRow, AWriteWithAnUnknownOutcomeIsNoChangeByOthers) {
  loses_answers_ = true;
  ASSERT_TRUE(first_.claim("2", 30s));
  EXPECT_TRUE(may_pass(first_.raise(5).error()));
  ASSERT_TRUE(first_.read() && first_.is_ours());
  EXPECT_EQ(first_.rollout()->percent, 5U);
  EXPECT_TRUE(first_.end(0, "", 30s));
  EXPECT_EQ(stored(), "2=0, *=100");
  EXPECT_EQ(catalog_.revision, 3U);
}

TEST_F(RolloutRow, AChangeByHandIsNeverReplaced) {
  ASSERT_TRUE(first_.claim("2", 30s) && store({{{"*", 7}}}));
  EXPECT_FALSE(first_.raise(5));
  EXPECT_FALSE(first_.end(0, "", 30s));
  EXPECT_EQ(stored(), "*=7");
}

TEST_F(RolloutRow, ItIsWrittenOnceAMinute) {
  ASSERT_TRUE(first_.claim("2", 30s));
  for (int second = 0; second <= 180; ++second, now_ += 1s) ASSERT_TRUE(first_.keep_alive());
  EXPECT_EQ(catalog_.rollouts["s"].beat, 4U);
}

TEST_F(RolloutRow, ANodeThatIsBehindOrOlderEndsNoRollout) {
  ASSERT_TRUE(first_.claim("2", 30s));
  catalog_.rollouts.clear();
  EXPECT_TRUE(first_.read());
  catalog_ = {};
  EXPECT_FALSE(first_.read());
  EXPECT_TRUE(first_.is_ours());
}

TEST_F(RolloutRow, OnlyASilentProcessLosesItsRollout) {
  ASSERT_TRUE(first_.claim("2", 30s) && first_.raise(25));
  meanwhile_ = [this] { EXPECT_TRUE(first_.read() && first_.keep_alive()); };
  EXPECT_FALSE(process(2).claim("2", 30s));
  meanwhile_ = [] {};
  EXPECT_FALSE(process(3).claim("3", 30s));
  EXPECT_TRUE(process(4).claim("2", 30s));
  EXPECT_FALSE(first_.end(0, "", 30s));
  EXPECT_EQ(stored(), "2=25, *=75");
}

}  // namespace
}  // namespace sluice::cli::rollout
