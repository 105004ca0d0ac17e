// A fetch that waits for the partitions of three shards, in virtual time.
#include <gtest/gtest.h>

#include "broker/api/topic_api.h"
#include "tests/sim/node/lone_node.h"

namespace sluice::broker::sim {
namespace {

class WaitingFetch : public LoneNode {
 protected:
  static constexpr int kPartitions = 6;
  static constexpr Millis kMoment{200};

  /// Each partition has one record.
  void SetUp() override {
    CreateTopicRequest request;
    request.name = topic_.name = "orders";
    request.partitions = kPartitions;
    api().topics().create_topics(caller_, {request}, kMoment,
                                 [](const auto& results) { EXPECT_FALSE(results.at(0).error); });
    scheduler_.run_for(kMoment);
    for (int nth = 0; nth < kPartitions; ++nth) produce(nth);
  }
  BrokerApi& api() { return life_->api(0).gate(); }
  void produce(int partition) {
    BatchBuilder builder({});
    builder.add(0, std::nullopt, as_bytes(std::string(1000, 'x')));
    api().produce(caller_, {.parts = {{topic_, PartitionIndex(partition), SharedBytes::take(builder.build())}}},
                  [](const auto& results) { EXPECT_FALSE(results.at(0).error); });
    scheduler_.run_for(kMoment);
  }
  /// The answer is "batches/high watermark" for each partition.
  void wait_for(std::size_t min_bytes, std::size_t part_bytes = 1U << 20) {
    FetchRequest request;
    request.max_wait = std::chrono::seconds(30);
    request.min_bytes = min_bytes;
    for (int nth = 0; nth < kPartitions; ++nth)
      request.parts.push_back({topic_, PartitionIndex(nth), Offset(1), part_bytes, {}, {}});
    api().fetch(caller_, std::move(request), [this](const std::vector<FetchPartResult>& results) {
      for (const auto& part : results) answer_ += fmt::format("{}/{} ", part.batches.size(), part.high_watermark.value);
    });
    scheduler_.run_for(kMoment);
  }

  const CallerPtr caller_ = std::make_shared<const Caller>();
  TopicRef topic_;
  std::string answer_;
};

TEST_F(WaitingFetch, EndsWithTheFirstRecordAndNamesTheEndsOfAllPartitions) {
  wait_for(1);
  produce(4);
  EXPECT_EQ(answer_, "0/1 0/1 0/1 0/1 1/2 0/1 ");
}

TEST_F(WaitingFetch, WatchesAgainAfterAChangeThatBringsNoRecord) {
  wait_for(1);
  api().topics().delete_records(caller_, {{topic_, PartitionIndex(1), Offset(1)}}, kMoment,
                                [](const auto& results) { EXPECT_FALSE(results.at(0).error); });
  scheduler_.run_for(kMoment);
  EXPECT_EQ(answer_, "");
  produce(1);
  EXPECT_EQ(answer_, "0/1 1/2 0/1 0/1 0/1 0/1 ");
}

TEST_F(WaitingFetch, AddsUpTheBytesOfAllShards) {
  wait_for(3000);
  for (const int partition : {0, 1, 2}) produce(partition);
  EXPECT_EQ(answer_, "1/2 1/2 1/2 0/1 0/1 0/1 ");
}

TEST_F(WaitingFetch, EndsWhenAPartitionHasMoreThanItsPart) {
  wait_for(5000, 1500);
  produce(0);
  EXPECT_EQ(answer_, "");
  produce(0);
  EXPECT_EQ(answer_, "1/3 0/1 0/1 0/1 0/1 0/1 ");
}

}  // namespace
}  // namespace sluice::broker::sim
