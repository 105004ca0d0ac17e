#include "client/core/platform/balancer.h"

#include <gtest/gtest.h>

namespace sluice {
namespace {

using namespace std::chrono_literals;

class BalancerTest : public ::testing::Test {
 protected:
  void add(const std::string& id, std::uint32_t weight = 1) {
    balancer_.put({.key = id,
                   .id = id,
                   .version = id,
                   .state = InstanceState::up,
                   .weight = weight,
                   .endpoints = {{"http", "host", 80}}});
  }
  /// Makes 1,000 calls, one after another. Returns how many of them `id` got.
  int share_of(const std::string& id, bool succeeds = true, Nanos takes = 1ms) {
    int calls = 0;
    for (int nth = 0; nth < 1'000; ++nth) {
      const Balancer::MemberPtr chosen = balancer_.choose({}, now_);
      const bool is_it = chosen->instance.id == id;
      calls += is_it ? 1 : 0;
      balancer_.finish(*chosen, !is_it || succeeds, is_it ? takes : 1ms, now_);
    }
    return calls;
  }

  Balancer balancer_{7};
  SteadyTime now_ = 1h;
};

TEST_F(BalancerTest, WeightsLatencyAndCallsUnderWayCount) {
  add("a", 3);
  add("b");
  EXPECT_NEAR(share_of("a"), 750, 50);
  add("a");
  EXPECT_NEAR(share_of("a", true, 1h), 50, 30);
  share_of("a");
  share_of("a");
  EXPECT_NEAR(share_of("a"), 500, 60) << "it has recovered";
  for (int nth = 0; nth < 19; ++nth) balancer_.choose({.versions = "a"}, now_);
  EXPECT_LT(share_of("a"), 80);
}

TEST_F(BalancerTest, WithAffinityAKeyMovesOnlyToANewInstanceOrFromAnEjectedOne) {
  const auto owners = [&] {
    std::string ids;
    for (int key = 0; key < 1'000; ++key) {
      const Balancer::MemberPtr chosen = balancer_.choose({.key = std::to_string(key), .affinity = true}, now_);
      balancer_.finish(*chosen, true, 1ms, now_);
      ids += chosen->instance.id;
    }
    return ids;
  };
  for (const char* id : {"a", "b"}) add(id);
  const std::string before = owners();
  add("c", 2);
  const std::string after = owners();
  EXPECT_NEAR(static_cast<double>(std::ranges::count(after, 'c')), 500, 60);
  EXPECT_TRUE(std::ranges::equal(before, after, [](char was, char is) { return is == was || is == 'c'; }));
  EXPECT_EQ(share_of("c", false), 5);
  EXPECT_EQ(owners(), before);
}

TEST_F(BalancerTest, FiveFailuresEjectForADoublingTimeButNeverMoreThanAThird) {
  for (const char* id : {"a", "b", "c"}) add(id);
  EXPECT_EQ(share_of("a", false), 5);
  EXPECT_GT(share_of("b", false), 100);
  now_ += 10s;
  EXPECT_EQ(share_of("a", false), 5);
  now_ += 19s;
  EXPECT_EQ(share_of("a"), 0);
  now_ += 1s;
  EXPECT_GT(share_of("a"), 100);
}

TEST_F(BalancerTest, AnEjectionEndsWhenTheInstanceIsUpAnew) {
  for (const char* id : {"a", "b", "c"}) add(id);
  balancer_.set_split({{"a", 1'000'000}, {"*", 1}});
  EXPECT_EQ(share_of("a", false), 5);
  add("a", 2);
  EXPECT_EQ(share_of("a"), 0) << "another change does not end it";
  balancer_.put({.key = "a", .state = InstanceState::starting});
  add("a");
  EXPECT_EQ(share_of("a"), 1'000);
}

TEST_F(BalancerTest, AFailingNewVersionLosesItsShare) {
  for (const char* id : {"a", "b", "c"}) add(id);
  balancer_.set_split({{"a", 50}, {"*", 50}});
  EXPECT_EQ(share_of("a", false), 5);
}

TEST_F(BalancerTest, ASplitWithoutInstancesFallsBackAndIsCounted) {
  add("a");
  add("b");
  balancer_.set_split({{"a", 10}, {"*", 90}});
  EXPECT_NEAR(share_of("a"), 100, 30);
  EXPECT_EQ(balancer_.fallbacks(), 0U);
  balancer_.set_split({{"c", 1}});
  EXPECT_NEAR(share_of("a"), 500, 60);
  EXPECT_EQ(balancer_.fallbacks(), 1'000U);
}

TEST_F(BalancerTest, NeitherFailuresNorRetriesReachAVersionWithoutAWeight) {
  add("good");
  for (const char* id : {"bad", "worse"})
    balancer_.put({.key = id, .id = id, .version = id, .state = InstanceState::up, .endpoints = {{"http", id, 80}}});
  balancer_.set_split({{"good", 100}, {"*", 0}});
  EXPECT_EQ(share_of("good", false), 1'000);
  EXPECT_EQ(balancer_.choose({.except = {{"", "host", 80}}}, now_), nullptr);
  EXPECT_NE(balancer_.choose({.versions = "bad"}, now_), nullptr) << "a caller may still ask for it";
}

TEST_F(BalancerTest, ARejectedVersionIsTheLastResort) {
  for (const char* id : {"rejected", "retired"}) add(id);
  balancer_.set_split({{"rejected", 0}, {"dead", 100}, {"*", 0}});
  EXPECT_EQ(share_of("retired", false), 1'000);
  balancer_.remove("retired");
  EXPECT_EQ(share_of("rejected"), 1'000);
}

TEST_F(BalancerTest, ARetryAvoidsTheEndpointsThatItNames) {
  add("a");
  balancer_.put({.key = "b", .id = "b", .state = InstanceState::up, .endpoints = {{"http", "host", 81}}});
  for (int nth = 0; nth < 50; ++nth) {
    const auto chosen = balancer_.choose({.except = {{"", "host", 80}, {"", "other", 81}}}, now_);
    EXPECT_EQ(chosen->instance.id, "b");
    balancer_.finish(*chosen, true, 1ms, now_);
  }
  EXPECT_EQ(balancer_.choose({.except = {{"", "host", 80}, {"", "host", 81}}}, now_), nullptr);
  EXPECT_GT(share_of("a"), 100);
}

}  // namespace
}  // namespace sluice
