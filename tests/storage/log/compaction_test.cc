// The rules of one pass, and the aborts that a committed read lists.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "protocol/base/crc32c.h"
#include "tests/storage/log/keyed_log.h"

namespace sluice::storage {
namespace {

BatchHeader header_at(KeyedLog& m, std::int64_t offset, std::int64_t limit = INT64_MAX) {
  return parse_batch_header(m.read(Offset(offset), 1, Offset(limit)).value().batches.at(0)).value();
}

TEST(Compaction, AThinnedBatchKeepsItsCodecOffsetsAndProducer) {
  for (const Codec codec : {Codec::none, Codec::gzip, Codec::snappy, Codec::lz4, Codec::zstd}) {
    KeyedLog m;
    m.put({{"a", "1"}, {"b", "1"}, {{}, "1"}, {"a", "2"}}, codec, 7);
    m.end(7, Decision::commit);
    m.put({{"a", "3"}});
    ASSERT_TRUE(m.compact());
    EXPECT_EQ(m.shown(), "1:b=1 2:=1 5:a=3");
    const BatchHeader thinned = header_at(m, 0);
    EXPECT_TRUE(thinned.codec() == codec && thinned.producer_id == ProducerId(7) && thinned.next_offset() == Offset(4));
    EXPECT_TRUE(header_at(m, 4).filler());
    EXPECT_EQ(m.find_time(3).value().value().offset, Offset(5));
    EXPECT_EQ(m.find_max_time(Offset(5)).value().value().offset, Offset(2));
  }
}

TEST(Compaction, TheLastBatchBelowTheStableOffsetStays) {
  KeyedLog m;
  m.put({{"a", "1"}}, Codec::none, 7);
  m.end(7, Decision::commit);
  m.put({{"a", "2"}}, Codec::none, 8);
  ASSERT_TRUE(m.compact() && m.compact(true));
  EXPECT_EQ(m.shown(), "0:a=1");
  EXPECT_TRUE(header_at(m, 1).control());
  EXPECT_EQ(m.log->spilled_state().segments.at(0).generation, 0U) << "it has lost nothing";
}

TEST(Compaction, OnlyALaterPassPurges) {
  KeyedLog m;
  m.put({{"a", "1"}, {"b", "1"}, {"a", {}}});
  m.put({{"b", "2"}}, Codec::none, 7);
  m.end(7, Decision::abort);
  m.put({{"c", "1"}});
  ASSERT_TRUE(m.compact(true));
  EXPECT_EQ(m.shown(), "1:b=1 2:a 5:c=1");
  EXPECT_TRUE(header_at(m, 3).filler() && header_at(m, 4).control());
  ASSERT_TRUE(m.compact(true));
  EXPECT_EQ(m.shown(), "1:b=1 5:c=1");
  EXPECT_EQ(m.log->compaction(), (CompactionState{Offset(5), Offset(5), {}}));
  EXPECT_EQ(header_at(m, 3).next_offset(), Offset(5)) << "fillers are merged";
  EXPECT_EQ(header_at(m, 3, 4).next_offset(), Offset(4));
  EXPECT_EQ(header_at(m, 4).base_offset, Offset(4));
}

TEST(Compaction, ItEndsAtTheFirstYoungBatchOrWithAFullTable) {
  KeyedLog m;
  m.put({{"a", "1"}, {"a", "2"}, {"b", "1"}, {"b", "2"}});
  m.put({{"a", "3"}});
  m.plan.young_after_ms = 3;
  m.limits.table_bytes = 32;
  ASSERT_TRUE(m.compact());
  EXPECT_EQ(m.shown(), "1:a=2 2:b=1 3:b=2 4:a=3");
  m.limits = {};
  ASSERT_TRUE(m.compact());
  EXPECT_EQ(m.shown(), "1:a=2 3:b=2 4:a=3");
}

TEST(Compaction, NothingIsPurgedBehindABatchThatCannotBeUnpacked) {
  KeyedLog m;
  std::vector<std::byte> bad = make_batch(Offset(0), {0}, 50, Codec::gzip);
  bad[kBatchHeaderSize] ^= std::byte{1};
  store_be(bad.data() + 17, crc32c(ByteSpan(bad).subspan(21)));
  m.add(bad);
  m.put({{"key", {}}});
  m.put({{"b", "1"}});
  ASSERT_TRUE(m.compact() && m.compact(true));
  EXPECT_EQ(m.shown(), "1:key 2:b=1");
  EXPECT_EQ(header_at(m, 0).size_bytes, bad.size());
}

TEST(Compaction, ASegmentWithoutRoomForItsRewriteStopsNoOther) {
  KeyedLog m;
  m.limits.merge_bytes = 0;
  m.room_bytes = 64U << 10;
  m.put({{"a", "1"}, {"large", std::string(1U << 20, 'x')}});
  m.seal();
  m.put({{"b", "1"}, {"a", {}}, {"b", "2"}});
  m.put({{"c", "1"}});
  EXPECT_EQ(m.compact().error().code, Errc::no_space);
  EXPECT_EQ(m.shown(), "0:a=1 1:large=x 3:a 4:b=2 5:c=1");
  m.room_bytes = UINT64_MAX;
  ASSERT_TRUE(m.compact());
  EXPECT_EQ(m.shown(), "1:large=x 3:a 4:b=2 5:c=1");
}

TEST(Compaction, ItReadsOnlyTheHeadsOfLargeRecords) {
  KeyedLog m(1, {.tail_bytes = 0});
  for (const char* key : {"a", "b", "c", "d"}) m.put({{key, std::string(1U << 20, 'x')}});
  ASSERT_TRUE(m.compact());
  EXPECT_LT(m.store.counters().read_bytes, 1U << 20);
  m.put({{"b", "1"}});
  ASSERT_TRUE(m.compact());
  EXPECT_EQ(m.shown(), "0:a=x 2:c=x 3:d=x 4:b=1");
}

TEST(Compaction, AFlippedBitInTheKeyOfALargeRecordRemovesNothing) {
  for (const bool first_is_clean : {false, true})
    for (const std::int64_t damaged : {0, 2}) {
      KeyedLog m(1, {.tail_bytes = 0});
      m.limits.merge_bytes = 0;
      m.put({{"key-0", std::string(1U << 20, 'x')}});
      m.put({{"a", "1"}});
      m.seal();
      if (first_is_clean) ASSERT_TRUE(m.compact());
      m.put({{"key-1", std::string(1U << 20, 'y')}});
      m.put({{"b", "1"}});
      m.seal();
      const std::size_t digit = as_text(m.batch_with(Offset(damaged))->bytes).find("key-") + 4;
      m.store.flip_bit(m.segment(damaged), digit, 0);
      EXPECT_FALSE(m.compact()) << first_is_clean << damaged;
      m.store.flip_bit(m.segment(damaged), digit, 0);
      EXPECT_EQ(m.shown(), "0:key-0=x 1:a=1 2:key-1=y 3:b=1");
    }
}

TEST(Compaction, ALargeRecordWithAMalformedEndReplacesNothing) {
  for (const bool first_is_clean : {false, true}) {
    KeyedLog m(1, {.tail_bytes = 0});
    m.put({{"a", "1"}});
    m.put({{"b", "1"}});
    if (first_is_clean) ASSERT_TRUE(m.compact());
    BatchBuilder builder({});
    builder.add(2, as_bytes(std::string("a")), as_bytes(std::string(1U << 20, 'x')));
    std::vector<std::byte> batch = builder.build();
    batch.back() = std::byte{1};  // -1 headers
    store_be(batch.data() + 17, crc32c(ByteSpan(batch).subspan(21)));
    m.add(std::move(batch));
    m.put({{"b", "2"}});
    ASSERT_TRUE(m.compact());
    EXPECT_EQ(m.shown(), "0:a=1 3:b=2");
  }
}

TEST(Compaction, APassThatFreesNothingReadsAFiftiethOfABucket) {
  KeyedLog m(1, {.tail_bytes = 0});
  // Each object has seven whole chunks, and a small one at its end.
  for (int nth = 1; nth <= 32; ++nth) m.put({{std::to_string(nth), std::string(nth % 8 == 0 ? 900 : 512U << 10, 'x')}});
  ASSERT_TRUE(m.compact());
  EXPECT_LT(m.store.counters().read_bytes, m.log->size_bytes() / 50);
  EXPECT_EQ(m.log->spilled_state().segments.at(0).generation, 0U);
}

TEST(Compaction, FillersHaveALimitAndTheNotesToo) {
  KeyedLog m;
  const auto filler = encode_filler(Offset(0), Offset(kMostFillerOffsets), m.epoch);
  for (int round = 0; round < 20; ++round) {
    m.put({{"a", {}}});
    m.add({filler.begin(), filler.end()});
    m.put({{"b", "1"}});
    ASSERT_TRUE(m.compact());
  }
  EXPECT_EQ(m.rows().size(), 2U);
  EXPECT_EQ(m.log->compaction().notes.size(), CompactionPass::kMostNotes);
  EXPECT_EQ(m.log->compaction().notes.back().end, m.log->compaction().clean_end);
}

TEST(Compaction, SegmentsWithoutRecordsDoNotPileUpUntilTheirRetentionEnds) {
  KeyedLog m;
  m.plan.merge_within_ms = -1;  // any two segments are too far apart in time
  for (const char* key : {"a", "b"}) {
    m.put({{key, "1"}});
    ASSERT_TRUE(m.compact());
  }
  for (int round = 0; round < 20; ++round) {
    m.put({{"c", "2"}});
    ASSERT_TRUE(m.compact());
  }
  ASSERT_TRUE(m.compact());
  EXPECT_EQ(m.shown(), "0:a=1 1:b=1 21:c=2");
  std::string segments;
  for (const LogState state = m.log->spilled_state(); const SegmentState& one : state.segments)
    segments += fmt::format("{} until {}; ", one.base.value, one.max_timestamp_ms);
  EXPECT_EQ(segments, "0 until 0; 1 until 1; 2 until 21; ");
}

TEST(Compaction, AStartKeepsTheGenerationOfItsCheckpoint) {
  KeyedLog m;
  for (const char* value : {"1", "2"}) m.put({{"a", value}});
  m.take_checkpoint();
  m.has_room = false;
  EXPECT_EQ(m.compact().error().code, Errc::no_space);
  m.has_room = true;
  for (const bool switches : {false, true}) {
    ASSERT_TRUE(m.compact());
    if (switches) m.take_checkpoint();
    m.kill();
    EXPECT_EQ(m.shown(), switches ? "1:a=2" : "0:a=1 1:a=2");
    EXPECT_EQ(m.segment_files(), 1U);
  }
}

TEST(Compaction, AnAbandonedCopyLosesNothing) {
  KeyedLog m;
  m.put({{"a", "1"}});
  m.take_checkpoint();
  m.log->begin_anew();
  m.put({{"b", "2"}});
  ASSERT_TRUE(m.spill());
  m.kill();
  EXPECT_EQ(m.shown(), "0:a=1");
}

TEST(CommittedRead, ADamagedMarkerExposesNothing) {
  KeyedLog m;
  m.put({{"a", "1"}}, Codec::none, 7);
  m.end(7, Decision::abort);
  m.take_checkpoint();
  m.store.flip_bit(m.segment(0), m.log->size_bytes() - 1, 0);
  m.kill();
  const auto read = m.run<LogRead>([&](auto done) { m.log->read_committed(Offset(0), 1, Offset(2), std::move(done)); });
  ASSERT_FALSE(read);
  EXPECT_EQ(read.error().code, Errc::corrupt);
}

}  // namespace
}  // namespace sluice::storage
