#include "protocol/transport/net/spin_guess.h"

#include <gtest/gtest.h>

#include <functional>

namespace sluice::broker {
namespace {

/// The percentage of `count` waits that were spun. `in_time(n)`
/// tells whether wait n ends while a loop would still spin.
int spun(SpinGuess& guess, int count, const std::function<bool(int)>& in_time) {
  int spun = 0;
  for (int n = 0; n < count; ++n) {
    spun += int{guess.spins()};
    guess.waited(in_time(n));
  }
  return 100 * spun / count;
}

TEST(SpinGuess, SpinsWhereWorkComesInTime) {
  SpinGuess guess;
  EXPECT_EQ(spun(guess, 1000, [](int) { return true; }), 100);
}

TEST(SpinGuess, SeldomTriesWhereItDoesNot) {
  SpinGuess guess;
  EXPECT_LE(spun(guess, 10'000, [](int) { return false; }), 2);
}

/// Waits for a request and for the disk alternate. The loop should spin only for requests.
TEST(SpinGuess, LearnsWaitsThatTakeTurns) {
  SpinGuess guess;
  spun(guess, 1000, [](int) { return false; });
  spun(guess, 1000, [](int n) { return n % 2 == 0; });
  int right = 0;
  for (int n = 0; n < 1000; ++n) {
    const bool in_time = n % 2 == 0;
    right += int{guess.spins() == in_time};
    guess.waited(in_time);
  }
  EXPECT_GE(right, 980);
}

/// A wait in which the loop slept seems longer than it was. The guess must recover from that by itself.
TEST(SpinGuess, FindsOutThoughSleepingHidesIt) {
  SpinGuess guess;
  spun(guess, 1000, [](int) { return false; });
  EXPECT_GE(spun(guess, 2000, [&guess](int) { return guess.spins(); }), 80);
}

}  // namespace
}  // namespace sluice::broker
