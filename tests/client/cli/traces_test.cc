// The rows of a waterfall, and what the broker says about a record.
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>

#include "client/cli/traces/trace_view.h"

namespace sluice::cli {
namespace {

std::string test_trace_id(const nlohmann::json& given) {
  return telemetry::whole_id(given.value("trace", "1"), telemetry::kTraceIdDigits).value_or("");
}

Span test_span(const nlohmann::json& given) {
  Span span;
  span.trace = test_trace_id(given);
  span.id = given["id"];
  span.parent = given.value("parent", "");
  span.kind = *std::ranges::find(Span::kKinds, given.value("kind", "internal"));
  span.start_ns = given["start_ms"].get<std::int64_t>() * kNanosAMilli;
  span.end_ns = given["end_ms"].get<std::int64_t>() * kNanosAMilli;
  span.messaging = given.value("attributes", span.messaging);
  for (const auto& link : given.value("links", nlohmann::json::array()))
    span.links.push_back({test_trace_id(link), link["span"]});
  return span;
}

TEST(TraceTree, TheTracesThatTheConsoleShares) {
  const auto file = nlohmann::json::parse(std::ifstream(SLUICE_SOURCE_DIR "/tests/client/cli/traces.json"));
  ASSERT_FALSE(file["cases"].empty());
  for (const auto& one : file["cases"]) {
    std::vector<Span> spans;
    for (const auto& span : one["spans"]) spans.push_back(test_span(span));
    nlohmann::json rows;
    for (const TraceRow& row : trace_rows(test_trace_id(one), spans)) {
      nlohmann::json& made = rows.emplace_back(nlohmann::json{{"id", row.span.id}, {"depth", row.depth}});
      if (!row.marks.empty()) made["marks"] = row.marks;
      if (!row.record.empty()) made["record"] = row.record;
      if (row.waited_ns) made["waited_ms"] = *row.waited_ns / kNanosAMilli;
      if (row.attempt != 0) made["attempt"] = row.attempt;
    }
    EXPECT_EQ(rows, one["rows"]) << one["name"];
  }
}

TEST(TraceIds, AreReadAsPeoplePasteThem) {
  const std::string id = "00a56e16726ca9d8b346b385c287dd0c";
  for (const std::string& typed : {id.substr(2), "0x" + id, " " + id + "\r\n", "00-" + id + "-00f067aa0ba902b7-01",
                                   std::string("00A56E16-726C-A9D8-B346-B385C287DD0C")})
    EXPECT_EQ(telemetry::typed_trace_id(typed), id) << typed;
  for (const std::string& typed : {std::string(), std::string("000"), id + "0", std::string("shop")})
    EXPECT_FALSE(telemetry::typed_trace_id(typed)) << typed;
}

class GroupFates : public testing::Test {
 protected:
  std::string told() const { return fate_in_group(record, "stock", group, 540'000).value_or(Fate()).text; }

  TracedRecord record{{"paid", 0, 1300}};
  GroupDescription group{.members = {{}},
                         .partitions = {{.partition = {"paid", 0},
                                         .member = 0,
                                         .position = 96,
                                         .since_ms = 0,
                                         .start_offset = 0,
                                         .end_offset = 2000}}};
};

TEST_F(GroupFates, NameTheCause) {
  EXPECT_EQ(told(),
            "group stock has not reached this record: 1,204 are ahead, and its position has not moved for 9 min");
  group.members[0].connection = "ended";
  EXPECT_TRUE(told().ends_with("9 min; the connection of its member has ended"));
  record.id.partition = 1;
  EXPECT_TRUE(told().ends_with("it has committed nothing in this partition, and no member has this partition"));
  record.id.topic = "other";
  EXPECT_EQ(told(), "");
}

TEST_F(GroupFates, AGroupThatWasIdleIsNotCalledStuck) {
  record = {{"paid", 0, 96}, false, 539'000};
  EXPECT_EQ(told(),
            "group stock has not reached this record: it is the next one to be finished, and a member is reading");
}

TEST_F(GroupFates, OnlyASpanThatSucceedsReplacesTheLine) {
  Span span;
  span.service = "stock";
  record.consumers = {&span};
  EXPECT_EQ(told(), "");
  span.failed = true;
  EXPECT_TRUE(told().starts_with("group stock has failed at this record"));
  span.messaging["messaging.kafka.consumer.group"] = "billing";
  group.partitions[0].position = 1301;
  EXPECT_EQ(told(), "group stock has passed this record without a span");
}

TEST(QueueFates, TheNextCommandQuotesNames) {
  const Fate fate =
      fate_in_queue("-a;b", {.id = "paid/0/17", .state = "dead", .attempts = 10, .reason = "full"}, "", 0);
  EXPECT_EQ(fate.text, "queue -a;b: dead after 10 attempts: 'full'");
  EXPECT_EQ(fate.next, "sluice queue redrive --job paid/0/17 -- '-a;b'");
}

}  // namespace
}  // namespace sluice::cli
