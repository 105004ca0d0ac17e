// Clusters of up to 64 nodes with unequal disks, shards and zones live through random events and skewed, shifting loads.
// Then the load stays steady apart from some noise, and the planner must stop.
#include <random>

#include "tests/broker/core/balance/model_cluster.h"
#include "tests/sim/seeds/asked_seeds.h"

namespace sluice::broker {
namespace {

using namespace std::chrono_literals;

class RandomCluster : public ModelCluster {
 public:
  explicit RandomCluster(unsigned seed) : ModelCluster(1 + seed % 3), random_(seed), zone_count_(seed % 7) {
    const std::size_t count = seed % 20 == 3 ? kMostNodes : 4 + below(12);
    while (facts.nodes.size() < count) join_one();
  }

  void live() {
    for (int round = 0; round < 8; ++round) {
      for (Group& group : facts.groups) {
        if (below(3) != 0 || &group == &facts.groups.front()) continue;
        group.has_topics = true;
        group.bytes = 20 * kGB / (1 + below(30));
        group.load = 100'000'000 / (1 + below(200));
      }
      happen(facts.nodes[below(facts.nodes.size())]);
      run(static_cast<int>(1 + below(12)), 3min);
    }
    for (const Node& one : facts.nodes)
      if (one.down) restart(one.id.value);
  }

  /// Returns the number of changes.
  std::uint64_t run_steadily(int hours, std::uint64_t noise_permille) {
    const std::vector<Group> steady = facts.groups;
    const auto noisy = [&](std::uint64_t value) { return value + value * below(noise_permille + 1) / 1000; };
    changes = 0;
    for (; hours > 0; hours -= 2) {
      for (std::size_t id = 0; id < steady.size(); ++id) {
        facts.groups[id].bytes = hours > 2 ? noisy(steady[id].bytes) : steady[id].bytes;
        facts.groups[id].load = hours > 2 ? noisy(steady[id].load) : steady[id].load;
      }
      run(1, 2h);
    }
    return changes;
  }

  void expect_safe_and_even() {
    for (const Group& group : facts.groups) {
      EXPECT_GE(zones(group.row->members), std::min(zones(facts.state.members), kMostVoters));
      EXPECT_TRUE(std::ranges::includes(facts.state.members, group.row->members));
    }
    const std::vector<NodeId>& voters = facts.groups[0].row->members;
    EXPECT_EQ(zones(voters), std::min(zones(facts.state.members), voters.size()));
    if (zone_count_ > 1 || facts.state.members.size() < 7)
      return;  // zones, or few nodes, force some disks to be fuller
    double all = 0, disks = 0;
    for (const NodeId id : facts.state.members) {
      all += static_cast<double>(bytes(id.value));
      disks += static_cast<double>(node(id.value).disk_bytes);
    }
    const auto largest = static_cast<double>(std::ranges::max(facts.groups, {}, &Group::bytes).bytes);
    for (const NodeId id : facts.state.members)
      EXPECT_LE(bytes(id.value), 1.2 * all * static_cast<double>(node(id.value).disk_bytes) / disks + largest);
  }

 private:
  std::uint64_t below(std::uint64_t limit) { return random_() % limit; }
  void join_one() {
    const char zone = zone_count_ == 0 ? '-' : static_cast<char>('a' + below(zone_count_));
    Node& added = add(zone, (1 + below(3)) * 1'000 * kGB);
    added.shards = static_cast<std::uint32_t>(1 + below(3));
    run(static_cast<int>(below(4)));
  }
  void happen(Node& one) {
    const std::uint64_t event = below(5);
    if (event == 0 && facts.nodes.size() < kMostNodes) return join_one();
    if (event == 1) kill(one.id.value);
    if (event == 2) restart(one.id.value);
    if (event == 3 && std::ranges::count_if(facts.nodes, &Node::stays) > 3 && check_removal(facts, one.id))
      one.leaving = true;
  }

  std::mt19937_64 random_;
  unsigned zone_count_;
};

TEST(RandomClusters, KeepTheirZonesAndComeToRest) {
  for (const std::uint64_t seed : sim::asked_seeds(40)) {
    if (HasFailure()) return;
    SCOPED_TRACE(::testing::Message() << "seed " << seed);
    RandomCluster cluster(static_cast<unsigned>(seed));
    cluster.live();
    ASSERT_TRUE(cluster.settles(1'000, 1min)) << cluster.said();
    for (int rounds = 0; cluster.run_steadily(8, 0) > 0; ++rounds) ASSERT_LT(rounds, 20);
    cluster.expect_safe_and_even();
    EXPECT_EQ(cluster.run_steadily(7 * 24, 0), 0U);
    // Noise may tip a cluster over a threshold once, but nothing swings back and forth.
    EXPECT_LT(cluster.run_steadily(7 * 24, 50), cluster.facts.groups.size());
  }
}

}  // namespace
}  // namespace sluice::broker
