// Clusters whose disks fill up, together or one after the other. SLUICE_SIM_FIRST_SEED varies their timing.
#include <gtest/gtest.h>

#include <algorithm>

#include "broker/core/cluster/cluster_health.h"
#include "protocol/base/record_batch.h"
#include "tests/sim/nodes/scale_cluster.h"
#include "tests/sim/nodes/users.h"
#include "tests/sim/seeds/seeds.h"

namespace sluice::broker::sim {
namespace {

using namespace std::chrono_literals;

class FullDisks : public sluice::sim::SeededSimulation, protected ScaleCluster {
 protected:
  FullDisks() : ScaleCluster(first_seed()) {
    settings_.cluster_replace_after_ms = 0;
    settings_.cluster_copy_bytes_per_s = 16U << 20;
    settings_.disk_min_free_bytes = 2U << 20;
    settings_.disk_reserve_bytes = 512U << 10;
  }

  template <class Outcome>
  static auto tell_first(const Done& done, Errc done_before) {
    return [=](const std::vector<Outcome>& all) {
      const auto& error = all.front().error;
      done(error && error->code != done_before ? Result<void>(fail(*error)) : Result<void>());
    };
  }
  /// Forms a cluster with disks of so many MiB.
  void form(const std::vector<std::uint64_t>& sizes) {
    found(1);
    while (machines_.size() < sizes.size()) join(1);
    settle();
    for (const char* const topic : {"clicks", "after"})
      insist("creating a topic", [topic](ShardServices& api, const Done& done) {
        api.topics().create_topics(Users::caller(), {{topic, 1, -1, {}, {}}}, 1s,
                                   tell_first<CreateTopicResult>(done, Errc::topic_exists));
      });
    for (std::size_t nth = 0; nth < sizes.size(); ++nth) machines_[nth]->store().set_capacity(sizes[nth] << 20);
  }
  ShardServices* leader_of_topic(const std::string& topic) {
    for (NodeLife* const node : serving())
      if (const TopicInfo* const known = node->api(0).cluster().find(topic))
        if (const Machine* const leader = leader_of(known->partitions[0].group)) return api_of(leader->id());
    return nullptr;
  }
  /// Returns "ok" or the name of the error.
  std::string produce(const std::string& topic, const std::string& key = "key", std::size_t bytes = 50'000) {
    ShardServices* const api = leader_of_topic(topic);
    if (api == nullptr) return "no leader";
    BatchBuilder builder({});
    builder.add(true_time().count(), as_bytes(key), as_bytes(std::string(bytes, 'c')));
    const auto answer = std::make_shared<std::string>();
    api->produce(Users::caller(),
                 {Acks::all, 1s, {{{topic, {}}, PartitionIndex(0), SharedBytes::take(builder.build())}}},
                 [answer](const std::vector<ProducePartResult>& all) {
                   *answer = all.front().error ? errc_name(all.front().error->code) : "ok";
                 });
    run_to_event(2s, [&] { return !answer->empty(); });
    return *answer;
  }
  void put_keys(const std::string& topic, int keys, std::size_t bytes) {
    for (int key = 0; key < keys; ++key)
      run_until(10s, [&] { return produce(topic, std::to_string(key), bytes) == "ok" ? "" : "no record is taken"; });
  }
  /// Produces until the refusals last.
  void fill() {
    int refusals = 0;
    run_until(60s, [&] {
      refusals = produce("clicks") == "no_space" ? refusals + 1 : 0;
      return refusals < 300 ? "records are not refused for lack of space" : "";
    });
    for (Machine* const node : running()) {
      const auto faults = health_of(node->life()->api(0).cluster(), node->id()).faults;
      EXPECT_EQ(std::ranges::count(faults, "groups_without_space", &ClusterHealth::Fault::code), 1);
    }
  }
  void delete_topic() {
    cured_at_ = scheduler_.now();
    insist("deleting the topic", [](ShardServices& api, const Done& done) {
      api.topics().delete_topics(Users::caller(), {{"clicks", {}}}, 1s,
                                 tell_first<DeleteTopicResult>(done, Errc::unknown_topic));
    });
  }
  void trim_topic() {
    cured_at_ = scheduler_.now();
    insist("trimming the topic", [](ShardServices& api, const Done& done) {
      api.topics().delete_records(Users::caller(), {{{"clicks", {}}, PartitionIndex(0), std::nullopt}}, 1s,
                                  tell_first<DeleteRecordsResult>(done, Errc::topic_exists));
    });
  }
  void expect_records_within(Nanos limit) {
    await([this] { return produce("after") == "ok" ? "" : "no record is taken"; });
    EXPECT_LE((scheduler_.now() - cured_at_) / 1ms, limit / 1ms);
  }
  /// All nodes must catch up on their small disks.
  std::string outcome() {
    await([this] { return unsafety(); });
    for (const auto& machine : machines_) machine->store().set_capacity(0);
    finish();
    return violation_;
  }

  SteadyTime cured_at_{0};
};

TEST_F(FullDisks, ADeletionFreesEqualDisksAfterARestartOfAllNodes) {
  form({8, 8, 8});
  fill();
  for (const auto& machine : machines_) die(*machine);
  for (const auto& machine : machines_) machine->boot();
  await([this] { return leaderless(); });
  delete_topic();
  expect_records_within(10s);
  EXPECT_EQ(outcome(), "");
}

TEST_F(FullDisks, ATrimAlsoFreesTheDiskThatWasFullLongBefore) {
  form({7, 14, 100});
  fill();
  trim_topic();
  expect_records_within(10s);
  EXPECT_EQ(outcome(), "");
}

TEST_F(FullDisks, ADeletionWorksWhenOnlyFullNodesAreLeft) {
  form({7, 14, 100});
  fill();
  die(*machines_[2]);
  delete_topic();
  expect_records_within(30s);
  machines_[2]->boot();
  EXPECT_EQ(outcome(), "");
}

TEST_F(FullDisks, ATrimWorksWhenItNeedsAFullFollowerThatIsFarBehind) {
  form({7, 14, 100});
  fill();
  await([this] { return leader_of_topic("clicks") == api_of(machines_[2]->id()) ? "" : "a full node leads"; });
  die(*machines_[1]);
  trim_topic();
  expect_records_within(30s);
  machines_[1]->boot();
  EXPECT_EQ(outcome(), "");
}

TEST_F(FullDisks, ADeletionFreesADiskThatACopyHasFilled) {
  form({7, 14, 100});
  die(*machines_[0]);
  fill();
  machines_[0]->boot();
  await([this] { return machines_[0]->life() && machines_[0]->life()->shard(0).disk_full() ? "" : "it has room"; });
  run_for(2s);
  delete_topic();
  expect_records_within(10s);
  EXPECT_EQ(outcome(), "");
}

TEST_F(FullDisks, AFollowerWithoutRoomForItsCopyKeepsNoEntries) {
  form({7, 100, 100});
  put_keys("clicks", 3, 100);
  die(*machines_[0]);
  put_keys("clicks", 200, 50'000);
  // New leaders do not know which entries the first node has, so they can't tell it that these are committed.
  die(*machines_[1]);
  die(*machines_[2]);
  for (const auto& machine : machines_) machine->boot();
  await([this] {
    NodeLife* const node = machines_[0]->life();
    if (!machines_[0]->serves() || !node->shard(0).disk_full()) return "it has room";
    const Replica& replica = *node->shard(0).replica(node->api(0).cluster().find("clicks")->partitions[0].group);
    return replica.log().last_index() == replica.checkpoint_index() ? "" : "entries keep their journal files";
  });
  delete_topic();
  EXPECT_EQ(outcome(), "");
}

TEST_F(FullDisks, CompactionFreesAFollowerThatHasStopped) {
  form({7, 100, 100});
  insist("creating a compacted topic", [](ShardServices& api, const Done& done) {
    CreateTopicRequest topic{"keys", 1, -1, {}, {}};
    topic.settings.emplace_back("cleanup.policy", "compact");
    topic.settings.emplace_back("max.compaction.lag.ms", "1000");
    api.topics().create_topics(Users::caller(), {topic}, 1s, tell_first<CreateTopicResult>(done, Errc::topic_exists));
  });
  put_keys("keys", 200, 50'000);
  await([this] { return machines_[0]->life()->shard(0).disk_full() ? "" : "it has room"; });
  put_keys("keys", 200, 1);
  EXPECT_EQ(outcome(), "");
}

TEST_F(FullDisks, ATrimThatArrivesWithACopyFreesItsSegments) {
  form({100, 100, 100});
  put_keys("clicks", 100, 50'000);
  run_for(3s);
  die(*machines_[0]);
  const std::uint64_t before = machines_[0]->store().used_bytes();
  put_keys("clicks", 60, 50'000);
  trim_topic();
  run_for(3s);
  machines_[0]->boot();
  await([&] { return machines_[0]->store().used_bytes() + (3U << 20) < before ? "" : "the segments stay"; });
  EXPECT_EQ(outcome(), "");
}

TEST_F(FullDisks, ANodeJoins) {
  form({8, 8, 100});
  fill();
  const Machine& newcomer = join(1);
  await([&] { return newcomer.serves() ? "" : "the new node does not serve"; });
  delete_topic();
  expect_records_within(10s);
  EXPECT_EQ(outcome(), "");
}

TEST_F(FullDisks, ADeletionFreesDisksThatOtherProgramsHaveFilled) {
  form({100, 100, 100});
  for (int nth = 0; nth < 200; ++nth) {
    produce("clicks");
    if (nth == 120) machines_[0]->store().set_capacity(machines_[0]->store().used_bytes());
  }
  run_for(8s);
  for (const auto& machine : machines_) machine->store().set_capacity(machine->store().used_bytes());
  run_for(1s);
  delete_topic();
  expect_records_within(10s);
  EXPECT_EQ(outcome(), "");
}

}  // namespace
}  // namespace sluice::broker::sim
