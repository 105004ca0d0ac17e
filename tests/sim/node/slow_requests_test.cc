// A request that waits for a slow disk does not delay the others of its shard, in virtual time.
#include <gtest/gtest.h>

#include "broker/api/subscription_api.h"
#include "broker/api/topic_api.h"
#include "tests/sim/node/lone_node.h"

namespace sluice::broker::sim {
namespace {

class SlowRequests : public LoneNode {
 protected:
  using Seconds = std::chrono::seconds;

  /// The topic has one record, which is only in its segment.
  void SetUp() override {
    CreateTopicRequest request;
    request.name = topic_.name = "orders";
    request.partitions = 1;
    api().topics().create_topics(caller_, {request}, Seconds(1),
                                 [](const auto& results) { EXPECT_FALSE(results.at(0).error); });
    scheduler_.run_for(Seconds(1));
    produce("first", Seconds(1));
    ASSERT_EQ(answers_within(Seconds(1)), "first ");
    life_->drain();
    scheduler_.run_for(Seconds(10));
    lose_power();
  }
  BrokerApi& api() { return life_->api(0).gate(); }
  auto note(const char* name) {
    return [this, name](const auto& results) {
      answers_ += fmt::format("{}{} ", name, results.back().error ? " failed" : "");
    };
  }
  void produce(const char* name, Seconds timeout) {
    BatchBuilder builder({});
    builder.add(life_->api(0).context().clock.wall().count(), std::nullopt, as_bytes("value"));
    ProduceRequest request{.parts = {{topic_, PartitionIndex(0), SharedBytes::take(builder.build())}}};
    request.timeout = timeout;
    api().produce(caller_, std::move(request), note(name));
  }
  void look_up(const char* name, std::size_t times, Seconds timeout) {
    const ListOffsetsPart part{topic_, PartitionIndex(0), OffsetQuery::at_time, 0, {}};
    api().list_offsets(caller_, std::vector(times, part), Isolation::read_uncommitted, timeout, note(name));
  }
  std::string answers_within(Seconds time) {
    scheduler_.run_for(time);
    return std::exchange(answers_, {});
  }

  const CallerPtr caller_ = std::make_shared<const Caller>();
  TopicRef topic_;
  std::string answers_;
};

TEST_F(SlowRequests, EachProduceEndsAtItsOwnTimeout) {
  store_.stall("journal", Seconds(10));
  produce("patient", Seconds(60));
  produce("hasty", Seconds(1));
  EXPECT_EQ(answers_within(Seconds(3)), "hasty failed ");
}

TEST_F(SlowRequests, LookupsByTimeTakeTurnsAndEndWithTheirRequest) {
  store_.stall(".log", Millis(100));
  look_up("many", 200, Seconds(3));
  EXPECT_EQ(answers_within(Seconds(1)), "");
  look_up("one", 1, Seconds(3));
  EXPECT_EQ(answers_within(Seconds(3)), "one many failed ");
  const auto read_bytes = store_.counters().read_bytes;
  scheduler_.run_for(Seconds(1));
  EXPECT_EQ(store_.counters().read_bytes, read_bytes);
}

TEST_F(SlowRequests, LookupsOfSubscriptionsEndWithTheirRequest) {
  store_.stall(".log", Millis(200));
  SubscribeRequest request;
  request.names = {topic_.name};
  request.from.at = StartAt::time;
  int answers = 0;
  for (int nth = 0; nth < 200; ++nth)
    api().subscribe(caller_, request, [&](const Result<SubscribeResult>&) { ++answers; });
  scheduler_.run_for(Seconds(11));
  EXPECT_EQ(answers, 200);
  const auto read_bytes = store_.counters().read_bytes;
  scheduler_.run_for(Seconds(1));
  EXPECT_EQ(store_.counters().read_bytes, read_bytes);
}

}  // namespace
}  // namespace sluice::broker::sim
