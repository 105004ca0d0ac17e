// Each test crosses the threshold of one problem. A value just below the threshold reports no problem.
#include "broker/app/status/node_problems.h"

#include <gtest/gtest.h>

#include <functional>

namespace sluice::broker {
namespace {

constexpr std::uint64_t kMiB = 1U << 20, kGiB = 1U << 30;

/// A node of two shards that is well.
struct SampleNode {
  SampleNode() {
    snapshot.shards.resize(2);
    for (std::uint32_t id = 0; id < 2; ++id) {
      ShardSnapshot& shard = snapshot.shards[id];
      shard.id = ShardId(id);
      shard.shard.groups = shard.shard.groups_led = 4;
      shard.shard.journal_capacity_bytes = 100 * kMiB;
      shard.shard.clock_trusted = true;
    }
    snapshot.disk = snapshot.journal_disk = {.free_bytes = 50 * kGiB, .total_bytes = 100 * kGiB};
    snapshot.max_producers = 100;
    settings.data_dir = "DATA";
    facts.uptime = std::chrono::hours(1);
    facts.memory_limit_bytes = 100 * kMiB;
  }
  std::string codes() const {
    std::string all;
    for (const NodeProblem& problem : find_problems(snapshot, facts, settings)) {
      all += (all.empty() ? "" : " ") + std::string(problem.code);
      if (problem.severity == NodeProblem::Severity::error) all += "!";
      EXPECT_FALSE(problem.text.empty() || problem.advice.empty()) << problem.code;
    }
    return all;
  }
  NodeSnapshot snapshot;
  NodeFacts facts;
  Settings settings;
};

struct Case {
  const char* code;
  std::function<void(SampleNode&)> just_well, too_much;
};

TEST(NodeProblems, EachHasItsThreshold) {
  const std::vector<Case> cases = {
      {"tls_connections_nearly_used_up",
       [](SampleNode& n) { n.snapshot.tls = {.connections = 89, .max_connections = 100}; },
       [](SampleNode& n) { n.snapshot.tls = {.connections = 90, .max_connections = 100}; }},
      {"certificate_expires", [](SampleNode& n) { n.snapshot.tls.certificate_left = std::chrono::days(8); },
       [](SampleNode& n) { n.snapshot.tls.certificate_left = std::chrono::days(7); }},
      {"certificate_expired!", [](SampleNode& n) { n.snapshot.tls.certificate_left.reset(); },
       [](SampleNode& n) { n.snapshot.tls.certificate_left = Millis(0); }},
      {"shard_stuck!", [](SampleNode&) {}, [](SampleNode& node) { node.snapshot.shards.clear(); }},
      {"disk_full!", [](SampleNode&) {}, [](SampleNode& node) { node.snapshot.shards[1].shard.disk_full = true; }},
      {"disk_nearly_full", [](SampleNode& node) { node.snapshot.disk->free_bytes = 10 * kGiB; },
       [](SampleNode& node) { node.snapshot.disk->free_bytes = 10 * kGiB - 1; }},
      {"disk_nearly_full",
       [](SampleNode& node) { *node.snapshot.disk = {.free_bytes = 128 * kMiB, .total_bytes = kGiB}; },
       [](SampleNode& node) { *node.snapshot.disk = {.free_bytes = 127 * kMiB, .total_bytes = kGiB}; }},
      {"disk_nearly_full", [](SampleNode& node) { node.snapshot.disk->free_files = 1000; },
       [](SampleNode& node) { node.snapshot.disk->free_files = 999; }},
      {"partitions_stopped!", [](SampleNode&) {},
       [](SampleNode& node) { node.snapshot.shards[0].shard.counters.stopped_partitions = 1; }},
      {"groups_without_leader!", [](SampleNode&) {},
       [](SampleNode& node) { node.snapshot.shards[1].shard.groups_led = 3; }},
      {"partitions_nearly_used_up", [](SampleNode& node) { node.snapshot.partitions = 17'999; },
       [](SampleNode& node) { node.snapshot.partitions = 18'000; }},
      {"journal_nearly_full",
       [](SampleNode& node) { node.snapshot.shards[1].shard.journal_used_bytes = 90 * kMiB - 1; },
       [](SampleNode& node) { node.snapshot.shards[1].shard.journal_used_bytes = 90 * kMiB; }},
      {"memory_nearly_full", [](SampleNode& node) { node.facts.resident_bytes = 90 * kMiB - 1; },
       [](SampleNode& node) { node.facts.resident_bytes = 90 * kMiB; }},
      {"data_not_on_disk", [](SampleNode&) {}, [](SampleNode& node) { node.facts.in_memory = "DATA"; }},
      {"connections_nearly_used_up", [](SampleNode& node) { node.snapshot.shards[0].connections = 8999; },
       [](SampleNode& node) {
         node.snapshot.shards[0].connections = node.snapshot.shards[1].native_connections = 4500;
       }},
      {"producers_nearly_used_up", [](SampleNode& node) { node.snapshot.producers = 89; },
       [](SampleNode& node) { node.snapshot.producers = 90; }},
      {"group_stuck", [](SampleNode&) {},
       [](SampleNode& node) {
         node.snapshot.groups.unmoved = {{"billing", "orders", PartitionIndex(3), Offset(7), 1}};
       }},
      {"group_without_members", [](SampleNode&) {},
       [](SampleNode& node) { node.snapshot.groups.left = {{"billing", 12}}; }},
      {"log_lines_lost", [](SampleNode& node) { node.facts.log_dropped_ago = std::chrono::hours(1); },
       [](SampleNode& node) { node.facts.log_dropped_ago = std::chrono::minutes(59); }},
      {"clock_not_trusted",
       [](SampleNode& node) {
         node.snapshot.shards[0].shard.clock_trusted = false;
         node.facts.uptime = std::chrono::seconds(29);
       },
       [](SampleNode& node) { node.snapshot.shards[0].shard.clock_trusted = false; }},
  };
  for (const Case& one : cases) {
    SampleNode well, ill;
    one.just_well(well);
    EXPECT_EQ(well.codes(), "") << one.code;
    one.too_much(ill);
    EXPECT_EQ(ill.codes(), one.code);
  }
}

TEST(NodeProblems, ErrorsComeFirst) {
  SampleNode node;
  node.facts.resident_bytes = 100 * kMiB;
  node.snapshot.shards[0].shard.disk_full = true;
  EXPECT_EQ(node.codes(), "disk_full! memory_nearly_full");
}

TEST(NodeProblems, TheFullerDiskIsNamed) {
  SampleNode node;
  node.snapshot.journal_disk = {.free_bytes = 30 * kMiB, .total_bytes = kGiB};
  EXPECT_EQ(node.codes(), "") << "it is the disk of the data, unless the journals have their own";
  node.settings.journal_dir = "JOURNALS";
  const auto found = find_problems(node.snapshot, node.facts, node.settings);
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].text, "the disk of JOURNALS is nearly full (30 MiB of 1024 MiB are free)");
}

}  // namespace
}  // namespace sluice::broker
