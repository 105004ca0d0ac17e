// A NameCache in virtual time, with a name service that is slow, fails or changes its mind.
#include "protocol/transport/net/name_cache.h"

#include <gtest/gtest.h>

#include "tests/sim/clock/sim_clock.h"

namespace sluice::broker {
namespace {

using namespace std::chrono_literals;

class NameCacheTest : public ::testing::Test {
 protected:
  std::shared_ptr<NameCache> cache(NameCache::Rules rules) {
    const auto look_up = [this](const std::string&, NameCache::Done done) {
      clock_.call_after(delay_, [this, done = std::move(done)]() mutable { done(answer_); });
    };
    return std::make_shared<NameCache>(clock_, look_up, rules);
  }
  /// Returns the address and the milliseconds until it came.
  std::string ask(Nanos then_rest = 1min) {
    std::string told;
    names_->resolve("db", [&, began = clock_.steady()](const NameCache::Addresses& found) {
      told = (found ? found->front() : "none") + " after " + std::to_string((clock_.steady() - began) / 1ms);
    });
    scheduler_.run_for(then_rest);
    return told;
  }

  sluice::sim::SimScheduler scheduler_;
  sluice::sim::SimClock clock_{scheduler_, scheduler_.new_owner()};
  Nanos delay_ = 1ms;
  NameCache::Addresses answer_ = std::vector<std::string>{"a"};
  std::shared_ptr<NameCache> names_ = cache(NameCache::kForServices);
};

TEST_F(NameCacheTest, OnlyADenialRemovesTheAddressesOfAService) {
  EXPECT_EQ(ask(1s), "a after 1");
  EXPECT_EQ(ask(), "a after 0");
  answer_ = fail(Errc::not_ready, "no server answers");
  EXPECT_EQ(ask(), "a after 1");
  answer_ = fail(Errc::config, "no such name");
  EXPECT_EQ(ask(), "none after 1");
}

TEST_F(NameCacheTest, AFailureEndsSoonAfterTheServiceIsBack) {
  answer_ = fail(Errc::not_ready, "no server answers");
  EXPECT_EQ(ask(300ms), "none after 1");
  answer_ = std::vector<std::string>{"b"};
  EXPECT_EQ(ask(), "b after 1");
}

TEST_F(NameCacheTest, KeepsALateAnswerAndWaitsForNoSlowRenewal) {
  delay_ = 5s;
  EXPECT_EQ(ask(), "none after 2000");
  answer_ = std::vector<std::string>{"b"};
  EXPECT_EQ(ask(), "a after 0");
  EXPECT_EQ(ask(), "b after 0");
}

TEST_F(NameCacheTest, ANodeIsAwaitedAndNeverForgotten) {
  names_ = cache(NameCache::kForNodes);
  delay_ = 20s;
  EXPECT_EQ(ask(), "a after 20000");
  answer_ = fail(Errc::config, "no such name");
  EXPECT_EQ(ask(), "a after 50");
  EXPECT_EQ(ask(), "a after 0");
}

TEST_F(NameCacheTest, AnswersNobodyAfterItsEnd) {
  names_->resolve("db", [](const NameCache::Addresses&) { ADD_FAILURE(); });
  names_.reset();
  scheduler_.run_until_idle();
}

}  // namespace
}  // namespace sluice::broker
