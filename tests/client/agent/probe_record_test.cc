#include "client/agent/mesh/probe_record.h"

#include <gtest/gtest.h>

namespace sluice::agent {
namespace {

using namespace std::chrono_literals;
using enum Finding::Kind;

constexpr ProbeRecord::Time kProbed(1h);

ProbeRecord record_after(std::initializer_list<Finding::Kind> findings) {
  ProbeRecord record(500ms);
  for (const Finding::Kind kind : findings) record.take({kind}, kProbed);
  return record;
}

TEST(ProbeRecord, OnlyTwoSilencesAreForgiven) {
  EXPECT_FALSE(record_after({}).passes());
  EXPECT_FALSE(record_after({silent}).passes());
  EXPECT_FALSE(record_after({good, wrong}).passes());
  EXPECT_FALSE(record_after({good, absent}).passes());
  EXPECT_TRUE(record_after({good, silent, good, silent, silent}).passes());
  EXPECT_FALSE(record_after({good, silent, silent, silent}).passes());
}

TEST(ProbeRecord, PausesGrowUpToTheIntervalButAStartIsSeenSoon) {
  EXPECT_EQ(record_after({good}).due_at(), kProbed + 500ms);
  EXPECT_EQ(record_after({wrong, wrong}).due_at(), kProbed + 50ms);
  EXPECT_EQ(record_after({wrong, wrong, wrong, wrong, wrong, wrong}).due_at(), kProbed + 500ms);
  EXPECT_EQ(record_after({absent, absent, absent, absent, absent}).due_at(), kProbed + 200ms);
  EXPECT_EQ(record_after({absent, absent, absent, wrong}).due_at(), kProbed + 25ms);
}

TEST(CertificateLag, WarnsOnceForEachLag) {
  CertificateLag lag;
  EXPECT_FALSE(lag.take(20h, kProbed));
  EXPECT_FALSE(lag.take(20h, kProbed + 59s));
  EXPECT_TRUE(lag.take(20h, kProbed + 60s));
  EXPECT_FALSE(lag.take(19h, kProbed + 1h));
  EXPECT_FALSE(lag.take(std::nullopt, kProbed + 2h));
  EXPECT_FALSE(lag.take(10s, kProbed + 3h));
  EXPECT_TRUE(lag.take(5s, kProbed + 3h + 5s));
}

}  // namespace
}  // namespace sluice::agent
