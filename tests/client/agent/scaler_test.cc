#include "client/agent/supervisor/scaler.h"

#include <gtest/gtest.h>

#include <map>

#include "client/agent/process/restart_pauses.h"

namespace sluice::agent {
namespace {

/// A scaler with the usual pace, and one copy for each 10.
class Scaling {
 public:
  using Changes = std::map<int, int>;  ///< the new number of copies, by the second
  Scaling(int least, int most) : scaler_({.least = least, .most = most, .per_copy = 10}) {}

  static Backlog queue(std::uint64_t jobs, std::uint64_t done = 0) {
    return {.is_queue = true, .backlog = jobs, .partitions = 1, .done = done};
  }
  /// Gives the same answer every 2 seconds.
  Changes sees(const Result<Backlog>& answer, int seconds) {
    Changes changes;
    for (int second = 0; second < seconds; second += 2, now_ += std::chrono::seconds(2)) {
      const int before = scaler_.copies();
      scaler_.look(answer, now_);
      if (scaler_.copies() != before) changes[second] = scaler_.copies();
    }
    return changes;
  }

 private:
  Scaler scaler_;
  Scaler::Time now_;
};

TEST(Scaler, DoublesEveryTenSecondsAndRemovesOneCopyEachMinute) {
  Scaling scaling(0, 8);
  EXPECT_EQ(scaling.sees(Scaling::queue(0, 5), 100), Scaling::Changes());
  EXPECT_EQ(scaling.sees(Scaling::queue(UINT64_MAX), 100), (Scaling::Changes{{0, 1}, {10, 2}, {20, 4}, {30, 8}}));
  EXPECT_EQ(scaling.sees(Scaling::queue(41), 999), (Scaling::Changes{{60, 7}, {120, 6}, {180, 5}}));
  EXPECT_EQ(scaling.sees(Scaling::queue(60), 100), (Scaling::Changes{{0, 6}}));
  EXPECT_EQ(scaling.sees(Scaling::queue(0), 999).at(360), 0);
}

TEST(Scaler, ABusyLookOrAnErrorBeginsTheMinuteAgain) {
  Scaling scaling(2, 8);
  EXPECT_EQ(scaling.sees(Scaling::queue(30), 2), (Scaling::Changes{{0, 3}}));
  EXPECT_EQ(scaling.sees(Scaling::queue(0), 58), Scaling::Changes());
  EXPECT_EQ(scaling.sees(Scaling::queue(21), 2), Scaling::Changes());
  EXPECT_EQ(scaling.sees(Scaling::queue(0), 58), Scaling::Changes());
  EXPECT_EQ(scaling.sees(Error{ErrorCode::timed_out, ""}, 999), Scaling::Changes());
  EXPECT_EQ(scaling.sees(Scaling::queue(0), 999), (Scaling::Changes{{60, 2}}));
}

TEST(Scaler, AWorkerThatKeepsUpStays) {
  Scaling scaling(0, 8);
  scaling.sees(Scaling::queue(1), 2);
  for (std::uint64_t done = 1; done < 9; ++done)
    EXPECT_EQ(scaling.sees(Scaling::queue(0, done), 50), Scaling::Changes());
}

TEST(Scaler, AGroupHasFromOneCopyToOneForEachPartition) {
  Scaling scaling(0, 8);
  EXPECT_EQ(scaling.sees(Backlog{.backlog = 999, .partitions = 3}, 99), (Scaling::Changes{{0, 1}, {10, 2}, {20, 3}}));
  EXPECT_EQ(scaling.sees(Backlog{.partitions = 3}, 999), (Scaling::Changes{{60, 2}, {120, 1}}));
  EXPECT_EQ(Scaling(5, 8).sees(Backlog{.backlog = 999, .partitions = 3}, 999), Scaling::Changes());
}

TEST(Scaler, AQueueThatNeedsItsFirstWorkerGetsOneCopy) {
  EXPECT_EQ(Scaling(0, 8).sees(Error{ErrorCode::unknown_group, ""}, 999), (Scaling::Changes{{0, 1}}));
  EXPECT_EQ(Scaling(0, 8).sees(Backlog{.is_queue = true}, 999), (Scaling::Changes{{0, 1}}));
}

TEST(Scaler, TheFirstCopyDoesNotWaitForThePace) {
  Scaler scaler({.least = 0, .most = 8, .up_every = std::chrono::hours(1)});
  Scaler::Time now;
  for (const int jobs : {1, 0, 0}) scaler.look(Scaling::queue(jobs), now += std::chrono::minutes(1));
  EXPECT_EQ(scaler.copies(), 0);
  EXPECT_EQ(scaler.interval().count(), 1'000);
  scaler.look(Scaling::queue(1), now);
  EXPECT_EQ(scaler.copies(), 1);
  EXPECT_EQ(scaler.interval().count(), 2'000);
}

TEST(RestartPauses, DoubleUntilAGoodMinute) {
  struct Turn {
    int run_s, pause_s, trial_s;
  };
  RestartPauses pauses;
  for (const Turn turn : std::initializer_list<Turn>{
           {0, 1, 0}, {0, 2, 1}, {3, 4, 4}, {59, 8, 10}, {0, 16, 1}, {0, 30, 1}, {0, 30, 1}, {60, 1, 0}, {0, 2, 1}}) {
    pauses.ended_after(std::chrono::seconds(turn.run_s));
    EXPECT_EQ(pauses.pause().count(), turn.pause_s * 1'000);
    EXPECT_EQ(pauses.trial().count(), turn.trial_s * 1'000);
  }
}

}  // namespace
}  // namespace sluice::agent
