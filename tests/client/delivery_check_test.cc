// A subscriber's reaction to deliveries that are damaged, out of order, or have gaps.
#include "client/core/subscriber/delivery_check.h"

#include <gtest/gtest.h>

#include "protocol/base/record_batch.h"

namespace sluice::client {
namespace {

using Range = DeliveryCheck::Range;

/// Batches of so many records from these offsets on, one behind the other.
std::vector<std::byte> batches(std::initializer_list<std::pair<std::int64_t, int>> all) {
  std::vector<std::byte> bytes;
  for (const auto& [base, count] : all) {
    BatchBuilder builder({});
    for (int i = 0; i < count; ++i) builder.add(1, std::nullopt, as_bytes("value"));
    std::vector<std::byte> batch = builder.build();
    stamp_batch(batch, Offset(base), LeaderEpoch(0));
    bytes.insert(bytes.end(), batch.begin(), batch.end());
  }
  return bytes;
}

TEST(DeliveryCheckTest, WhatFollowsIsTaken) {
  const auto bytes = batches({{10, 2}, {12, 3}});
  const DeliveryCheck seen = check_delivery(bytes, {.next = 10, .exactly = true});
  EXPECT_EQ(seen.good_bytes, bytes.size());
  EXPECT_EQ(seen.records, 5U);
  EXPECT_EQ(seen.next, 15);
  EXPECT_EQ(seen.damaged_at, -1);
  EXPECT_EQ(count_records(bytes), 5U);
}

TEST(DeliveryCheckTest, OtherMembersOfAQueueGroupHaveWhatIsMissing) {
  const auto bytes = batches({{12, 2}, {20, 3}});
  const DeliveryCheck seen = check_delivery(bytes, {.next = 10, .exactly = true, .gaps = true});
  EXPECT_EQ(seen.good_bytes, bytes.size());
  EXPECT_EQ(seen.next, 23);
  EXPECT_EQ(seen.damaged_at, -1);
  EXPECT_FALSE(seen.gap);
  EXPECT_EQ(check_delivery(bytes, {.next = 13, .exactly = true, .gaps = true}).good_bytes, 0U) << "came before";
}

TEST(DeliveryCheckTest, TheFirstBatchMayBeginBelowWhatWasAskedFor) {
  const auto bytes = batches({{10, 5}});
  EXPECT_EQ(check_delivery(bytes, {.next = 12}).next, 15);
  const DeliveryCheck again = check_delivery(bytes, {.next = 12, .exactly = true});
  EXPECT_EQ(again.good_bytes, 0U);
  EXPECT_EQ(again.damaged_at, 12);
}

TEST(DeliveryCheckTest, DamageIsAskedForOnceThenTold) {
  auto bytes = batches({{10, 2}, {12, 3}});
  const std::size_t first = bytes.size() - batches({{12, 3}}).size();
  bytes.back() ^= std::byte{1};
  DeliveryCheck seen = check_delivery(bytes, {.next = 10});
  EXPECT_EQ(seen.good_bytes, first);
  EXPECT_EQ(seen.damaged_at, 12);
  EXPECT_TRUE(seen.bad_crc);
  // It comes again, damaged again: first behind a good one, which is taken, then alone.
  seen = check_delivery(bytes, {.next = 10, .damaged_at = 12});
  EXPECT_EQ(seen.good_bytes, first);
  EXPECT_FALSE(seen.corrupt);
  seen = check_delivery(std::span(bytes).subspan(first), {.next = 12, .damaged_at = 12});
  EXPECT_EQ(seen.good_bytes, 0U);
  EXPECT_EQ(seen.corrupt, (Range{12, 15}));
  EXPECT_EQ(seen.damaged_at, -1);
  EXPECT_EQ(check_delivery(bytes, {.next = 10, .check_crc = false}).next, 15);
}

TEST(DeliveryCheckTest, AGapIsAskedForOnceThenTold) {
  const auto bytes = batches({{20, 2}, {22, 1}});
  DeliveryCheck seen = check_delivery(bytes, {.next = 10, .exactly = true});
  EXPECT_EQ(seen.good_bytes, 0U);
  EXPECT_EQ(seen.damaged_at, 10);
  EXPECT_FALSE(seen.bad_crc);
  seen = check_delivery(bytes, {.next = 10, .exactly = true, .damaged_at = 10});
  EXPECT_EQ(seen.gap, (Range{10, 20}));
  EXPECT_EQ(seen.next, 23);
}

TEST(DeliveryCheckTest, BehindTheFirstBatchNothingIsMissingOrDoubled) {
  for (const std::int64_t second : {11, 13}) {
    const auto bytes = batches({{10, 2}, {second, 1}});
    const DeliveryCheck seen = check_delivery(bytes, {.next = 10, .damaged_at = 12});
    EXPECT_EQ(seen.next, 12);
    EXPECT_EQ(seen.damaged_at, 12);
    EXPECT_FALSE(seen.gap);
  }
}

TEST(DeliveryCheckTest, WhatIsNoBatchIsSaid) {
  auto bytes = batches({{10, 2}});
  bytes.pop_back();
  EXPECT_FALSE(check_delivery(bytes, {}).readable);
  EXPECT_FALSE(count_records(bytes));
}

}  // namespace
}  // namespace sluice::client
