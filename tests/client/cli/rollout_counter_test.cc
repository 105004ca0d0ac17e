// The calls that a rollout counts as evidence.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "client/cli/rollout/call_counter.h"
#include "protocol/platform/check_trace.h"

namespace sluice::cli::rollout {
namespace {

using namespace std::chrono_literals;

std::string counts_in(CallCounter& counter, const std::string& source) {
  const Comparison seen = counter.findings(20s)[source];
  return fmt::format("{}/{} {}/{}", seen.fresh.failed, seen.fresh.calls, seen.old.failed, seen.old.calls);
}

/// The version has had calls for 10 seconds.
std::string counts_of_call(const std::string& members) {
  CallCounter counter("orders", "1.5");
  counter.leave_out("bad");
  counter.begin(10s);
  counter.take_access("log", 0, "{" + members + R"(,"service":"Orders","version":"1.5","instance":"a","status":200})",
                      20s);
  return counts_in(counter, "log");
}

TEST(RolloutCounter, TheFailuresOfAnAccessLog) {
  for (const char* const failure : {R"("status":500)", R"("reason":"caller_left")", R"("reason":"bad_answer")"})
    EXPECT_EQ(counts_of_call(failure), "1/1 0/0") << failure;
  EXPECT_EQ(counts_of_call(R"("status":404)"), "0/1 0/0");
  EXPECT_EQ(counts_of_call(R"("status":500,"version":"1.50")"), "0/0 1/1");
  EXPECT_EQ(counts_of_call(R"("version":null,"retried_from":[{"version":"1.5"}])"), "1/1 0/1");
  for (const char* const other : {R"("status":504,"ms":30000.1)", R"("service":"orders2")",
                                  R"("version":null,"instance":null)", R"("version":"bad")", "]"})
    EXPECT_EQ(counts_of_call(other), "0/0 0/0") << other;
}

TEST(RolloutCounter, ACallThatAHealthCheckCausesIsNoEvidence) {
  EXPECT_EQ(counts_of_call(fmt::format(R"("trace_id":"{}")", check_traceparent(7).substr(3, 32))), "0/0 0/0");
}

TEST(RolloutCounter, APreflightCountsOnlyIfItFails) {
  EXPECT_EQ(counts_of_call(R"("method":"OPTIONS")"), "0/0 0/0");
  EXPECT_EQ(counts_of_call(R"("method":"OPTIONS","status":500)"), "1/1 0/0");
}

TEST(RolloutCounter, UnansweredCallsAreThoseOfThisRolloutAndOfLiveGateways) {
  CallCounter counter("s", "2");
  counter.begin(10s);
  for (const SteadyTime now : {19s, 20s})
    counter.take_figures("log", R"({"unanswered":[{"service":"s","version":"2","waited_ms":6000,"calls":4},
                                                 {"service":"s","version":"2","waited_ms":20000,"calls":9}]})",
                         now);
  EXPECT_EQ(counter.findings(20s)["log"].fresh.unanswered, 4U);
  EXPECT_EQ(counter.findings(31s)["log"].fresh.unanswered, 0U);
}

TEST(RolloutCounter, EarlierRequestsDoNotReturnWithANode) {
  CallCounter counter("s", "2");
  counter.begin(10s);
  const auto tell = [&](std::uint64_t calls, std::uint64_t errors, std::vector<std::int32_t> missing) {
    counter.take_requests(
        {{{.version = "2", .requests = calls, .errors = errors, .total_requests = calls, .total_errors = errors}},
         std::move(missing)});
  };
  tell(100, 50, {});
  tell(10, 0, {3});
  tell(100, 50, {});
  tell(110, 51, {});
  tell(2, 0, {});
  EXPECT_EQ(counts_in(counter, kRequestSource), "1/10 0/0");
}

}  // namespace
}  // namespace sluice::cli::rollout
