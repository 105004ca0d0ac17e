// Runs a simulation with many seeds, as the environment specifies:
//
//   SLUICE_SIM_SEEDS=5000 SLUICE_SIM_FIRST_SEED=1 build/release/sim_test --gtest_filter='NodeSimulation.*'
//
// A failed seed is printed with the command that runs it again, even if it ends the process or never finishes.
// A single seed also prints its summary. SLUICE_SIM_LOG=1 prints the log of the simulated programs.
//
// A world has run(), which returns the violation ("" if there is none), and summary(). Owner: tests/sim.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

namespace sluice::sim {

class SeededSimulation : public ::testing::Test {
 protected:
  static constexpr int kMostFailures = 5;

  /// A costly simulation runs only one in `fewer` of the seeds, unless SLUICE_SIM_FIRST_SEED names a range.
  explicit SeededSimulation(std::uint64_t fewer = 1) : fewer_(fewer) {}
  void SetUp() override;
  void TearDown() override;
  static std::uint64_t first_seed();

  /// Runs `make(seed)` for every seed. `seen(world)` counts the events in each world. Returns the number of seeds that
  /// ran, or 0 if one failed. The counts mean nothing then.
  template <class Make, class Seen>
  std::uint64_t run_every_seed(Make make, Seen seen) {
    expect_name_ending("UnderEverySeed");
    const std::uint64_t first = first_seed(), count = seeds();
    int failures = 0;
    for (std::uint64_t seed = first; seed < first + count && failures < kMostFailures; ++seed) {
      begin(seed);
      auto world = make(seed);
      const std::string violation = world.run();
      if (count == 1) print(world.summary());
      seen(world);
      if (violation.empty()) continue;
      ++failures;
      ADD_FAILURE() << world.summary() << "\n  " << violation << "\n  " << again();
    }
    return failures == 0 ? count : 0;
  }

  /// Equal seeds must give equal runs. This runs a fifth of the seeds twice, side by side, but at most three.
  template <class Make>
  void run_twice(Make make) {
    expect_name_ending("ForTheSameSeed");
    const std::uint64_t count = std::clamp<std::uint64_t>(seeds() / 5, 1, 3);
    for (std::uint64_t seed = first_seed(); seed < first_seed() + count; ++seed) {
      begin(seed);
      auto one = make(seed);
      auto two = make(seed);
      EXPECT_EQ(one.run(), two.run());
      EXPECT_EQ(one.summary(), two.summary());
    }
  }

 private:
  static void expect_name_ending(std::string_view ending);
  std::uint64_t seeds() const;
  static void print(const std::string& summary);
  static const char* again();
  static void begin(std::uint64_t seed);

  const std::uint64_t fewer_;
};

}  // namespace sluice::sim
