#include "broker/core/partition/offset_ranges.h"

#include <gtest/gtest.h>

#include <random>
#include <set>

namespace sluice::broker {
namespace {

OffsetRange range(std::int64_t from, std::int64_t to) { return {Offset(from), Offset(to)}; }

TEST(OffsetRanges, JoinsAndCuts) {
  OffsetRanges ranges;
  ranges.add(range(10, 20));
  ranges.add(range(30, 40));
  ranges.add(range(20, 30));
  EXPECT_EQ(ranges.all(), (std::vector{range(10, 40)}));
  ranges.remove(range(15, 18));
  ranges.remove(range(0, 11));
  EXPECT_EQ(ranges.all(), (std::vector{range(11, 15), range(18, 40)}));
  EXPECT_EQ(ranges.within(range(14, 20)), (std::vector{range(14, 15), range(18, 20)}));
  EXPECT_FALSE(ranges.first_within(range(15, 18)));
  ranges.add(range(5, 5));
  ranges.remove(range(20, 19));
  EXPECT_EQ(ranges.size(), 2U);
}

TEST(OffsetRanges, AreASet) {
  std::mt19937 random(7);
  for (int round = 0; round < 200; ++round) {
    OffsetRanges ranges;
    std::set<std::int64_t> model;
    for (int step = 0; step < 40; ++step) {
      const auto from = static_cast<std::int64_t>(random() % 50), to = from + static_cast<std::int64_t>(random() % 12);
      const bool adds = random() % 2 == 0;
      adds ? ranges.add(range(from, to)) : ranges.remove(range(from, to));
      for (std::int64_t offset = from; offset < to; ++offset)
        adds ? (void)model.insert(offset) : (void)model.erase(offset);
    }
    std::set<std::int64_t> held;
    Offset last(-1);
    for (const OffsetRange& one : ranges.all()) {
      EXPECT_GT(one.from, last) << "ranges do not touch";
      last = one.to;
      for (Offset offset = one.from; offset < one.to; offset = offset.next()) held.insert(offset.value);
    }
    ASSERT_EQ(held, model);
    if (!ranges.empty()) EXPECT_EQ(ranges.first().value, *model.begin());
  }
}

}  // namespace
}  // namespace sluice::broker
