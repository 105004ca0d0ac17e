// The state of a queue against a model, and the bytes of its changes and checkpoints.
#include <gtest/gtest.h>

#include "broker/core/command_bodies.h"
#include "broker/core/queues/job_intake.h"
#include "broker/core/queues/queue_snapshot.h"

namespace sluice::broker {
namespace {

struct QueueReplicas : ::testing::Test, ChangedQueues {
  static QueueHead head() {
    const QueueRules rules{Millis(5), 6,          7,   Isolation::read_uncommitted, {Millis(8), Millis(9)}, true,
                           1,         Millis(10), true};
    return {LogIndex(3), {TopicId{{1}}, PartitionIndex(2)}, QueueId(4), "mailer", rules, Offset(0)};
  }
  QueueState* attached_at(LogIndex index) override { return index == applied->attached ? applied.get() : nullptr; }
  void spool_added(const PartitionId&, std::uint64_t) override {}

  /// Changes the board and the model, and returns the command.
  std::string change() {
    const Offset from(static_cast<std::int64_t>(random.below(100)));
    const OffsetRange range{from, from.plus(1 + static_cast<std::int64_t>(random.below(8)))};
    OpenJob job{.state = random.one_in(2) ? JobState::ready : JobState::running, .time_ms = 300};
    if (job.state == JobState::running)
      job.lease =
          std::make_shared<const JobLease>(JobLease{{Term(2), 3}, WorkerId(4), WorkerKind::kafka, 5, Millis(6)});
    if (random.one_in(3)) job.reason = job_reason("why");
    if (size_of(range) == 1) job.place = Offset(static_cast<std::int64_t>(job.key = job.line = random.below(9)));
    const bool erases = random.one_in(3);
    erases ? board.count(JobEvent::done, board.erase(range)) : board.put(range, job);
    for (Offset one = from; one < range.to; one = one.next()) erases ? void(model.erase(one)) : void(model[one] = job);
    board.note(JobEvent::dead, {from, 1, 2, job.reason});
    return changes.take();
  }

  SeededRandom random{1};
  std::shared_ptr<QueueState> applied = std::make_shared<QueueState>(head());
  QueueChanges changes;
  JobMemory memory{SIZE_MAX};
  JobBoard board{*applied, changes, memory};
  std::map<Offset, OpenJob> model;
};

TEST_F(QueueReplicas, TheLeaderTheFollowerAndTheModelAgree) {
  for (int step = 0; step < 1000; ++step) {
    ASSERT_TRUE(apply_queue_changes(change(), *this));
    ASSERT_EQ(encode_queue(*applied), encode_queue(board.state()));
    OpenJobs expected;
    for (const auto& [offset, job] : model) expected.put(range_of(offset), job);
    ASSERT_TRUE(applied->jobs.ranges() == expected.ranges());
    ASSERT_EQ(board.index().fresh_jobs + board.index().count(JobState::running), model.size());
    ASSERT_EQ(memory.used_bytes, expected.memory_bytes());
  }
}

TEST_F(QueueReplicas, ASnapshotShowsItsMomentWhileTheStateChanges) {
  board.set_spool(TopicId{{9}}, 1);
  board.edit_runs(encode_runs(std::array{SpoolRun{.last = Offset(4), .jobs = 5, .bytes = 50}}));
  for (int round = 0; round < 100; ++round) {
    const std::string before = encode_queue(*applied);
    std::size_t kept_bytes = 0;
    AttachedQueues restored;
    for (QueueSnapshot snapshot(applied, kept_bytes); !snapshot.done();) {
      for (int step = 0; step < 3; ++step) ASSERT_TRUE(apply_queue_changes(change(), *this));
      ASSERT_TRUE(restore_queue_chunk(snapshot.next(60), restored));
    }
    ASSERT_EQ(encode_queue(*restored.at(LogIndex(3))), before);
    ASSERT_TRUE(restored.at(LogIndex(3))->rules == head().rules);
    ASSERT_EQ(kept_bytes, 0U);
  }
}

TEST_F(QueueReplicas, DamagedChunksAreRefusedOrLeaveASoundState) {
  for (int step = 0; step < 20; ++step) change();
  int refused = 0;
  for (int round = 0; round < 2000; ++round) {
    std::string chunk = encode_queue(board.state());
    chunk[random.below(chunk.size())] = static_cast<char>(random.next());
    AttachedQueues restored, again;
    if (restore_queue_chunk(chunk, restored))
      ASSERT_TRUE(restore_queue_chunk(encode_queue(*restored.begin()->second), again));
    else
      ++refused;
  }
  EXPECT_GT(refused, 500);
}

TEST_F(QueueReplicas, TheStoredFormsStay) {
  using namespace std::string_view_literals;
  QueueHead gone = head();
  gone.attached = LogIndex(9);
  changes.of(gone).set_next(Offset(50));
  board.put({Offset(5), Offset(8)},
            {.state = JobState::dead, .attempts = 2, .time_ms = 300, .reason = job_reason("x")});
  board.count(JobEvent::purged, board.erase(range_of(Offset(6))));
  const std::string bytes = encode_body(ChangeQueuesCommand{changes.take()});
  EXPECT_EQ(bytes, "\x01\x09\x04\x32\x01\x03\x02\x05\x03\x04\x10\x02\xac\x02\x01x\x03\x06\x01\x05\x03\x01"sv);
  ASSERT_TRUE(apply_queue_changes(bytes, *this));
  EXPECT_EQ(encode_queue(*applied), encode_queue(board.state())) << "the change of a queue that is gone does nothing";
  EXPECT_EQ(job_key_of(as_bytes("a")), 0xaf63dc4c8601ec8cULL);
}

TEST_F(QueueReplicas, ANewLeaderUnblocksAKeyThatTheLastCommandFreed) {
  for (const std::int64_t job : {0, 1, 2}) board.line_up(range_of(Offset(job)), {.key = 7});
  board.erase(range_of(Offset(0)));
  ASSERT_TRUE(apply_queue_changes(changes.take(), *this));
  JobBoard next(*applied, changes, memory);
  EXPECT_TRUE(next.unblock_next(0));
  EXPECT_FALSE(next.unblock_next(0));
  EXPECT_EQ(next.index().fresh, std::set{Offset(1)});
}

}  // namespace
}  // namespace sluice::broker
