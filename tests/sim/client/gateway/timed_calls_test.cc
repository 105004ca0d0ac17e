// The waits of calls, and limits and quotas over several gateways, in virtual time.
#include "tests/sim/client/gateway/ledger.h"
#include "tests/sim/client/gateway/timed_test.h"

namespace sluice::gateway::sim {
namespace {

class TimedCalls : public TimedTest {
 protected:
  /// Offers each gateway its calls a second. Returns the number that has passed.
  int admitted(const std::vector<std::uint64_t>& rates, Nanos time) {
    int passed = 0;
    site->each_step = [&] {
      for (std::size_t nth = 0; nth < rates.size(); ++nth)
        for (std::uint64_t left = (rates[nth] + site->random.below(100)) / 100; left > 0; --left)
          site->call(nth, "/api", {}, [&](const web::Fetched& answer) { passed += answer.status == 204 ? 1 : 0; });
    };
    site->run_for(time);
    site->each_step = [] {};
    site->run_until([&] { return site->open_calls() == 0 ? "" : "a call has no answer"; });
    return passed;
  }
};

TEST_F(TimedCalls, APublishWaitsTenSecondsForItsBroker) {
  start();
  site->add_route("in", {.publish = kTopic});
  cut_off(0, 8s);
  EXPECT_EQ(ask(0, "/in", "patient").status, 200);

  site->nodes[0]->die(true);
  site->run_for(1s);
  SteadyTime began = now();
  EXPECT_EQ(ask(0, "/in", "refused").status, 503);
  EXPECT_EQ((now() - began) / 1s, 10);
  site->nodes[0]->boot();
  EXPECT_EQ(ask(0, "/in", "again").status, 200);
  Ledger ledger(*site, kTopic);
  ledger.catch_up();
  EXPECT_EQ(ledger.between({}, ledger.end, {}), (std::vector<std::string_view>{"patient", "again"}));

  cut_off(0, 1min);
  began = now();
  EXPECT_EQ(ask(0, "/in", "unknown").status, 504);
  EXPECT_NEAR((now() - began) / 1.0s, 10.5, 0.6);
}

/// A node may refuse a batch that waits in its journal, and write it when there is room.
TEST_F(TimedCalls, AFullDiskLeavesTheOutcomeUnknown) {
  start();
  site->add_route("in", {.publish = kTopic});
  EXPECT_EQ(ask(0, "/in", "first").status, 200);
  site->nodes[0]->store().set_capacity(1);
  site->run_for(5s);
  EXPECT_EQ(ask(0, "/in", "second").status, 504);
}

TEST_F(TimedCalls, ATricklingBodyHoldsItsMemoryFor30Seconds) {
  struct Trickle final : web::Call::Events {
    explicit Trickle(web::Pool& pool) : call(pool, *this) {}
    void on_connected() override {
      call.send("POST", "/in", {{"Host", "shop"}}, 900, 1min);
      call.write(std::string(800, 'x'), false);
    }
    void on_head(const web::Head& answer) override { status = answer.status; }
    void on_body(std::string_view, bool) override {}
    void on_failure(const web::CallFailure&) override {}
    web::Call call;
    int status = 0;
  };
  start({.bounds = {.held_bytes = 1'000}});
  site->add_route("in", {.publish = kTopic});
  Trickle slow(*site->pool);
  slow.call.connect({"127.0.0.1", site->gateways[0]->port});
  for (int second = 0; second < 29; ++second) {
    site->run_for(1s);
    slow.call.write("x", false);
  }
  EXPECT_EQ(ask(0, "/in", std::string(500, 'y')).status, 503);
  EXPECT_EQ(slow.status, 0);
  site->run_for(1'100ms);
  EXPECT_EQ(slow.status, 408);
  EXPECT_EQ(ask(0, "/in", std::string(500, 'y')).status, 200);
}

TEST_F(TimedCalls, ThreeGatewaysWithUnevenLoadKeepOneLimit) {
  start({.gateways = 3});
  for (const int limit : {100, 5}) {
    site->add_route("api", {.check = true, .limits = {std::to_string(limit) + "/s"}});
    EXPECT_NEAR(admitted({200, 40, 5}, 20s), 21 * limit, limit);  // the burst is one second more
  }
}

TEST_F(TimedCalls, AnOutageLeavesNoDebt) {
  start({.gateways = 3});
  site->add_route("api", {.check = true, .limits = {"20/s"}});
  admitted({40, 40, 40}, 2s);
  cut_off(0, 15s);
  EXPECT_NEAR(admitted({40, 40, 40}, 15s), 2 * 15 * 20, 30);
  admitted({40, 40, 40}, 2s);  // the counts of the last second still hold
  EXPECT_NEAR(admitted({40, 0, 0}, 5s), 100, 5);

  site->nodes[0]->die(true);
  EXPECT_NEAR(admitted({40, 40, 40}, 10s), 3 * 10 * 20, 30);
  site->nodes[0]->boot();
  admitted({40, 40, 40}, 4s);
  EXPECT_NEAR(admitted({40, 40, 40}, 10s), 200, 10);
}

TEST_F(TimedCalls, QuotasSpanGatewaysAndRestartsAndEndAtMidnight) {
  using std::chrono::November;
  for (const int day : {29, 30}) {
    const Nanos midnight = std::chrono::sys_days(2023y / November / day).time_since_epoch() + 24h -
                           sluice::sim::SimClockOptions().wall_start;
    start({.gateways = 2, .begins_at = midnight - 1min});
    site->add_route("api", {.check = true, .quotas = {"30/day", "40/month"}});
    EXPECT_EQ(admitted({100, 0}, 200ms), 20);
    site->run_for(11s);
    EXPECT_EQ(admitted({0, 100}, 1s), 10);
    site->gateways[1]->stop();
    site->run_for(3s);
    site->gateways[1]->boot();
    site->run_for(midnight - 4'500ms - now());
    EXPECT_EQ(ask(0, "/api").fields.get("retry-after"), "5");
    EXPECT_EQ(admitted({100, 100}, 4s), 0);
    site->run_for(1s);
    EXPECT_EQ(admitted({0, 100}, 1s), day == 30 ? 30 : 10);
  }
}

}  // namespace
}  // namespace sluice::gateway::sim
