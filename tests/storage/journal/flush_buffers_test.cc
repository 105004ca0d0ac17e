#include "storage/journal/flush_buffers.h"

#include <gtest/gtest.h>

#include <vector>

#include "storage/io/memory_warmer.h"
#include "storage/journal/journal_format.h"

namespace sluice::storage {
namespace {

constexpr std::uint32_t kFlush = 64U << 10;

// A buffer that is allocated in advance counts towards the limit. It is released when the pool has no other room.
TEST(FlushBuffersTest, TheOneAheadTakesNoneAway) {
  MemoryWarmer warmer;
  for (const std::uint64_t count : {1U, 2U, 5U}) {
    FlushBuffers buffers(kFlush, count * kFlush, &warmer);
    EXPECT_EQ(buffers.allocated_bytes(), kFlush) << "one is made for the first flush";
    std::vector<FlushBuffers::Region> taken;
    for (std::uint64_t nth = 0; nth < count; ++nth) {
      auto region = buffers.take_whole(kFlush);
      ASSERT_TRUE(region) << nth << " of " << count;
      taken.push_back(std::move(*region));
      EXPECT_LE(buffers.allocated_bytes(), count * kFlush);
    }
    EXPECT_FALSE(buffers.take_whole(kFlush));
    taken.clear();
    EXPECT_TRUE(buffers.take_whole(kFlush)) << "they come back";
    buffers.trim();
    EXPECT_LE(buffers.allocated_bytes(), kFlush);
  }
}

TEST(FlushBuffersTest, APeakIsFreedWhileASmallerLoadGoesOn) {
  FlushBuffers buffers(kFlush, 10 * kFlush);
  const auto buffers_after = [&](std::size_t needed, int second) {
    std::vector<FlushBuffers::Region> taken;
    while (taken.size() < needed) taken.push_back(buffers.take_whole(kFlush).value());
    taken.clear();
    buffers.free_unused(SteadyTime(std::chrono::seconds(second)));
    return buffers.allocated_bytes() / kFlush;
  };
  EXPECT_EQ(buffers_after(8, 0), 8U);
  EXPECT_EQ(buffers_after(1, 20), 8U);
  EXPECT_EQ(buffers_after(3, 25), 8U);
  EXPECT_EQ(buffers_after(1, 30), 3U);
  EXPECT_EQ(buffers_after(2, 60), 2U);
  EXPECT_EQ(buffers_after(2, 90), 2U);
}

TEST(FlushBuffersTest, OneThatIsLargerThanOthersFindsItsRoom) {
  MemoryWarmer warmer;
  FlushBuffers buffers(kFlush, 4 * kFlush, &warmer);
  const auto one = buffers.take_whole(kFlush);
  ASSERT_TRUE(one);
  const auto large = buffers.take_whole(3 * kFlush);
  ASSERT_TRUE(large);
  EXPECT_EQ(large->size, 3 * kFlush);
  EXPECT_EQ(buffers.allocated_bytes(), 4 * kFlush);
}

TEST(FlushBuffersTest, LentRegionsShareABufferAndLeaveOthersToFlushes) {
  FlushBuffers buffers(kFlush, 2 * kFlush);
  auto first = buffers.lend(100, kFlush), second = buffers.lend(kFlush - 100, kFlush);
  ASSERT_TRUE(first && second);
  EXPECT_EQ(second->data, first->data + 100);
  EXPECT_EQ(buffers.lend(1, kFlush).error().code, Errc::busy);
  first->owner = second->owner = nullptr;
  EXPECT_TRUE(buffers.lend(kFlush, kFlush)) << "the buffer came back";
}

}  // namespace
}  // namespace sluice::storage
