#include "protocol/platform/route_choice.h"

#include <gtest/gtest.h>

#include <array>

namespace sluice {
namespace {

TEST(RouteChoice, RangesOfVersions) {
  for (const char* range : {"", "*", "1.*", "1.10.*", "1.10.2", ">1.9", ">=1.10.2 <2", "<=v1.10.2.0"}) {
    EXPECT_TRUE(check_versions(range)) << range;
    EXPECT_TRUE(has_version(range, "1.10.2")) << range;
  }
  for (const char* range : {"1.1.*", "1.10", "<1.9", ">1.10.2", ">=1 <1.10"})
    EXPECT_FALSE(has_version(range, "1.10.2")) << range;
  EXPECT_TRUE(has_version("*", ""));
  EXPECT_FALSE(has_version("<2", ""));
  for (const char* range : {"^1.2", "1.*.2", ">", "=1", ">=1.*", "**", "\""})
    EXPECT_FALSE(check_versions(range)) << range;
}

TEST(RouteChoice, KeysKeepTheNewVersionWhileItsShareGrows) {
  const Split small = {{"1.5.*", 10}, {"*", 90}}, large = {{"1.5.*", 30}, {"*", 70}};
  EXPECT_EQ(part_of(small, "1.5.0"), 0U);
  EXPECT_EQ(part_of(small, ""), 1U);
  int chosen = 0;
  for (int key = 0; key < 10'000; ++key)
    if (const std::uint64_t point = point_of(std::to_string(key)); choose_part(small, point) == 0U) {
      ++chosen;
      EXPECT_EQ(choose_part(large, point), 0U);
    }
  EXPECT_NEAR(chosen, 1'000, 100);
}

TEST(RouteChoice, TheShareOfAnEmptyPartGoesToTheOthersByTheirWeights) {
  const Split split = {{"1", 60}, {"2", 30}, {"3", 10}, {"4", 0}};
  std::array<int, 4> counts{};
  for (int key = 0; key < 10'000; ++key)
    ++counts.at(choose_part(split, point_of(std::to_string(key)), 0b0001).value_or(0));
  EXPECT_EQ(counts[0] + counts[3], 0);
  EXPECT_NEAR(counts[1], 7'500, 200);
  EXPECT_EQ(choose_part(split, 1, 0b0111), std::nullopt);
}

}  // namespace
}  // namespace sluice
