// Calls at a node whose view lacks a new topic.
#include "protocol/base/record_batch.h"
#include "tests/sim/nodes/quiet_trio.h"

namespace sluice::broker::sim {
namespace {

struct LaggingNode : QuietTrio {
  /// Returns a partition's leader that lags, at the moment at which the controller has finished the topic.
  Machine* create_topic() {
    Machine& first = controller();
    first.life()->api(0).topics().create_topics(Users::caller(), {{"new", 12, -1, {}, {}}}, Millis(5'000),
                                                [](const std::vector<CreateTopicResult>&) {});
    const auto has_it = [](const Machine& node) {
      return !lacks_partition(view_at(node).find("new"), PartitionIndex(0));
    };
    if (!run_to_event(kEndsWithin, [&] { return has_it(first); })) return nullptr;
    for (const PartitionPlacement& placed : view_at(first).find("new")->partitions) {
      for (Machine* const node : running())
        if (node->id() == view_at(first).leadership(placed.group).leader && !has_it(*node)) return node;
      partition = partition.next();
    }
    return nullptr;
  }
  void produce(const Machine& node, const std::string& topic, std::int32_t sequence = -1) {
    BatchBuilder builder({.producer_id = ProducerId(sequence < 0 ? -1 : 1),
                          .producer_epoch = static_cast<std::int16_t>(sequence < 0 ? -1 : 0),
                          .base_sequence = sequence});
    builder.add(true_time().count(), std::nullopt, as_bytes(topic));
    ProduceRequest request;
    request.parts.push_back({{topic, {}}, partition, SharedBytes::take(builder.build())});
    node.life()->api(0).gate().produce(
        Users::caller(), std::move(request), [this, nth = outcomes.size()](const std::vector<ProducePartResult>& all) {
          const ProducePartResult& one = all.front();
          outcomes[nth] = one.error ? std::string(errc_name(one.error->code)) : std::to_string(one.base_offset.value);
        });
    outcomes.emplace_back();
  }

  PartitionIndex partition{0};
  std::vector<std::string> outcomes;
};

TEST_F(LaggingNode, TakesTheRecordsOfANewTopicInTheirOrder) {
  const Machine* const node = create_topic();
  ASSERT_NE(node, nullptr);
  produce(*node, "new");
  produce(*node, "nowhere");
  ASSERT_TRUE(run_to_event(kEndsWithin, [&] { return !lacks_partition(view_at(*node).find("new"), partition); }));
  produce(*node, "new");
  run_for(Millis(500));
  EXPECT_EQ(outcomes, (std::vector<std::string>{"0", "unknown_topic", "1"}));
}

TEST_F(LaggingNode, AProducerContinuesItsSequenceInATopicThatHasHadNoOtherLeader) {
  const Machine* const node = create_topic();
  ASSERT_NE(node, nullptr);
  produce(*node, "new", 7);
  run_for(Millis(500));
  EXPECT_EQ(outcomes.at(0), "0");
}

}  // namespace
}  // namespace sluice::broker::sim
