#include "broker/core/registry/registry_view.h"

#include <gtest/gtest.h>

#include "broker/core/registry/instance_json.h"

namespace sluice::broker {
namespace {

TEST(InstanceJson, AChangeOfStateKeepsUnknownFields) {
  const std::string row =
      R"({"service":"a","zone":"eu","checks":[{"by":"ttl","ttl_ms":100,"new":[1],"status":"passing"}]})";
  Instance instance = *decode_instance(row);
  instance.checks[0].status = CheckStatus::suspect;
  EXPECT_EQ(
      with_state_of(row, instance),
      R"({"service":"a","zone":"eu","checks":[{"by":"ttl","ttl_ms":100,"new":[1],"status":"suspect"}],"state":"suspect"})");
}

TEST(InstanceJson, DamagedRowsAreRefused) {
  for (const char* row :
       {"", "[]", "{}", R"({"service":1})", R"({"service":"a","weight":0})", R"({"service":"a","tags":[1]})",
        R"({"service":"a","checks":[{"by":"ttl","status":"passing"}]})", R"({"service":"a","endpoints":[7]})",
        R"({"service":"a","checks":[{"by":"tcp","interval_ms":100,"status":"passing"}]})"})
    EXPECT_FALSE(decode_instance(row)) << row;
}

TEST(Instance, LoopbackStandsForTheAdvertisedHost) {
  EXPECT_EQ(node_of("10.0.0.7", "broker.example"), "10.0.0.7");
  EXPECT_EQ(node_of("::1", "Broker.example"), "broker.example");
  EXPECT_EQ(node_of("127.0.0.2", "broker.example"), "broker.example");
  EXPECT_EQ(node_of("127.0.0.2", "localhost"), "127.0.0.2");
}

TEST(RegistryView, LeavesOutARowThatItCannotReadAndTakesItsRepair) {
  TableState table(std::string(kDiscoveryTable), table_limits(kDiscoveryTable));
  TableView rows;
  RegistryView view(rows);
  const Instance instance{.service = "Orders",
                          .id = "a/b",
                          .node = "n",
                          .tags = {"x", "x"},
                          .checks = {{.id = "own", .period = Millis(100)}}};
  const auto put = [&](std::optional<std::string> value) {
    ASSERT_TRUE(table.apply({table.name(), {{instance.key(), std::move(value), {}}}}));
    const TableChanges changes = changes_of(table, {instance.key()});
    view.take(changes, [](const Row&, const Instance*) {});
    rows.take(changes);
  };
  put(encode_instance(instance));
  put(encode_instance(instance));
  EXPECT_EQ(view.row_of_check("n", "own"), rows.find(instance.key()));
  EXPECT_EQ(view.names_revision(), 2U);
  put(R"({"service":"other"})");
  EXPECT_TRUE(view.services().empty() && view.rows_of("n").empty() && view.row_of_check("n", "own") == nullptr);
  put(encode_instance(instance));
  EXPECT_EQ(view.rows_of("n", "a/b").size(), 1U);
  put(std::nullopt);
  EXPECT_EQ(view.instance_count() + view.check_count(CheckKind::ttl), 0U);
}

}  // namespace
}  // namespace sluice::broker
