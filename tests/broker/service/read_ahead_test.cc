#include "broker/service/records/read_ahead.h"

#include "tests/broker/shard/shard_machine.h"

namespace sluice::broker {
namespace {

struct ReadingAhead : ::testing::Test, ShardMachine {
  static constexpr std::size_t kBytes = 10'000;

  void store_records(TopicSettings settings = {}) {
    ASSERT_TRUE(start());
    settings.max_message_bytes = kBytes;
    create(settings);
    for (int nth = 0; nth < 4; ++nth) {
      BatchBuilder builder({});
      builder.add(clock().wall().count(), as_bytes("key"), as_bytes("value"));
      const SharedBytes bytes = SharedBytes::take(builder.build());
      replica().append({partition(), *parse_batch_header(bytes), bytes, false, [](const auto&) {}});
      run();
    }
    checkpoint();
    replica().drop_tails();
    ahead.emplace(own_clock, 2 * kBytes);
  }
  void begin(int offset) { ahead->begin(replica(), {partition(), Offset(offset), {}, kBytes}); }
  Result<ReadResult> read(int offset, std::size_t max_bytes = kBytes) {
    std::optional<Result<ReadResult>> got;
    ahead->read(replica(), {partition(), Offset(offset), {}, max_bytes}, [&](auto result) { got = std::move(result); });
    run_until([&] { return got.has_value(); });
    return got.value();
  }
  std::uint64_t disk_reads() {
    run();
    return shard().report().logs.segment_reads;
  }

  sim::SimScheduler own_time;  ///< so that reads expire only when a test says so
  sim::SimClock own_clock{own_time, own_time.new_owner(), {}};
  std::optional<ReadAhead> ahead;
};

TEST_F(ReadingAhead, AFetchTakesAReadThatHasEndedOrIsUnderWay) {
  store_records();
  begin(0);
  EXPECT_EQ(disk_reads(), 1U);
  EXPECT_EQ(read(0)->batches.size(), 4U);
  begin(1);
  EXPECT_EQ(read(1)->batches.size(), 3U);
  EXPECT_EQ(disk_reads(), 2U);
}

TEST_F(ReadingAhead, AFetchGetsItsOwnLimitAndThePresentMarks) {
  store_records();
  begin(0);
  begin(2);
  ASSERT_TRUE(produce("later"));
  ASSERT_TRUE(command(AdvanceStartCommand{partition(), Offset(1)}));
  EXPECT_FALSE(read(0)) << "it was trimmed";
  const ReadResult got = read(2, 1).value();
  ASSERT_EQ(got.batches.size(), 1U);
  EXPECT_EQ(got.bytes, got.batches[0].size());
  EXPECT_EQ(got.log_start_offset, Offset(1));
  EXPECT_EQ(got.high_watermark, Offset(5));
}

TEST_F(ReadingAhead, CompactionVoidsARead) {
  TopicSettings settings;
  settings.cleanup = CleanupPolicy::compacts;
  settings.compaction.max_lag_ms = 1'000;
  store_records(settings);
  begin(0);
  run(std::chrono::seconds(30));
  ASSERT_EQ(values().size(), 1U);
  EXPECT_TRUE(parse_batch_header(read(0)->batches.at(0))->filler());
}

TEST_F(ReadingAhead, ReadsThatNobodyTakesAreBoundedAndExpire) {
  store_records();
  for (int offset = 0; offset < 4; ++offset) begin(offset);
  EXPECT_EQ(disk_reads(), 2U);
  own_time.run_for(2 * ReadAhead::kKeptFor);
  begin(3);
  EXPECT_EQ(disk_reads(), 3U);
}

}  // namespace
}  // namespace sluice::broker
