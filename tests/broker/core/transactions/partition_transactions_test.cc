// The rules for transactions at a partition.
#include <gtest/gtest.h>

#include "broker/core/partition/partition_state.h"
#include "broker/core/transactions/transaction_row.h"
#include "tests/broker/core/batch_headers.h"

namespace sluice::broker {
namespace {

class PartitionTransactions : public ::testing::Test {
 protected:
  static BatchHeader batch(std::int64_t producer, std::int16_t epoch, std::int32_t sequence) {
    BatchHeader header = producer_batch(producer, epoch, sequence, 1);
    header.attributes = 16;
    return header;
  }
  static Marker marker(std::int64_t producer, std::int16_t epoch, std::int64_t number,
                       Decision decision = Decision::commit) {
    return {.producer = ProducerId(producer), .producer_epoch = epoch, .decision = decision, .number = number};
  }

  std::string submit(BatchHeader header, std::int64_t number = 0, TransactionVersion version = TransactionVersion::v1) {
    const auto verdict = state.check(header, {number, version});
    if (verdict.outcome != PartitionState::Outcome::append) return std::string(errc_name(verdict.error.code));
    header.base_offset = verdict.offset;
    state.submitted(header);
    submitted.push_back({header, {}});
    return "taken";
  }
  std::string submit(const Marker& sent) {
    const auto checked = state.check_marker(sent);
    if (!checked || !*checked) return checked ? "ignored" : "retry";
    auto bytes = encode_marker(**checked, 0);
    stamp_batch(bytes, state.next_offset(), LeaderEpoch(1));
    state.submitted_marker(**checked);
    submitted.emplace_back(*parse_batch_header(bytes), bytes);
    return "taken";
  }
  /// The state also passes through a checkpoint.
  void apply() {
    for (const auto& [header, bytes] : std::exchange(submitted, {}))
      ASSERT_TRUE(header.control() ? state.apply_marker(header, bytes, 1000) : state.apply_append(header, 1000));
    const Offset stable = state.last_stable_offset();
    state = PartitionState::decode(state.encode(), budget, expiry).value();
    EXPECT_EQ(state.last_stable_offset(), stable);
  }

  std::shared_ptr<ProducerBudget> budget = make_producer_budget(3);
  std::shared_ptr<ProducerExpiry> expiry = std::make_shared<ProducerExpiry>();
  PartitionState state{{TopicId{{7}}, PartitionIndex(0)}, LeaderEpoch(0), {}, budget, expiry};
  std::vector<std::pair<BatchHeader, std::vector<std::byte>>> submitted;
};

TEST_F(PartitionTransactions, TheStableOffsetFollowsOnlyAppliedEntries) {
  submit(batch(1, 0, 0), 1);
  submit(batch(2, 0, 0), 1);
  apply();
  submit(marker(1, 0, 1));
  EXPECT_EQ(state.last_stable_offset(), Offset(0));
  apply();
  EXPECT_EQ(state.last_stable_offset(), Offset(1));
  state.apply_advance_start(Offset(2));
  EXPECT_EQ(state.last_stable_offset(), Offset(2));
  EXPECT_EQ(state.oldest_transaction()->first_offset, Offset(1));
}

TEST_F(PartitionTransactions, MarkersAndAbortedRecordsLieBehindTheCommittedEnd) {
  submit(batch(1, 0, 0), 1);
  submit(batch(2, 0, 0), 1);
  submit(marker(2, 0, 1, Decision::abort));
  submit(marker(1, 0, 1));
  submit(marker(2, 0, 2));
  apply();
  EXPECT_EQ(state.committed_end(), Offset(1));
  submit(plain_batch(1));
  apply();
  EXPECT_EQ(state.committed_end(), Offset(6));
}

TEST_F(PartitionTransactions, ALateMarkerDoesNotEndTheNextTransaction) {
  submit(batch(1, 0, 0), 1);
  EXPECT_EQ(submit(marker(1, 1, 1)), "taken");
  EXPECT_EQ(submit(marker(1, 1, 1)), "retry") << "the first one may still get lost";
  apply();
  EXPECT_EQ(submit(batch(1, 1, 0), 2), "taken");
  EXPECT_EQ(submit(marker(1, 1, 1)), "ignored");
  EXPECT_EQ(submit(abort_marker_of({{ProducerId(1), 1}, Offset(0)})), "ignored");
  EXPECT_EQ(submit(marker(1, 0, 2)), "taken") << "whatever its epoch";
}

TEST_F(PartitionTransactions, AMarkerOutdatesAVerification) {
  EXPECT_EQ(submit(batch(1, 0, 0)), "not_verified");
  EXPECT_EQ(submit(batch(1, 0, 0), 1), "taken");
  EXPECT_EQ(submit(batch(1, 0, 1)), "taken");
  submit(marker(1, 0, 1));
  EXPECT_EQ(submit(batch(1, 0, 2)), "not_verified");
  EXPECT_EQ(submit(batch(1, 0, 2), 1), "not_verified");
  EXPECT_EQ(submit(batch(1, 0, 2), 2), "taken");
}

TEST_F(PartitionTransactions, AHigherEpochMakesSequencesBeginAgain) {
  submit(batch(1, 0, 0), 1);
  submit(marker(1, 1, 1));
  submit(marker(2, 0, 1));
  apply();
  EXPECT_EQ(submit(batch(1, 0, 1), 2), "invalid_producer_epoch");
  EXPECT_EQ(submit(batch(1, 1, 1), 2), "out_of_order_sequence");
  EXPECT_EQ(submit(batch(2, 0, 17), 2, TransactionVersion::v2), "out_of_order_sequence");
  EXPECT_EQ(submit(batch(2, 0, 17), 2), "taken") << "its earlier batches may have expired";
}

TEST_F(PartitionTransactions, MarkersPassTheLimitAndOpenTransactionsNeverExpire) {
  submit(batch(1, 0, 0), 1);
  submit(producer_batch(2, 0, 0, 1));
  submit(marker(3, 0, 1));
  EXPECT_EQ(submit(batch(4, 0, 0), 1), "busy");
  EXPECT_EQ(submit(marker(4, 0, 1)), "taken");
  expiry->ended_since_ms = 2000;
  apply();
  EXPECT_EQ(budget->used(), 2U);
  expiry->idle_since_ms = 2000;
  apply();
  EXPECT_EQ(budget->used(), 1U);
  EXPECT_FALSE(state.oldest_writes().any_before(*expiry));
}

}  // namespace
}  // namespace sluice::broker
