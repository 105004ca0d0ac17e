// A damaged log gives all batches that it still has, and no others.
#include "storage/log/repair/salvage.h"

#include "tests/storage/log/log_machine.h"

namespace sluice::storage {
namespace {

struct Salvaging : ::testing::Test {
  using Offsets = std::vector<std::int64_t>;

  /// Reads the whole log after a restart. Returns the offsets in its holes.
  Offsets lost() {
    m.kill();
    const PassContext context{*m.log, *m.disk, {}, [] {}, {}};
    Salvage salvage;
    Offsets offsets;
    for (Offset at(0); at < m.log->end_offset();) {
      salvage.begin(at, m.log->end_offset(), 500);
      for (Progress progress = Progress::worked; progress != Progress::done; progress = salvage.step(context).value())
        if (progress == Progress::waits) m.scheduler.run_next();
      const Salvaged found = salvage.take();
      for (const SharedBytes& batch : found.batches) {
        EXPECT_TRUE(std::ranges::equal(batch.span(), m.batch_with(at)->bytes)) << at.value;
        at = m.batch_with(at)->next;
      }
      for (; at < found.hole.to; at = at.next()) offsets.push_back(at.value);
    }
    return offsets;
  }
  std::size_t batch_bytes() const { return m.journal.front().bytes.size(); }

  LogMachine m{1, {.index_interval_bytes = 400, .outlives_loss = [](const Error&) { return true; }}};
};

TEST_F(Salvaging, AFlippedBitCostsOnlyItsBatch) {
  m.append_many(9, 10);
  m.take_checkpoint();
  for (const std::size_t nth : {0, 4, 8})
    for (std::size_t byte = 0; byte < batch_bytes(); ++byte) {
      if (byte >= 12 && byte < 16) continue;  // the leader epoch
      m.store.flip_bit(m.segment(0), nth * batch_bytes() + byte, byte % 8);
      EXPECT_EQ(lost(), Offsets{static_cast<std::int64_t>(nth)}) << byte;
      EXPECT_EQ(m.log->take_suspects(), std::vector{Offset(0)});
      m.store.flip_bit(m.segment(0), nth * batch_bytes() + byte, byte % 8);
    }
}

TEST_F(Salvaging, BatchesMayBeLargerThanARead) {
  m.append_many(4, BlockReader::kWindowBytes + 5'000);
  m.take_checkpoint();
  m.log->flush_index();
  m.scheduler.run_for(Millis(100));
  m.store.flip_bit(m.segment(0), batch_bytes() + 10, 0);
  m.store.put_file(m.segment(0), ByteSpan(m.store.read_view(m.segment(0)).value()).first(3 * batch_bytes() + 9));
  EXPECT_EQ(lost(), (Offsets{1, 3}));
}

TEST_F(Salvaging, AValueThatLooksLikeABatchIsNotTakenForOne) {
  m.append_many(3, 300);
  m.take_checkpoint();
  m.store.overwrite(m.segment(0), 100, make_batch(Offset(1), {5}, 10));
  m.store.flip_bit(m.segment(0), 16, 0);
  EXPECT_EQ(lost(), Offsets{0});
}

TEST_F(Salvaging, TheCopyOfAFillerLeavesItsSegmentAsOldAsItWas) {
  m.append_many(1, 10);
  const std::int64_t before_ms = m.log->segments().back().max_timestamp_ms;
  const Offset end = m.log->end_offset();
  m.log->append(SharedBytes::copy_of(encode_filler(end, end.plus(5), LeaderEpoch(0))), before_ms + 1'000);
  EXPECT_EQ(m.log->segments().back().max_timestamp_ms, before_ms);
}

TEST_F(Salvaging, AnUnreadableBlockCostsOnlyThatBlock) {
  const std::vector ones(3 * kDiskBlock, std::byte{1});
  m.store.put_file("file", ones);
  m.store.inject({.op = sim::SimOp::read, .times = 2});
  BlockReader reader = BlockReader::open(*m.disk, "file", [] {}).value();
  while (!reader.load(0, ones.size())) m.scheduler.run_next();
  EXPECT_EQ(std::ranges::count(reader.from(0), std::byte{1}), std::ptrdiff_t{2 * kDiskBlock});
}

}  // namespace
}  // namespace sluice::storage
