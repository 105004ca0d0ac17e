// Subscriptions and topics in a cluster of more than three nodes, in virtual time.
#include "tests/sim/client/spread_cluster.h"

namespace sluice::client::sim {
namespace {

class SpreadSubscriptions : public SpreadCluster {
 protected:
  struct Reader {
    OwnerId owner;
    Subscriber subscriber = {};
    std::multiset<std::string> got = {};
  };

  void TearDown() override {
    for (Reader& reader : readers_) reader.subscriber = Subscriber();
    SpreadCluster::TearDown();
  }
  Reader& subscribe(SubscribeOptions options) {
    const Process& process = add_process();
    Reader& reader = readers_.emplace_back(Reader{process.owner()});
    options.on_batch = [&reader](const Batch& batch) {
      for (const Record& record : batch) reader.got.emplace(record.value.value_or(""));
    };
    const auto made = outcome_of(process.client.subscribe(std::move(options)));
    CHECK(made, "the subscription stands");
    reader.subscriber = *made;
    run_for(Millis(500));
    return reader;
  }
  void subscribe_in_each_way(const std::string& topic) {
    subscribe({.topics = {topic}});
    subscribe({.topics = {topic}, .queue_group = "q"});
  }
  void publish_to_all(const std::string& topic) {
    for (std::int32_t nth = 0; nth < std::ssize(view().find(topic)->partitions); ++nth) publish(topic, nth);
  }
  void expect_all_read() {
    for (const Reader& reader : readers_) {
      runs_until([&] { return reader.got.size() >= published_.size(); });
      EXPECT_EQ(reader.got, published_);
    }
  }
  std::uint64_t reopenings() const {
    std::uint64_t sum = 0;
    for (const Reader& reader : readers_) sum += reader.subscriber.statistics().reconnects;
    return sum;
  }
  void hand_over(RaftGroupId group, NodeId to) {
    ASSERT_TRUE(machine(view().leadership(group).leader).life()->replica(group).hand_over(to));
    ASSERT_TRUE(runs_until([&] { return view().leadership(group).leader == to; }));
    run_for(std::chrono::seconds(2));
  }
  /// Kills two members of some group, so that `spared` keeps a majority. Returns them.
  std::vector<NodeId> stop_a_group_but(RaftGroupId spared) {
    for (const auto& [group, row] : view().group_rows()) {
      std::vector<NodeId> dead = row.members;
      std::erase(dead, NodeId(1));
      dead.resize(2);
      if (group == broker::kControllerGroup ||
          (view().group_row(spared)->names(dead[0]) && view().group_row(spared)->names(dead[1])))
        continue;
      for (const NodeId node : dead) machine(node).die(false);
      run_for(std::chrono::seconds(3));
      return dead;
    }
    return {};
  }

  std::list<Reader> readers_;
};

TEST_F(SpreadSubscriptions, OnlyTheLeadersOfItsPartitionsReopenASubscription) {
  grow_to(5);
  create("t", 1);
  subscribe_in_each_way("t");
  const RaftGroupId own = group_of("t", 0);
  const NodeId reader = view().leadership(own).leader;
  const auto other = std::ranges::find_if(view().group_rows(), [&](const auto& row) {
    return row.second.names(reader) && row.second.preferred != reader && row.second.preferred != NodeId(1);
  });
  ASSERT_NE(other, view().group_rows().end());
  const std::uint64_t before = reopenings();
  hand_over(other->first, reader);
  publish("t", 0);
  expect_all_read();
  EXPECT_EQ(reopenings(), before);

  const std::vector<NodeId> members = view().group_row(own)->members;
  hand_over(own, members[members[0] == reader ? 1 : 0]);
  publish("t", 0);
  expect_all_read();
  EXPECT_GT(reopenings(), before);
}

TEST_F(SpreadSubscriptions, AnUnrelatedGroupWithoutALeaderStallsNothing) {
  grow_to(5);
  create("t", 1);
  ASSERT_FALSE(stop_a_group_but(group_of("t", 0)).empty());
  subscribe_in_each_way("t");
  publish("t", 0);
  expect_all_read();
  const SteadyTime asked = scheduler_.now();
  EXPECT_TRUE(outcome_of(admin().list_topics()));
  EXPECT_TRUE(outcome_of(admin().list_groups()));
  EXPECT_LT(scheduler_.now() - asked, std::chrono::seconds(1));
}

TEST_F(SpreadSubscriptions, TheOtherPartitionsGoOnWhileOneHasNoLeader) {
  grow_to(5);
  create("t", 8);
  subscribe_in_each_way("t");
  publish_to_all("t");
  run_for(std::chrono::seconds(1));
  const std::vector<NodeId> dead = stop_a_group_but(group_of("t", 0));
  ASSERT_FALSE(dead.empty());
  publish("t", 0);
  expect_all_read();
  EXPECT_FALSE(outcome_of(add_process().client.subscribe({.topics = {"t"}}, std::chrono::seconds(3))))
      << "an end is not known";
  machine(dead.front()).boot();
  publish_to_all("t");
  expect_all_read();
}

TEST_F(SpreadSubscriptions, NewTopicsPartitionsAndGroupsLoseNoRecord) {
  grow_to(3);
  subscribe_in_each_way("t.*");
  create("t.a", 1);
  publish_to_all("t.a");
  const std::size_t groups = view().groups().size();
  grow_to(5);
  ASSERT_GT(view().groups().size(), groups);
  for (const char* const topic : {"t.b", "t.c"}) publish(topic, 0);  // the producer creates them
  ASSERT_TRUE(outcome_of(admin().grow_topic("t.a", 8)));
  run_for(Millis(100));
  publish_to_all("t.a");
  expect_all_read();
}

TEST_F(SpreadSubscriptions, ANewMemberOfAQueueGroupSkipsNothingOfANewTopic) {
  grow_to(3);
  const Reader& slow = subscribe({.topics = {"t.*"}, .queue_group = "q"});
  for (const Machine& node : machines_) network_.block(slow.owner, node.owner());
  create("t.a", 3);
  publish_to_all("t.a");
  const Reader& fresh = subscribe({.topics = {"t.*"}, .queue_group = "q"});
  EXPECT_EQ(fresh.got, published_);
}

TEST_F(SpreadSubscriptions, OneOfManyNodesMaySendAllRecords) {
  grow_to(11);
  create("t", 16);
  std::set<NodeId> leaders;
  for (std::int32_t nth = 0; nth < 16; ++nth) leaders.insert(view().leadership(group_of("t", nth)).leader);
  ASSERT_GT(leaders.size(), 8U);
  subscribe({.topics = {"t"}, .credit_records = 160});
  for (int nth = 0; nth < 60; ++nth) publish("t", 0);
  expect_all_read();
}

TEST_F(SpreadCluster, TheLimitOfPartitionsGrowsWithTheNodes) {
  settings_.topics_max_partitions = 9;
  grow_to(4);
  create("t", 12);
  const auto refused = outcome_of(admin().grow_topic("t", 13));
  ASSERT_FALSE(refused);
  EXPECT_NE(refused.error().message.find("the cluster has 12 partitions and may have 12"), std::string::npos);
}

}  // namespace
}  // namespace sluice::client::sim
