// Load with a fixed due time for each message. Latencies count from that time.
#include "client/cli/bench/load.h"

#include <gtest/gtest.h>

#include <thread>
#include <vector>

namespace sluice::cli {
namespace {

using namespace std::chrono_literals;

TEST(Schedule, EachMessageHasItsTime) {
  const Schedule schedule(1000);
  EXPECT_TRUE(schedule.open_loop());
  EXPECT_EQ(schedule.due(0), 0u);
  EXPECT_EQ(schedule.due(1), 1'000'000u);
  EXPECT_EQ(schedule.due(3'600'000'000), 3'600'000'000'000'000u);
  EXPECT_FALSE(Schedule(0).open_loop());
}

TEST(Latencies, WhatWasDueInTheWarmUpIsLeftOut) {
  Latencies latencies(1'000'000);
  EXPECT_EQ(latencies.quantile_us(0.5), 0);
  latencies.record(999'999, 90'000'000);
  EXPECT_EQ(latencies.count(), 0u);
  for (std::uint64_t nth = 0; nth < 1000; ++nth) latencies.record(1'000'000 + nth, 2'000'000 + nth + 1000 * nth);
  EXPECT_EQ(latencies.count(), 1000u);
  EXPECT_NEAR(latencies.quantile_us(0.5), 1500, 2);
  EXPECT_NEAR(latencies.quantile_us(0.99), 1990, 2);
  EXPECT_EQ(latencies.least_us(), 1000);
  EXPECT_EQ(latencies.most_us(), 1999);
  EXPECT_EQ(latencies.quantile_us(1), 1999);
  EXPECT_NEAR(latencies.mean_us(), 1499.5, 0.1);
  EXPECT_NEAR(latencies.seconds(), 0.002, 0.0001);
  latencies.record(5'000'000, 4'999'999);
  EXPECT_EQ(latencies.least_us(), 0);
}

TEST(Load, AStallIsChargedWithAllThatWasDueMeanwhile) {
  const Interrupt interrupt;
  Progress progress(false, "");
  Load load(Schedule(1000), 0, 0.4, interrupt, progress);
  Latencies latencies(load.warm_up());
  std::vector<LoadTime> due;
  load.run(
      [&](LoadTime when) {
        if (when == 100'000'000) std::this_thread::sleep_for(200ms);
        due.push_back(when);
        latencies.record(when, load.now());
        return true;
      },
      1);
  // The result does not depend on the speed of the machine. 200 messages became due during the stall, and a sender that
  // only sends after it must still send all of them.
  ASSERT_EQ(due.size(), 400u);
  EXPECT_EQ(load.sent(), 400u);
  for (std::size_t nth = 0; nth < due.size(); ++nth) EXPECT_EQ(due[nth], nth * 1'000'000);
  EXPECT_GE(latencies.most_us(), 200'000);
  EXPECT_GE(latencies.quantile_us(0.75), 100'000 - 2'000);
  EXPECT_GE(load.lateness().quantile_us(0.75), 100'000 - 2'000);
}

TEST(Load, ItEndsWhenSendingFails) {
  const Interrupt interrupt;
  Progress progress(false, "");
  for (const double rate : {0.0, 1e6}) {
    Load load(Schedule(rate), 0, 3600, interrupt, progress);
    load.run([&](LoadTime) { return load.sent() < 7; }, 1);
    EXPECT_EQ(load.sent(), 7u);
  }
}

}  // namespace
}  // namespace sluice::cli
