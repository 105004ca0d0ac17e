// Health probes in virtual time, with shards that answer at once, late, or never.
#include "broker/http/health.h"

#include <gtest/gtest.h>

#include "tests/sim/clock/sim_clock.h"

namespace sluice::broker {
namespace {

class HealthTest : public ::testing::Test {
 protected:
  HealthTest() {
    std::vector<Health::AskShard> shards;
    shards.reserve(2);
    for (int nth = 0; nth < 2; ++nth)
      shards.emplace_back([this, nth](UniqueFunction<void(bool)> answer) {
        ++asked_;
        if (led_[nth])
          answer(*led_[nth]);
        else
          owed_[nth] = std::move(answer);
      });
    health_.emplace(clock_, std::move(shards));
  }

  /// Stores the answer to a probe as `1 reason` or `0 reason`. The text stays empty until there is an answer.
  static UniqueFunction<void(Health::Verdict)> into(std::string& text) {
    return [&text](const Health::Verdict& verdict) { text = (verdict.good ? "1 " : "0 ") + verdict.reason; };
  }
  std::string live() {
    std::string text;
    health_->live(into(text));
    scheduler_.run_for(Health::kPatience);
    return text;
  }
  std::string ready() {
    std::string text;
    health_->ready(into(text));
    scheduler_.run_for(Health::kPatience);
    return text;
  }

  sim::SimScheduler scheduler_;
  sim::SimClock clock_{scheduler_, 1};
  std::optional<bool> led_[2] = {true, true};  ///< a shard's immediate answer; no value: it does not answer
  UniqueFunction<void(bool)> owed_[2];
  int asked_ = 0;
  std::optional<Health> health_;
};

TEST_F(HealthTest, AStartAndAnEndAreLiveAndNotReady) {
  led_[0].reset();  // the shard's loop does not turn while it reads its data
  EXPECT_EQ(live(), "1 live: the broker starts");
  EXPECT_EQ(ready(), "0 not ready: the broker starts, and reads its data");
  health_->ending();
  EXPECT_EQ(live(), "1 live: the broker ends");
  EXPECT_EQ(ready(), "0 not ready: the broker ends");
  EXPECT_EQ(asked_, 0);
}

TEST_F(HealthTest, EveryShardIsAskedAndMustLead) {
  health_->serving();
  EXPECT_EQ(live(), "1 live");
  EXPECT_EQ(ready(), "1 ready");
  EXPECT_EQ(asked_, 4);
  led_[1] = false;
  EXPECT_EQ(live(), "1 live");
  EXPECT_EQ(ready(), "0 not ready: shard 1 has groups without a leader");
}

TEST_F(HealthTest, AShardIsStuckWhenItOwesAnAnswerForLong) {
  health_->serving();
  EXPECT_EQ(ready(), "1 ready");
  led_[1].reset();
  EXPECT_EQ(live(), "1 live") << "it may only be late";
  EXPECT_EQ(ready(), "1 ready");
  EXPECT_EQ(asked_, 5) << "one question at a time, and the other shard again";
  scheduler_.run_for(Health::kStuckAfter);
  EXPECT_EQ(live(), "0 not live: the loop of shard 1 has not turned for 11 s");
  EXPECT_EQ(ready(), "0 not ready: the loop of shard 1 has not turned for 12 s");
  led_[1] = true;
  owed_[1](true);
  EXPECT_EQ(live(), "1 live") << "it turns again";
}

TEST_F(HealthTest, ThePlatformCanBeStuckToo) {
  UniqueFunction<void(bool)> owed;
  health_->watch_platform([&owed](UniqueFunction<void(bool)> answer) { owed = std::move(answer); });
  health_->serving();
  EXPECT_EQ(live(), "1 live");
  scheduler_.run_for(Health::kStuckAfter);
  EXPECT_EQ(live(), "0 not live: the platform's loop, which serves HTTP and DNS, has not turned for 11 s");
  owed(true);
  EXPECT_EQ(ready(), "1 ready");
}

TEST_F(HealthTest, AnAnswerEndsTheWaitAndNothingComesAfterTheEnd) {
  health_->serving();
  led_[0].reset();
  std::string text;
  health_->live(into(text));
  EXPECT_EQ(text, "");
  owed_[0](true);
  EXPECT_EQ(text, "1 live");
  text.clear();
  health_->live(into(text));
  health_.reset();
  owed_[0](true);
  scheduler_.run_for(Health::kPatience);
  EXPECT_EQ(text, "");
}

}  // namespace
}  // namespace sluice::broker
