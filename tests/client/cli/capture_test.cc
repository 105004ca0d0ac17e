// From the bytes of a program to the lines that `sluice logs` shows.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "client/agent/capture/log_buffer.h"
#include "client/agent/capture/text_marks.h"
#include "client/cli/logs/line_order.h"
#include "client/telemetry/severity.h"

namespace sluice::cli {
namespace {

using namespace agent;

using Entries = std::vector<std::string>;

Entries entries_of(std::string_view bytes, std::size_t piece_bytes) {
  Entries entries;
  EntryCutter cutter("stdout", [&](const LogEntry& entry) { entries.push_back(entry.text); });
  for (std::size_t at = 0; at < bytes.size(); at += piece_bytes) cutter.add(bytes.substr(at, piece_bytes), {}, 1);
  cutter.finish();
  return entries;
}

Entries entries_of(std::string_view bytes) {
  EXPECT_EQ(entries_of(bytes, 1), entries_of(bytes, bytes.size()));
  return entries_of(bytes, bytes.size());
}

std::vector<nlohmann::json> lines_in(const std::string& items, LogFilter filter = {}) {
  std::vector<nlohmann::json> lines;
  const std::string request = export_request(encoded_resource({"orders", "1.2", "orders-80", "web"}), items);
  LinePicker(std::move(filter), LogForm::json)
      .pick({.topic = "otlp_logs.orders", .value = request},
            [&](const ShownLine& line) { lines.push_back(nlohmann::json::parse(line.text)); });
  return lines;
}

std::string items_of(const std::string& text) {
  std::string items;
  EntryEncoder().encode({text, 1, ""}, items);
  return items;
}

nlohmann::json read_back(const std::string& text) { return lines_in(items_of(text)).at(0); }

TEST(EntryCutter, AStackTraceIsOneEntry) {
  EXPECT_EQ(entries_of("a\r\n\nb"), (Entries{"a", "", "b"}));
  EXPECT_EQ(entries_of("Boom\n\tat A\nCaused by: B\n\tat C\nnext\n"),
            (Entries{"Boom\n\tat A\nCaused by: B\n\tat C", "next"}));
  EXPECT_EQ(entries_of("Traceback (most recent call last):\n  File\nKeyError\nnext\n"),
            (Entries{"Traceback (most recent call last):\n  File\nKeyError", "next"}));
  EXPECT_EQ(entries_of("DEBUG a\n WARN b\n"), (Entries{"DEBUG a", " WARN b"}));
  EXPECT_EQ(entries_of("{}\n  other\n"), (Entries{"{}", "  other"}));
}

TEST(EntryCutter, APanicOfGoIsOneEntryWithALevel) {
  const std::string stack =
      "goroutine 7 [running]:\nmain.(*Cart).pay(0x0, {0x4b, 0x2})\n\t/src/cart.go:9 +0x1d\n...3 frames elided...\n"
      "created by main.main in goroutine 1\n\t/src/main.go:4 +0x2\n\ngoroutine 1 [chan "
      "receive]:\nmain.main()\n\t/src/main.go:5";
  for (const char* const head :
       {"panic: runtime error: nil\n[signal SIGSEGV: code=0x1]\n\n", "fatal error: concurrent map writes\n\n",
        "2026/01/02 10:00:00 http: panic serving 10.0.0.1:5: no stock\n"}) {
    EXPECT_EQ(entries_of("up\n" + (head + stack) + "\nnext (1)\nf()\n"),
              (Entries{"up", head + stack, "next (1)", "f()"}));
    EXPECT_GE(severity_in_text(head + stack), telemetry::kError) << head;
  }
}

TEST(EntryCutter, AnEntryIsDueSoonAfterItsLastLineAndNeverGrowsForLong) {
  using std::chrono::milliseconds;
  const EntryCutter::Time start;
  EntryCutter cutter("stdout", [](const LogEntry&) {});
  for (int ms = 0; ms < 1000; ms += 50) {
    cutter.add(" more\n", start + milliseconds(ms), 1);
    EXPECT_EQ(cutter.due(), start + milliseconds(std::min(ms + 100, 1000)));
  }
}

TEST(EntryCutter, ALongLineIsCutBetweenCharactersAndMarked) {
  const std::string most(EntryCutter::kMostBytes, 'x');
  EXPECT_EQ(entries_of(most + "\r\n y\n"), (Entries{most, " y"}));
  EXPECT_EQ(entries_of(most.substr(3) + "\rfailed\n"), (Entries{most.substr(3), "failed"}));
  EXPECT_EQ(entries_of(most.substr(1) + "€abc\nnext\n"), (Entries{most.substr(1) + " [cut: 6 more bytes]", "next"}));
}

TEST(EntryEncoder, TheFirstFiveWordsGiveTheLevel) {
  for (const char* text :
       {"ERROR x", "ERROR:root:x", "1 2 3 4 [error] warn", "time=1 level=error", R"(msg="debug a b c d" level=error)",
        "E0102 10:00:00.1 x", "fail: Cart[0]", R"(msg="set \" level=debug" level=error)",
        R"({"a":{"level":"debug"},"level":"error")", "x.IOException: info missing", "step 1\rERROR oom",
        "[1] shop.ERROR: x", R"({"v":NaN,"level": "error"})", "x.IOException: y\n\tat A", "\x1b[1;31mERROR\x1b[0m x",
        "2026-11-24 12:00:00,1 - shop - ERROR - x"})
    EXPECT_EQ(severity_in_text(text), telemetry::kError) << text;
  for (const char* text : {"", "GET /error 200", "0 errors", "set log_level=error", "cat app.error", "E1234 is free",
                           "1 2 3 4 5 ERROR", "ok error=nil", "x\n ERROR", "\x1b["})
    EXPECT_EQ(severity_in_text(text), 0) << text;
}

TEST(EntryEncoder, JsonGivesItsFields) {
  const auto others =
      nlohmann::json::parse(R"({"n":-7,"f":0.5,"ok":false,"none":null,"s":"","list":[1,[],{},null],"map":{"a":"b"}})");
  nlohmann::json given = others;
  given.update({{"level", "WARNING"}, {"msg", "paid"}, {"trace_id", "AB"}});
  const nlohmann::json line = read_back(given.dump());
  EXPECT_EQ(line["level"], "warn");
  EXPECT_EQ(line["message"], "paid");
  EXPECT_EQ(line["trace_id"], std::string(30, '0') + "ab");
  EXPECT_EQ(line["attributes"], others);
  EXPECT_EQ(line["resource"]["host.name"], "web");
  EXPECT_EQ(read_back(R"({"v":NaN,"trace_id":)" + line["trace_id"].dump() + "}")["trace_id"], line["trace_id"]);
  EXPECT_EQ(read_back(R"({"log":{"level":"warn"}})")["level"], "warn");
  EXPECT_EQ(read_back(R"({"level":50})")["level"], "error");
  EXPECT_EQ(read_back(R"({"level":"odd","trace_id":"no"})")["attributes"].size(), 2U);
  EXPECT_EQ(read_back(R"({"msg":"half)")["message"], R"({"msg":"half)");
}

TEST(LinePicker, FindsEachPartOfWhatItShows) {
  const std::string items = items_of(R"({"msg":"Paid up","order":-17,"ok":true,"to":{"city":["Ulm",1e30]}})");
  const std::string shown = R"(Paid up order=-17 ok=true to={"city":["Ulm",1e+30]})";
  for (std::size_t from = 0; from < shown.size(); ++from)
    for (std::size_t size = 1; from + size <= shown.size(); ++size)
      ASSERT_EQ(lines_in(items, {.text = shown.substr(from, size)}).size(), 1U) << shown.substr(from, size);
  EXPECT_EQ(lines_in(items, {.text = "pAID", .ignore_case = true}).size(), 1U);
  EXPECT_EQ(lines_in(items_of("Ошибка MÜLLER"), {.text = "ошибка mül", .ignore_case = true}).size(), 1U);
  EXPECT_EQ(lines_in(items, {.instance = "web:80"}).size(), 1U);
  for (const char* text : {"paid", "orders-80", "18"}) EXPECT_TRUE(lines_in(items, {.text = text}).empty()) << text;
}

TEST(LogBuffer, DropsTheMiddleOfAFloodAndCountsIt) {
  LogBuffer buffer;
  const auto text = [](std::size_t nth) { return fmt::format("{:032768}", nth); };
  for (std::size_t nth = 0; nth < 1000; ++nth) buffer.add({text(nth), 1, "stdout"});
  Entries stored, expected;
  while (buffer.has_parcels())
    for (const LogParcel& parcel : buffer.take()) {
      for (const nlohmann::json& line : lines_in(parcel.items)) stored.push_back(line["message"]);
      buffer.settle(parcel);
    }
  while (expected.size() < 256) expected.push_back(text(expected.size()));
  expected.emplace_back("sluice: dropped 737 lines, because 8 MiB were waiting for the broker");
  for (std::size_t nth = 993; nth < 1000; ++nth) expected.push_back(text(nth));
  EXPECT_TRUE(stored == expected);
  EXPECT_EQ(buffer.unsettled(), 0U);
}

ShownLine timed_line(const char* text, std::int64_t own_s, std::int64_t arrival_s) {
  return {own_s * 1'000'000'000, arrival_s * 1000, 0, 0, text};
}

TEST(LineOrder, OwnTimesCountOnlyAmongLinesThatArriveTogether) {
  std::string order;
  LineSorter sorter(kSortedWithinMs, [&](std::string_view text) { order += text; });
  for (const ShownLine& line : {timed_line("b", 99, 100), timed_line("c", 99, 100), timed_line("a", 5, 110),
                                timed_line("d", 9999, 120), timed_line("e", 1, 131)})
    sorter.add(line);
  EXPECT_EQ(order, "abcd");
  sorter.finish();
  EXPECT_EQ(order, "abcde");
}

TEST(LineOrder, AWrongClockDoesNotDecideWhichLinesAreTheNewest) {
  NewestLines newest(2);
  for (const ShownLine& line : {timed_line("c", 1, 300), timed_line("a", 9999, 100), timed_line("b", 200, 200)})
    newest.add(line);
  EXPECT_TRUE(newest.wants(200'000));
  EXPECT_FALSE(newest.wants(199'999));
  std::string order;
  for (const ShownLine& line : std::move(newest).take()) order += line.text;
  EXPECT_EQ(order, "bc");
}

}  // namespace
}  // namespace sluice::cli
