#include "client/core/subscriber/purge_watch.h"

#include <gtest/gtest.h>

#include <initializer_list>
#include <utility>

namespace sluice {
namespace {

/// Each delivery has its first offset and its purged_below.
bool misses_deletes(std::initializer_list<std::pair<std::int64_t, std::int64_t>> deliveries) {
  PurgeWatch watch;
  for (const auto& [from, purged_below] : deliveries) watch.delivered(from, purged_below);
  return watch.missed_deletes();
}

TEST(PurgeWatch, OnlyAPurgeAheadOfTheReaderCounts) {
  EXPECT_FALSE(misses_deletes({{0, 50}, {10, 50}, {60, 50}})) << "it came before the first record";
  EXPECT_FALSE(misses_deletes({{0, 0}, {50, 50}})) << "the reader has passed it";
  EXPECT_TRUE(misses_deletes({{0, 0}, {49, 50}}));
  EXPECT_TRUE(misses_deletes({{0, 70}, {10, 50}, {90, 50}})) << "another replica has its own purges";
}

}  // namespace
}  // namespace sluice
