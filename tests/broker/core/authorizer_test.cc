// Access must answer as Kafka's own authorizer did (foreign/authorizer.txt), and as a model that reads every rule.
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <sstream>
#include <vector>

#include "broker/core/access/auth_view.h"
#include "protocol/base/random.h"

namespace sluice::broker {
namespace {

constexpr int kFirstAskedOperation = 3, kLastAskedOperation = 15;

/// AuthorizerCases.java describes the file's format.
struct ForeignCase {
  std::string text, user;
  Resource resource{};
  std::string name;  ///< "?": any name
  Operations allowed = 0;
};
struct ForeignLine {
  std::vector<Rule> rules;
  std::vector<ForeignCase> cases;
};

Resource resource_of_digit(char digit) {
  constexpr std::array kFromTwo{
      Resource::topic, Resource::group, Resource::cluster, Resource::transactional_id, Resource::delegation_token,
      Resource::user};
  return kFromTwo.at(static_cast<std::size_t>(digit - '2'));
}

std::vector<ForeignLine> foreign_lines() {
  std::vector<ForeignLine> lines;
  std::ifstream file(SLUICE_SOURCE_DIR "/tests/broker/core/foreign/authorizer.txt");
  for (std::string text; std::getline(file, text);) {
    if (text.starts_with('#')) continue;
    ForeignLine& line = lines.emplace_back();
    std::istringstream words(text);
    std::string word;
    while (words >> word && word != "|") {
      line.rules.push_back({.principal = "User:" + word.substr(1, 1),
                            .resource = resource_of_digit(word[2]),
                            .name = word.substr(5),
                            .prefixed = word[4] == '>',
                            .operation = static_cast<Operation>(std::stoi(word.substr(3, 1), nullptr, 16)),
                            .deny = word[0] == '-'});
    }
    while (words >> word) {
      const std::size_t colon = word.find(':');
      line.cases.push_back({word, word.substr(0, 1), resource_of_digit(word[1]), word.substr(2, colon - 2),
                            static_cast<Operations>(std::stoul(word.substr(colon + 1), nullptr, 16))});
    }
  }
  return lines;
}

/// The operations for which `allows` holds, of those that the file asks about.
template <class Allows>
Operations answer_to(const ForeignCase& asked, Allows allows) {
  Operations allowed = 0;
  const int last = asked.name == "?" ? static_cast<int>(Operation::write) : kLastAskedOperation;
  for (int number = kFirstAskedOperation; number <= last; ++number)
    if (allows(Right{asked.resource, static_cast<Operation>(number)})) allowed |= Operations{1} << number;
  return allowed;
}

Operations answer_of_view(const AuthView& view, const ForeignCase& asked) {
  const Access& access = view.access_of(asked.user);
  return answer_to(asked, [&](Right right) {
    return asked.name == "?" ? access.allows_any(right) : access.allows(right, asked.name);
  });
}

bool model_allows(const std::vector<Rule>& rules, const std::string& user, Right right, const std::string& name) {
  using enum Operation;
  bool allowed = false;
  for (const Rule& rule : rules) {
    if (rule.principal != "User:*" && rule.principal != "User:" + user) continue;
    if (rule.resource != right.resource) continue;
    if (rule.prefixed ? !name.starts_with(rule.name) : rule.name != name && rule.name != "*") continue;
    const Operation has = rule.operation;
    const bool named = has == all || has == right.operation;
    if (rule.deny && named) return false;
    const bool implied =
        (right.operation == describe && (has == read || has == write || has == remove || has == alter)) ||
        (right.operation == describe_configs && has == alter_configs);
    allowed = allowed || (!rule.deny && (named || implied));
  }
  return allowed;
}

Operations answer_of_model(const std::vector<Rule>& rules, const ForeignCase& asked) {
  return answer_to(asked, [&](Right right) {
    if (asked.name != "?") return model_allows(rules, asked.user, right, asked.name);
    // If any name is allowed, one of these is. No rule contains a "z".
    return std::ranges::any_of(rules, [&](const Rule& rule) {
      const std::string name = rule.prefixed ? rule.name + "z" : rule.name == "*" ? "z" : rule.name;
      return model_allows(rules, asked.user, right, name);
    });
  });
}

void add_users(AuthView& view) {
  for (const char* user : {"a", "b", "c"}) view.apply(user_key(user), encode_row(User{}));
}

TEST(Authorizer, AnswersAsKafkaDidAndSoDoesTheModel) {
  std::size_t cases = 0, granting = 0;
  for (const ForeignLine& line : foreign_lines()) {
    AuthView view;
    add_users(view);
    for (const Rule& rule : line.rules) view.apply(rule_key(rule), encode_row(rule));
    ASSERT_EQ(view.rules().size(), line.rules.size());
    for (const ForeignCase& asked : line.cases) {
      ASSERT_EQ(answer_of_view(view, asked), asked.allowed) << "case " << cases << ": " << asked.text;
      ASSERT_EQ(answer_of_model(line.rules, asked), asked.allowed) << "case " << cases << ": " << asked.text;
      ++cases;
      granting += asked.allowed != 0 ? 1 : 0;
    }
  }
  EXPECT_EQ(cases, 10'000U);
  EXPECT_GT(granting, 3'000U);
}

TEST(Authorizer, RulesOfRolesCountAsTheUsersOwn) {
  SeededRandom random(1);
  const std::vector<ForeignLine> lines = foreign_lines();
  ASSERT_FALSE(lines.empty());
  for (const ForeignLine& line : lines) {
    AuthView view;
    add_users(view);
    for (Rule rule : line.rules) {
      const std::string user = rule.principal.substr(kUserPrefix.size());
      if (user != "*" && !random.one_in(3)) {
        const std::string role = user + std::to_string(random.below(2));
        view.apply(role_key(role, user), std::string(kRoleValue));
        rule.principal = "Role:" + role;
      }
      view.apply(rule_key(rule), encode_row(rule));
    }
    for (const ForeignCase& asked : line.cases) ASSERT_EQ(answer_of_view(view, asked), asked.allowed) << asked.text;
  }
}

TEST(Authorizer, FollowsTheModelWhileRulesComeAndGo) {
  SeededRandom random(2);
  AuthView view;
  add_users(view);
  std::vector<Rule> rules;
  const std::vector<ForeignLine> lines = foreign_lines();
  ASSERT_FALSE(lines.empty());
  for (const ForeignLine& line : lines) {
    for (const Rule& rule : line.rules) {
      if (std::ranges::find(rules, rule) == rules.end()) rules.push_back(rule);
      view.apply(rule_key(rule), encode_row(rule));
      if (rules.size() > 15) {
        const auto gone = rules.begin() + static_cast<std::ptrdiff_t>(random.below(rules.size()));
        view.apply(rule_key(*gone), std::nullopt);
        rules.erase(gone);
      }
      const ForeignCase& asked = line.cases[random.below(line.cases.size())];
      ASSERT_EQ(answer_of_view(view, asked), answer_of_model(rules, asked)) << asked.text;
    }
  }
}

}  // namespace
}  // namespace sluice::broker
