// The pure parts of `sluice apply`: claims, the wait for a lock, and rights as text.
#include <gtest/gtest.h>

#include <random>

#include "client/cli/apply/kinds/rights.h"
#include "client/cli/apply/owner_lock.h"
#include "client/cli/owners/owners.h"

namespace sluice::cli::applying {
namespace {

TEST(LockWatch, WaitsForAMinuteWithoutAChange) {
  using namespace std::chrono_literals;
  const std::chrono::steady_clock::time_point start(1h);
  LockWatch watch;
  EXPECT_FALSE(watch.is_abandoned(7, 59s, start));
  EXPECT_FALSE(watch.is_abandoned(8, -1h, start + 50s));
  EXPECT_FALSE(watch.is_abandoned(8, -1h, start + 109s));
  EXPECT_TRUE(watch.is_abandoned(8, -1h, start + 110s));
  EXPECT_TRUE(LockWatch().is_abandoned(8, 60s, start));
}

TEST(Owners, TheClaimOfAKilledLoserNeverWins) {
  ConfigKeys keys{2,
                  {{.value = "topic/t\n", .key = "apply/a/list", .revision = 2},
                   {.value = "topic/t\n", .key = "apply/b/list", .revision = 1}}};
  const auto claim = [&](const std::string& owner, const std::string& id) {
    const ConfigWrite write = Owners(keys).claim(owner, {id}).at(0);
    keys.entries[owner == "a" ? 0 : 1] = {
        .value = write.value.value_or(""), .key = write.key, .revision = ++keys.revision};
  };
  EXPECT_EQ(Owners(keys).owner_of("topic/t"), "b");
  claim("b", "topic/other");
  EXPECT_EQ(Owners(keys).owner_of("topic/t"), "b");
  claim("a", "topic/t");
  EXPECT_EQ(Owners(keys).owner_of("topic/t"), "a");
}

TEST(RightsText, GivesAnySetOfRulesBack) {
  const std::string file = "rights.yaml";
  for (unsigned seed = 0; seed < 300; ++seed) {
    std::mt19937 random(seed);
    const std::string principal = std::array{"User:u", "User:*", "Role:u"}[seed % 3];
    Rules rules;
    for (int nth = 0; nth < 6; ++nth) {
      const Grant grant{static_cast<Grant::Kind>(random() % kGrantKinds),
                        std::array{"u", "A.>", ">", "sluice-gateway"}[random() % 4]};
      if (check_grant(grant)) rules.merge((random() % 3 == 0 ? rules_to_deny : rules_to_allow)(principal, {grant}));
    }
    std::erase_if(rules, [&](const Rule&) { return random() % 6 == 0; });
    ConfigTree tree;
    Findings findings;
    const std::string text = map_text(rights_fields(rules));
    EXPECT_TRUE(read_rights(principal, read_documents(file, text, tree, findings).at(0).members(), "") == rules)
        << seed << text;
    EXPECT_EQ(findings.mistake_count, 0U) << seed << text;
  }
}

}  // namespace
}  // namespace sluice::cli::applying
