// The schedule of the keys that sign tokens, over months of hourly checks.
#include "broker/service/access/signing_keys.h"

#include <gtest/gtest.h>

#include <map>

namespace sluice::broker {
namespace {

class SigningKeys : public testing::Test {
 protected:
  std::vector<TableWrite> check() {
    std::vector<TableWrite> writes = signing_key_changes(view_, auth_key_, now_, random_);
    for (const TableWrite& write : writes) view_.apply(write.key, write.value);
    return writes;
  }
  std::string signer() const { return current_signer(view_, auth_key_, now_).value_or(Signer{}).id; }

  SeededRandom random_{1};
  std::string auth_key_ = std::string(32, 'k');
  WallTime now_{1'800'000'000'000};
  AuthView view_;
};

TEST_F(SigningKeys, TheFirstSignsAtOnceAndIsStoredEncrypted) {
  EXPECT_EQ(signer(), "");
  const std::vector<TableWrite> writes = check();
  ASSERT_EQ(writes.size(), 2U);
  const Signer first = current_signer(view_, auth_key_, now_).value();
  EXPECT_EQ(writes[0].key, "key/" + first.id);
  EXPECT_EQ(writes[1].key, "secret/key/" + first.id);
  EXPECT_EQ(view_.sealed_keys().at(first.id).sealed.find(first.private_key), std::string::npos);
  EXPECT_TRUE(check().empty());

  // The row's key is authenticated, so a private key does not work under another id.
  AuthView moved;
  moved.apply("key/other", writes[0].value);
  moved.apply("secret/key/other", writes[1].value);
  EXPECT_FALSE(current_signer(moved, auth_key_, now_));
}

TEST_F(SigningKeys, EachIsPublishedADayEarlySigns30DaysAndStaysADayLonger) {
  struct Seen {
    WallTime published{}, first_signed{}, last_signed{}, last_published{};
  };
  std::map<std::string, Seen> seen;
  check();
  const std::string first = signer();
  for (int hour = 0; hour < 24 * 100; ++hour, now_ += kKeyCheckInterval) {
    ASSERT_NE(signer(), "") << "no check is needed at the moment of a change";
    check();
    ASSERT_LE(view_.signing_keys().size(), 2U);
    ASSERT_EQ(view_.sealed_keys().size(), view_.signing_keys().size());
    for (const auto& [id, key] : view_.signing_keys())
      seen.try_emplace(id, Seen{now_}).first->second.last_published = now_;
    Seen& signing = seen.at(signer());
    if (signing.first_signed == WallTime(0)) signing.first_signed = now_;
    signing.last_signed = now_;
  }
  ASSERT_EQ(seen.size(), 4U);
  for (const auto& [id, times] : seen) {
    EXPECT_TRUE(id == first || times.first_signed - times.published >= kKeyMargin);
    if (id == signer()) continue;
    EXPECT_EQ(times.last_signed + kKeyCheckInterval - times.first_signed, kKeySigningTime);
    EXPECT_EQ(times.last_published - times.last_signed, kKeyMargin);
  }
}

TEST_F(SigningKeys, ALateControllerStillPublishesADayEarly) {
  check();
  const std::string first = signer();
  now_ += kKeySigningTime - std::chrono::hours(1);
  check();
  now_ += kKeyMargin - Millis(1);
  EXPECT_EQ(signer(), first);
  now_ += Millis(1);
  EXPECT_NE(signer(), first);
  EXPECT_NE(signer(), "");
}

TEST_F(SigningKeys, AfterALongStopTheOldOneNeitherSignsNorVerifies) {
  check();
  const std::string first = signer();
  EXPECT_TRUE(verifying_key(view_, first, now_));
  now_ += kKeySigningTime + kKeyMargin;
  EXPECT_FALSE(verifying_key(view_, first, now_));
  check();
  EXPECT_EQ(view_.signing_keys().size(), 1U);
  EXPECT_TRUE(verifying_key(view_, signer(), now_));
}

TEST_F(SigningKeys, AnotherAuthKeyReplacesThemAll) {
  check();
  const std::string first = signer();
  auth_key_ = std::string(32, 'x');
  EXPECT_EQ(signer(), "");
  check();
  EXPECT_NE(signer(), "");
  EXPECT_FALSE(verifying_key(view_, first, now_));
}

TEST_F(SigningKeys, AClockThatKeepsJumpingBackLeavesFewOfThem) {
  for (int jump = 0; jump < 20; ++jump, now_ -= kKeyMargin) {
    check();
    ASSERT_NE(signer(), "");
    ASSERT_LE(view_.signing_keys().size(), kMostSigningKeys);
  }
}

}  // namespace
}  // namespace sluice::broker
