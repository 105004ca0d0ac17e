// The rules of alerts in virtual time. Each gateway is a Tracker and a Ledger, and a round takes 15 seconds.
#include <gtest/gtest.h>

#include <deque>

#include "client/gateway/alerts/ledger.h"
#include "client/gateway/alerts/tracker.h"

namespace sluice::gateway::alerts {
namespace {

using sluice_inspection::ClusterProblem, sluice_inspection::ProblemReport;

ClusterProblem stuck_group(std::string group = "billing") { return {"group_stuck", std::move(group), "warning"}; }
ClusterProblem full_disk() { return {"disk_full", "2", "error", "", "", 2}; }

class Alerts : public ::testing::Test {
 protected:
  struct Watcher {
    Rank rank;
    Tracker tracker;
    Ledger ledger;
    Mark receiver;
    std::list<Problem> own = {};
    bool runs = true, posts_arrive = true, sees_broker = true;
  };

  Watcher& start(std::set<std::string> muted = {}, std::optional<Millis> renew_every = {}, Mark receiver = 7) {
    const Rank rank{watchers_.size(), 0};
    return watchers_.emplace_back(rank, Tracker(kUsualRound, std::move(muted), now_),
                                  Ledger(receiver, rank, renew_every), receiver);
  }

  /// Returns the posts, such as `2a +code/subject -code/subject;` for the first gateway in the second round.
  /// The youngest gateway goes first, which is the harder order.
  std::string rounds(int count) {
    std::string posts;
    for (int round = 1; round <= count; ++round) {
      now_ += kUsualRound;
      for (std::size_t nth = watchers_.size(); nth-- > 0;)
        if (const std::string post = turn_of(watchers_[nth]); !post.empty())
          posts.append(std::to_string(round)).append(1, static_cast<char>('a' + nth)).append(post).append(";");
    }
    return posts;
  }
  std::string rounds(int count, std::vector<ClusterProblem> problems) {
    report.problems = std::move(problems);
    return rounds(count);
  }

  ProblemReport report;
  Alert last_posted;

 private:
  std::string turn_of(Watcher& one) {
    if (!one.runs) return {};
    one.tracker.take(one.sees_broker ? BrokerAnswer(report) : BrokerAnswer(Error{ErrorCode::timed_out, ""}), one.own,
                     now_, std::chrono::duration_cast<WallTime>(now_));
    std::vector<Note> notes;
    for (const Watcher& other : watchers_) {
      if (&other == &one || !other.runs || !other.sees_broker || !one.sees_broker) continue;
      Note note{other.rank, {}, {{other.receiver, other.ledger.posts()}}};
      for (const auto& [mark, alert] : other.tracker.open()) note.open.insert(mark);
      notes.push_back(decode_note(encode_note(note)).value());
    }
    const std::vector<Alert> planned = one.ledger.plan(one.tracker.open(), notes, now_, {});
    if (!planned.empty()) one.ledger.settle(planned, one.posts_arrive);
    if (!planned.empty()) last_posted = planned.back();
    std::multiset<std::string> words;
    for (const Alert& alert : planned) words.insert((alert.ended ? " -" : " +") + alert.code + "/" + alert.subject);
    std::string post;
    for (const std::string& word : words) post += word;
    return one.posts_arrive ? post : "";
  }

  std::deque<Watcher> watchers_;
  SteadyTime now_{0};
};

TEST_F(Alerts, OpenAfterTwoAnswersInARowAndEndAfterAMinute) {
  start();
  EXPECT_EQ(rounds(1, {stuck_group()}), "");
  EXPECT_EQ(rounds(1, {}), "");
  EXPECT_EQ(rounds(9, {stuck_group()}), "2a +group_stuck/billing;");
  EXPECT_EQ(rounds(4, {}), "");
  EXPECT_EQ(rounds(9, {{"group_stuck", "billing", "warning", "another text"}}), "");
  EXPECT_EQ(rounds(9, {}), "5a -group_stuck/billing;");
}

TEST_F(Alerts, AreRepeatedTogetherAfterFourHours) {
  start();
  rounds(2, {stuck_group("x")});
  EXPECT_EQ(rounds(1'000, {stuck_group("x"), stuck_group("y")}),
            "2a +group_stuck/y;960a +group_stuck/x +group_stuck/y;");
}

TEST_F(Alerts, MissingFiguresEndNone) {
  Watcher& one = start({"broker_unreachable"});
  rounds(2, {stuck_group(), full_disk()});
  one.sees_broker = false;
  EXPECT_EQ(rounds(20, {}), "");
  one.sees_broker = true;
  report = {.complete = false, .missing_nodes = {2}};
  EXPECT_EQ(rounds(20), "");
  report = {.missing_nodes = {2}};
  EXPECT_EQ(rounds(20), "5a -group_stuck/billing;");
  report = {};
  EXPECT_EQ(rounds(20), "5a -disk_full/2;");
}

TEST_F(Alerts, AListWithGapsEndsThoseThatItCovers) {
  start({"more_problems"});
  rounds(2, {stuck_group(), full_disk(), {"nodes_down", "3"}, {"service_without_instances", "orders"}});
  report.complete = false;
  EXPECT_EQ(rounds(20, {{"more_problems"}}), "");
  EXPECT_EQ(rounds(20, {}), "5a -disk_full/2 -nodes_down/3 -service_without_instances/orders;");
}

Problem failing_route(const std::string& name = "a") {
  return {kRouteFailing, name + " fails: 500", "", true, "billing"};
}

TEST_F(Alerts, AllOutagesOfAServiceShareOneThatLastsUntilTheLastIsOver) {
  Watcher& one = start();
  one.own = {failing_route(), {"no_instance", "x", "", true, "billing"}};
  EXPECT_EQ(rounds(9, {{"service_without_instances", "billing"}, stuck_group()}),
            "2a +service_without_instances/billing;");
  EXPECT_EQ(rounds(9, {{"service_crash_loop", "billing"}}), "");
  one.own = {failing_route()};
  EXPECT_EQ(rounds(99, {}), "5a +service_without_instances/billing;") << "the instances are back, and fail";
  EXPECT_EQ(last_posted.text, "a fails: 500");
  one.own = {};
  EXPECT_EQ(rounds(9), "5a -service_without_instances/billing;");
}

TEST_F(Alerts, AWebhookThatFailsAfterItsPauseIsPostedAgain) {
  Watcher& one = start();
  one.own = {{"webhook_paused", "acme is paused", "", false, "acme"}};
  rounds(2);
  one.own = {{"webhook_failing", "acme fails: 500", "", false, "acme"}};
  rounds(6);
  EXPECT_EQ(last_posted.text, "acme fails: 500");
  EXPECT_EQ(last_posted.severity, Severity::error);
}

TEST_F(Alerts, TheCrashLoopOfOneInstanceHidesNoLaterOutage) {
  Watcher& one = start();
  rounds(2, {{"service_crash_loop", "billing"}});
  one.own = {failing_route("a"), failing_route("b"), failing_route("a")};
  EXPECT_EQ(rounds(9), "2a +gateway_route_failing/billing;");
  EXPECT_EQ(last_posted.text, "a fails: 500; b fails: 500");
}

TEST_F(Alerts, TheDenialsOfAGatewayAreNoNewsAfterItHasGotItsRight) {
  Watcher& one = start();
  one.own = {{"missing_right", "x"}};
  rounds(2, {{"clients_denied", "", "notice", "front"}});
  one.own = {};
  EXPECT_EQ(rounds(20), "5a -gateway_missing_right/x;");
  EXPECT_EQ(rounds(1, {{"clients_denied", "", "notice", "front and 1 more"}}), "1a +clients_denied/;");
}

TEST_F(Alerts, ARouteThatHasFailedForLongHidesNoLaterProblem) {
  start().own = {failing_route()};
  rounds(20);
  EXPECT_EQ(rounds(9, {stuck_group()}), "2a +group_stuck/billing;");
  EXPECT_EQ(rounds(9, {{"service_without_instances", "billing"}}), "2a +service_without_instances/billing;");
}

TEST_F(Alerts, ARefusedPushIsOne) {
  start().own = {{"no_space", "push", "", true, kRegistryRoute}, {"no_space", "log"}};
  EXPECT_EQ(rounds(9), "2a +gateway_no_space/push;");
}

TEST_F(Alerts, AGroupHasTwoMinutesToFormAgainAfterAnOutage) {
  Watcher& one = start({"broker_unreachable"});
  one.sees_broker = false;
  rounds(2);
  one.sees_broker = true;
  EXPECT_EQ(rounds(20, {stuck_group()}), "9a +group_stuck/billing;");
}

TEST_F(Alerts, ARestartedGatewayPostsOnlyTheEnds) {
  Watcher& one = start();
  for (const Alert& alert : {Alert{"group_stuck", "billing"}, Alert{"disk_full", "2"}, Alert{"gateway_silent", "x"}}) {
    one.tracker.restore(alert);
    one.ledger.restore(alert, {});
  }
  EXPECT_EQ(rounds(20, {stuck_group()}), "5a -disk_full/2;8a -gateway_silent/x;");
  EXPECT_EQ(rounds(20, {}), "5a -group_stuck/billing;");
}

TEST_F(Alerts, AStoppedRaftGroupHidesOtherProblemsOnlyWhileNodesAreDown) {
  start();
  const ClusterProblem leaderless{"groups_without_leader", "", "error"};
  EXPECT_EQ(rounds(100, {leaderless, {"nodes_down", "2", "warning"}, stuck_group()}), "2a +groups_without_leader/;");
  EXPECT_EQ(rounds(100, {leaderless, stuck_group()}), "9a +group_stuck/billing;");
}

TEST_F(Alerts, AFailedPostIsTriedAgainWithThePresentState) {
  Watcher& one = start();
  rounds(2, {stuck_group("old")});
  one.posts_arrive = false;
  rounds(9, {stuck_group("brief")});
  rounds(9, {stuck_group("new")});
  one.posts_arrive = true;
  EXPECT_EQ(rounds(9), "1a +group_stuck/new -group_stuck/old;");
}

TEST_F(Alerts, OnlyARisingSeverityIsNews) {
  start();
  rounds(2, {{"c", "", "notice"}});
  EXPECT_EQ(rounds(3, {{"c", "", "warning"}}), "1a +c/;");
  EXPECT_EQ(rounds(3, {{"c", "", "notice"}}), "");
}

TEST_F(Alerts, AlertmanagerGetsThemEachMinuteAndAnEndForTheOldSeverity) {
  start({}, std::chrono::minutes(1));
  EXPECT_EQ(rounds(10, {{"c", "", "notice"}}), "2a +c/;6a +c/;10a +c/;");
  EXPECT_EQ(rounds(1, {{"c", "", "error"}}), "1a +c/ -c/;");
  EXPECT_EQ(rounds(20, {}), "4a +c/;5a -c/;");
}

TEST_F(Alerts, APlannedRestartRaisesNoAlertUntilItLastsTooLong) {
  start();
  ClusterProblem down{"nodes_down", "2", "warning"};
  down.planned = true;
  EXPECT_EQ(rounds(8, {down}), "");
  down.planned = false;
  EXPECT_EQ(rounds(3, {down}), "2a +nodes_down/2;");
}

TEST_F(Alerts, AnEffectWaitsUntilItHasOutlastedItsCause) {
  start();
  const ClusterProblem two{"nodes_down", "2"}, three{"nodes_down", "3"};
  EXPECT_EQ(rounds(9, {two, three, {"groups_without_leader"}, stuck_group()}), "2a +groups_without_leader/;");
  EXPECT_EQ(rounds(9, {three}), "5a +nodes_down/3 -groups_without_leader/;");
}

TEST_F(Alerts, AWarningDoesNotEndBecauseItHasComeTrue) {
  Watcher& one = start();
  rounds(2, {{"disk_nearly_full", "2"}});
  one.own = {{"no_space"}, {"otlp_paused"}};
  EXPECT_EQ(rounds(9, {full_disk(), {"disk_nearly_full", "3"}}), "2a +disk_full/2 +disk_nearly_full/3;");
  one.own = {{"no_space"}};
  EXPECT_EQ(rounds(9, {{"disk_nearly_full", "3"}}), "5a -disk_full/2 -disk_nearly_full/2;");
}

TEST_F(Alerts, TheirNumberIsBoundedAndErrorsStillComeThrough) {
  const Watcher& one = start();
  report.complete = false;
  for (int nth = 0; nth < 2'100; ++nth) report.problems.push_back(stuck_group(std::to_string(nth)));
  rounds(2);
  EXPECT_EQ(one.tracker.open().size(), Tracker::kMostAlerts);
  EXPECT_EQ(rounds(2, {full_disk()}), "2a +disk_full/2;");
}

TEST_F(Alerts, OnlyTheOldestOfThreeGatewaysPosts) {
  for (int nth = 0; nth < 3; ++nth) start();
  EXPECT_EQ(rounds(1'000, {full_disk()}), "2a +disk_full/2;962a +disk_full/2;");
  EXPECT_EQ(rounds(20, {}), "5a -disk_full/2;");
}

TEST_F(Alerts, AGatewayWithAnotherReceiverPostsToo) {
  start();
  start({}, {}, 8);
  EXPECT_EQ(rounds(9, {full_disk()}), "2b +disk_full/2;2a +disk_full/2;");
}

TEST_F(Alerts, AnHeirPostsOnlyTheEnd) {
  Watcher& first = start();
  rounds(2, {full_disk()});
  start();
  start();
  EXPECT_EQ(rounds(9), "");
  first.runs = false;
  EXPECT_EQ(rounds(9), "");
  EXPECT_EQ(rounds(20, {}), "5c -disk_full/2;");
  EXPECT_EQ(last_posted.started, 2 * kUsualRound);
}

TEST_F(Alerts, AGatewayWhosePostsFailStepsBack) {
  Watcher& first = start();
  start();
  rounds(3, {stuck_group()});
  first.posts_arrive = false;
  EXPECT_EQ(rounds(9, {full_disk()}), "3b +disk_full/2;5b -group_stuck/billing;");
  first.posts_arrive = true;
  EXPECT_EQ(rounds(20, {}), "5b -disk_full/2;");
}

TEST_F(Alerts, AGatewayPostsAfter30SecondsWithoutItsBroker) {
  start();
  Watcher& second = start();
  second.sees_broker = false;
  second.own = {{"broker_away"}, {"missing_right"}};
  EXPECT_EQ(rounds(9), "2b +broker_unreachable/;");
  second.sees_broker = true;
  second.own = {};
  EXPECT_EQ(rounds(9), "5b -broker_unreachable/;");
}

TEST_F(Alerts, AYoungerGatewayPostsWhatTheOlderOneLacks) {
  Watcher& first = start({"disk_full"});
  Watcher& second = start();
  first.own = {{"bad_route", "x: 1"}};
  second.own = {{"bad_route", "x: 2"}, {"bad_route", "y: 3"}};
  EXPECT_EQ(rounds(9, {full_disk()}), "2a +gateway_bad_route/x;5b +disk_full/2 +gateway_bad_route/y;");
  first.own = {};
  EXPECT_EQ(rounds(20), "5a -gateway_bad_route/x;9b +gateway_bad_route/x;") << "it lasts in the second one";
}

TEST(AlertNotes, SkipUnknownLinesAndRefuseOtherTexts) {
  EXPECT_EQ(decode_note("rank 1 2\nnew x\nopen 3\nreceiver 4\nreceiver 5 1 6"),
            (Note{{1, 2}, {3}, {{5, {true, {6}}}}}));
  for (const char* text : {"", "{}", "rank 1", "rank 1 x", "open 1"}) EXPECT_FALSE(decode_note(text)) << text;
}

}  // namespace
}  // namespace sluice::gateway::alerts
