#include "storage/journal/congestion.h"

#include <gtest/gtest.h>

namespace sluice::storage {
namespace {

bool is_congested_after(Congestion& congestion, int writes, int micros) {
  for (int nth = 0; nth < writes; ++nth) congestion.wrote(std::chrono::microseconds(micros));
  return congestion.holds();
}

TEST(Congestion, BeginsAndEndsWithTheWaitOfManyWrites) {
  Congestion congestion;
  EXPECT_FALSE(is_congested_after(congestion, 200, 200));
  EXPECT_FALSE(is_congested_after(congestion, 5, 1'000'000)) << "a few stalls";
  EXPECT_TRUE(is_congested_after(congestion, 200, 3'000));
  EXPECT_FALSE(is_congested_after(congestion, 200, 300));
}

TEST(Congestion, ThatOfCheckpointsDoesNotLast) {
  Congestion congestion;
  for (int checkpoint = 0; checkpoint < 10; ++checkpoint) {
    is_congested_after(congestion, 200, 200);
    EXPECT_TRUE(is_congested_after(congestion, 100, 4'000));
    EXPECT_FALSE(congestion.lasts());
  }
  is_congested_after(congestion, 100, 4'000);
  is_congested_after(congestion, 500, 1'500);
  EXPECT_TRUE(congestion.lasts()) << "the relief of direct writes must not end them";
  is_congested_after(congestion, 200, 200);
  EXPECT_FALSE(congestion.lasts());
}

TEST(Congestion, ADiskWhoseSyncsAreAlwaysSlowHasNone) {
  Congestion congestion;
  EXPECT_FALSE(is_congested_after(congestion, 500, 5'000));
  EXPECT_FALSE(is_congested_after(congestion, 500, 9'000));
}

}  // namespace
}  // namespace sluice::storage
