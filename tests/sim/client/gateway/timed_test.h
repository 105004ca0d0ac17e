// The fixture of single tests in virtual time: one node, gateways, and a topic with one partition.
#pragma once

#include <gtest/gtest.h>

#include "tests/sim/client/gateway/site.h"
#include "tests/sim/seeds/seeds.h"

namespace sluice::gateway::sim {

class TimedTest : public sluice::sim::SeededSimulation {
 protected:
  void TearDown() override {
    EXPECT_EQ(site->promises.violation(), "");
    site.reset();
    SeededSimulation::TearDown();
  }

  void start(const SiteOptions& options = {}) { site.emplace(options).create_topic(1); }
  SteadyTime now() const { return site->scheduler.now(); }
  void publish(const Message& message) {
    const Producer producer = site->client.producer();
    EXPECT_TRUE(site->await([&] { return producer.publish(kTopic, message); }));
  }
  web::Fetched ask(std::size_t gateway, std::string target, std::string body = {}) {
    web::Fetched answer;
    site->call(gateway, std::move(target), std::move(body), [&](const web::Fetched& got) { answer = got; });
    while (site->open_calls() > 0 && site->promises.kept()) site->run_for(10ms);
    return answer;
  }
  /// Blocks the ways from a gateway to the node.
  void cut_off(std::size_t gateway, Nanos time) {
    site->separate(site->gateways[gateway]->owners(), site->node_owners(), time);
  }

  std::optional<Site> site;
};

}  // namespace sluice::gateway::sim
