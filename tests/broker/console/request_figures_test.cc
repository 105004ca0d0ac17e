#include "broker/core/request_figures.h"

#include <gtest/gtest.h>

#include "broker/core/console/subject_sums.h"

namespace sluice::broker {
namespace {

using namespace std::chrono_literals;

class RequestFiguresTest : public testing::Test {
 protected:
  /// Returns the subject under which the request was counted.
  std::string call(const std::string& subject, Nanos took = 1ms, RequestEnd how = RequestEnd::ok) {
    RequestSeries& series = figures_.series(subject, "1", now_);
    series.begin();
    series.end(how, took, now_);
    return series.totals().subject;
  }
  auto summary(const std::string& subject) {
    return summary_of_subject(counts_of_series(figures_.series(subject, "1", now_), now_));
  }
  std::size_t series_count() const {
    std::size_t count = 0;
    figures_.for_each([&](const RequestSeries&) { ++count; });
    return count;
  }

  RequestFigures figures_;
  SteadyTime now_ = 1003s;
};

TEST_F(RequestFiguresTest, CoverTheLastMinute) {
  call("a", 5s, RequestEnd::timed_out);
  for (int nth = 0; nth < 1000; ++nth, now_ += 100ms) call("a", nth % 10 == 0 ? 80ms : 1ms);
  EXPECT_EQ(summary("a").requests_an_hour(), 36'000U);
  EXPECT_EQ(summary("a").p50_us(), 1'024U);
  EXPECT_EQ(summary("a").p99_us(), 81'920U);
  EXPECT_EQ(summary("a").failures_size(), 0);
  now_ += 1min;
  EXPECT_EQ(summary("a").requests() + summary("a").p99_us(), 0U);
  call("a");
  EXPECT_EQ(summary("a").requests(), 1U);
  EXPECT_EQ(summary("a").total_errors(), 1U);
}

TEST_F(RequestFiguresTest, OneServiceCannotTakeAllSeries) {
  for (int nth = 0; nth < 2000; ++nth) call("junk." + std::to_string(nth));
  EXPECT_EQ(series_count(), RequestFigures::kMostSeriesAService + 1);
  EXPECT_EQ(call("stock.reserve"), "stock.reserve");
}

TEST_F(RequestFiguresTest, QuietSeriesMakeWayUnlessARequestIsUnderWay) {
  figures_.series("slow", "1", now_).begin();
  for (int nth = 0; nth < 2000; ++nth) call(std::to_string(nth));
  EXPECT_EQ(series_count(), RequestFigures::kMostSeries + 1);
  EXPECT_EQ(call("late"), kOtherSubjects);
  now_ += 1min;
  EXPECT_EQ(call("late"), "late");
  EXPECT_EQ(series_count(), 3U);
}

}  // namespace
}  // namespace sluice::broker
