#include "broker/core/topics/telemetry_share.h"

#include <gtest/gtest.h>

#include <tuple>

#include "broker/core/topics/topic_defaults.h"

namespace sluice::broker {
namespace {

constexpr std::string_view kShopLogs = "otlp_logs.shop";
std::uint64_t budget_of_disk(std::uint64_t mib) { return percent_of(mib << 20, 20); }

TopicSettings telemetry_made_with(const AskedSettings& asked) {
  TopicSettings settings;
  for (const auto& [name, value] : with_telemetry_settings(kShopLogs, asked))
    EXPECT_TRUE(set_topic_setting(settings, name, value));
  return settings;
}

TEST(TelemetryShare, TheSharesFitEveryBudgetAndUseMostOfIt) {
  for (std::uint64_t budget = 1000; budget < 1ULL << 42; budget += budget / 7)
    for (const std::uint64_t logs : {0, 1, 30, 100, 5000})
      for (const std::uint64_t spans : {0, 16, 500}) {
        const TelemetryPartitions all{logs, spans, 1};
        const std::uint64_t of_logs = all.retention_of(kShopLogs, budget),
                            of_spans = all.retention_of("otlp_spans", budget);
        const std::uint64_t sum = (logs + 1) * share_for(of_logs) + spans * share_for(of_spans);
        ASSERT_LE(sum, budget);
        if (!all.fit(budget, "otlp_spans")) continue;
        ASSERT_GE(of_spans, kLeastTelemetryRetention);
        ASSERT_TRUE(of_logs == 256U << 20 || sum >= budget / 4 * 3) << budget;
      }
}

TEST(TelemetryShare, HasTheSizesOfTheManual) {
  using Row = std::tuple<std::uint64_t, std::uint64_t, std::uint64_t, std::uint64_t>;
  for (const auto& [disk_mib, services, logs_kib, spans_kib] :
       {Row{102'400, 30, 256 << 10, 64 << 10}, Row{102'400, 100, 128 << 10, 32 << 10},
        Row{10'240, 30, 32 << 10, 8 << 10}, Row{1024, 30, 3584, 896}, Row{1024, 100, 1024, 728},
        Row{256, 30, 728, 728}}) {
    const TelemetryPartitions all{services, 16, 1};
    EXPECT_EQ(all.retention_of(kShopLogs, budget_of_disk(disk_mib)), logs_kib << 10);
    EXPECT_EQ(all.retention_of("otlp_spans", budget_of_disk(disk_mib)), spans_kib << 10);
  }
  EXPECT_LE(disk_bytes_of(TopicSettings().max_message_bytes, 1), share_for(kLeastTelemetryRetention));
}

TEST(TelemetryShare, LogsLeaveRoomForSpansUnlessTheDiskIsTiny) {
  for (const auto& [disk_mib, most] : {std::pair(256U, 31U), std::pair(1024U, 175U), std::pair(64U, 12U)}) {
    EXPECT_FALSE(TelemetryPartitions{most - 1}.use_up(budget_of_disk(disk_mib)));
    EXPECT_TRUE(TelemetryPartitions{most}.use_up(budget_of_disk(disk_mib)));
  }
  EXPECT_TRUE((TelemetryPartitions{31, 16, 1}.fit(budget_of_disk(256), "otlp_spans")));
}

TEST(TelemetryShare, TheSmallestNodeDecidesUntilItIsRemoved) {
  ClusterView view;
  const auto offers = [&](int id, std::uint64_t bytes, NodeState state) {
    const NodeInfo node{.id = NodeId(id), .kafka_host = "host", .state = state, .telemetry_bytes = bytes};
    ASSERT_TRUE(view.apply_row(node_row_key(node.id), encode_node_row(node), 1));
  };
  offers(1, 100, NodeState::member);  // its disk has grown since
  offers(2, 0, NodeState::member);    // an older release
  offers(3, 500, NodeState::member);
  view.set_down(NodeId(3), true, SteadyTime(0));
  EXPECT_EQ(telemetry_budget(view, NodeId(1), 900), 500U);
  offers(3, 500, NodeState::removed);
  EXPECT_EQ(telemetry_budget(view, NodeId(1), 900), 900U);
}

TEST(TelemetryShare, AnOwnSizeWinsButThePairOfTheWritersIsNone) {
  EXPECT_TRUE(telemetry_made_with({}).has_share());
  EXPECT_EQ(telemetry_made_with({{"retention.bytes", "268435456"}, {"segment.bytes", "33554432"}}),
            telemetry_made_with({}));
  EXPECT_FALSE(telemetry_made_with({{"retention.bytes", "268435456"}}).has_share());
  EXPECT_FALSE(telemetry_made_with({{"cleanup.policy", "compact"}}).has_share());
  EXPECT_FALSE(telemetry_made_with({{"storage", "memory"}}).has_share());
}

TEST(TelemetryShare, OutlivesDefaultsAndReplacedSettings) {
  TopicSettings settings = telemetry_made_with({});
  set_share(settings, 800'000);
  EXPECT_EQ(with_defaults(settings, {{"retention.bytes", "5"}, {"segment.bytes", "9999999"}}), settings);
  EXPECT_TRUE(change_topic_settings(settings, {}, true)->has_share());
  const std::vector<TopicSettingChange> change{{.name = "retention.bytes", .value = "share"}};
  EXPECT_FALSE(change_topic_defaults({}, change, false));
}

TEST(TelemetryShare, TheCutMakesRoomAndMayTakeTheActiveSegment) {
  TopicSettings settings;
  settings.retention_bytes = 1'000'000;
  const std::vector<RetentionSegment> segments{{Offset(1), 500'000, 0}, {Offset(2), 600'000, 0}};
  EXPECT_EQ(share_cut(settings, segments, 1000), std::nullopt);
  EXPECT_EQ(share_cut(settings, segments, 500'000), Offset(1));
  EXPECT_EQ(share_cut(settings, segments, 1'000'000), Offset(2));
}

}  // namespace
}  // namespace sluice::broker
