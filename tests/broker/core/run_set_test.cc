#include "broker/core/queues/run_set.h"

#include <gtest/gtest.h>

#include <map>

#include "broker/core/queues/spool_batch.h"
#include "broker/core/queues/spool_options.h"
#include "protocol/base/random.h"

namespace sluice::broker {
namespace {

SpoolRun nth_run(std::int64_t nth, std::int64_t due_ms, RunKind kind = RunKind::waiting) {
  return {Offset(nth * 1000 + 999), 1000, 150'000, due_ms, due_ms + 999, Offset(nth), Offset(nth), Offset(nth), kind};
}

RunSet restored_from(const RunSet& runs) {
  RunSet copy;
  Offset from;
  for (std::string chunk; !(chunk = runs.chunk(from)).empty();) EXPECT_TRUE(copy.apply(chunk));
  return copy;
}

TEST(RunSet, AgreesWithAMap) {
  SeededRandom random(1);
  RunSet runs;
  std::map<Offset, SpoolRun> model;
  for (std::int64_t round = 0; round < 60; ++round) {
    const RunSet snapshot = runs, before = restored_from(runs);
    std::vector<SpoolRun> edit;
    for (std::int64_t nth = 0; nth < 200; ++nth) {
      const auto below = [&](std::uint64_t bound) { return static_cast<std::int64_t>(random.below(bound)); };
      const SpoolRun run = nth_run(round < 10 ? round * 200 + nth : below(2000), below(5000), RunKind(random.below(4)));
      const bool stays = round < 10 || random.one_in(10);
      edit.push_back(stays ? run : run.removed());
      stays ? void(model[run.last] = run) : void(model.erase(run.last));
    }
    ASSERT_TRUE(runs.apply(encode_runs(edit)));
    EXPECT_TRUE(snapshot == before && snapshot != runs);
    EXPECT_EQ(runs.size(), model.size());
    EXPECT_EQ(runs.bytes(), model.size() * 150'000);
    for (const bool dead : {false, true}) {
      std::vector<SpoolRun> expected;
      for (const auto& [last, run] : model)
        if (is_dead(run.kind) == dead && runs.contains(run)) expected.push_back(run);
      EXPECT_EQ(dead ? runs.dead_jobs() : runs.waiting_jobs(), expected.size() * 1000);
      std::ranges::sort(expected, {}, &SpoolRun::order);
      EXPECT_EQ(dead ? runs.first_dead() : runs.first_due(), expected.front().order());
      expected.resize(5);
      std::erase_if(expected, [](const SpoolRun& run) { return run.next_due_ms > 100; });
      EXPECT_EQ(runs.earliest(dead, 100, 5), expected);
    }
  }
}

TEST(RunSet, TheLimitOfRunsTakes64BytesEach) {
  const auto most = static_cast<std::int64_t>(SpoolOptions().most_runs);
  RunSet runs;
  for (std::int64_t nth = 0; nth < most;) {
    std::vector<SpoolRun> edit;
    for (; edit.size() < 50'000; ++nth) edit.push_back(nth_run(nth, nth * 7919 % most * 1000));
    ASSERT_TRUE(runs.apply(encode_runs(edit)));
  }
  EXPECT_EQ(runs.waiting_jobs(), 1'000'000'000U);
  EXPECT_LE(runs.memory_bytes(), (sizeof(SpoolRun) + 1) * runs.size());
  EXPECT_EQ(runs.earliest(false, INT64_MAX, 128).back().next_due_ms, 127'000);
  EXPECT_EQ(runs.due_jobs(2000), 2001U);
}

TEST(RunSet, AnEditTouchesFewRunsAfterManyWereSplit) {
  std::vector<SpoolRun> edit{nth_run(2000, 5)};
  for (std::int64_t nth = 0; nth < 2000; ++nth) edit.push_back(nth_run(nth * 7 % 2000, 5));
  RunSet runs;
  ASSERT_TRUE(runs.apply(encode_runs(edit)));
  const RunSet snapshot = runs;
  ASSERT_TRUE(runs.apply(encode_runs({edit.data(), 1})));
  std::size_t copied = 0;
  for (const SpoolRun& run : edit) {
    ASSERT_TRUE(runs.contains(run));
    copied += runs.at(run.last) == snapshot.at(run.last) ? 0 : 1;
  }
  EXPECT_LE(copied, 256U);
}

TEST(RunSet, ADamagedEditChangesNothing) {
  const std::string edit = encode_runs(std::vector{nth_run(0, 5), nth_run(1, 5)});
  RunSet runs;
  EXPECT_FALSE(runs.apply(edit.substr(0, edit.size() - 1)));
  EXPECT_FALSE(runs.apply(edit.substr(0, edit.size() - 1) + '\4'));
  EXPECT_TRUE(runs.empty());
}

TEST(SpoolBatch, JobsComeBackSortedAndWhole) {
  RunWriter writer;
  for (std::int64_t nth = 0; nth < 100; ++nth)
    writer.add(
        {{Offset(nth), 7, std::nullopt, ByteSpan(), as_bytes("\2a\2b"), 1}, LeaderEpoch(3), 1000 - nth, 2, "why"});
  const RunWriter::Written written = writer.finish(Offset(50), 300);
  std::vector<SpooledJob> jobs;
  std::size_t bytes = 0;
  for (const SharedBytes& batch : written.batches) {
    EXPECT_LE(batch.size(), 300U);
    bytes += batch.size();
    std::ranges::copy(read_spool_batch(batch).value(), std::back_inserter(jobs));
  }
  const SpoolRun run = run_of(written.entries, RunKind::waiting);
  EXPECT_EQ(run, (SpoolRun{Offset(149), 100, std::uint32_t(bytes), 901, 1000, Offset(99), Offset(0), Offset(99)}));
  const SpooledJob& job = jobs.at(10);
  EXPECT_EQ(std::tuple(job.record.offset.value, job.place.value, job.due_ms, job.attempts, job.reason, job.epoch.value),
            std::tuple(89, 60, 911, 2U, "why", 3));
  EXPECT_TRUE(!job.record.key && job.record.value && job.record.timestamp_ms == 7);
  EXPECT_EQ(parse_record_headers(job.record)->at(0).value, "b");

  RunSet runs;
  ASSERT_TRUE(runs.apply(encode_runs({&run, 1})) && runs.apply(edit_without(run, jobs, job.place)));
  EXPECT_EQ(runs.waiting_jobs(), 99U);
  EXPECT_EQ(runs.bytes(), bytes - job.bytes);
  EXPECT_EQ(runs.at(job.place), nullptr);
  EXPECT_EQ(runs.from(job.place)->bytes, run_behind(run, jobs, 11).bytes);
}

TEST(SpoolBatch, OtherBatchesAreRefused) {
  BatchBuilder builder({});
  builder.add(0, std::nullopt, as_bytes("\1\2"));
  EXPECT_FALSE(read_spool_batch(builder.build()));
  EXPECT_FALSE(read_spool_batch(encode_filler(Offset(0), Offset(1), LeaderEpoch(0))));
}

}  // namespace
}  // namespace sluice::broker
