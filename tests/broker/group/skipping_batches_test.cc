// A new leader takes a batch whose predecessors it lacks when that batch proves to be its producer's oldest.
#include "broker/group/skipping_batches.h"

#include <gtest/gtest.h>

#include "tests/broker/shard/shard_machine.h"

namespace sluice::broker {
namespace {

struct NewLeader : testing::Test {
  static BatchHeader batch(std::int32_t sequence, std::int16_t epoch = 0, std::int64_t producer = 7) {
    BatchHeader header;
    header.producer_id = ProducerId(producer);
    header.producer_epoch = epoch;
    header.base_sequence = sequence;
    return header;
  }
  bool takes(const BatchHeader& header) { return batches.is_retry_of_oldest(term, partition, header); }

  SkippingBatches batches;
  Term term{2};
  PartitionId partition = ShardMachine::partition(0);
};

TEST_F(NewLeader, TakesOnlyTheRetryOfTheOldestBatch) {
  EXPECT_FALSE(takes(batch(20)));
  EXPECT_FALSE(takes(batch(30)));
  EXPECT_FALSE(takes(batch(30))) << "20 is older";
  EXPECT_FALSE(takes(batch(10))) << "it may have overtaken another one, too";
  EXPECT_FALSE(takes(batch(20)));
  EXPECT_TRUE(takes(batch(10)));
  batches.taken(partition, batch(10));
  EXPECT_FALSE(takes(batch(50)));
  EXPECT_TRUE(takes(batch(50)));
}

TEST_F(NewLeader, FollowsSequencesThatWrapAndNewEpochs) {
  EXPECT_FALSE(takes(batch(3)));
  EXPECT_FALSE(takes(batch(INT32_MAX)));
  EXPECT_FALSE(takes(batch(3)));
  EXPECT_TRUE(takes(batch(INT32_MAX)));
  EXPECT_FALSE(takes(batch(9, 1)));
  EXPECT_FALSE(takes(batch(INT32_MAX)));
  EXPECT_TRUE(takes(batch(9, 1)));
}

TEST_F(NewLeader, CountsNoAttemptOfAnEarlierTermOrAnotherPartition) {
  EXPECT_FALSE(takes(batch(20)));
  term = Term(4);
  EXPECT_FALSE(takes(batch(20)));
  partition = ShardMachine::partition(1);
  EXPECT_FALSE(takes(batch(20)));
}

TEST_F(NewLeader, LetsFurtherProducersWaitForAPlace) {
  for (std::int64_t producer = 0; std::cmp_less(producer, SkippingBatches::kMost); ++producer)
    takes(batch(1, 0, producer));
  const BatchHeader further = batch(1, 0, SkippingBatches::kMost);
  EXPECT_FALSE(takes(further));
  EXPECT_FALSE(takes(further));
  batches.taken(partition, batch(1, 0, 0));
  EXPECT_FALSE(takes(further));
  EXPECT_TRUE(takes(further));
}

}  // namespace
}  // namespace sluice::broker
