// Times and positions in the formats that people write.
#include "client/cli/base/moment.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <ctime>

namespace sluice::cli {
namespace {

constexpr std::int64_t kNow = 1'764'000'000'000;

std::int64_t moment(std::string_view text) {
  auto read = parse_moment(text, kNow);
  return read ? *read : -1;
}

/// Sets the time zone of the process for one test.
class InZone {
 public:
  explicit InZone(const char* zone) {
    setenv("TZ", zone, 1);
    tzset();
  }
  ~InZone() {
    setenv("TZ", "UTC", 1);
    tzset();
  }
};
constexpr const char* kBerlin = "CET-1CEST,M3.5.0,M10.5.0/3";

TEST(Moment, DatesWithAZone) {
  const InZone zone(kBerlin);
  EXPECT_EQ(moment("1970-01-01T00:00:00Z"), 0);
  EXPECT_EQ(moment("2025-11-24T16:00:00Z"), kNow);
  EXPECT_EQ(moment("2025-11-24t16:00:00.5z"), kNow + 500);
  EXPECT_EQ(moment("2025-11-24 16:00:00.123456Z"), kNow + 123);
  EXPECT_EQ(moment("2025-11-24T17:00:00+01:00"), kNow);
  EXPECT_EQ(moment("2025-11-24T05:30:00-10:30"), kNow);
  EXPECT_EQ(moment("2025-11-24T16:00Z"), kNow);
}

TEST(Moment, WithoutAZoneDatesAndTimesAreThisMachines) {
  {
    const InZone zone("UTC0");
    EXPECT_EQ(moment("2025-11-24"), kNow - 16 * 3'600'000);
    EXPECT_EQ(moment("2025-11-24T16:00"), kNow);
    EXPECT_EQ(moment("2024-02-29"), 1'709'164'800'000);
  }
  const InZone zone(kBerlin);
  EXPECT_EQ(moment("2025-11-24"), kNow - 17 * 3'600'000);
  EXPECT_EQ(moment("2025-11-24T17:00:00.25"), kNow + 250);
  EXPECT_EQ(moment("2025-11-24 17:00"), kNow);
  EXPECT_EQ(moment("2025-07-01T12:00"), moment("2025-07-01T10:00Z")) << "in summer";
}

TEST(Moment, NumbersAndRelativeOnes) {
  EXPECT_EQ(moment("0"), 0);
  EXPECT_EQ(moment("1764000000123"), kNow + 123);
  EXPECT_EQ(moment("1764000000"), kNow) << "`date +%s` tells seconds";
  EXPECT_EQ(moment("now"), kNow);
  EXPECT_EQ(moment("-5m"), kNow - 300'000);
  EXPECT_EQ(moment("-1h30m"), kNow - 5'400'000);
  EXPECT_EQ(moment("-250ms"), kNow - 250);
  EXPECT_EQ(moment("-100000d"), 0);
}

TEST(Moment, WhatIsNone) {
  for (const char* text :
       {"", "-", "5m", "-5", "-5x", "yesterday", "2025-11-24T16:", "2025-13-01", "2025-02-29", "2025-11-24T25:00:00Z",
        "2025-11-24T16:00:00.Z", "2025-11-24T16:00:00Zx", "2025-11-24T16:00:00+1", "1798065540914199",
        "99999999999999999999", "-99999999999999999999d", "+5m", "1e9"})
    EXPECT_FALSE(parse_moment(text, kNow)) << text;
}

TEST(Moment, WrittenInTheMachinesZone) {
  {
    const InZone zone(kBerlin);
    EXPECT_EQ(moment_text(kNow + 7), "2025-11-24T17:00:00.007+01:00");
    for (std::int64_t ms = 0; ms < kNow; ms += 86'400'123'457) EXPECT_EQ(moment(moment_text(ms)), ms);
  }
  const InZone zone("NST3:30");
  EXPECT_EQ(moment_text(kNow), "2025-11-24T12:30:00.000-03:30");
}

TEST(Moment, WrittenAndReadAgain) {
  const InZone zone("UTC0");
  EXPECT_EQ(moment_text(kNow + 7), "2025-11-24T16:00:00.007Z");
  EXPECT_EQ(moment_text(-1), "1969-12-31T23:59:59.999Z");
  EXPECT_EQ(moment_text(INT64_MAX), "9223372036854775807 ms");
  EXPECT_EQ(moment_text(INT64_MIN), "-9223372036854775808 ms");
  for (std::int64_t ms = 0; ms < kNow; ms += 86'400'123'457) EXPECT_EQ(moment(moment_text(ms)), ms);
}

TEST(From, WordsOfOtherTools) {
  for (const char* text : {"beginning", "earliest", "oldest"})
    EXPECT_EQ(*parse_from(text, kNow), (From{From::At::start, 0})) << text;
  for (const char* text : {"latest", "newest"}) EXPECT_EQ(*parse_from(text, kNow), (From{From::At::end, 0})) << text;
  for (const char* text : {"5m", "-5m", "@-5m", "2025-11-24T15:55:00Z"})
    EXPECT_EQ(*parse_since(text, kNow), (From{From::At::time, kNow - 300'000})) << text;
  EXPECT_EQ(*parse_since("1w", kNow), (From{From::At::time, kNow - 604'800'000}));
  EXPECT_FALSE(parse_since("yesterday", kNow));
}

TEST(From, EveryKind) {
  const auto from = [](std::string_view text) { return *parse_from(text, kNow); };
  EXPECT_EQ(from("start"), (From{From::At::start, 0}));
  EXPECT_EQ(from("START"), (From{From::At::start, 0}));
  EXPECT_EQ(from("end"), (From{From::At::end, 0}));
  EXPECT_EQ(from("17"), (From{From::At::offset, 17}));
  EXPECT_EQ(from("-5"), (From{From::At::before_end, 5}));
  EXPECT_EQ(from("@-5m"), (From{From::At::time, kNow - 300'000}));
  EXPECT_EQ(from("@1764000000000"), (From{From::At::time, kNow}));
  for (const char* text : {"", "begin", "-", "1.5", "@", "--5", "9999999999999999999999"})
    EXPECT_FALSE(parse_from(text, kNow)) << text;
}

}  // namespace
}  // namespace sluice::cli
