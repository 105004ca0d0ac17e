// The judgement of a route's calls and a webhook's posts, in virtual time.
#include <gtest/gtest.h>

#include "client/gateway/outcomes/judge.h"
#include "client/gateway/visits/call_sorter.h"

namespace sluice::gateway {
namespace {

class RouteOutcomes : public ::testing::Test {
 protected:
  struct Sent {
    int status = 200;
    std::string path = "/orders/17";
    std::string_view reason = {}, caller = "customer";
    Millis waited{5};
  };

  /// The calls come in each `every`th second. Returns whether the route fails at the end.
  bool fails_after(int seconds, const std::vector<Sent>& calls, int every = 1) {
    for (int second = 0; second < seconds; ++second) {
      now_ += std::chrono::seconds(1);
      if (second % every == 0)
        for (const Sent& one : calls) {
          const web::Head request{.method = "GET", .target = one.path};
          sorter.take({request, one.caller, one.status, one.reason, one.waited}, now_);
        }
      const Results results = sorter.collect();
      if (!judge_ && Judge::is_suspicious(results)) judge_ = Judge();
      if (!judge_) continue;
      judge_->take(results, now_);
      const Judge::Finding finding = judge_->finding(Judge::Kind::route, now_);
      if (finding != Judge::Finding::undecided) fails_ = finding == Judge::Finding::failing;
      if (finding == Judge::Finding::sound) judge_.reset();
      has_ever_failed |= fails_;
    }
    return fails_;
  }

  CallSorter sorter;
  bool has_ever_failed = false;

 private:
  std::optional<Judge> judge_;
  SteadyTime now_{0};
  bool fails_ = false;
};

TEST_F(RouteOutcomes, ThreeRareFailuresAreAFaultUntilACallSucceeds) {
  EXPECT_FALSE(fails_after(40, {{500}}, 20));
  EXPECT_TRUE(fails_after(1, {{500}}));
  EXPECT_TRUE(fails_after(86'400, {}));
  EXPECT_TRUE(fails_after(60, {{404, "/.env"}, {401, "/orders/17", "login_required"}}));
  EXPECT_FALSE(fails_after(1, {{200}}));
}

TEST_F(RouteOutcomes, OneBrokenInstanceOfThreeIsAFault) {
  EXPECT_TRUE(fails_after(11, {{502}, {200}, {200}}));
  EXPECT_TRUE(fails_after(600, {{502}, {200}, {200}}));
  EXPECT_FALSE(fails_after(5, {{200}, {200}, {200}}));
}

TEST_F(RouteOutcomes, ARestartAndAFewErrorsAreNone) {
  fails_after(600, {{502}, {502}, {502}}, 600);
  fails_after(1, {{200}});
  fails_after(8, std::vector<Sent>(100, {503, "/", "unavailable"}));
  fails_after(60, {{200}}, 60);
  for (int nth = 0; nth < 100; ++nth) {
    fails_after(1, {{500}});
    fails_after(9, {{200}});
  }
  EXPECT_FALSE(has_ever_failed);
}

TEST_F(RouteOutcomes, CallsThatUsedToSucceedAreAFaultWhenAllGet404) {
  fails_after(1, {{200}});
  EXPECT_FALSE(fails_after(60, {{200}, {404, "/orders/18"}, {404, "/orders/19"}}));
  EXPECT_TRUE(fails_after(11, {{404, "/orders/5f3a"}}));
  EXPECT_FALSE(fails_after(1, {{200}}));
  EXPECT_TRUE(fails_after(11, {{401, "/orders/17", "", "another customer"}}));
}

TEST_F(RouteOutcomes, AScannerNeitherRaisesNorHidesAFault) {
  fails_after(60, {{404, "/.env"}, {501}});
  fails_after(1, {{200}});
  std::vector<Sent> scan = {{404, "/.env"},
                            {500, "/%00"},
                            {404, "/orders/99", "", "stranger"},
                            {429, "/orders/17", "rate_limited"},
                            {499, "/orders/17", "caller_left"}};
  fails_after(600, scan);
  EXPECT_FALSE(has_ever_failed);
  scan.push_back({500});
  EXPECT_TRUE(fails_after(11, scan));
}

TEST_F(RouteOutcomes, CallersWhoGiveUpShowAHangUnlessAnswersAreAlwaysSlow) {
  const Sent leaves{499, "/", "caller_left", "customer", Millis(2'000)};
  fails_after(1, {{200}});
  EXPECT_TRUE(fails_after(11, {leaves}));
  EXPECT_TRUE(sorter.take_if_overdue(Millis(30'000)));
  EXPECT_FALSE(fails_after(20, {{200, "/", "", "customer", Millis(25'000)}}));
  EXPECT_FALSE(fails_after(60, {leaves}));
  EXPECT_FALSE(sorter.take_if_overdue(Millis(30'000)));
}

TEST_F(RouteOutcomes, ARefusedLoginCountsOnlyIfItsCredentialsUsedToSucceed) {
  const web::Head bare, known{.fields = {{"Authorization", "Bearer a"}}},
      guessed{.fields = {{"Authorization", "Bearer b"}}};
  for (const web::Head* request : {&bare, &known}) sorter.take({*request, "User:a", 200}, {});
  for (const web::Head* request : {&bare, &guessed}) sorter.take({*request, "address", 401, "login_required"}, {});
  EXPECT_EQ(sorter.collect().missed, 0U);
  sorter.take({known, "address", 401, "login_required"}, {});
  EXPECT_EQ(sorter.collect().missed, 1U);
}

TEST(WebhookOutcomes, TwoFailedAttemptsAreAFaultUntilAPostSucceeds) {
  using namespace std::chrono_literals;
  Judge judge;
  judge.take({.missed = 1}, 0s);
  judge.take({.missed = 1}, 5s);
  EXPECT_EQ(judge.finding(Judge::Kind::webhook, 9s), Judge::Finding::undecided);
  EXPECT_EQ(judge.finding(Judge::Kind::webhook, 10s), Judge::Finding::failing);
  EXPECT_EQ(judge.finding(Judge::Kind::webhook, 24h), Judge::Finding::failing);
  judge.take({.good = 1}, 24h);
  EXPECT_EQ(judge.finding(Judge::Kind::webhook, 24h), Judge::Finding::sound);
}

}  // namespace
}  // namespace sluice::gateway
