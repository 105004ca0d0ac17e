// The search for tombstones that hide a value of another partition.
#include "broker/core/partition/hiding_tombstones.h"

#include <gtest/gtest.h>

#include <string>

#include "protocol/base/partitioner.h"

namespace sluice::broker {
namespace {

/// Partition 1 has a value and a tombstone of 100 keys. Partition 0 has a value of each tenth key.
HidingTombstones search_hundred_keys(std::size_t most) {
  HidingTombstones search(2, 7, most);
  for (bool reads = true; reads; reads = search.end_reading()) {
    for (int key = 0; key < 100; key += 10) search.take(0, std::to_string(key), true);
    for (int key = 0; key < 100; ++key)
      for (const bool has_value : {true, false}) search.take(1, std::to_string(key), has_value);
  }
  return search;
}

TEST(HidingTombstonesTest, FindsThemAlsoIfTheyDoNotFitAtOnce) {
  for (const std::size_t most : {16U, 1'000U}) {
    const HidingTombstones search = search_hundred_keys(most);
    for (int key = 0; key < 100; ++key) EXPECT_EQ(search.may_hide(1, std::to_string(key)), key % 10 == 0) << key;
  }
}

TEST(HidingTombstonesTest, KeepsTheRestAtItsLimit) {
  const HidingTombstones search = search_hundred_keys(4);
  EXPECT_LT(search.size(), 8U);
  for (int key = 0; key < 100; key += 10) EXPECT_TRUE(search.may_hide(1, std::to_string(key))) << key;
}

TEST(HidingTombstonesTest, OneReadingSufficesIfNoKeyHasMoved) {
  HidingTombstones search(3, 7, 2);
  for (const char* key : {"a", "b", "c"}) search.take(partition_of_key(key, 3), key, false);
  EXPECT_FALSE(search.end_reading());
  for (const char* key : {"a", "b", "c"}) EXPECT_FALSE(search.may_hide(partition_of_key(key, 3), key));
}

}  // namespace
}  // namespace sluice::broker
