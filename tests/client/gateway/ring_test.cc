// The ring of a streamed topic is bounded by size and by age.
#include "client/gateway/streams/ring.h"

#include <gtest/gtest.h>

namespace sluice::gateway {
namespace {

TEST(Ring, DropsOldEventsAlthoughItHasRoom) {
  Ring ring(Offsets{0});
  for (std::int64_t offset = 0; offset < 3; ++offset) {
    Batch::Extent extent;
    extent.from = offset;
    extent.to = offset + 1;
    Record record;
    record.offset = offset;
    ASSERT_TRUE(ring.append(extent, {&record, 1}, 1'000 * offset));
  }
  ring.trim(1U << 20, 1'000);
  EXPECT_TRUE(ring.is_behind_tail({0}));
  EXPECT_FALSE(ring.is_behind_tail({1}));
  ring.trim(1U << 20, 9'000);
  EXPECT_TRUE(ring.is_behind_tail({2}));
  EXPECT_FALSE(ring.is_behind_tail({3}));
}

}  // namespace
}  // namespace sluice::gateway
