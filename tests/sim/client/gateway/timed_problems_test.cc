// The problems that only calls can find, through restarts and outages, in virtual time.
#include <sluice/discovery.h>

#include "tests/sim/client/gateway/timed_test.h"

namespace sluice::gateway::sim {
namespace {

class AnsweringInstance final : web::Handler {
 public:
  AnsweringInstance(Site& site, int port)
      : host_(site.new_host()), server_(host_->clock(), web::ServerOptions(), static_cast<web::Handler&>(*this)) {
    server_.listen(site.network.listen(host_->owner(), "127.0.0.1", port));
  }

 private:
  void serve(web::Exchange& exchange) override { exchange.reply(200, {}, {}); }
  void refuse(web::Exchange& exchange, int code, std::string_view) override { exchange.reply(code, {}, {}); }

  const std::shared_ptr<Host> host_;
  web::Server server_;
};

class TimedProblems : public TimedTest {
 protected:
  /// The codes of each gateway's problems, with a semicolon behind each gateway.
  std::string problems_after(Nanos time) {
    site->run_for(time);
    std::string codes;
    for (const auto& gateway : site->gateways) {
      for (const Problem& problem : gateway->problems.present) codes += problem.code + ' ';
      if (codes.ends_with(' ')) codes.pop_back();
      codes += ';';
    }
    return codes;
  }
  void restart_gateways(const std::function<void()>& meanwhile = [] {}) {
    for (const auto& gateway : site->gateways) gateway->kill();
    meanwhile();
    for (const auto& gateway : site->gateways) gateway->boot();
  }
  Registration register_at(int port) {
    const RegisterOptions options{.name = "billing", .port = port, .host = "127.0.0.1"};
    const auto made = site->await([&] { return site->client.register_service(options); });
    site->run_for(1s);
    return made ? *made : Registration();
  }
  /// The gateway picks at random, so this many calls try each of two instances often.
  void call_billing(std::size_t gateway) {
    for (int nth = 0; nth < 40; ++nth) {
      EXPECT_EQ(ask(gateway, "/pay").status, 200);
      site->run_for(200ms);
    }
  }
};

TEST_F(TimedProblems, AMissingInstanceOutlastsRestartsUntilOneComes) {
  start({.gateways = 2});
  site->add_route("pay", {.service = "Billing"});
  EXPECT_EQ(problems_after(5s), ";;");
  EXPECT_EQ(ask(0, "/pay").status, 503);
  EXPECT_EQ(problems_after(5s), "no_instance;no_instance;");
  restart_gateways();
  EXPECT_EQ(problems_after(10s), "no_instance;no_instance;");

  const Registration instance = register_at(9'000);
  EXPECT_EQ(problems_after(0s), ";;");
  EXPECT_TRUE(site->await([&] { return instance.close(); }));
  EXPECT_EQ(problems_after(5s), ";;");
  restart_gateways();
  EXPECT_EQ(problems_after(10s), ";;");
}

TEST_F(TimedProblems, AMissingInstanceIsForgottenWithItsRoute) {
  start();
  site->add_route("pay", {.service = "billing"});
  EXPECT_EQ(ask(0, "/pay").status, 503);
  EXPECT_EQ(problems_after(5s), "no_instance;");
  site->add_route("pay", {.check = true});
  EXPECT_EQ(problems_after(5s), ";");
  site->add_route("pay", {.service = "billing"});
  EXPECT_EQ(problems_after(5s), ";");
}

TEST_F(TimedProblems, ARefusingInstanceOutlastsRestartsUntilItAnswersOrLeaves) {
  start({.gateways = 2});
  const AnsweringInstance sound(*site, 9'000);
  const Registration first = register_at(9'000), second = register_at(9'001);
  site->add_route("pay", {.service = "billing"});
  call_billing(0);
  restart_gateways();
  EXPECT_EQ(problems_after(10s), "instance_refuses;instance_refuses;");

  const AnsweringInstance repaired(*site, 9'001);
  call_billing(1);
  EXPECT_EQ(problems_after(5s), ";;");

  const Registration third = register_at(9'002);
  for (int round = 0; round < 2; ++round) call_billing(0);
  EXPECT_EQ(problems_after(5s), "instance_refuses;instance_refuses;");
  restart_gateways([&] { EXPECT_TRUE(site->await([&] { return third.close(); })); });
  EXPECT_EQ(problems_after(10s), ";;");
  const Registration again = register_at(9'002);
  EXPECT_EQ(problems_after(5s), ";;");
}

TEST_F(TimedProblems, TheFailuresOfAnOutageDoNotMakeAnIdleRouteFail) {
  start();
  site->add_route("in", {.publish = kTopic});
  EXPECT_EQ(ask(0, "/in", "first").status, 200);
  site->nodes[0]->die(true);
  for (int nth = 0; nth < 8; ++nth) EXPECT_GE(ask(0, "/in", "lost").status, 503);
  site->nodes[0]->boot();
  EXPECT_EQ(problems_after(1min), ";");
}

TEST_F(TimedProblems, AShortOutageLeavesNoProblemAtAnIdleRoute) {
  start();
  site->add_route("ask", {.request = "billing.pay", .deadline_ms = 200});
  site->nodes[0]->die(true);
  for (int nth = 0; nth < 8; ++nth) EXPECT_GE(ask(0, "/ask", "lost").status, 503);
  site->nodes[0]->boot();
  EXPECT_EQ(problems_after(15s), "route_failing;");
  EXPECT_EQ(problems_after(1min), ";");
}

TEST_F(TimedProblems, AFailingRouteOutlastsAnOutageAndIsFoundAfterIt) {
  start();
  const Registration instance = register_at(9'000);
  const auto fail_calls = [&](const std::string& path) {
    for (int nth = 0; nth < 6; ++nth) EXPECT_EQ(ask(0, path).status, 502);
  };
  for (const char* const name : {"early", "late"}) site->add_route(name, {.service = "billing"});
  fail_calls("/early");
  EXPECT_EQ(problems_after(15s), "route_failing;");
  cut_off(0, 20s);
  site->run_for(6s);
  fail_calls("/late");
  EXPECT_EQ(problems_after(1min), "route_failing;");
  fail_calls("/late");
  EXPECT_EQ(problems_after(15s), "route_failing route_failing;");
}

}  // namespace
}  // namespace sluice::gateway::sim
