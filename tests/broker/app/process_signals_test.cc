// The log is written before the process ends, whatever ends it. Each test ends a child process of its own.
#include "protocol/transport/process/process_signals.h"

#include <gtest/gtest.h>

#include <csignal>

#include "protocol/base/check.h"
#include "protocol/base/log.h"
#include "protocol/transport/process/log_writer.h"

namespace sluice::broker {
namespace {

/// Writes many lines to the log, then ends the process with `end`.
template <class End>
void log_and(End end) {
  std::signal(SIGBUS, SIG_DFL);  // a sanitizer installs its own handler, which ProcessSignals would keep
  const ProcessSignals signals;
  CHECK(start_log(LogLevel::info));
  for (int nth = 1; nth <= 10'000; ++nth) log_info("line {} of 10000", nth);
  end();
}

class ProcessSignalsDeathTest : public ::testing::Test {
 protected:
  void SetUp() override { GTEST_FLAG_SET(death_test_style, "threadsafe"); }
};

TEST_F(ProcessSignalsDeathTest, AnAbortComesAfterTheLog) {
  EXPECT_EXIT(log_and([] { std::abort(); }), ::testing::KilledBySignal(SIGABRT), "line 10000 of 10000\n");
}

TEST_F(ProcessSignalsDeathTest, AFailedCheckIsSaidAndComesAfterTheLog) {
  EXPECT_EXIT(log_and([] { CHECK(false, "on purpose"); }), ::testing::KilledBySignal(SIGABRT), "on purpose");
  EXPECT_EXIT(log_and([] { CHECK(false, "on purpose"); }), ::testing::KilledBySignal(SIGABRT), "line 10000 of 10000\n");
}

TEST_F(ProcessSignalsDeathTest, ACrashComesAfterTheLog) {
  EXPECT_EXIT(log_and([] { ::raise(SIGBUS); }), ::testing::KilledBySignal(SIGBUS), "line 10000 of 10000\n");
}

}  // namespace
}  // namespace sluice::broker
