// A connection's compressed batches are all checked at a low rate, and sampled at a high one.
#include "broker/kafka/unpack_budget.h"

#include <gtest/gtest.h>

namespace sluice::broker {
namespace {

/// Of 1,000 batches of 10 KB.
int checked_at(Millis pause) {
  UnpackBudget budget;
  int checked = 0;
  for (int nth = 0; nth < 1'000; ++nth) checked += budget.take(10'000, SteadyTime(nth * pause)) != 0 ? 1 : 0;
  return checked;
}

TEST(UnpackBudget, ChecksAllOfASlowProducerAndSomeOfAFastOne) {
  EXPECT_EQ(checked_at(Millis(40)), 1'000);
  EXPECT_EQ(checked_at(Millis(1)), 125);
}

TEST(UnpackBudget, OneBatchASecondMayUnpackToAnyMultipleOfItsSize) {
  UnpackBudget budget;
  EXPECT_EQ(budget.take(1'024, SteadyTime(Millis(0))), 8U << 20);
  EXPECT_EQ(budget.take(1'024, SteadyTime(Millis(999))), 32U << 10);
  EXPECT_EQ(budget.take(1'024, SteadyTime(Millis(1'000))), 8U << 20);
}

}  // namespace
}  // namespace sluice::broker
