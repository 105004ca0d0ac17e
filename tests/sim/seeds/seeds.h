// Runs a simulation with many seeds, as the environment specifies:
//
//   SLUICE_SIM_SEEDS=5000 SLUICE_SIM_FIRST_SEED=1 build/release/node_sim_test
//
// With SLUICE_SIM_SECONDS=180, no new seed starts after that time, and the number of seeds is printed; a faster machine
// runs more of them. A failed seed is printed with the command that runs it again, even if it ends the process or never
// finishes. A single seed also prints its summary. SLUICE_SIM_LOG=1 prints the log of the simulated programs.
//
// A world has run(), which returns the violation ("" if there is none), and summary(). Owner: tests/sim.
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>

namespace sluice::sim {

class SeededSimulation : public ::testing::Test {
 protected:
  static constexpr int kMostFailures = 5;

  /// `program` is the name of the test program, for the printed command. A costly simulation runs only one in
  /// `fewer` of the seeds, unless SLUICE_SIM_FIRST_SEED names a range.
  explicit SeededSimulation(const char* program, std::uint64_t fewer = 1) : program_(program), fewer_(fewer) {}
  void SetUp() override;
  void TearDown() override;
  static std::uint64_t first_seed();

  /// Runs `make(seed)` for every seed. `seen(world)` counts the events in each world. Returns the number of seeds that
  /// ran, or 0 if one failed or the time ran out. The counts mean nothing then.
  template <class Make, class Seen>
  std::uint64_t run_every_seed(Make make, Seen seen) {
    expect_name_for_long_runs();
    const std::uint64_t first = first_seed(), count = seeds();
    int failures = 0;
    std::uint64_t seed = first;
    for (; seed < first + count && failures < kMostFailures && time_is_left(seed - first); ++seed) {
      begin(seed);
      auto world = make(seed);
      const std::string violation = world.run();
      if (count == 1) print(world.summary());
      seen(world);
      if (violation.empty()) continue;
      ++failures;
      ADD_FAILURE() << world.summary() << "\n  " << violation << "\n  " << again();
    }
    return failures == 0 && seed - first == count ? count : 0;
  }

  /// Equal seeds must give equal runs. This runs a few seeds twice, side by side.
  template <class Make>
  void run_twice(Make make) {
    for (std::uint64_t seed = first_seed(); seed < first_seed() + 3 && time_is_left(seed - first_seed()); ++seed) {
      begin(seed);
      auto one = make(seed);
      auto two = make(seed);
      EXPECT_EQ(one.run(), two.run());
      EXPECT_EQ(one.summary(), two.summary());
    }
  }

 private:
  static void expect_name_for_long_runs();
  std::uint64_t seeds() const;
  static void print(const std::string& summary);
  static const char* again();
  /// `done` is the number of finished seeds. The first seed always runs.
  bool time_is_left(std::uint64_t done) const;
  void begin(std::uint64_t seed);

  const char* program_;
  const std::uint64_t fewer_;
  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
};

}  // namespace sluice::sim
