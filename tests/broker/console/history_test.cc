#include "broker/core/console/history.h"

#include <gtest/gtest.h>

#include "tests/broker/console/samples.h"

namespace sluice::broker {
namespace {

using Values = std::vector<std::optional<double>>;

void record_lag(History& history, std::int64_t minute, std::int64_t lag, std::string group = "billing") {
  Figures figures = figures_with(billing());
  figures.time_ms += minute * kOneMinuteMs;
  figures.groups[0].id = std::move(group);
  figures.groups[0].positions[0].end = figures.groups[0].positions[0].position + lag;
  history.record(figures);
}

Values last_three(const History& history, std::int64_t minute, History::Span span = History::Span::hour,
                  std::string_view group = "billing") {
  const std::string name = History::of_lag(group, "payments");
  const Values all = history.points(std::span(&name, 1), span, kSampleNowMs + minute * kOneMinuteMs).values;
  return {all.end() - 3, all.end()};
}

TEST(History, TellsAGapFromAZero) {
  History history;
  record_lag(history, 0, 7);
  record_lag(history, 0, 9);
  record_lag(history, 2, 0);
  EXPECT_EQ(last_three(history, 2), (Values{7, std::nullopt, 0}));
  record_lag(history, 61, 5);
  EXPECT_EQ(last_three(history, 62), (Values{std::nullopt, 5, std::nullopt}))
      << "the ring has forgotten the first hour";
}

TEST(History, EndsASeriesThatNoSpanShows) {
  for (const auto& [longest, minutes] : {std::pair(History::Span::hour, 60), std::pair(History::Span::day, 24 * 60)}) {
    History history(1U << 20, kOneMinuteMs, longest);
    record_lag(history, 0, 7, "gone");
    record_lag(history, minutes - 1, 1);
    const std::size_t with_both = history.bytes();
    record_lag(history, minutes, 1);
    EXPECT_LT(history.bytes(), with_both) << minutes;
    EXPECT_EQ(last_three(history, minutes), (Values{std::nullopt, 1, 1}));
  }
}

TEST(Rates, DoNotDropToZeroBetweenTwoCloseRounds) {
  Figures first;
  first.topics.emplace_back().known = true;
  first.topics[0].records_a_second = 200;
  Figures second = first;
  second.taken += Millis(10);
  second.compare_with(first);
  EXPECT_NEAR(second.topics[0].records_a_second, 198, 0.01);
  second.taken += Millis(990);
  second.compare_with(first);
  EXPECT_EQ(second.topics[0].records_a_second, 0);
}

TEST(Rates, DoNotCompareTheCountersOfTwoLeaders) {
  const auto surveyed = [](int second, const PartitionFigures& partition) {
    Figures figures;
    figures.taken += std::chrono::seconds(second);
    figures.topics.emplace_back().partitions = 1;
    figures.partitions = {partition};
    figures.add_up();
    return figures;
  };
  const Figures first = surveyed(0, {.start = 0, .end = 100, .bytes = 1'000, .appended_bytes = 10, .counter = 1});
  Figures next = surveyed(1, {.start = 0, .end = 105, .bytes = 1'050, .appended_bytes = 9'999, .counter = 2});
  next.compare_with(first);
  EXPECT_EQ(next.topics[0].records_a_second, 5);
  EXPECT_EQ(next.topics[0].bytes_a_second, 50);
  next.compare_with(surveyed(0, {}));
  EXPECT_EQ(totals_of(next).without_rates, 1U) << "the earlier end is unknown";
}

TEST(History, APartOfALagIsAGapAndOtherGroupsGoOn) {
  History history;
  record_lag(history, 0, 7);
  Figures figures = figures_with(billing());
  figures.time_ms += kOneMinuteMs;
  figures.groups[0].positions.push_back({"payments", 4, 10});
  figures.groups.emplace_back(billing()).id = "sound";
  history.record(figures);
  record_lag(history, 2, 9);
  EXPECT_EQ(last_three(history, 2), (Values{7, std::nullopt, 9}));
  EXPECT_EQ(last_three(history, 2, History::Span::day).back(), 8);
  EXPECT_EQ(last_three(history, 2, History::Span::hour, "sound"), (Values{0, 4'120, 0}));
}

TEST(History, ADayHasTheMeansOfItsQuarters) {
  History history;
  for (std::int64_t minute = 0; minute < 17; ++minute) record_lag(history, minute, minute);
  EXPECT_EQ(last_three(history, 16, History::Span::day), (Values{std::nullopt, 7, 15.5}));
}

TEST(History, AClockThatGoesBackBeginsANewOne) {
  History history;
  record_lag(history, 2, 7);
  record_lag(history, 1, 3);
  EXPECT_EQ(last_three(history, 2), (Values{std::nullopt, 3, std::nullopt}));
}

TEST(History, DropsTheSeriesThatChangedLeastRecently) {
  constexpr std::size_t kMostBytes = 16'000;
  History history(kMostBytes);
  for (std::int64_t minute = 0; minute < 50; ++minute) record_lag(history, minute, 1, std::to_string(minute));
  EXPECT_LE(history.bytes(), kMostBytes);
  EXPECT_EQ(last_three(history, 49, History::Span::hour, "48"), (Values{0, 1, 0}));
  EXPECT_EQ(last_three(history, 49, History::Span::hour, "0"), Values(3)) << "a dropped series is unknown, and not 0";
}

}  // namespace
}  // namespace sluice::broker
