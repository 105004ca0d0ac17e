// The steps and verdicts of a rollout, in virtual time.
#include <gtest/gtest.h>

#include <iostream>

#include "client/cli/rollout/course.h"
#include "protocol/base/random.h"
#include "protocol/platform/agent_marks.h"

namespace sluice::cli::rollout {
namespace {

using namespace std::chrono_literals;

/// A service with 8 old and 8 new instances. Its calls follow the split.
struct Release {
  explicit Release(std::uint64_t seed = 1) : random(seed) {
    for (int nth = 0; nth < 16; ++nth)
      sight.instances.push_back({.key = std::to_string(nth),
                                 .id = std::to_string(nth),
                                 .version = nth < 8 ? "1" : "2",
                                 .state = InstanceState::up});
  }
  bool happens(double chance) { return static_cast<double>(random.below(1'000'000)) < chance * 1e6; }
  void make_calls() {
    for (int call = 0; call < calls_a_second; ++call) {
      const bool is_fresh = happens(sight.percent / 100.0);
      Tally& tally = is_fresh ? sight.findings["log"].fresh : sight.findings["log"].old;
      ++tally.calls;
      tally.failed += happens(is_fresh ? fresh_rate : old_rate) ? 1 : 0;
    }
  }
  /// Returns the step, and the ending if there is one.
  std::string run(Nanos time) {
    if (!course) course.emplace(rules, RolloutState{"2", sight.percent}, sight.instances, now);
    for (const SteadyTime until = now + time; now < until && !orders.ending; now += 1s) {
      make_calls();
      orders = is_away ? course->miss(now) : course->look(sight, now);
      for (const std::string& note : orders.notes) notes += note + "\n";
      sight.percent = orders.raise_to.value_or(sight.percent);
    }
    constexpr const char* kKinds[] = {" done", " back", " undecided", " interrupted", " no old"};
    return std::to_string(sight.percent) + (orders.ending ? kKinds[static_cast<int>(orders.ending->kind)] : "");
  }

  SeededRandom random;
  Rules rules;
  Sight sight;
  int calls_a_second = 100;
  double fresh_rate = 0, old_rate = 0;
  bool is_away = false;
  SteadyTime now{1h};
  std::optional<Course> course;
  Orders orders;
  std::string notes;
};

class RolloutCourse : public testing::Test, public Release {};

TEST(RolloutVerdict, NeedsThreeFailuresAndABoundAboveTheOldRate) {
  EXPECT_NEAR(least_rate(3, 3), 0.25, 1e-9);
  EXPECT_NEAR(least_rate(50, 100), 0.3563, 1e-4);
  EXPECT_EQ(judge({}, 0), Verdict::sound);
  EXPECT_EQ(judge({{2, 2}, {100, 0}}, 0.01), Verdict::doubtful);
  EXPECT_EQ(judge({{3, 3}, {100, 0}}, 0.01), Verdict::failing);
  EXPECT_EQ(judge({{200, 4}, {1000, 0}}, 0.01), Verdict::doubtful);
  EXPECT_EQ(judge({{703, 21}, {11'900, 10}}, 0.01), Verdict::failing);
  EXPECT_EQ(judge({{100, 20}, {1000, 200}}, 0.01), Verdict::sound);
}

TEST(RolloutVerdict, LongPollsAndAFewSlowCallsDoNotHang) {
  EXPECT_EQ(judge({{.unanswered = 5}, {.calls = 500}}, 0.01), Verdict::hanging);
  EXPECT_EQ(judge({{.unanswered = 50}, {.calls = 500, .slow = 500, .unanswered = 900}}, 0.01), Verdict::sound);
  EXPECT_EQ(judge({{.calls = 30, .unanswered = 5}, {.calls = 500}}, 0.01), Verdict::doubtful);
}

TEST(RolloutVerdict, RefusalsCountOnlyFarAboveTheOldShare) {
  const auto verdict = [](std::uint64_t refused, const Tally& old, double tolerance = 0.01) {
    return judge({{.calls = 100, .refused = refused}, old}, tolerance);
  };
  EXPECT_EQ(verdict(30, {.calls = 1'000}), Verdict::refusing);
  EXPECT_EQ(verdict(30, {.calls = 1'000}, 0.5), Verdict::sound);
  EXPECT_EQ(verdict(30, {.calls = 3}), Verdict::doubtful);
  EXPECT_EQ(verdict(8, {.calls = 1'000}), Verdict::sound);
  EXPECT_EQ(verdict(65, {.calls = 1'000, .refused = 600}), Verdict::sound);
  EXPECT_EQ(verdict(100, {.calls = 1'000, .refused = 600}), Verdict::refusing);
  EXPECT_EQ(verdict(30, {}), Verdict::sound);
  EXPECT_EQ(verdict(100, {}), Verdict::refusing);
}

TEST_F(RolloutCourse, AGoodVersionTakesEachStepInItsTime) {
  EXPECT_EQ(run(119s), "5");
  for (const char* const step : {"25", "50", "100", "100 done"}) EXPECT_EQ(run(2min), step);
  EXPECT_EQ(notes, "");
}

TEST_F(RolloutCourse, AVersionThatFailsAllCallsGoesBackWithoutTheLeastCalls) {
  fresh_rate = 1;
  EXPECT_EQ(run(5s), "5 back");
}

TEST_F(RolloutCourse, ASlowStartWaitsButACrashLoopGoesBack) {
  sight.instances.resize(8);
  run(1s);
  sight.instances.push_back({.key = "new", .id = "new", .version = "2", .state = InstanceState::starting});
  sight.instances.back().meta[kWaitsMeta] = "nothing listens";
  EXPECT_EQ(run(5min), "0");
  EXPECT_NE(notes.find("(new: nothing listens)"), std::string::npos);
  sight.instances.back().state = InstanceState::up;
  EXPECT_EQ(run(5s), "0") << "it still does not listen";
  sight.instances.back().meta[kCrashesMeta] = "exit status 1";
  EXPECT_EQ(run(1s), "0 back");
}

TEST_F(RolloutCourse, RefusedCallsAloneDoNotPassAStep) {
  calls_a_second = 0;
  run(5s);
  sight.findings["log"] = {{.calls = 500, .refused = 500}, {.calls = 9'500, .refused = 9'500}};
  EXPECT_EQ(run(1h), "5 undecided");
}

TEST_F(RolloutCourse, ARestartForChangedSettingsRepeatsTheStep) {
  run(100s);
  for (const InstanceState state : {InstanceState::draining, InstanceState::starting, InstanceState::up}) {
    for (Instance& one : sight.instances) {
      one.meta[kRestartsMeta] = "the settings have changed";
      one.state = state;
    }
    EXPECT_EQ(run(2s), "5");
  }
  for (Instance& one : sight.instances) one.meta.clear();
  EXPECT_EQ(run(110s), "5");
  EXPECT_EQ(run(20s), "25");
}

TEST_F(RolloutCourse, LateSpansOfTheLastStepCauseNoWarning) {
  run(4s);
  sight.findings["spans"].old.calls = 5'000;
  run(1min);
  EXPECT_EQ(notes, "");
}

TEST_F(RolloutCourse, ManyGoodCallsDoNotHideACollapse) {
  ASSERT_EQ(run(5min), "50");
  sight.findings["log"].fresh.calls += 1'000'000;
  run(10s);
  fresh_rate = 1;
  EXPECT_EQ(run(10s), "50 back");
}

TEST_F(RolloutCourse, AnOutageOfAllVersionsIsNoCollapse) {
  run(1min);
  fresh_rate = old_rate = 1;
  EXPECT_EQ(run(10s), "5");
}

TEST_F(RolloutCourse, EachSourceIsJudgedAlone) {
  run(100s);
  sight.findings["spans"] = {{3, 3}, {60, 0}};
  ASSERT_EQ(run(1s), "5 back");
  EXPECT_EQ(orders.ending->source, "spans");
  EXPECT_EQ(orders.ending->reason, "3 of 3 calls failed; 1: 0 of 60");
}

TEST_F(RolloutCourse, ItWaitsForTheDeploymentAndForInstancesAndJudgesMeanwhile) {
  sight.instances.resize(9);
  sight.is_deployed = false;
  EXPECT_EQ(run(1min), "0");
  sight.is_deployed = true;
  EXPECT_EQ(run(5min), "5");
  EXPECT_NE(notes.find("25 % needs 2 instances of 2, but 1 is up"), std::string::npos) << notes;
  fresh_rate = 1;
  EXPECT_EQ(run(15s), "5 back");
}

TEST_F(RolloutCourse, ItSaysWithinAMinuteThatNoCallsAreSeen) {
  calls_a_second = 0;
  run(59s);
  EXPECT_TRUE(notes.starts_with("no calls of 2 are seen")) << notes;
  EXPECT_EQ(run(14min), "5");
  EXPECT_EQ(run(5s), "5 undecided");
}

TEST_F(RolloutCourse, EachStepNeedsItsOwnCalls) {
  ASSERT_EQ(run(123s), "25");
  calls_a_second = 0;
  EXPECT_EQ(run(1h), "25 undecided");
}

TEST_F(RolloutCourse, ItWarnsIfCallersIgnoreTheSplit) {
  run(10s);  // earlier reports may belong to the last step
  sight.findings["spans"] = {{500}, {500}};
  run(1min);
  EXPECT_TRUE(notes.starts_with("2 has 500 of 1,000 calls in spans, which is far from 5 %")) << notes;
}

TEST_F(RolloutCourse, TimeWithoutTheBrokerDoesNotCount) {
  run(1min);
  is_away = true;
  run(5min);
  is_away = false;
  EXPECT_EQ(run(55s), "5");
  EXPECT_EQ(run(10s), "25");
  is_away = true;
  EXPECT_EQ(run(1h), "25 undecided");
}

TEST_F(RolloutCourse, AStepNeedsACheckThatBeganAtItsEnd) {
  rules.has_check = true;
  run(1min);
  EXPECT_TRUE(orders.wants_check);
  sight.checked_at = now;
  EXPECT_EQ(run(2min), "5");
  sight.checked_at = now;
  EXPECT_EQ(run(1s), "25");
}

TEST_F(RolloutCourse, OnlyAFailedInstanceLeadsBack) {
  sight.instances[8].state = InstanceState::down;  // of an earlier deployment
  run(5s);
  sight.instances.back().state = InstanceState::draining;
  run(1s);
  sight.instances.pop_back();
  sight.instances[0].state = InstanceState::down;
  EXPECT_EQ(run(5s), "5");
  sight.instances.back().state = InstanceState::suspect;
  ASSERT_EQ(run(1s), "5 back");
  EXPECT_EQ(orders.ending->reason, "the instance 14 has fallen silent");
}

TEST_F(RolloutCourse, ARestartLeadsBackButTheDrainOfAnOperatorDoesNot) {
  const auto drain_and_return = [this](const char* reason) {
    sight.instances.back().drain_reason = reason;
    sight.instances.back().state = InstanceState::draining;
    run(2s);
    sight.instances.back().state = InstanceState::up;
    return run(1s);
  };
  run(5s);
  EXPECT_EQ(drain_and_return("maintenance"), "5");
  EXPECT_EQ(drain_and_return(""), "5 back");
}

TEST_F(RolloutCourse, TheOldInstancesMustStay) {
  run(5s);
  sight.instances.erase(sight.instances.begin(), sight.instances.begin() + 8);
  EXPECT_EQ(run(1s), "5 no old");
}

TEST(RolloutSimulation, SoundReleasesPassAndBadOnesDoNot) {
  const auto passed_of_100 = [](double fresh_rate, double old_rate) {
    int passed = 0;
    for (std::uint64_t seed = 1; seed <= 100; ++seed) {
      Release release(seed);
      release.sight.instances = {release.sight.instances.front(), release.sight.instances.back()};
      release.calls_a_second = 4;
      release.fresh_rate = fresh_rate;
      release.old_rate = old_rate;
      passed += release.run(2h) == "100 done" ? 1 : 0;
    }
    std::cout << fresh_rate << " against " << old_rate << ": " << passed << " of the seeds 1 to 100 pass\n";
    return passed;
  };
  EXPECT_GE(passed_of_100(0.001, 0.001), 97);
  EXPECT_GE(passed_of_100(0.02, 0.02), 80);
  EXPECT_EQ(passed_of_100(0.03, 0.001), 0);
}

}  // namespace
}  // namespace sluice::cli::rollout
