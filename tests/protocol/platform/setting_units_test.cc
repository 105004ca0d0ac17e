#include "protocol/platform/setting_units.h"

#include <gtest/gtest.h>

namespace sluice {
namespace {

TEST(SettingUnits, SizesTakeTheSpellingsOfAllFlagsAndSettings) {
  for (const char* text : {"500000", "500000B", "500kb", "500 KB", ".5MB", "0.0005GB"})
    EXPECT_EQ(parse_size_bytes(text), 500'000U) << text;
  EXPECT_EQ(parse_size_bytes("1.5GiB"), 3U << 29);
  EXPECT_EQ(parse_size_bytes("18446744073709551615"), UINT64_MAX);
  for (const char* text : {"", ".", "1.5", "-1KB", "1,5GB", "5M", "MB", "1e3B", "infB", "1s", "17179869184GiB"})
    EXPECT_FALSE(parse_size_bytes(text)) << text;
}

TEST(SettingUnits, DurationsNeedAUnit) {
  for (const char* text : {"5400000ms", "90m", "1h30m", "1h 30min", "1.5 hours"})
    EXPECT_EQ(parse_duration_ms(text), 5'400'000) << text;
  EXPECT_EQ(parse_duration_ms("1w"), 604'800'000);
  for (const char* text : {"", "5", "1h30", "3M", "-5s", "1h-5s", "1GB", "2026-01-01", "99999999999d"})
    EXPECT_FALSE(parse_duration_ms(text)) << text;
}

}  // namespace
}  // namespace sluice
