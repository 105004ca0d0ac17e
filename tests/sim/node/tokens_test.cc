// Tokens and their keys on a whole node with three shards, in virtual time.
#include <gtest/gtest.h>

#include "broker/service/access/signing_keys.h"
#include "protocol/sasl/crypto.h"
#include "tests/sim/node/lone_node.h"

namespace sluice::broker::sim {
namespace {

using namespace std::chrono_literals;

class NodeTokens : public LoneNode {
 protected:
  AccessApi& access(std::uint32_t shard = 0) { return life_->api(shard).access(); }
  std::size_t keys() { return access().view().signing_keys().size(); }
  void write(std::vector<RowChange> rows) {
    const auto owner = std::make_shared<const Caller>(Caller{.login = {.kind = Login::Kind::owner}});
    ASSERT_TRUE(answer_to<std::uint64_t>([&](auto done) {
      life_->api(0).gate().rows().write_rows(owner, {std::string(kAuthTable), std::move(rows)}, done);
    }));
  }
  void add_anna() {
    write({{user_key("anna"), encode_row(User{})},
           {secret_key("anna", 0), encode_row(Secret{.sha256 = sasl::digest(sasl::Hash::sha256, "secret")})}});
  }
  Result<Login> log_in(std::string_view text, std::uint32_t shard = 0, std::string_view user = {}) {
    return access(shard).log_in({text, user, "test"}, "client");
  }
  CallerPtr caller_with(std::string_view credential) { return caller_as({}, log_in(credential).value()); }
  Result<std::string> token_for(const CallerPtr& caller, const std::string& audience = {}) {
    return answer_to<IssuedToken>([&](auto done) { access(1).issue_token(caller, audience, done); })
        .map([](const IssuedToken& issued) { return issued.token; });
  }
  std::string token() { return token_for(caller_with("secret")).value(); }
  std::string published_keys() {
    return answer_to<std::string>([&](auto done) { access(2).published_keys(done); }).value();
  }
};

TEST_F(NodeTokens, TheFirstNeedMakesOneKeyForAllThreads) {
  EXPECT_EQ(published_keys(), R"({"keys":[]})");
  EXPECT_FALSE(access().view().written());
  add_anna();
  scheduler_.run_for(2min);
  EXPECT_EQ(keys(), 0U);
  std::vector<std::string> tokens;
  for (std::uint32_t nth = 0; nth < 6; ++nth)
    access(nth % 3).issue_token(caller_with("secret"), {}, [&, nth](Result<IssuedToken> issued) {
      tokens.push_back(issued.value().token);
      EXPECT_TRUE(log_in(tokens.back(), (nth + 1) % 3)) << "another thread knows the key already";
    });
  scheduler_.run_for(1s);
  ASSERT_EQ(tokens.size(), 6U);
  EXPECT_EQ(keys(), 1U);
  lose_power();
  EXPECT_EQ(log_in(tokens[0]).value().user, "anna");
  EXPECT_FALSE(log_in(tokens[0], 0, "bob"));
}

TEST_F(NodeTokens, ATokenThatHasPassedBeforeStillExpires) {
  add_anna();
  const std::string issued = token();
  const Login login = log_in(issued).value();
  EXPECT_NEAR(static_cast<double>(login.token_expires_ms - login.token_issued_ms), 900'500, 500);
  skip(15min + 2s);
  EXPECT_EQ(log_in(issued).value().token_expires_ms, login.token_expires_ms + 30'000);
  skip(30s);
  EXPECT_FALSE(log_in(issued));
}

TEST_F(NodeTokens, TheConsoleRenewsAnExpiredTokenForTwelveHoursAfterTheLogin) {
  add_anna();
  const auto renew = [this](std::string_view credential) {
    return access().log_in({credential, {}, "test", true}, "client").and_then([this](const Login& login) {
      return answer_to<IssuedToken>([&](auto done) { access().issue_session(caller_as({}, login), done); });
    });
  };
  const std::string ordinary = token(), first = renew("secret").value().token;
  skip(11h);
  scheduler_.run_for(2min);
  EXPECT_FALSE(log_in(first)) << "it has expired for all other calls";
  EXPECT_FALSE(renew(ordinary));
  const std::string second = renew(first).value().token;
  EXPECT_EQ(log_in(second).value().user, "anna");
  write({{user_key("anna"), encode_row(User{.enabled = false})}});
  EXPECT_FALSE(renew(second));
  add_anna();
  const std::string third = renew("secret").value().token;
  skip(11h);
  const std::string fourth = renew(third).value().token;
  skip(1h + 1min);
  EXPECT_FALSE(renew(fourth));
}

TEST_F(NodeTokens, ATokenThatHasPassedBeforeEndsWithItsKey) {
  add_anna();
  const std::string issued = token();
  ASSERT_TRUE(log_in(issued));
  Row removal;
  removal.key = std::string(auth_key::kKeys) + access().view().signing_keys().begin()->first;
  removal.removed = true;
  life_->api(0).access().take({std::make_shared<const Row>(removal)});
  EXPECT_FALSE(log_in(issued));
}

TEST_F(NodeTokens, RevokingDisablingAndRemovingEndTheTokensBeforeAndNoLaterOnes) {
  add_anna();
  for (const std::optional<User>& change :
       {std::optional(User{.revoke_tokens = true}), std::optional(User{.enabled = false}), std::optional<User>()}) {
    const std::string before = token();
    ASSERT_TRUE(log_in(before));
    scheduler_.run_for(1ms);
    write({{user_key("anna"), change ? std::optional(encode_row(*change)) : std::nullopt}});
    EXPECT_FALSE(log_in(before));
    add_anna();
    EXPECT_FALSE(log_in(before));
    EXPECT_TRUE(log_in(token()));
  }
}

TEST_F(NodeTokens, AUserThatIsGoneGetsNoneOnItsOldConnection) {
  add_anna();
  const CallerPtr anna = caller_with("secret");
  write({{user_key("anna"), std::nullopt}});
  EXPECT_EQ(token_for(anna).error().code, Errc::unauthenticated);
  EXPECT_EQ(token_for(caller_as({}, {})).error().code, Errc::unauthenticated);
}

TEST_F(NodeTokens, ATokenForAServiceNeedsTheRightAndDoesNotLogIn) {
  add_anna();
  const CallerPtr anna = caller_with("secret");
  EXPECT_EQ(token_for(anna, "payments").error().code, Errc::unauthorized);
  const Rule rule{"User:anna", Resource::service, "*", false, Operation::call, false};
  write({{rule_key(rule), encode_row(rule)}});
  EXPECT_FALSE(log_in(token_for(anna, "payments").value()));
  EXPECT_EQ(token_for(anna, "sluice:other").error().code, Errc::invalid_argument);
  EXPECT_TRUE(log_in(token_for(anna, "sluice:simulated").value()));

  const CallerPtr by_token = caller_with(token());
  EXPECT_TRUE(token_for(by_token, "payments"));
  EXPECT_EQ(token_for(by_token).error().code, Errc::unauthorized);
  EXPECT_EQ(token_for(by_token, "sluice:simulated").error().code, Errc::unauthorized);
}

TEST_F(NodeTokens, KeysAreReplacedWithoutAnybodyAskingAndNoTokenIsLost) {
  add_anna();
  const std::string first = published_keys();
  const auto header_of = [](const std::string& token) { return token.substr(0, token.find('.')); };
  skip(kKeySigningTime - kKeyMargin - 30min);
  scheduler_.run_for(2min);
  EXPECT_EQ(keys(), 2U);
  skip(kKeyMargin + 20min);
  const std::string old_token = token();
  skip(10min);
  EXPECT_NE(header_of(token()), header_of(old_token));
  EXPECT_TRUE(log_in(old_token));

  skip(kKeyMargin);
  scheduler_.run_for(kKeyCheckInterval);
  EXPECT_EQ(keys(), 1U);
  EXPECT_EQ(access().view().sealed_keys().size(), 1U);
  EXPECT_NE(published_keys(), first);

  skip(kKeySigningTime - 2 * kKeyMargin);
  lose_power();
  scheduler_.run_for(2min);
  EXPECT_EQ(keys(), 2U) << "a node that restarts often looks after its keys, too";
}

}  // namespace
}  // namespace sluice::broker::sim
