// The fetches of an outside issuer's keys, and the logins that wait for them, on a whole node in virtual time.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "protocol/sasl/signing_key.h"
#include "tests/sim/node/lone_node.h"

namespace sluice::broker::sim {
namespace {

using namespace std::chrono_literals;

class NodeIssuers : public LoneNode {
 protected:
  void SetUp() override {
    access().key_fetcher().begin([this](const std::string& url, const std::string&, auto done) {
      done(document(url));
      return std::shared_ptr<void>();
    });
    write(issuer_key("corp"), encode_row(Issuer{.url = "https://id.example", .audiences = {"a"}, .logins = true}));
    scheduler_.run_for(1s);
  }
  Result<std::string> document(const std::string& url) {
    if (url == "https://id.example/keys") return sasl::key_set_json(std::vector{pair_.public_key});
    ++fetches_;
    if (is_down_) return fail(Errc::io_error, fmt::format("attempt {} is refused", fetches_));
    return R"({"issuer":"https://id.example","jwks_uri":"https://id.example/keys"})";
  }
  AccessService& access(std::uint32_t shard = 0) { return life_->api(shard).access(); }
  void write(const std::string& key, const std::optional<std::string>& value) {
    const auto owner = std::make_shared<const Caller>(Caller{.login = {.kind = Login::Kind::owner}});
    ASSERT_TRUE(answer_to<std::uint64_t>([&](auto done) {
      life_->api(0).gate().rows().write_rows(owner, {std::string(kAuthTable), {{key, value}}}, done);
    }));
  }
  std::string token(const sasl::KeyPair& pair, std::string_view subject = "anna") {
    const std::string claims = fmt::format(R"({{"iss":"https://id.example","aud":"a","sub":"{}","exp":{}}})", subject,
                                           (access().now() + 1h) / 1s);
    return sasl::sign_jws(pair.private_key, sasl::key_id(pair.public_key), "JWT", claims).value();
  }
  Result<Login> log_in(std::string_view text) { return access(2).log_in({text, {}, "test"}, "client"); }
  Nanos wait_for_key(const std::string& text) {
    const SteadyTime began = scheduler_.now();
    EXPECT_TRUE(access(2).lacks_key(text));
    EXPECT_TRUE(answer_to<bool>([&](auto done) { access(2).await_key(text, [done] { done(true); }); }));
    return scheduler_.now() - began;
  }

  SeededRandom random_{1};
  sasl::KeyPair pair_ = sasl::make_key_pair(random_);
  int fetches_ = 0;
  bool is_down_ = false;
};

TEST_F(NodeIssuers, KeysAreFetchedEveryTenMinutesAndOnlyChangesAreStored) {
  const std::uint64_t revision = access().view().revision();
  scheduler_.run_for(19min);
  EXPECT_EQ(fetches_, 2);
  EXPECT_EQ(access().view().revision(), revision);
  const std::string old = token(std::exchange(pair_, sasl::make_key_pair(random_)));
  EXPECT_TRUE(log_in(old));
  scheduler_.run_for(2min);
  EXPECT_FALSE(log_in(old));
  lose_power();
  EXPECT_TRUE(log_in(token(pair_)));
  EXPECT_EQ(fetches_, 3);
}

TEST_F(NodeIssuers, UnknownKeysCauseOneFetchInTenSeconds) {
  pair_ = sasl::make_key_pair(random_);
  EXPECT_LT(wait_for_key(token(pair_)), 500ms);
  EXPECT_TRUE(log_in(token(pair_)));
  fetches_ = 0;
  for (int nth = 0; nth < 18; ++nth) EXPECT_EQ(wait_for_key(token(sasl::make_key_pair(random_))) / 100ms, 20);
  EXPECT_EQ(fetches_, 3);
}

TEST_F(NodeIssuers, TheLoginsThatWaitHaveALimit) {
  const std::string unknown = token(sasl::make_key_pair(random_));
  int waiting = 0;
  for (; waiting < 1'000 && access().lacks_key(unknown); ++waiting) access().await_key(unknown, [&] { --waiting; });
  EXPECT_EQ(waiting, 256);
  scheduler_.run_for(3s);
  EXPECT_EQ(waiting, 0);
}

TEST_F(NodeIssuers, AnOutageKeepsTheKeysAndIsTriedEachMinute) {
  is_down_ = true;
  scheduler_.run_for(15min + 30s);
  EXPECT_EQ(fetches_, 7);
  EXPECT_TRUE(log_in(token(pair_)));
  const IssuerState state = access(1).stats().issuers.at(0);
  EXPECT_EQ(state.failing_for / 1min, 5);
  EXPECT_TRUE(state.failure.ends_with("attempt 2 is refused")) << state.failure;
  is_down_ = false;
  scheduler_.run_for(1min);
  EXPECT_EQ(access(1).stats().issuers.at(0).failure, "");
}

TEST_F(NodeIssuers, EachSubjectHasOneBudgetWhileItIsLoggedIn) {
  std::shared_ptr<UserBudget> budget = log_in(token(pair_)).value().budget;
  EXPECT_EQ(log_in(token(pair_)).value().budget, budget);
  EXPECT_NE(log_in(token(pair_, "ben")).value().budget, budget);
  EXPECT_EQ(budget.use_count(), 1);
}

}  // namespace
}  // namespace sluice::broker::sim
