#include "broker/service/records/ended_producers.h"

#include <gtest/gtest.h>

namespace sluice::broker {
namespace {

ProducerIdentity identity(std::int64_t id, int epoch) { return {ProducerId(id), static_cast<std::int16_t>(epoch)}; }

class EndedProducersTest : public ::testing::Test {
 protected:
  EndedProducersTest() { ended_.given(1000, 2000); }
  std::string take() {
    const auto taken = ended_.take();
    return taken ? std::to_string(taken->id.value) + "/" + std::to_string(taken->epoch) : "none";
  }
  EndedProducers ended_;
};

TEST_F(EndedProducersTest, OnlyTheUserThatReportsAnEndGetsTheIdentity) {
  ended_.ended(identity(1005, 0), "anna");
  EXPECT_FALSE(ended_.take("bob"));
  EXPECT_TRUE(ended_.take("anna"));
}

TEST_F(EndedProducersTest, TheNextProducerGetsTheNextEpoch) {
  EXPECT_EQ(take(), "none");
  ended_.ended(identity(1005, 0));
  EXPECT_EQ(take(), "1005/1");
  EXPECT_EQ(take(), "none");
  ended_.ended(identity(1005, 1));
  EXPECT_EQ(take(), "1005/2");
}

TEST_F(EndedProducersTest, AnEndThatIsToldTwiceCountsOnce) {
  ended_.ended(identity(1005, 0));
  ended_.ended(identity(1005, 0));
  ended_.ended(identity(1005, 1));  // no producer has this epoch
  EXPECT_EQ(take(), "1005/1");
  ended_.ended(identity(1005, 0));  // another producer has the id by this time
  EXPECT_EQ(take(), "none");
}

TEST_F(EndedProducersTest, OnlyIdsOfThisLifeAndWithAnEpochLeft) {
  ended_.ended(identity(999, 0));
  ended_.ended(identity(2000, 0));
  ended_.ended(identity(1001, 7));  // this epoch was never assigned
  ended_.ended(identity(1002, 32767));
  EXPECT_EQ(take(), "none");
}

TEST_F(EndedProducersTest, HoldsABoundedNumber) {
  constexpr auto kMost = static_cast<std::int64_t>(EndedProducers::kMost);
  ended_.given(2000, 2000 + 2 * kMost);
  for (std::int64_t id = 2000; id < 2000 + 2 * kMost; ++id) ended_.ended(identity(id, 0));
  std::int64_t count = 0;
  while (ended_.take()) ++count;
  EXPECT_EQ(count, kMost);
}

}  // namespace
}  // namespace sluice::broker
