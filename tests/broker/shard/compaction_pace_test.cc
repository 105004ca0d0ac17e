#include "broker/shard/compaction_pace.h"

#include <gtest/gtest.h>

namespace sluice::broker {
namespace {

/// The rests of 100 steps, in milliseconds.
std::int64_t rests_of(std::uint64_t read_a_step, std::uint64_t written_a_step) {
  CompactionPace pace;
  SteadyTime now{0};
  for (std::uint64_t step = 1; step <= 100; ++step) {
    now += pace.rest(step * read_a_step, step * written_a_step, now);
    EXPECT_EQ(pace.rest(step * read_a_step, step * written_a_step, now), Nanos(0));
  }
  return std::chrono::duration_cast<Millis>(now).count();
}

TEST(CompactionPace, APassRestsOnlyBesideProducersThatItOutruns) {
  constexpr std::uint64_t kStep = CompactionPace::kStepBytes;
  EXPECT_EQ(rests_of(kStep, 0), 0);
  EXPECT_EQ(rests_of(kStep, 100), 200);
  EXPECT_EQ(rests_of(kStep, kStep / 8), 100);
  EXPECT_EQ(rests_of(kStep, kStep / 4), 0);
}

TEST(CompactionPace, SmallReadsShareARestAndConsumersMakeNoneLonger) {
  EXPECT_EQ(rests_of(4096, 100), 4);
  EXPECT_EQ(rests_of(100U << 20, 100), 200);
}

}  // namespace
}  // namespace sluice::broker
