// A snapshot of a partition, taken in pieces while the partition changes, against a plain copy of its producers. The
// work for each piece is limited.
#include "broker/core/partition/partition_snapshot.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "broker/core/partition/partition_state.pb.h"
#include "protocol/base/random.h"
#include "tests/broker/core/batch_headers.h"
#include "tests/broker/core/samples.h"

namespace sluice::broker {
namespace {

/// A partition, and a plain map of the producers that it should know.
class Changing {
 public:
  explicit Changing(std::uint64_t seed) : random(seed) {}

  void change() {
    now_ms_ += static_cast<std::int64_t>(random.below(3));
    const std::uint64_t what = random.below(12);
    if (what == 0)
      expire();
    else if (what <= 2)
      forget();
    else if (what == 3)
      state->submitted(producer_batch(any_producer(), 0, 7, 1));  // only the leader sees speculative batches
    else if (what == 4)
      state->discard_speculation();
    else if (what == 5)
      state->apply_advance_start(state->start_offset().plus(1));
    else
      append();
  }
  void expire() {
    expiry->idle_since_ms = std::max(expiry->idle_since_ms, now_ms_ - static_cast<std::int64_t>(random.below(40)));
    std::erase_if(producers_, [&](const auto& entry) { return entry.second.last_write_ms() < expiry->idle_since_ms; });
  }
  /// The bytes that a snapshot taken at this moment should have.
  std::string plain() const {
    pb::PartitionState message;
    EXPECT_TRUE(message.ParseFromString(state->encode()));  // everything except the producers
    message.clear_producers();
    for (const auto& [id, producer] : producers_) {
      pb::Producer& stored = *message.add_producers();
      stored.set_id(id.value);
      stored.set_epoch(producer.epoch());
      stored.set_last_write_ms(producer.last_write_ms());
      stored.set_forgotten(producer.forgotten());
      for (const ProducerState::Batch& batch : producer.batches()) {
        pb::ProducerBatch& to = *stored.add_batches();
        to.set_first_sequence(batch.first_sequence);
        to.set_last_sequence(batch.last_sequence);
        to.set_base_offset(batch.base_offset.value);
      }
    }
    return message.SerializeAsString();
  }

  SeededRandom random;
  std::shared_ptr<ProducerExpiry> expiry = std::make_shared<ProducerExpiry>();
  std::shared_ptr<ProducerBudget> budget = make_producer_budget(1000);
  std::optional<PartitionState> state{PartitionState(sample_partition(), LeaderEpoch(0), {}, budget, expiry)};

 private:
  std::int64_t any_producer() { return static_cast<std::int64_t>(random.below(30)); }
  void append() {
    const BatchHeader header =
        producer_batch(any_producer(), static_cast<std::int16_t>(random.below(2)),
                       static_cast<std::int32_t>(random.below(1000)), 1, state->end_offset().value);
    state->discard_speculation();
    ASSERT_TRUE(state->apply_append(header, now_ms_));
    producers_[header.producer_id].note(header, header.base_offset, now_ms_);
  }
  void forget() {
    std::size_t most = random.below(20);
    state->forget_expired_producers(most);
  }

  std::int64_t now_ms_ = 1000;
  std::map<ProducerId, ProducerState> producers_;
};

TEST(PartitionSnapshot, IsThePartitionAsItWasWhateverBecomesOfIt) {
  std::size_t most_kept = 0;
  for (std::uint64_t seed = 1; seed <= 2000; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Changing partition(seed);
    SeededRandom& random = partition.random;
    for (std::uint64_t i = random.below(150); i > 0; --i) partition.change();
    const std::string expected = partition.plain();
    ASSERT_EQ(partition.state->encode(), expected);
    const std::int64_t idle_since = partition.expiry->idle_since_ms;
    // Producers that expire between this moment and the snapshot still belong to it, as long as nothing else changes.
    if (random.one_in(3)) partition.expire();
    std::size_t kept_bytes = 0;
    auto snapshot = std::make_unique<PartitionSnapshot>(*partition.state, ProducerExpiry{idle_since}, kept_bytes);
    std::string bytes;
    bool measuring = true;
    while (!snapshot->done()) {
      for (std::uint64_t i = random.below(6); i > 0 && partition.state; --i) partition.change();
      if (random.one_in(50)) partition.state.reset();  // the partition is deleted
      most_kept = std::max(most_kept, kept_bytes);
      std::size_t producers = random.below(5);
      const bool has_some = producers > 0;
      if (measuring && !(measuring = snapshot->measure(producers))) ASSERT_EQ(snapshot->size_bytes(), expected.size());
      if (!measuring && has_some) snapshot->next(producers, bytes);
      if (random.one_in(200)) break;  // the checkpoint is abandoned
    }
    if (snapshot->done()) ASSERT_EQ(hex(bytes), hex(expected));
    snapshot.reset();
    EXPECT_EQ(kept_bytes, 0U);
    if (!partition.state) continue;
    EXPECT_EQ(partition.state->encode(), partition.plain()) << "what is there now is as it should be, too";
    partition.state.reset();
    EXPECT_EQ(partition.budget->used(), 0U);
  }
  EXPECT_GT(most_kept, 10 * sizeof(ProducerState)) << "producers did change before they were taken";
}

TEST(PartitionSnapshot, LooksAtNoMoreProducersThanItMay) {
  const auto budget = make_producer_budget(1000);
  PartitionState state(sample_partition(), LeaderEpoch(0), {}, budget);
  for (std::int64_t id = 0; id < 100; ++id) ASSERT_TRUE(state.apply_append(producer_batch(id, 0, 0, 1, id), 1000));
  std::size_t kept_bytes = 0;
  PartitionSnapshot snapshot(state, ProducerExpiry(), kept_bytes);
  for (int slice = 0; slice < 10; ++slice) {
    std::size_t producers = 10;
    EXPECT_EQ(snapshot.measure(producers), slice < 9);
    EXPECT_EQ(producers, 0U);
  }
  std::string bytes;
  for (int slice = 0; slice < 4; ++slice) {
    std::size_t producers = 30;
    snapshot.next(producers, bytes);
    EXPECT_EQ(producers, slice < 3 ? 0U : 20U);
    pb::PartitionState so_far;
    ASSERT_TRUE(so_far.ParseFromString(bytes)) << "a piece ends where a producer does";
    EXPECT_EQ(so_far.producers_size(), std::min(30 * (slice + 1), 100));
    // A producer that is already in the snapshot can change without any copy being kept.
    const std::int64_t end = state.end_offset().value;
    ASSERT_TRUE(state.apply_append(producer_batch(3, 0, 1 + slice, 1, end), 1000));
    EXPECT_EQ(kept_bytes, 0U);
  }
  EXPECT_TRUE(snapshot.done());
  EXPECT_EQ(bytes.size(), snapshot.size_bytes());
}

TEST(PartitionSnapshot, OfAPartitionWithoutProducersIsOnePiece) {
  PartitionState state(sample_partition(), LeaderEpoch(0), {}, make_producer_budget(10));
  ASSERT_TRUE(state.apply_append(plain_batch(3), 1000));
  const std::string expected = state.encode();
  std::size_t kept_bytes = 0, producers = 0;
  PartitionSnapshot snapshot(state, ProducerExpiry(), kept_bytes);
  EXPECT_FALSE(snapshot.measure(producers));
  ASSERT_TRUE(state.apply_append(producer_batch(1, 0, 0, 1, 3), 1000));
  std::string bytes;
  snapshot.next(producers, bytes);
  EXPECT_TRUE(snapshot.done());
  EXPECT_EQ(hex(bytes), hex(expected));
}

}  // namespace
}  // namespace sluice::broker
