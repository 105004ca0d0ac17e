// Buckets, quotas, and the memory of credentials.
#include <gtest/gtest.h>

#include "client/gateway/logins/logins.h"
#include "client/gateway/metering/buckets.h"
#include "client/gateway/metering/quotas.h"
#include "protocol/sasl/crypto.h"

namespace sluice::gateway {
namespace {

using namespace std::chrono_literals;

Allowances limits_of(const std::vector<std::string>& texts) { return {Allowance::Kind::limit, texts}; }

/// Returns how many of a thousand calls pass.
int burst(Buckets& buckets, const Allowances& limits, SteadyTime now, std::uint64_t id = 1,
          const Caller* caller = nullptr) {
  int passed = 0;
  for (int nth = 0; nth < 1'000; ++nth) passed += buckets.admit(7, limits, caller, id, now) == 0s ? 1 : 0;
  return passed;
}

TEST(Buckets, RefusedCallsCostNothing) {
  Buckets buckets(10);
  const Allowances limits = limits_of({"60/m", "all=100/m"});
  EXPECT_EQ(burst(buckets, limits, 0s), 60);
  EXPECT_EQ(buckets.admit(7, limits, nullptr, 1, 0s), 1s);
  EXPECT_EQ(burst(buckets, limits, 0s, 2), 40);
  EXPECT_EQ(burst(buckets, limits, 10s), 10);
}

TEST(Buckets, TheMostSpecificLimitApplies) {
  const auto burst_of = [](std::string principal, std::vector<std::string> roles) {
    Buckets buckets(10);
    const Caller caller{{.principal = std::move(principal), .roles = std::move(roles)}};
    return burst(buckets, limits_of({"3/m", "Role:silver=500/m", "Role:gold=100/s", "User:bob=1/s"}), 0s, 1, &caller);
  };
  EXPECT_EQ(burst_of("User:anna", {}), 3);
  EXPECT_EQ(burst_of("User:anna", {"gold", "silver"}), 100);
  EXPECT_EQ(burst_of("User:bob", {"gold"}), 1);
}

TEST(Buckets, GoBelowZeroWithTheCountsOfOthers) {
  Buckets one(10), other(10);
  const Allowances limits = limits_of({"10/s"});
  EXPECT_EQ(burst(one, limits, 0s) + burst(other, limits, 0s), 20);
  ByteWriter counts;
  other.write_counts(counts);
  one.subtract_counts(ByteReader(counts.span()), 100ms);
  EXPECT_EQ(burst(one, limits, 1s), 0);
  EXPECT_EQ(burst(one, limits, 1'500ms), 5);
}

TEST(Buckets, ForgetTheOldestButNotOneThatKeepsAsking) {
  Buckets buckets(100);
  const Allowances limits = limits_of({"1/m"});
  int passed = 0;
  for (std::uint64_t id = 2; id < 1'000; ++id) {
    passed += buckets.admit(7, limits, nullptr, 1, 0s) == 0s ? 1 : 0;
    buckets.admit(7, limits, nullptr, id, 0s);
  }
  EXPECT_EQ(passed, 1);
  EXPECT_EQ(buckets.size(), 100U);
}

TEST(Quotas, SumAllRunsOnceAndFollowTheCalendar) {
  const WallTime noon = std::chrono::sys_days(2026y / 12 / 30).time_since_epoch() + 12h;
  Quotas quotas;
  const auto wait_at = [&](WallTime now) {
    quotas.set_time(now);
    return quotas.wait(id_of("r"), {Allowance::Kind::quota, {"10/day", "25/month"}}, nullptr, id_of("User:a"));
  };
  quotas.set_time(noon);
  quotas.take({"2026-11-30", "x", "r", "User:a"}, {99});
  quotas.take({"2026-12-01", "x", "r", "User:a"}, {10});
  for (const std::uint64_t calls : {5U, 12U, 12U, 5U}) quotas.take({"2026-12-30", "x", "r", "User:a"}, {calls, 3});
  EXPECT_EQ(wait_at(noon), 0h);
  quotas.add(quotas.today(), id_of("r"), id_of("User:a"), 1);
  EXPECT_EQ(wait_at(noon), 12h);
  EXPECT_EQ(wait_at(noon + 12h), 0h);
  quotas.take({"2026-12-30", "y", "r", "User:a"}, {5});
  EXPECT_EQ(wait_at(noon + 12h), 24h);
  EXPECT_EQ(wait_at(noon + 36h), 0h);
}

class RememberedLogins : public testing::Test {
 protected:
  void add(const std::string& user, std::int64_t expires_ms = 0) {
    logins_.apply(broker::user_key(user), broker::encode_row(broker::User()));
    logins_.apply(broker::secret_key(user, 0),
                  broker::encode_row(broker::Secret{.sha256 = sasl::digest(sasl::Hash::sha256, "of-" + user),
                                                    .expires_ms = expires_ms}));
  }
  CallerPtr check(const std::string& user, WallTime now = {}) {
    return logins_.check({Credential::Form::bearer, "of-" + user}, now).value_or(nullptr);
  }

  Logins logins_{"sluice-gateway", 3};
};

TEST_F(RememberedLogins, LastUntilTheirOwnRowsChange) {
  add("anna", 1'000);
  const CallerPtr anna = check("anna");
  ASSERT_TRUE(anna);
  add("bob");
  EXPECT_EQ(check("anna"), anna);
  EXPECT_FALSE(check("anna", 1s));
  logins_.apply(broker::role_key("gold", "anna"), "{}");
  EXPECT_TRUE(logins_.review(anna, {})->is_named_by("Role:gold"));
  logins_.apply(broker::secret_key("anna", 0), std::nullopt);
  EXPECT_FALSE(logins_.review(anna, {}) || check("anna"));
}

TEST_F(RememberedLogins, AreLimited) {
  for (const char* user : {"a", "b", "c", "d", "e", "a"}) {
    add(user);
    EXPECT_TRUE(check(user));
  }
  EXPECT_EQ(logins_.remembered(), 3U);
}

}  // namespace
}  // namespace sluice::gateway
