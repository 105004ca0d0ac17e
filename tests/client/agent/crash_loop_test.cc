#include "client/agent/process/crash_loop.h"

#include <gtest/gtest.h>

namespace sluice::agent {
namespace {

using namespace std::chrono_literals;

CrashLoop after_runs(std::initializer_list<CrashLoop::Span> runs, bool have_succeeded = false) {
  CrashLoop loop;
  for (const CrashLoop::Span run : runs) {
    loop.works_after(run);
    loop.ended_after(run, have_succeeded, "crash");
  }
  return loop;
}

TEST(CrashLoop, BeginsWithTheThirdCrashInARow) {
  EXPECT_EQ(after_runs({0s, 0s}).report(), "");
  EXPECT_EQ(after_runs({24h, 0s, 0s}).report(), "crash");
  EXPECT_EQ(after_runs({2min, 2min, 2min, 2min}).report(), "crash");
  EXPECT_EQ(after_runs({1h, 1h, 1h}).report(), "");
}

TEST(CrashLoop, OnlyAnEarlySuccessIsACrash) {
  EXPECT_EQ(after_runs({1s, 1s, 1s}, true).report(), "crash");
  EXPECT_EQ(after_runs({10s, 10s, 10s}, true).report(), "");
}

TEST(CrashLoop, EndsOnlyWithAMuchLongerRun) {
  for (const auto& [run, proof] : {std::pair(0s, 20s), std::pair(30s, 90s), std::pair(200s, 300s)}) {
    CrashLoop loop = after_runs({24h, run, run});
    loop.works_after(proof - 1s);
    EXPECT_EQ(loop.report(), "crash");
    loop.works_after(proof);
    EXPECT_EQ(loop.report(), "");
  }
}

}  // namespace
}  // namespace sluice::agent
