// Blocked jobs leave the memory, so that a key delays only itself.
#include "tests/broker/service/spool_machine.h"

namespace sluice::broker {
namespace {
using namespace std::chrono_literals;

struct SpooledKeys : testing::Test, SpoolMachine {
  /// The first job of each key waits for an hour, and blocks the others. Later jobs have keys of their own.
  void block(std::int64_t count, std::int64_t keys = 1) {
    options.queues.most_open_jobs = 60;
    key_of = [=](std::int64_t job) { return std::to_string(job < count ? job % keys : job); };
    begin({.backoff = {1h}, .per_key = 1});
    publish_delayed(count, 0s);
    ASSERT_EQ(work_for(3s, JobOutcome::retry), offsets(0, keys));
  }
  void expect_in_order(const Offsets& taken, std::int64_t count, std::int64_t keys) {
    const auto by_key = [keys](const Offsets& jobs) {
      std::vector<Offsets> lines(static_cast<std::size_t>(keys));
      for (const std::int64_t job : jobs) lines[static_cast<std::size_t>(job % keys)].push_back(job);
      return lines;
    };
    EXPECT_EQ(by_key(taken), by_key(offsets(0, count)));
  }
};

TEST_F(SpooledKeys, OtherKeysPassALongLine) {
  block(1000);
  publish_delayed(10, 0s);
  EXPECT_EQ(work_for(1s), offsets(1000, 1010));
  EXPECT_EQ(jobs(), "1 waiting, 999 blocked");
  EXPECT_EQ(figures().blocked_by_it(), 999U);
  EXPECT_LE(figures().open_jobs(), 60U);
}

TEST_F(SpooledKeys, LinesKeepTheirOrderThroughRestarts) {
  block(700, 7);
  checkpoint();
  restart();
  key_of = [](std::int64_t job) { return std::to_string(job % 7); };
  publish_delayed(70, 0s);
  restart();
  skip(2h);
  expect_in_order(work_for(10s), 770, 7);
  EXPECT_EQ(figures().spool_bytes(), 0U);
}

TEST_F(SpooledKeys, OtherKeysPassManyFailingOnes) {
  options.queues.most_open_jobs = 60;
  key_of = [](std::int64_t job) { return std::to_string(job < 900 ? job % 300 : job); };
  begin({.backoff = {1h}, .per_key = 1});
  publish_delayed(600, 0s);
  ASSERT_EQ(work_for(20s, JobOutcome::retry), offsets(0, 300));
  checkpoint();
  restart();
  publish_delayed(310, 0s);
  EXPECT_EQ(work_for(20s), offsets(900, 910));
  EXPECT_EQ(jobs(), "300 waiting, 600 blocked");
  EXPECT_TRUE(figures().has_blocker());
  EXPECT_EQ(figures().lowest(), 0);
  skip(2h);
  expect_in_order(work_for(30s), 900, 300);
  EXPECT_EQ(figures().spool_bytes(), 0U);
}

TEST_F(SpooledKeys, ARetryInTheSpoolHoldsItsKeyThroughARedriveButNoPurge) {
  block(200, 100);
  run(5s);
  ASSERT_EQ(applied().jobs.find(Offset(1)), nullptr);
  EXPECT_EQ(std::pair(look_up(1).state, look_up(1).attempts), std::pair(JobState::waiting, 1U));
  EXPECT_EQ(purge({all, Offset(0)}), "1");
  EXPECT_EQ(work_for(2s), offsets(100, 101));
  EXPECT_EQ(redrive({waiting, Offset(1)}), "1");
  EXPECT_EQ(work_for(2s), (Offsets{1, 101}));
  EXPECT_EQ(redrive({retries}), "98");
  EXPECT_EQ(sorted(work_for(20s, JobOutcome::retry)), offsets(2, 100));
}

/// The notice `queue_blocked` depends on the attempts, and advises this redrive.
TEST_F(SpooledKeys, ABlockerInTheSpoolShowsItsAttempts) {
  block(200, 100);
  key_of = [](std::int64_t) { return "1"; };
  publish_delayed(5, 0s);
  run(5s);
  checkpoint();
  restart();
  ASSERT_EQ(applied().jobs.find(Offset(1)), nullptr);
  EXPECT_EQ(figures().blocker().offset(), 1);
  EXPECT_EQ(figures().blocker().attempts(), 1U);
  EXPECT_EQ(redrive({waiting, Offset(1)}), "1");
  EXPECT_EQ(work_for(5s), (Offsets{1, 101, 200, 201, 202, 203, 204}));
}

/// `sluice work --until-empty` and scalers would stop otherwise.
TEST_F(SpooledKeys, AJobThatMayRunCountsAsReadyInItsRun) {
  block(200);
  alter({.paused = true});
  for (std::int64_t job = 0; job < 100; ++job) {
    ASSERT_EQ(purge({all, Offset(job)}), "1");
    ASSERT_EQ(jobs(), fmt::format("1 ready, {} blocked", 198 - job));
  }
}

TEST_F(SpooledKeys, OperatorsFindThemAsBlocked) {
  block(200);
  ASSERT_EQ(applied().jobs.find(Offset(30)), nullptr);
  EXPECT_EQ(look_up(30).state, JobState::blocked);
  EXPECT_EQ(peek({JobState::blocked, {}, 1000})->jobs.size(), 199U);
  EXPECT_EQ(peek({JobState::ready})->jobs.size(), 0U);
  EXPECT_EQ(purge({all, Offset(30)}), "1");
  EXPECT_EQ(redrive({waiting}), "1");
  EXPECT_EQ(purge({alive}), "199");
  EXPECT_EQ(jobs(), "");
}

TEST_F(SpooledKeys, TheyLeaveRunsToOthersAndDrainAtThatLimit) {
  options.queues.spool.most_runs = 10;
  block(600, 3);
  EXPECT_EQ(figures().runs(), 7U);
  EXPECT_TRUE(figures().at_run_limit() && figures().at_open_limit());
  skip(2h);
  expect_in_order(work_for(20s), 600, 3);
}

TEST_F(SpooledKeys, ARetryThatBlocksItsKeyKeepsNoLog) {
  TopicSettings settings;
  settings.retention_ms = 1000;
  begin({.backoff = {1h}, .per_key = 1}, 1, settings);
  publish_delayed(1, 0s);
  work_for(130s, JobOutcome::retry);
  EXPECT_EQ(replica().find(partition())->state.start_offset(), Offset(1));
  skip(2h);
  EXPECT_EQ(work_for(2s), offsets(0, 1));
}

TEST_F(SpooledKeys, TheyWaitForTheLevel) {
  options.queues.most_open_jobs = 60;
  begin({.backoff = {1h}, .per_key = 1});
  set_level(2);
  publish_delayed(200, 0s);
  work_for(3s, JobOutcome::retry);
  EXPECT_FALSE(applied().spool);
  set_level(3);
  run(3s);
  EXPECT_EQ(jobs(), "1 waiting, 199 blocked");
}

TEST_F(SpooledKeys, ASingleNodeMarksItsDirectoryFirst) {
  int marks = 0;
  options.before_storing = [&](StoredKind kind, UniqueFunction<void(Result<void>)> done) {
    marks += kind == StoredKind::spools && applied().runs.empty() ? 1 : 0;
    done({});
  };
  block(200);
  EXPECT_EQ(marks, 1);
}

}  // namespace
}  // namespace sluice::broker
