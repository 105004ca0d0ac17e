// Random histories of a compacted log with transactions, crashes and faults of the disk. A committed reader must always
// get the last value of each key, and nothing that was aborted. The seeds are chosen as in log_model_test.cc.
#include <gtest/gtest.h>

#include <array>

#include "tests/sim/seeds/asked_seeds.h"
#include "tests/storage/log/keyed_log.h"

namespace sluice::storage {
namespace {

class KeyedHistory {
 public:
  explicit KeyedHistory(std::uint64_t seed)
      : m_(seed,
           {.segment_bytes = 300 + seed * 977 % 30'000,
            .index_interval_bytes = 1 + seed * 31 % 900,
            .tail_bytes = seed % 3 * 2000},
           1 + seed % 5) {
    m_.limits = {.table_bytes = 32U << below(8), .read_bytes = 1U << below(13), .merge_bytes = below(9000)};
  }

  void run(int steps) {
    for (int i = 0; i < steps && !testing::Test::HasFailure(); ++i) step();
    die();
    while (!m_.open.empty()) m_.end(m_.open.begin()->first, Decision::abort);
    m_.put({{"last", "1"}});
    m_.limits = {};
    ASSERT_TRUE(m_.compact() && m_.compact(true));
    EXPECT_EQ(m_.rows(), last_values(m_.committed));
    start_checkpoint();
    m_.scheduler.run_until_idle();
    EXPECT_EQ(m_.segment_files(), m_.log->segments().size());
  }

 private:
  std::uint64_t below(std::uint64_t bound) { return m_.random.below(bound); }
  std::int64_t any(std::int64_t bound) { return static_cast<std::int64_t>(below(static_cast<std::uint64_t>(bound))); }

  void step() {
    switch (below(20)) {
      case 0:
      case 1:
      case 2: return m_.end(any(2), m_.random.one_in(2) ? Decision::abort : Decision::commit);
      case 3: return m_.log->roll();
      case 4: return m_.log->spill([](const Result<void>& spilled) { EXPECT_TRUE(spilled); });
      case 5: return start_checkpoint();
      case 6: return start_read();
      case 7: return m_.random.one_in(2) ? check() : m_.log->drop_tail();
      case 8: return m_.random.one_in(4) ? die() : fail_a_pass();
      case 9: return m_.advance_start(m_.start.plus(any(1 + (m_.log->end_offset().value - m_.start.value) / 8)));
      case 10:
      case 11:
      case 12:
      case 13: return compact_a_little();
      default: return write();
    }
  }
  void write() {
    if (m_.random.one_in(15)) m_.epoch = m_.epoch.next();
    std::vector<KeyedLog::Row> rows(1 + below(4));
    for (KeyedLog::Row& row : rows) {
      row.key = std::to_string(below(1 + below(20)));
      if (!m_.random.one_in(4)) row.value = std::string(below(m_.random.one_in(12) ? 15'000 : 50), 'v');
    }
    m_.put(rows, m_.random.one_in(4) ? static_cast<Codec>(below(5)) : Codec::none, m_.random.one_in(3) ? any(2) : -1);
  }
  void compact_a_little() {
    if (!m_.pass && m_.log->sealed_end() >= m_.log->compaction().clean_end) m_.begin_pass(m_.random.one_in(2));
    for (std::uint64_t steps = below(150); steps > 0 && m_.pass; --steps) {
      const auto progress = m_.step_pass();
      ASSERT_TRUE(progress || progress.error().code == Errc::offset_out_of_range) << progress.error().message;
    }
  }
  void fail_a_pass() {
    using sim::SimOp;
    m_.scheduler.run_until_idle();
    m_.store.inject({.op = std::array{SimOp::read, SimOp::write, SimOp::sync, SimOp::open, SimOp::truncate}[below(5)],
                     .skip = below(3)});
    while (m_.pass) std::ignore = m_.step_pass();
    m_.store.clear_faults();
  }
  void start_checkpoint() {
    if (std::exchange(syncing_, true)) return;
    m_.log->mark();
    m_.log->sync([this](const Result<LogState>& state) {
      syncing_ = false;
      m_.checkpoint = state.value();
      m_.log->remove_garbage([](const Result<void>& removed) { EXPECT_TRUE(removed); });
    });
  }
  void start_read() {
    const Offset from = m_.start.plus(any(m_.stable_end().value - m_.start.value + 1));
    m_.log->read_committed(from, below(3000), m_.stable_end(), [this, from](const Result<LogRead>& read) {
      ASSERT_TRUE(read || from < m_.start) << read.error().message;
      KeyedLog::Rows rows;
      if (read) KeyedLog::take(*read, from, rows);
      expect_committed(rows);
    });
  }
  void die() {
    syncing_ = false;
    m_.random.one_in(2) ? m_.store.crash(m_.random) : m_.store.kill();
    m_.pass.reset();
    m_.shut_down();
    for (const std::string& path : m_.store.files())
      if (path.ends_with(".index") && m_.random.one_in(3)) m_.store.put_file(path, {});
    m_.restart();
  }

  KeyedLog::Rows last_values(const KeyedLog::Rows& rows) const {
    std::map<std::string, std::int64_t> last;
    for (const auto& [offset, row] : rows)
      if (offset >= m_.start.value && offset < m_.stable_end().value) last[*row.key] = offset;
    KeyedLog::Rows values;
    for (const auto& [key, offset] : last)
      if (rows.at(offset).value) values[offset] = rows.at(offset);
    return values;
  }
  void expect_committed(const KeyedLog::Rows& rows) const {
    for (const auto& [offset, row] : rows)
      EXPECT_TRUE(m_.committed.contains(offset) && m_.committed.at(offset) == row) << "offset " << offset;
  }
  void check() {
    const KeyedLog::Rows rows = m_.rows();
    expect_committed(rows);
    EXPECT_EQ(last_values(rows), last_values(m_.committed));
    if (m_.stable_end() == m_.start) return;
    const LogRead last = m_.read(m_.stable_end().plus(-1), 1).value();
    EXPECT_FALSE(parse_batch_header(last.batches.at(0))->filler()) << "readers could not reach the end";
  }

  KeyedLog m_;
  bool syncing_ = false;
};

TEST(CompactionModel, RandomHistories) {
  for (const std::uint64_t seed : sim::asked_seeds(50)) {
    SCOPED_TRACE("SLUICE_SIM_SEEDS=1 SLUICE_SIM_FIRST_SEED=" + std::to_string(seed));
    KeyedHistory(seed).run(250);
    if (HasFailure()) return;
  }
}

}  // namespace
}  // namespace sluice::storage
