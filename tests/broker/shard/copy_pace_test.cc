#include "broker/shard/copy_pace.h"

#include <gtest/gtest.h>

namespace sluice::broker {
namespace {

constexpr std::size_t kMiB = 1U << 20, kAsked = 8 * kMiB;

TEST(CopyPace, ACopyHasFullSpeedWithoutProducersOrWithoutARate) {
  for (const CopyStep step : {CopyPace(kMiB).next(kAsked, false, 0), CopyPace(0).next(kAsked, true, 0)}) {
    EXPECT_EQ(step.most_bytes, kAsked);
    EXPECT_EQ(step.pause_after(kAsked), Nanos(0));
  }
}

TEST(CopyPace, ACopyTakesSmallStepsAtTheRateBesideProducers) {
  const CopyStep step = CopyPace(kMiB).next(kAsked, true, 0);
  EXPECT_EQ(step.most_bytes, CopyPace::kLeastStep);
  EXPECT_EQ(step.pause_after(step.most_bytes), Millis(125));
  EXPECT_EQ(step.pause_after(2 * kMiB), Millis(2000)) << "a batch that is larger than the step";
}

TEST(CopyPace, ACopyOutrunsTheProducers) {
  CopyPace pace(kMiB);
  pace.next(kAsked, false, 100 * kMiB);
  const CopyStep step = pace.next(kAsked, true, 101 * kMiB);
  EXPECT_EQ(step.most_bytes, 4 * kMiB);
  EXPECT_EQ(step.pause_after(step.most_bytes), Nanos(0));
  EXPECT_EQ(pace.next(kAsked, true, 111 * kMiB).most_bytes, kAsked);
}

}  // namespace
}  // namespace sluice::broker
