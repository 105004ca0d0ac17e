#include "broker/core/registry/lease_book.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>

namespace sluice::broker {
namespace {

using namespace std::chrono_literals;

class LeaseBookTest : public ::testing::Test {
 protected:
  using enum CheckStatus;
  static InstanceCheck ttl_check(Millis ttl = 10s) { return {.period = ttl, .forget = 1min, .status = passing}; }

  void add(const std::string& key, InstanceCheck check) {
    book_.take(key, &(rows_[key] = {.checks = {std::move(check)}}), now_);
  }
  /// Calls the book as its service does. `each_second` runs before that.
  void run(Nanos time, const std::function<void()>& each_second = [] {}) {
    for (const SteadyTime end = now_ + time; now_ < end;) {
      now_ += 100ms;
      if (now_ % 1s == 0s) each_second();
      LeaseBook::Due due = book_.advance(now_);
      for (const std::string& key : due.changed) book_.apply_statuses(key, rows_[key]);
      for (const auto& probe : due.probes) book_.probed(probe, (++probes_, probe_result_), "", now_);
    }
  }
  void beat(const std::string& key) { book_.report(key, 0, passing, "", now_); }
  CheckStatus status(const std::string& key) { return rows_[key].checks[0].status; }
  void add_ten() {
    book_.begin(now_);
    for (int nth = 0; nth < 10; ++nth) add(std::to_string(nth), ttl_check());
  }
  long count(CheckStatus wanted) const {
    return std::ranges::count_if(rows_, [&](const auto& row) { return row.second.checks[0].status == wanted; });
  }

  LeaseBook book_;
  SteadyTime now_ = 100s;
  std::map<std::string, Instance> rows_;
  CheckStatus probe_result_ = critical;
  int probes_ = 0;
};

TEST_F(LeaseBookTest, ASilentInstanceIsSuspectAfterItsTtlAndForgottenLater) {
  book_.begin(now_);
  add("a", ttl_check());
  run(9900ms);
  EXPECT_EQ(status("a"), passing);
  run(100ms);
  EXPECT_EQ(status("a"), suspect);
  run(59900ms);
  EXPECT_FALSE(book_.is_forgotten("a"));
  run(100ms);
  EXPECT_TRUE(book_.is_forgotten("a"));
  book_.registered("a", now_);
  run(59s);
  EXPECT_FALSE(book_.is_forgotten("a")) << "a program that starts again gets the whole time";
}

TEST_F(LeaseBookTest, AnInstanceThatNeverPassesIsForgottenAsSoon) {
  book_.begin(now_);
  add("ttl", {.period = 1h, .forget = 1min});
  add("tcp", {.by = CheckKind::tcp, .period = 1s, .forget = 1min});
  run(59s);
  EXPECT_FALSE(book_.is_forgotten("ttl") || book_.is_forgotten("tcp"));
  run(1s);
  EXPECT_TRUE(book_.is_forgotten("ttl") && book_.is_forgotten("tcp"));
}

TEST_F(LeaseBookTest, AfterAStartAllLeasesBeginFifteenSecondsLater) {
  add("a", ttl_check());
  run(1min);
  book_.begin(now_);
  run(24900ms);
  EXPECT_EQ(status("a"), passing);
  run(100ms);
  EXPECT_EQ(status("a"), suspect);
}

TEST_F(LeaseBookTest, TheTimeOfAStoppedThreadDoesNotCount) {
  book_.begin(now_);
  add("a", ttl_check());
  run(5s);
  now_ += 1h;
  run(4s);
  EXPECT_EQ(status("a"), passing);
  run(2s);
  EXPECT_EQ(status("a"), suspect);
}

TEST_F(LeaseBookTest, AClientHasTimeToChangeItsNodeAfterAnElection) {
  add("a", connection_check(passing));
  book_.begin(now_);
  book_.heard("a", std::nullopt, now_);
  book_.closed("a", now_);
  run(4900ms);
  EXPECT_EQ(status("a"), passing);
  run(100ms);
  EXPECT_EQ(status("a"), critical);
}

TEST_F(LeaseBookTest, AConnectionKeepsItsStatusOverASilenceAndIsDownASecondAfterItsEnd) {
  book_.begin(now_);
  add("a", connection_check(starting));
  run(15s);
  EXPECT_EQ(status("a"), suspect);
  book_.heard("a", std::nullopt, now_);
  book_.closed("a", now_);
  run(900ms);
  EXPECT_EQ(status("a"), starting);
  run(100ms);
  EXPECT_EQ(status("a"), critical);
}

TEST_F(LeaseBookTest, ANewProbeRunsEachSecondForAMinuteAndThenCountsFailures) {
  book_.begin(now_);
  add("a", {.by = CheckKind::http, .period = 10s, .failures = 2});
  run(59s);
  EXPECT_EQ(std::pair(status("a"), probes_), std::pair(starting, 59));
  run(12s);
  EXPECT_EQ(status("a"), critical);
  probe_result_ = passing;
  run(10s);
  EXPECT_EQ(status("a"), passing);
  probe_result_ = critical;
  run(10s);
  EXPECT_EQ(status("a"), passing);
  run(10s);
  EXPECT_EQ(status("a"), critical);
}

TEST_F(LeaseBookTest, HalfOfTheInstancesMayFallSilent) {
  add_ten();
  run(11s, [this] {
    for (int nth = 0; nth < 5; ++nth) beat(std::to_string(nth));
  });
  EXPECT_EQ(count(suspect), 5);
}

TEST_F(LeaseBookTest, MassSilenceChangesNothingUntilItIsOver) {
  add_ten();
  run(9s, [this, nth = 0]() mutable { beat(std::to_string(nth++)); });
  run(5min);
  EXPECT_EQ(count(passing), 10) << "also those that expired before the others were late";
  const auto most_return = [this] {
    for (int nth = 0; nth < 9; ++nth) beat(std::to_string(nth));
  };
  run(9s, most_return);
  EXPECT_EQ(count(passing), 10);
  run(3s, most_return);
  EXPECT_EQ(status("9"), suspect);
}

TEST_F(LeaseBookTest, MassSilenceEndsAfterTenMinutes) {
  add_ten();
  run(10min);
  EXPECT_EQ(count(passing), 10);
  run(50s);
  EXPECT_EQ(count(suspect), 10);
}

TEST_F(LeaseBookTest, AProbeThatHasPassedAtAnotherNodeFailsWithinItsInterval) {
  book_.begin(now_);
  add("a", {.by = CheckKind::tcp, .period = 5s, .forget = 1h, .status = starting});
  rows_["a"].checks[0].status = passing;
  book_.adopt("a", rows_["a"], now_);
  book_.take("a", &rows_["a"], now_);
  probe_result_ = critical;
  run(6s);
  EXPECT_EQ(status("a"), critical);
}

}  // namespace
}  // namespace sluice::broker
