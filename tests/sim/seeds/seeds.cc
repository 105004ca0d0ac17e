#include "tests/sim/seeds/seeds.h"

#include <fmt/format.h>
#include <sys/time.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string_view>

#include "protocol/base/log.h"
#include "tests/sim/seeds/asked_seeds.h"

namespace sluice::sim {
namespace {

constexpr unsigned kSeedLimitSeconds = 300;

/// The limit counts processor time, which a busy machine does not stretch. A deadlock takes none, so the wall clock has a
/// wide limit too. 0 lifts both.
void limit_seconds(unsigned seconds) {
  ::itimerval limit{};
  limit.it_value.tv_sec = seconds;
  ::setitimer(ITIMER_PROF, &limit, nullptr);
  ::alarm(12 * seconds);
}

/// A failed CHECK ends the process, and so does the time limit for a seed. This handler prints the seed in both cases.
char replay_line[512];
void tell_seed(int) {
  const auto written = ::write(STDERR_FILENO, replay_line, std::strlen(replay_line));
  static_cast<void>(written);
  std::signal(SIGABRT, SIG_DFL);
  std::raise(SIGABRT);
}

}  // namespace

void SeededSimulation::SetUp() {
  std::signal(SIGABRT, tell_seed);
  std::signal(SIGALRM, tell_seed);
  std::signal(SIGPROF, tell_seed);
  if (std::getenv("SLUICE_SIM_LOG") != nullptr)
    set_log_sink([](base::LogLevel, std::string_view line) { fmt::print("    {}\n", line); }, base::LogLevel::debug);
}

void SeededSimulation::TearDown() {
  limit_seconds(0);
  std::signal(SIGABRT, SIG_DFL);
}

void SeededSimulation::expect_name_ending(std::string_view ending) {
  const std::string_view name = ::testing::UnitTest::GetInstance()->current_test_info()->name();
  EXPECT_TRUE(name.ends_with(ending)) << "./dev sim finds this test only if its name ends with " << ending;
}

std::uint64_t SeededSimulation::first_seed() { return number_from("SLUICE_SIM_FIRST_SEED", 1); }
std::uint64_t SeededSimulation::seeds() const {
  const std::uint64_t asked = number_from("SLUICE_SIM_SEEDS", 200);
  return std::getenv("SLUICE_SIM_FIRST_SEED") != nullptr ? asked : (asked + fewer_ - 1) / fewer_;
}
void SeededSimulation::print(const std::string& summary) { fmt::print("{}\n", summary); }
const char* SeededSimulation::again() { return replay_line; }

void SeededSimulation::begin(std::uint64_t seed) {
  limit_seconds(kSeedLimitSeconds);
  const ::testing::TestInfo& test = *::testing::UnitTest::GetInstance()->current_test_info();
  std::snprintf(replay_line, sizeof(replay_line),
                "again: SLUICE_SIM_FIRST_SEED=%llu SLUICE_SIM_SEEDS=1 %s --gtest_filter=%s.%s\n",
                static_cast<unsigned long long>(seed), program_invocation_name, test.test_suite_name(), test.name());
}

}  // namespace sluice::sim
