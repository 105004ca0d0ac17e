// The options of `sluice auth allow` and their rules, and the settings that new users get.
#include "client/cli/auth/auth_rights.h"

#include <gtest/gtest.h>

#include "broker/core/access/access.h"
#include "broker/core/tables/config_layers.h"
#include "client/cli/auth/auth_handout.h"
#include "client/cli/base/broker_choice.h"
#include "protocol/platform/image_rights.h"

namespace sluice::cli {
namespace {

using enum Grant::Kind;
using RightWords = std::vector<std::string>;
const std::string kWeb = "User:web";

RightWords operations_in(const Rules& rules) {
  RightWords words;
  for (const Rule& rule : rules) words.push_back((rule.deny ? "no " : "") + rule_text(rule));
  return words;
}
RightWords summary_of(const Rules& rules) {
  const RightsSummary summary = summarise(rules);
  RightWords words;
  for (const Grant& grant : summary.grants) words.push_back(grant_text(grant));
  for (const Rule& rule : summary.others) words.push_back(rule_text(rule));
  return words;
}
RightWords left_after(Rules rules, const Grants& forgotten) {
  for (const Rule& rule : rules_to_forget(kWeb, forgotten, rules, false)) rules.erase(rule);
  return summary_of(rules);
}
broker::Access access_of(const Grants& grants) {
  const Rules rules = rules_to_allow(kWeb, grants);
  return broker::Access({std::make_shared<broker::RuleSet>(std::vector(rules.begin(), rules.end()))});
}

TEST(AuthRights, AConsumerGetsOneGroup) {
  EXPECT_EQ(operations_in(rules_to_allow(kWeb, {{consume, "shop.>"}})),
            (RightWords{"read on topic 'shop.>'", "read on group web"}));
  EXPECT_EQ(operations_in(rules_to_allow(kWeb, {{consume, "a"}, {group, "g"}})),
            (RightWords{"read on topic a", "read on group g"}));
  EXPECT_EQ(operations_in(rules_to_deny(kWeb, {{consume, "a"}, {group, "g"}})), RightWords{"no read on topic a"});
  EXPECT_EQ(operations_in(rules_to_deny(kWeb, {{group, "g"}})), RightWords{"no read on group g"});
}

TEST(AuthRights, TheOptionsForImagesBuildOnEachOtherAndOpenNoTopic) {
  const auto rights_on = [](const Grant& grant, const std::string& name) {
    return std::ranges::count_if(std::array{broker::kToPull, broker::kToPush, broker::kToDeleteImages},
                                 [&](Right right) { return access_of({grant}).allows(right, name); });
  };
  const std::string orders = broker::repository_rule_name("shop/eu/orders");
  EXPECT_EQ(rights_on({pull, "shop/>"}, orders), 1);
  EXPECT_EQ(rights_on({push, "shop/eu/orders"}, orders), 2);
  EXPECT_EQ(rights_on({own_images, ">"}, orders), 3);
  EXPECT_EQ(rights_on({own_images, "shop"}, orders), 0);
  EXPECT_EQ(rights_on({own_images, ">"}, "objects.oci.data"), 0);
  EXPECT_EQ(rights_on({consume, "objects.>"}, orders), 1);
  EXPECT_EQ(operations_in(rules_to_deny(kWeb, {{push, "a"}})), RightWords{"no write on topic objects.oci.repo/a"});
  for (const char* name : {"Shop", "shop/", "/shop", "shop:1.5", "shop/*"})
    EXPECT_NE(check_grant({pull, name}).error().message.find("'shop/>'"), std::string::npos) << name;
}

TEST(AuthRights, ForgettingTransactionsKeepsTheMonitor) {
  const Grant every_id{Grant::Kind::transactions, ">"};
  EXPECT_EQ(summary_of(rules_to_allow(kWeb, {every_id})), RightWords{"--transactions '>'"});
  EXPECT_EQ(left_after(rules_to_allow(kWeb, {every_id}), {every_id}), RightWords{});
  EXPECT_EQ(left_after(rules_to_allow(kWeb, {every_id, {monitor}}), {every_id}), RightWords{"--monitor"});
}

TEST(AuthRights, EverybodyDoesNotGetEveryGroup) {
  for (const Rule& rule : rules_to_allow("User:*", {{consume, "a"}, {own, "b"}}))
    EXPECT_NE(rule.name, "*") << rule_text(rule);
}

TEST(AuthRights, APrefixEndsInItsSign) {
  const Right read{Resource::topic, Operation::read};
  EXPECT_TRUE(access_of({{consume, "shop.>"}}).allows(read, "shop.orders"));
  EXPECT_FALSE(access_of({{consume, "shop.>"}}).allows(read, "shopping"));
  EXPECT_FALSE(access_of({{consume, "shop"}}).allows(read, "shopping"));
  EXPECT_EQ(*rules_to_deny(kWeb, {{consume, ">"}}).begin(),
            (Rule{kWeb, Resource::topic, "*", false, Operation::read, true}));
}

TEST(AuthRights, AServiceHasItsLayersAndNoOthers) {
  const Right read{Resource::config, Operation::read}, alter{Resource::config, Operation::alter};
  const broker::Access server = access_of({{serve, "Orders"}}), editor = access_of({{configure, "Orders"}});
  const broker::ConfigLayers layers("Orders", {"prod"});
  for (const std::string& layer : layers.prefixes()) {
    EXPECT_TRUE(server.allows(read, layer + "pool")) << layer;
    EXPECT_FALSE(server.allows(alter, layer + "pool")) << layer;
    EXPECT_EQ(editor.allows(alter, layer + "pool"), layer.starts_with("config/Orders")) << layer;
  }
  EXPECT_FALSE(server.allows(read, "config/Orders2/pool"));
  EXPECT_TRUE(server.allows({Resource::service, Operation::serve}, "orders"));
}

TEST(AuthRights, WrongNamesAreRefused) {
  for (const Grant& grant : Grants{{consume, ""},
                                   {consume, "*"},
                                   {own, "shop.*"},
                                   {group, "a>b"},
                                   {produce, "a,b"},
                                   {own, "a\n"},
                                   {serve, "orders,stock"},
                                   {call, "orders.*"},
                                   {configure, "a/b"}})
    EXPECT_FALSE(check_grant(grant)) << grant_text(grant);
  for (const char* who : {"", "Group:a", "local", "a b", "Role:*", "User:"}) EXPECT_FALSE(principal_of(who)) << who;
  EXPECT_EQ(*principal_of("role:ops"), "Role:ops");
  EXPECT_EQ(*principal_of("*"), "User:*");
  EXPECT_EQ(*principal_of("ANONYMOUS"), "User:ANONYMOUS");
}

TEST(AuthRights, EachOptionIsListedAsItWasTypedAndForgottenWhole) {
  for (std::size_t nth = 0; nth < kGrantKinds; ++nth) {
    for (const char* name : {"shop", "shop>", ">", "sluice-gateway"}) {
      const auto kind = static_cast<Grant::Kind>(nth);
      if (kind == Grant::Kind::gateway && !std::string_view(name).starts_with("sluice-gateway")) continue;
      const Grant grant{kind, kind == monitor ? "" : name};
      RightWords words = {grant_text(grant)};
      EXPECT_EQ(summary_of(rules_to_deny(kWeb, {grant})), words);
      EXPECT_EQ(left_after(rules_to_deny(kWeb, {grant}), {grant}), RightWords());
      if (kind == consume) words.emplace_back("--group web");
      EXPECT_EQ(summary_of(rules_to_allow(kWeb, {grant})), words);
      EXPECT_EQ(left_after(rules_to_allow(kWeb, {grant}), {grant}), RightWords());
    }
  }
}

TEST(AuthRights, SingleOperationsAreListedAsSuch) {
  const Rules rules = {{kWeb, Resource::topic, "a", false, Operation::write},
                       {kWeb, Resource::cluster, "kafka-cluster", false, Operation::alter}};
  EXPECT_EQ(summary_of(rules), (RightWords{"alter on cluster", "write on topic a"}));
}

TEST(AuthRights, ForgettingKeepsWhatOtherRightsNeed) {
  EXPECT_EQ(left_after(rules_to_allow(kWeb, {{consume, "a"}, {consume, "b"}}), {{consume, "a"}}),
            (RightWords{"--consume b", "--group web"}));
  Rules rules = rules_to_allow(kWeb, {{serve, "a"}, {serve, "b"}, {configure, "b"}});
  for (const Rule& rule : rules_to_forget(kWeb, {{serve, "a"}, {configure, "b"}}, rules, false)) rules.erase(rule);
  EXPECT_EQ(rules, rules_to_allow(kWeb, {{serve, "b"}}));
}

TEST(AuthRights, ForgettingDeniesLeavesAllowsAndOtherPrincipals) {
  Rules rules = rules_to_allow(kWeb, {{consume, "a"}});
  rules.merge(rules_to_deny(kWeb, {{consume, "a"}, {produce, "a"}}));
  rules.merge(rules_to_deny("User:shop", {{consume, "a"}}));
  EXPECT_EQ(rules_to_forget(kWeb, {{consume, "a"}}, rules, true), rules_to_deny(kWeb, {{consume, "a"}}));
}

TEST(AuthHandout, TheLineSaysHowToTrustTheBroker) {
  Handout handout{"web", "s", "h:4150", "h:9092"};
  EXPECT_EQ(handout_line(handout), "sluice://web:s@h:4150");
  handout.certificate.offered = true;
  EXPECT_EQ(handout_line(handout), "sluice://web:s@h:4150?tls=on");
  handout.certificate.ca_pin = "sha256:00";
  EXPECT_EQ(handout_line(handout), "sluice://web:s@h:4150?ca=sha256:00");
}

TEST(AuthHandout, JavaGetsEscapedValues) {
  const std::string text = java_settings({"web", R"(a"b\c)", "", "h:9092", {true, "A\nB\n"}, "g"});
  EXPECT_NE(text.find(R"(password="a\\"b\\\\c";)"
                      "\n"),
            std::string::npos)
      << text;
  EXPECT_NE(text.find("ssl.truststore.certificates=A\\nB\\n\ngroup.id=g\n"), std::string::npos) << text;
}

TEST(AuthHandout, AForeignSecretIsOneLongLine) {
  const std::string secret(32, 'x');
  EXPECT_EQ(*foreign_secret("\xef\xbb\xbf" + secret + "\r\n"), secret);
  EXPECT_EQ(*foreign_secret("\n " + secret + " \n \t\n"), secret);
  const std::string two_lines = secret + "\n" + secret;
  for (const std::string& content : {secret.substr(1) + "\n", two_lines, secret + " x", std::string(257, 'x')})
    EXPECT_FALSE(foreign_secret(content)) << content;
}

TEST(BrokerChoice, ShowsNoSecret) {
  for (const char* named : {"sluice://a:hush@h", "sluice://a:hu,sh@h?x", "a:hush@h", "h,sluice://a:hush@h"}) {
    EXPECT_TRUE(holds_secret(named)) << named;
    EXPECT_EQ(broker_choice(named, "").text.find("hu"), std::string::npos) << named;
    EXPECT_EQ(without_login(named).find("hu"), std::string::npos) << named;
  }
  for (const char* named : {"h:1,g:2", "sluice://h?tls=on", "file:/run/line", "/var/a@b"})
    EXPECT_EQ(without_login(named), named);
  EXPECT_EQ(without_login("sluice://a:hush@h?tls=on"), "sluice://h?tls=on");
}

}  // namespace
}  // namespace sluice::cli
