// The node's part of a write of `_auth`, the words of denials, and users' budgets.
#include "broker/core/access/auth_write.h"

#include <gtest/gtest.h>

#include "broker/core/access/denial.h"
#include "broker/core/tables/table_feed.h"
#include "broker/core/tables/tables.h"
#include "protocol/platform/image_rights.h"

namespace sluice::broker {
namespace {

class AuthWriteTest : public testing::Test {
 protected:
  /// Returns the name of the error, or "ok".
  std::string write(std::vector<std::pair<std::string, std::optional<std::string>>> rows) {
    WriteTableCommand command{std::string(kAuthTable), {}};
    for (auto& [key, value] : rows) command.writes.push_back({key, value, {}});
    if (auto sound = complete_auth_write(command, view_, now_ms_ += 10); !sound)
      return std::string(errc_name(sound.error().code));
    for (const TableWrite& row : command.writes) view_.apply(row.key, row.value);
    return "ok";
  }
  static std::string secret(char byte) { return encode_row(Secret{.sha256 = std::string(32, byte)}); }
  void add(const Rule& rule) { ASSERT_EQ(write({{rule_key(rule), encode_row(rule)}}), "ok"); }
  std::string cure(Right right, std::string_view name) {
    const Login anna{.kind = Login::Kind::user, .user = "anna"};
    return Denial::of(anna, view_.access_of(anna), right, name).command;
  }

  AuthView view_;
  std::int64_t now_ms_ = 1000;
};

TEST_F(AuthWriteTest, ALaterUserWithTheSameNameInheritsNothing) {
  ASSERT_EQ(write({{"role/admin/anna", "{}"},
                   {"secret/user/anna/2", secret('a')},
                   {"user/anna", "{}"},
                   {"limit/anna", R"({"producer_byte_rate":5})"}}),
            "ok");
  add({"User:anna", Resource::topic, "t", false, Operation::read, false});
  add({"User:annabel", Resource::topic, "t", false, Operation::read, false});
  const Login first{.kind = Login::Kind::user, .user = "anna", .user_created_ms = view_.user("anna")->created_ms};
  EXPECT_EQ(view_.objection(first, true), "");
  ASSERT_EQ(write({{"user/anna", std::nullopt}}), "ok");
  ASSERT_EQ(write({{"user/anna", "{}"}}), "ok");
  EXPECT_EQ(view_.access_of("anna").operations(Resource::topic, "t"), 0U);
  EXPECT_EQ(view_.secret_with_hash(std::string(32, 'a')), nullptr);
  EXPECT_TRUE(view_.limits().empty());
  EXPECT_EQ(view_.rules().size(), 1U);
  EXPECT_EQ(view_.objection(first, true), "the user was removed");
}

TEST_F(AuthWriteTest, RefusesRowsThatTheNodeDoesNotUnderstand) {
  for (const char* key : {"user/local", "user/AnonymouS", "user/a b", "user/", "other", "key/k", "secret/key/k",
                          "secret/user/a/3", "rule/x", "policy"})
    EXPECT_EQ(write({{key, "{}"}}), "invalid_argument") << key;
  EXPECT_EQ(write({{"policy", std::nullopt}}), "invalid_argument");
  EXPECT_EQ(write({{"user/a", R"({"enabled":"no"})"}}), "invalid_argument");
  EXPECT_EQ(write({{"rule/x", encode_row(Rule{"User:a", Resource::topic, "t", false, Operation::read, false})}}),
            "invalid_argument");
  EXPECT_EQ(write({{"role/admin/nobody", "{}"}}), "not_found");
  EXPECT_EQ(
      write({{"user/a", "{}"}, {"user/b", "{}"}, {"secret/user/a/1", secret('s')}, {"secret/user/b/1", secret('s')}}),
      "invalid_argument");
  EXPECT_FALSE(view_.written());
}

TEST_F(AuthWriteTest, AKeptSecretKeepsItsVerifiersAndNeverGetsMoreTime) {
  ASSERT_EQ(write({{"user/a", "{}"}, {"secret/user/a/1", secret('s')}}), "ok");
  ASSERT_EQ(write({{"secret/user/a/1", R"({"keep_ms":500})"}}), "ok");
  const Secret kept{.sha256 = std::string(32, 's'), .expires_ms = now_ms_ + 500};
  ASSERT_EQ(write({{"secret/user/a/1", R"({"keep_ms":5000})"}}), "ok");
  EXPECT_EQ(*view_.secret("a", 0), kept);
}

TEST_F(AuthWriteTest, APolicyThatCannotBeReadGuardsTheNode) {
  view_.apply("policy", "garbage");
  EXPECT_FALSE(view_.is_unchecked({}));
}

TEST_F(AuthWriteTest, TheFeedHasNoValueOfASecretRow) {
  const WriteTableCommand command{std::string(kAuthTable),
                                  {{"secret/user/a/1", "hidden", {}}, {"user/a", "shown", {}}}};
  const SharedBytes batch = encode_table_feed(command, 2, Offset(0), LeaderEpoch(0), 0);
  EXPECT_EQ(as_text(batch).find("hidden"), std::string::npos);
  EXPECT_NE(as_text(batch).find("shown"), std::string::npos);
}

TEST_F(AuthWriteTest, TheCommandOfADenialIsSafeToPaste) {
  ASSERT_EQ(write({{"user/anna", "{}"}}), "ok");
  constexpr Right kJoin{Resource::group, Operation::read};
  EXPECT_EQ(cure(kJoin, "billing"), "sluice auth allow anna --group billing");
  EXPECT_EQ(cure(kJoin, "a'; rm x\n"), R"(sluice auth allow anna --group 'a'\''; rm x?')");
  EXPECT_EQ(cure(kJoin, "--monitor"), "sluice auth allow anna --group=--monitor");
  EXPECT_EQ(cure(kJoin, ">"), "sluice auth allow anna --group NAME");
  EXPECT_EQ(cure({Resource::cluster, Operation::alter}, kClusterName), "sluice auth role add admin anna");
  add({"User:*", Resource::topic, "pay", true, Operation::read, true});
  EXPECT_EQ(cure({Resource::topic, Operation::read}, "payments"), "sluice auth forget '*' --denied --consume 'pay>'");
}

TEST_F(AuthWriteTest, TheDenialOfARepositoryNamesTheOptionsForImages) {
  ASSERT_EQ(write({{"user/anna", "{}"}}), "ok");
  const std::string orders = repository_rule_name("shop/orders");
  EXPECT_EQ(cure(kToPull, orders), "sluice auth allow anna --pull shop/orders");
  EXPECT_EQ(cure(kToDeleteImages, orders), "sluice auth allow anna --own-images shop/orders");
  EXPECT_EQ(cure({Resource::topic, Operation::describe_configs}, "t"), "sluice auth allow anna --describe t");
  add({"User:anna", Resource::topic, repository_rule_name("shop/"), true, Operation::write, true});
  EXPECT_EQ(cure(kToPush, orders), "sluice auth forget anna --denied --push 'shop/>'");
}

TEST_F(AuthWriteTest, TheDenialOfATransactionalIdCoversItsApplication) {
  const std::string allow = "sluice auth allow anna --transactions ";
  EXPECT_EQ(cure(kToDescribeTransactions, "news-feed-5c1f0a7e-3b2d-4e61-9a08-7d4c2f6b1e93-1"), allow + "'news-feed->'");
  EXPECT_EQ(cure(kToWriteTransactions, "flink-0-412"), allow + "'flink->'");
  EXPECT_EQ(cure(kToWriteTransactions, "billing.5c1f0a7e3b2d4e61"), allow + "'billing.>'");
  EXPECT_EQ(cure(kToWriteTransactions, "connect-cluster-shop"), allow + "connect-cluster-shop");
  EXPECT_EQ(cure(kToWriteTransactions, "412"), allow + "412");
  EXPECT_EQ(cure(kToWriteTransactions, ">"), allow + "NAME");
}

TEST(UserBudgetTest, AllowsABurstAndThenTheRate) {
  using std::chrono::seconds;
  UserBudget budget;
  const SteadyTime now = seconds(100);
  budget.take(Traffic::produce, 1000, 1000, now);
  EXPECT_EQ(budget.wait(Traffic::produce, now), seconds(0));
  budget.take(Traffic::produce, 3000, 1000, now);
  EXPECT_EQ(budget.wait(Traffic::produce, now + seconds(1)), seconds(2));
  EXPECT_EQ(budget.wait(Traffic::fetch, now), seconds(0));
  budget.take(Traffic::produce, SIZE_MAX, 1, now);
  EXPECT_EQ(budget.wait(Traffic::produce, now), UserBudget::kMostWait);
}

TEST_F(AuthWriteTest, IssuersAndLinksHaveLimits) {
  const auto add_issuer = [this](const std::string& name) {
    return write({{issuer_key(name), encode_row(Issuer{.url = "https://id.example", .audiences = {name}})}});
  };
  for (std::size_t nth = 0; nth < kMostIssuers; ++nth) ASSERT_EQ(add_issuer("i" + std::to_string(nth)), "ok");
  EXPECT_EQ(add_issuer("more"), "limit_reached");
  EXPECT_EQ(add_issuer("i0"), "ok");
  const std::string link = encode_row(SubjectLink{"anna"});
  for (std::size_t nth = 1; nth < kMostSubjectLinks; ++nth) view_.apply(link_key("i0", std::to_string(nth)), link);
  EXPECT_EQ(write({{"user/anna", "{}"}, {link_key("i1", "last"), link}}), "ok");
  EXPECT_EQ(write({{link_key("i1", "more"), link}}), "limit_reached");
}

TEST_F(AuthWriteTest, SubjectsKeepTheirOwnRightsWhenTheViewForgetsOthers) {
  ASSERT_EQ(write({{issuer_key("corp"), encode_row(Issuer{.url = "https://id.example", .audiences = {"a"}})}}), "ok");
  add({"Role:ops", Resource::topic, "t", false, Operation::read, false});
  for (std::size_t nth = 0; nth < 3 * AuthView::kMostSubjectAccesses; ++nth) {
    const std::string holder = "corp:anna\n" + std::to_string(nth) + (nth % 3 == 0 ? "\nops" : "");
    ASSERT_EQ(view_.access_of(holder).allows({Resource::topic, Operation::read}, "t"), nth % 3 == 0);
  }
}

}  // namespace
}  // namespace sluice::broker
