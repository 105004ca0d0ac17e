// Which of three new nodes with the same `cluster.join` founds the cluster.
#include "broker/peer/newcomer.h"

#include <gtest/gtest.h>

#include "tests/sim/clock/sim_clock.h"
#include "tests/sim/net/sim_network.h"

namespace sluice::broker {
namespace {

class Newcomers : public ::testing::Test {
 protected:
  void start(const std::string& host, bool has_data = false) {
    const auto dial = [this](const std::string& address, int port, ShardId, auto done) {
      network_.connect(clock_.owner(), address, port, std::move(done));
      return UniqueFunction<void()>();
    };
    NewcomerOptions options{{.id = NodeId(1), .kafka_host = {}, .instance = host}, list_, {}, has_data};
    Newcomer& node = nodes_.emplace_back(
        clock_, dial, options, [this, host](const auto& outcome) { founders_ += outcome && !*outcome ? host : "?"; });
    listeners_.push_back(network_.listen(clock_.owner(), host, 1));
    listeners_.back()->start([&node](std::unique_ptr<Stream> stream) { node.accept(std::move(stream)); });
    scheduler_.run_for(std::chrono::seconds(10));
  }

  sim::SimScheduler scheduler_;
  sim::SimNetwork network_{scheduler_, 1};
  sim::SimClock clock_{scheduler_, scheduler_.new_owner()};
  std::vector<HostPort> list_{{"a", 1}, {"b", 1}, {"c", 1}};
  std::list<Newcomer> nodes_;
  std::vector<std::unique_ptr<Listener>> listeners_;
  std::string founders_;
};

TEST_F(Newcomers, TheFirstOneFoundsWhenAllHaveAnswered) {
  start("c");
  start("a");
  EXPECT_EQ(founders_, "") << "b may be a member of a cluster";
  EXPECT_TRUE(nodes_.back().waits_for().starts_with("b:1: "));
  start("b");
  EXPECT_EQ(founders_, "a");
}

TEST_F(Newcomers, TheOneWithDataFounds) {
  start("a");
  start("b", true);
  start("c");
  EXPECT_EQ(founders_, "b");
}

TEST_F(Newcomers, NobodyFoundsIfTwoHaveData) {
  start("a", true);
  start("b", true);
  start("c");
  EXPECT_EQ(founders_, "");
  EXPECT_NE(nodes_.back().waits_for().find("several nodes have data"), std::string::npos);
}

TEST_F(Newcomers, NobodyFoundsWithDifferentLists) {
  start("a");
  start("b");
  std::swap(list_.front(), list_.back());
  start("c");
  EXPECT_EQ(founders_, "");
  EXPECT_NE(nodes_.front().waits_for().find("another cluster.join"), std::string::npos);
}

}  // namespace
}  // namespace sluice::broker
