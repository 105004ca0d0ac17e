// Each test crosses the threshold of one problem. A value just below the threshold reports no problem.
#include "broker/core/console/node_problems.h"

#include <gtest/gtest.h>

#include <functional>

#include "protocol/base/byte_sizes.h"

namespace sluice::broker {
namespace {

/// A node of two shards that is well.
NodeFacts well_node() {
  NodeFacts node;
  node.shards.assign(2, {.journal_bytes = {0, 100 * kMiB}, .raft_groups = 4, .raft_groups_led = 4});
  node.disk = node.journal_disk = {.free_bytes = 50 * kGiB, .total_bytes = 100 * kGiB};
  node.min_free_bytes = 64 * kMiB;
  node.data_dir = "DATA";
  node.uptime = std::chrono::hours(1);
  node.memory_bytes.limit = 100 * kMiB;
  node.partitions.limit = 20'000;
  node.connections.limit = 10'000;
  node.producers.limit = 100;
  return node;
}

/// `!` marks an error, and `?` a notice.
std::string codes_of_node(const NodeFacts& node) {
  std::string all;
  for (const Problem& problem : find_problems(node)) {
    all += (all.empty() ? "" : " ") + problem.code;
    if (problem.severity == Problem::Severity::error) all += "!";
    if (problem.severity == Problem::Severity::notice) all += "?";
    EXPECT_FALSE(problem.text.empty() || problem.advice.empty()) << problem.code;
  }
  return all;
}

TEST(NodeProblems, AFullDiskAdvisesATrimOnlyWhileAllGroupsHaveLeaders) {
  NodeFacts node = well_node();
  node.shards[0].disk_full = true;
  const auto advises_trim = [&node] {
    std::string all;
    for (const Problem& problem : find_problems(node)) all += problem.advice;
    return all.find("sluice topic trim") != std::string::npos;
  };
  EXPECT_TRUE(advises_trim());
  node.cluster.without_leader = 1;
  EXPECT_FALSE(advises_trim());
}

struct Threshold {
  const char* code;
  std::function<void(NodeFacts&)> just_well, too_much;
};

TEST(NodeProblems, EachHasItsThreshold) {
  const auto as_it_is = [](NodeFacts&) {};
  const std::vector<Threshold> cases = {
      {"tls_connections_nearly_used_up", [](NodeFacts& node) { node.tls.connections = {89, 100}; },
       [](NodeFacts& node) { node.tls.connections = {90, 100}; }},
      {"certificate_expires?", [](NodeFacts& node) { node.tls.certificate_left = std::chrono::days(15); },
       [](NodeFacts& node) { node.tls.certificate_left = std::chrono::days(14); }},
      {"certificate_expires?", as_it_is, [](NodeFacts& node) { node.tls.certificate_left = std::chrono::days(8); }},
      {"certificate_expires", as_it_is, [](NodeFacts& node) { node.tls.certificate_left = std::chrono::days(7); }},
      {"issuer_unreachable", [](NodeFacts& node) { node.issuers = {{"corp", 1, "refused", std::chrono::minutes(59)}}; },
       [](NodeFacts& node) { node.issuers = {{"corp", 1, "refused", std::chrono::hours(1)}}; }},
      {"certificate_expired!", as_it_is, [](NodeFacts& node) { node.tls.certificate_left = Millis(0); }},
      {"certificate_not_yet_valid!", as_it_is, [](NodeFacts& node) { node.tls.faults.not_yet_valid = true; }},
      {"certificate_lacks_name", as_it_is, [](NodeFacts& node) { node.tls.faults.missing_names = "a.example"; }},
      {"ca_differs", as_it_is, [](NodeFacts& node) { node.tls.faults.ca_is_in_doubt = true; }},
      {"tls_unusable!", [](NodeFacts& node) { node.tls.is_off = true; },
       [](NodeFacts& node) { node.tls.is_off = node.tls.is_required = true; }},
      {"shard_stuck!", as_it_is, [](NodeFacts& node) { node.shards.clear(); }},
      {"disk_full!", as_it_is, [](NodeFacts& node) { node.shards[1].disk_full = true; }},
      {"disk_nearly_full", [](NodeFacts& node) { node.disk->free_bytes = 10 * kGiB; },
       [](NodeFacts& node) { node.disk->free_bytes = 10 * kGiB - 1; }},
      {"disk_nearly_full", [](NodeFacts& node) { *node.disk = {.free_bytes = 128 * kMiB, .total_bytes = kGiB}; },
       [](NodeFacts& node) { *node.disk = {.free_bytes = 127 * kMiB, .total_bytes = kGiB}; }},
      {"disk_nearly_full", [](NodeFacts& node) { node.disk->free_files = 1000; },
       [](NodeFacts& node) { node.disk->free_files = 999; }},
      {"compaction_fails", as_it_is, [](NodeFacts& node) { node.shards[0].failing_compactions = 1; }},
      {"partitions_stopped!", as_it_is, [](NodeFacts& node) { node.shards[0].damaged_segments = 1; }},
      {"partitions_stopped!", as_it_is, [](NodeFacts& node) { node.shards[0].stopped_partitions = 1; }},
      {"groups_without_leader!", as_it_is, [](NodeFacts& node) { node.shards[1].raft_groups_led = 3; }},
      {"elections_frequent", [](NodeFacts& node) { node.cluster.members.resize(3); },
       [](NodeFacts& node) {
         node.cluster.members.resize(3);
         node.faults.causes_elections = true;
       }},
      {"nodes_down", [](NodeFacts& node) { node.cluster.members.resize(2); },
       [](NodeFacts& node) { node.cluster.members.emplace_back().down = true; }},
      {"telemetry_budget_used_up", as_it_is, [](NodeFacts& node) { node.telemetry_is_used_up = true; }},
      {"partitions_nearly_used_up", [](NodeFacts& node) { node.partitions.used = 17'999; },
       [](NodeFacts& node) { node.partitions.used = 18'000; }},
      {"journal_nearly_full", [](NodeFacts& node) { node.shards[1].journal_bytes.used = 90 * kMiB - 1; },
       [](NodeFacts& node) { node.shards[1].journal_bytes.used = 90 * kMiB; }},
      {"memory_nearly_full", [](NodeFacts& node) { node.memory_bytes.used = 90 * kMiB - 1; },
       [](NodeFacts& node) { node.memory_bytes.used = 90 * kMiB; }},
      {"data_not_on_disk", as_it_is, [](NodeFacts& node) { node.in_memory = "DATA"; }},
      {"connections_nearly_used_up", [](NodeFacts& node) { node.connections.used = 8999; },
       [](NodeFacts& node) { node.connections.used = 9000; }},
      {"producers_nearly_used_up", [](NodeFacts& node) { node.producers.used = 89; },
       [](NodeFacts& node) { node.producers.used = 90; }},
      {"limit_reached",
       [](NodeFacts& node) { node.refusals = {{"new ids", "use fewer ids", std::chrono::seconds(300)}}; },
       [](NodeFacts& node) { node.refusals = {{"new ids", "use fewer ids", std::chrono::seconds(299)}}; }},
      {"service_without_instances", as_it_is, [](NodeFacts& node) { node.services = {{"orders"}, 1}; }},
      {"instances_silent", as_it_is, [](NodeFacts& node) { node.services.are_silent = true; }},
      {"rollout_abandoned",
       [](NodeFacts& node) { node.services.rollouts = {{"orders", "1.5.0", 25, std::chrono::seconds(179)}}; },
       [](NodeFacts& node) { node.services.rollouts = {{"orders", "1.5.0", 25, std::chrono::seconds(180)}}; }},
      {"policy_without_instances",
       [](NodeFacts& node) { node.services.meshed = {{"pay", MeshSwitch::on, {.up_inside = 1}}}; },
       [](NodeFacts& node) { node.services.meshed = {{"pay", MeshSwitch::off, {.up_inside = 1}}}; }},
      {"service_crash_loop", as_it_is, [](NodeFacts& node) { node.services.marked = {{"orders", "sluice-crashes"}}; }},
      {"logs_refused", as_it_is, [](NodeFacts& node) { node.services.marked = {{"orders", "sluice-logs-refused"}}; }},
      {"instance_unreachable", as_it_is,
       [](NodeFacts& node) { node.services.marked = {{"orders", "sluice-unreachable"}}; }},
      {"settings_refused", as_it_is, [](NodeFacts& node) { node.services.refusing = {"orders"}; }},
      {"log_lines_lost", [](NodeFacts& node) { node.log_dropped_ago = std::chrono::hours(1); },
       [](NodeFacts& node) { node.log_dropped_ago = std::chrono::minutes(59); }},
      {"clock_not_trusted",
       [](NodeFacts& node) {
         node.shards[0].clock_trusted = false;
         node.uptime = std::chrono::seconds(29);
       },
       [](NodeFacts& node) { node.shards[0].clock_trusted = false; }},
  };
  for (const Threshold& one : cases) {
    NodeFacts well = well_node(), ill = well_node();
    one.just_well(well);
    EXPECT_EQ(codes_of_node(well), "") << one.code;
    one.too_much(ill);
    EXPECT_EQ(codes_of_node(ill), one.code);
  }
}

TEST(NodeProblems, ErrorsComeFirst) {
  NodeFacts node = well_node();
  node.memory_bytes.used = 100 * kMiB;
  node.shards[0].disk_full = true;
  node.tls.faults.not_yet_valid = true;
  EXPECT_EQ(codes_of_node(node), "disk_full! certificate_not_yet_valid! memory_nearly_full");
}

TEST(NodeProblems, TheFullerDiskIsNamed) {
  NodeFacts node = well_node();
  node.journal_disk = {.free_bytes = 30 * kMiB, .total_bytes = kGiB};
  EXPECT_EQ(codes_of_node(node), "") << "it is the disk of the data, unless the journals have their own";
  node.journal_dir = "JOURNALS";
  const auto found = find_problems(node);
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].text, "the disk of JOURNALS is nearly full (30.0 MiB of 1.0 GiB are free)");
}

}  // namespace
}  // namespace sluice::broker
