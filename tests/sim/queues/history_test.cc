// Each rule of the checker gets a history that breaks it.
#include "tests/sim/queues/history.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace sluice::broker::sim::queues {
namespace {

using namespace std::chrono_literals;
using enum JobState;
using enum JobOutcome;

constexpr WorkerId kWorker{5};

/// A test plays the leader. It edits `state`, and apply() shows that to the history.
struct JobHistory : ::testing::Test {
  History& history() {
    const auto violate = [this](const std::string& what) {
      if (verdict.empty()) verdict = what.substr(0, what.find(':'));
    };
    if (!made)
      made.emplace(History::Surroundings{log, orders, wrong_clock, violate, [](auto) {}}, limits,
                   AppliedQueue{state.rules});
    return *made;
  }
  void apply() { history().applied(state, now); }
  PlacedJob& job(Offset offset) { return *std::ranges::find(state.jobs, offset, &PlacedJob::offset); }
  Offset write(TrueRecord record = {}) {
    record.written = now;
    return log.records.emplace(Offset(std::ssize(log.records)), std::move(record)).first->first;
  }
  Offset read(TrueRecord record = {}, JobState as = ready) {
    const Offset offset = write(std::move(record));
    state.jobs.push_back({offset, as});
    state.next = offset.next();
    apply();
    return offset;
  }
  Ticket lease(Offset offset) {
    job(offset) = {offset, running, job(offset).attempts + 1, {}, {state.term, ++serial}, kWorker};
    apply();
    return {offset, job(offset).lease};
  }
  Ticket run(Offset offset) {
    const Ticket ticket = lease(offset);
    history().delivered(ticket, kWorker, job(offset).attempts, 0);
    history().trusts(ticket, now + 30s);
    return ticket;
  }
  void put(Offset offset, JobState as, std::uint32_t attempts) {
    job(offset) = {offset, as, attempts};
    apply();
  }
  void remove(Offset offset, std::optional<Exit> counted) {
    std::erase_if(state.jobs, [&](const PlacedJob& one) { return one.offset == offset; });
    if (counted) ++state.counted[*counted];
    apply();
  }
  /// Runs the job once. Its outcome leaves it in this state.
  Offset end_with(JobOutcome outcome, Offset offset, JobState as, std::uint32_t attempts) {
    const Ticket ticket = run(offset);
    history().sends(ticket, outcome, {}, now);
    as == finished ? remove(offset, kDone) : put(offset, as, attempts);
    history().confirmed(ticket);
    return offset;
  }
  void order(Order::Verb verb, JobChoice::States states) { orders.push_back({verb, {states}, nullptr, now, now}); }
  void cut(std::int64_t start) {
    state.start = Offset(start);
    apply();
  }

  TrueLog log;
  std::deque<Order> orders;
  WrongClock wrong_clock;
  JobLimits limits;
  AppliedQueue state{{.attempts = 2, .backoff = {5s}, .keep = true, .per_key = 1}};
  WallTime now = 1h;
  std::uint64_t serial = 0;
  std::optional<History> made;
  std::string verdict;
};

TEST_F(JobHistory, AcceptsRetriesDeathAndRedrive) {
  const Offset first = read({.key = "a"}), second = read({.key = "a"}, blocked);
  end_with(postpone, first, ready, 0);
  end_with(retry, first, waiting, 1);
  now += 5s;
  end_with(retry, first, dead, 2);
  end_with(done, second, finished, 0);
  EXPECT_EQ(history().unfinished(now), "");
  EXPECT_NE(history().unfinished({}), "");
  order(Order::Verb::redrive, JobChoice::States::dead);
  put(first, ready, 0);
  end_with(done, first, finished, 0);
  EXPECT_EQ(verdict + history().unfinished({}) + history().unread(), "");
}

// ---- 1. Places ----

TEST_F(JobHistory, FindsASkippedRecord) {
  write();
  read();
  EXPECT_EQ(verdict, "vanished job");
}

TEST_F(JobHistory, FindsAPassedTransaction) {
  write({.fate = TrueRecord::Fate::open});
  read();
  EXPECT_EQ(verdict, "vanished job");
}

TEST_F(JobHistory, FindsAJobInTwoPlaces) {
  const Offset offset = read();
  state.jobs.push_back({offset, waiting, 0, PlacedJob::Place::run});
  apply();
  EXPECT_EQ(verdict, "two places");
}

TEST_F(JobHistory, FindsAnAbortedJob) {
  read({.fate = TrueRecord::Fate::aborted});
  EXPECT_EQ(verdict, "false job");
}

TEST_F(JobHistory, FindsADoneThatNobodySent) {
  remove(run(read()).offset, kDone);
  EXPECT_EQ(verdict, "vanished job");
}

TEST_F(JobHistory, FindsACompactionThatDoesNotWait) {
  log.compacted = true;
  apply();  // the queue is older than the records
  const Offset first = read({.key = "a"});
  read({.key = "a"});
  remove(first, kLost);
  EXPECT_EQ(verdict, "vanished job");
}

TEST_F(JobHistory, LetsCompactionTakeOnlyAReplacedRecord) {
  state.rules.keep = false;
  log.compacted = true;
  const Offset first = read({.key = "a"}), second = read({.key = "a"});
  remove(first, kLost);
  EXPECT_EQ(verdict, "");
  remove(second, kLost);
  EXPECT_EQ(verdict, "vanished job");
}

TEST_F(JobHistory, FindsAPurgeOfOtherJobs) {
  order(Order::Verb::purge, JobChoice::States::dead);
  remove(read(), kPurged);
  EXPECT_EQ(verdict, "vanished job");
}

TEST_F(JobHistory, FindsAPurgeAfterItsAnswer) {
  order(Order::Verb::purge, JobChoice::States::all);
  remove(read(), kPurged);
  EXPECT_EQ(verdict, "");
  now += 1s;
  remove(read(), kPurged);
  EXPECT_EQ(verdict, "vanished job");
}

TEST_F(JobHistory, FindsADeadJobThatExpiresEarly) {
  state.rules.keep = false;
  log.retention = 1s;
  remove(end_with(reject, read(), dead, 1), kExpired);
  EXPECT_EQ(verdict, "vanished job");
}

TEST_F(JobHistory, FindsALossThatIsNotCounted) {
  const Offset offset = read();
  log.trimmed_to = Offset(1);
  cut(1);
  remove(offset, std::nullopt);
  EXPECT_EQ(verdict, "wrong count");
}

TEST_F(JobHistory, FindsACountUnderAnotherCause) {
  order(Order::Verb::purge, JobChoice::States::all);
  remove(read(), kDone);
  EXPECT_EQ(verdict, "wrong count");
}

TEST_F(JobHistory, FindsRetentionOfAnOpenJob) {
  read();
  cut(1);
  EXPECT_EQ(verdict, "early retention");
}

TEST_F(JobHistory, FindsRetentionOfAnUnreadJob) {
  end_with(done, read(), finished, 0);
  write();
  cut(1);
  EXPECT_EQ(verdict, "");
  cut(2);
  EXPECT_EQ(verdict, "early retention");
}

TEST_F(JobHistory, FindsADeathWithAttemptsLeft) {
  end_with(retry, read(), dead, 1);
  EXPECT_EQ(verdict, "early death");
}

TEST_F(JobHistory, FindsARejectedJobThatLives) {
  end_with(reject, read(), ready, 1);
  EXPECT_EQ(verdict, "revived job");
}

TEST_F(JobHistory, FindsAMalformedDelayThatLives) {
  read({.due = std::nullopt});
  EXPECT_EQ(verdict, "revived job");
}

// ---- 2. Deliveries ----

TEST_F(JobHistory, FindsAJobThatComesBack) {
  const Offset offset = end_with(done, read(), finished, 0);
  state.jobs.push_back({offset});
  apply();
  EXPECT_EQ(verdict, "false job");
}

TEST_F(JobHistory, FindsAJobAfterItsConfirmedDone) {
  end_with(done, read(), ready, 1);
  EXPECT_EQ(verdict, "false outcome");
}

TEST_F(JobHistory, FindsAConfirmationBeforeItsCommit) {
  const Ticket ticket = run(read());
  history().sends(ticket, done, {}, now);
  history().confirmed(ticket);
  EXPECT_EQ(verdict, "false outcome");
}

TEST_F(JobHistory, FindsADeliveryBeforeItsCommit) {
  history().delivered({read(), {Term(1), 1}}, kWorker, 1, 0);
  EXPECT_EQ(verdict, "false lease");
}

TEST_F(JobHistory, FindsAChangedRecord) {
  run(read({.hash = 7}));
  EXPECT_EQ(verdict, "wrong record");
}

TEST_F(JobHistory, ExcusesAnEarlyJobOnlyWhileAClockIsWrong) {
  wrong_clock = {2s, now, now};
  run(read({.due = now + 1s}, waiting));
  EXPECT_EQ(verdict, "");
  now += 1ms;
  run(read({.due = now + 1s}, waiting));
  EXPECT_EQ(verdict, "early job");
}

TEST_F(JobHistory, FindsAShortBackOff) {
  run(end_with(retry, read(), waiting, 1));
  EXPECT_EQ(verdict, "early job");
}

TEST_F(JobHistory, FindsJobsOfAPausedQueue) {
  state.rules.paused = true;
  run(read());
  run(read());
  EXPECT_EQ(verdict, "early job");
}

TEST_F(JobHistory, FindsAnAttemptTooMany) {
  state.rules.backoff = {};
  run(end_with(retry, end_with(retry, read(), ready, 1), ready, 2));
  EXPECT_EQ(verdict, "wrong attempts");
}

TEST_F(JobHistory, FindsARetryThatUsesNoAttempt) {
  end_with(retry, read(), waiting, 0);
  EXPECT_EQ(verdict, "wrong attempts");
}

TEST_F(JobHistory, FindsAPostponementThatUsesAnAttempt) {
  end_with(postpone, read(), ready, 1);
  EXPECT_EQ(verdict, "wrong attempts");
}

// ---- 3. Leases and keys ----

TEST_F(JobHistory, FindsASecondLease) {
  run(run(read()).offset);
  EXPECT_EQ(verdict, "short lease");
}

TEST_F(JobHistory, FindsALeaseAtTwoWorkers) {
  history().delivered(run(read()), WorkerId(6), 1, 0);
  EXPECT_EQ(verdict, "false lease");
}

TEST_F(JobHistory, FindsARenewalOfADeposedLeader) {
  const Ticket ticket = run(read());
  now += 30s;
  put(ticket.offset, ready, 1);
  EXPECT_EQ(verdict, "");
  history().trusts(ticket, now + 1s);
  EXPECT_EQ(verdict, "short lease");
}

TEST_F(JobHistory, FindsARefusalOfAGoodLease) {
  history().refused(run(read()), now);
  EXPECT_EQ(verdict, "short lease");
}

TEST_F(JobHistory, FindsANumberThatComesAgain) {
  const Offset offset = end_with(postpone, read(), ready, 0);
  serial = 0;
  lease(offset);
  EXPECT_EQ(verdict, "old lease");
}

TEST_F(JobHistory, FindsAKeyOutOfOrder) {
  read({.key = "a"});
  run(read({.key = "a"}));
  EXPECT_EQ(verdict, "wrong order");
}

TEST_F(JobHistory, FindsAKeyThatPassesARetry) {
  end_with(retry, read({.key = "a"}), waiting, 1);
  run(read({.key = "a"}));
  EXPECT_EQ(verdict, "wrong order");
}

TEST_F(JobHistory, FindsADueJobThatOverlapsWithItsKey) {
  const Offset delayed = read({.key = "a", .due = now + 1s}, waiting);
  run(read({.key = "a"}));
  EXPECT_EQ(verdict, "");
  now += 1s;
  run(delayed);
  EXPECT_EQ(verdict, "wrong order");
}

// ---- 4. The end ----

TEST_F(JobHistory, NamesJobsThatStay) {
  read({.due = now + 1s}, waiting);
  EXPECT_EQ(history().unfinished(now) + history().unread(), "");
  EXPECT_NE(history().unfinished(now + 1s), "");
  write();
  EXPECT_NE(history().unread(), "");
}

// ---- 5. Limits ----

TEST_F(JobHistory, FindsTooManyOpenJobs) {
  limits.open_jobs = 1;
  read();
  EXPECT_EQ(verdict, "");
  read();
  EXPECT_EQ(verdict, "beyond a limit");
}

TEST_F(JobHistory, FindsTooManyRunningJobs) {
  state.rules.running = 1;
  run(read());
  run(read());
  EXPECT_EQ(verdict, "beyond a limit");
}

TEST_F(JobHistory, FindsTooManyRuns) {
  limits.runs = 1;
  state.runs = 2;
  apply();
  EXPECT_EQ(verdict, "beyond a limit");
}

TEST_F(JobHistory, FindsTooMuchMemory) {
  limits.memory_bytes = 100;
  state.memory_bytes = 101;
  read();
  EXPECT_EQ(verdict, "beyond a limit");
}

}  // namespace
}  // namespace sluice::broker::sim::queues
