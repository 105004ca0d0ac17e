// The way from the body of an export request to its records.
#include <fmt/format.h>
#include <google/protobuf/text_format.h>
#include <gtest/gtest.h>

#include <set>

#include "client/gateway/exports/wire.h"
#include "tests/client/gateway/checked_split.h"

namespace sluice::gateway::otlp {
namespace {

using Texts = std::vector<std::string>;

std::string times(std::size_t count, std::string_view text) {
  std::string all;
  while (count-- > 0) all += text;
  return all;
}

std::string from_text(Signal signal, const std::string& text) {
  const auto message = empty_request(signal);
  CHECK(google::protobuf::TextFormat::ParseFromString(text, message.get()));
  return message->SerializeAsString();
}

std::string attribute(std::string_view key, std::string_view text) {
  return field_of(1, field_of(1, key) + field_of(2, field_of(1, text)));
}
std::string request(const std::string& items, const std::string& resource = attribute("service.name", "shop")) {
  return field_of(1, field_of(1, resource) + field_of(2, items));
}
std::string line(std::string_view body, const std::string& more = "") {
  return field_of(2, field_of(5, field_of(1, body)) + more);
}
std::string span(std::string_view trace, const std::string& more = "") {
  return field_of(2, field_of(1, trace) + field_of(2, "12345678") + more);
}
std::string trace(char letter) { return times(16, {&letter, 1}); }

CheckedSplit spans(std::string body) { return checked_split({Signal::traces}, std::move(body)).value(); }
CheckedSplit lines(std::string body) { return checked_split({Signal::logs}, std::move(body)).value(); }
CheckedSplit lines_of_json(const std::string& records) {
  return checked_split({Signal::logs, Encoding::json},
                       R"({"resourceLogs":[{"scopeLogs":[{"logRecords":[)" + records + "]}]}]}")
      .value();
}
std::optional<Errc> error_of(Form form, std::string body) {
  const auto made = checked_split(form, std::move(body));
  return made ? std::nullopt : std::optional(made.error().code);
}

TEST(Exports, ATraceKeepsItsScopesAndSchemas) {
  const auto of = [](char letter, std::string_view more) {
    return fmt::format("spans {{ trace_id: '{}' span_id: '12345678' {} }}", trace(letter), more);
  };
  const auto scope = [](std::string_view name, const std::string& content) {
    return fmt::format("scope_spans {{ scope {{ name: '{0}' }} schema_url: '{0}/1' {1} }}", name, content);
  };
  const auto whole = [](const std::string& scopes) {
    return from_text(Signal::traces, "resource_spans { resource {} schema_url: 'r/1' " + scopes + "}");
  };
  const std::string slow = of('a', "start_time_unix_nano: 5 end_time_unix_nano: 2000006 status { code: 2 }"),
                    quick = of('a', "end_time_unix_nano: 1"),
                    backwards = of('b', "start_time_unix_nano: 9 status { code: 1 }");
  const CheckedSplit made = spans(whole(scope("x", slow + backwards + quick) + scope("y", "") + scope("z", quick)));
  EXPECT_EQ(made.heads, (Texts{"otlp_spans " + times(16, "61") + " service=unknown_service error=true ms=3",
                               "otlp_spans " + times(16, "62") + " service=unknown_service error=false ms=0"}));
  EXPECT_EQ(made.values, (Texts{whole(scope("x", slow + quick) + scope("z", quick)), whole(scope("x", backwards))}));
}

TEST(Exports, ALinkToAnotherTraceMakesOneEmptyRecord) {
  std::string links;
  for (const std::string& id : {trace('b'), trace('a'), trace('b'), trace('\0'), std::string("short")})
    links += field_of(13, field_of(1, id));
  const CheckedSplit made = spans(request(times(2, span(trace('a'), links))));
  ASSERT_EQ(made.heads.size(), 2U);
  EXPECT_EQ(made.heads[1], "otlp_spans " + times(16, "62") + " linked-from=" + times(16, "61"));
  EXPECT_EQ(made.values[1], "");
  EXPECT_EQ(made.values[0].find("short"), std::string::npos);
}

TEST(Exports, ASpanWithABadIdIsRejectedAlone) {
  const std::string good = span(trace('a'), field_of(4, std::string(8, '\0')));
  const CheckedSplit made =
      spans(request(span("short") + span(trace('\0')) + good + span(trace('a'), field_of(4, "123")) +
                    field_of(2, field_of(1, trace('a'))) + span("short", field_of(1, trace('a')))));
  EXPECT_EQ(made.rejections.items, 5U);
  EXPECT_EQ(made.values, Texts{request(good)});
}

TEST(Exports, LinesHaveTheirInstanceAndTheirHighestLevel) {
  const std::string named = attribute("service.name", "My Shop") + attribute("service.instance.id", "a-1");
  EXPECT_EQ(
      lines(request(line("a", field_of(3, "ERROR")) + line("b", "\x10\x0d"), named) + request(line("c")) + request(""))
          .heads,
      (Texts{"otlp_logs.my_shop-ac9a9755 a-1 level=17", "otlp_logs.shop - level=9"}));
}

TEST(Exports, EachNameHasItsOwnLabel) {
  using namespace telemetry;
  std::set<std::string> labels;
  for (const std::string& name : Texts{"a_b", "a.b", "a b", "a:b", "a/b", "заказы", "оплата", "a.", "a_",
                                       times(63, "x"), times(64, "x"), times(65, "x"), times(60, "é"), ""}) {
    const std::string label = service_label(name);
    EXPECT_TRUE(labels.insert(label).second) << label;
    EXPECT_EQ(service_label(label), label);
    EXPECT_EQ(without_hash(label), former_label(name));
  }
  EXPECT_EQ(service_label("Shop.Cart"), "shop.cart");
  EXPECT_EQ(service_label("A B"), service_label("a b"));
}

TEST(Exports, AResourceLosesItsCommandLineAndAnySecondName) {
  const std::string kept = attribute("host.name", "h") + attribute("service.name", "shop"),
                    other = attribute("service.name", "bank"),
                    given = attribute("process.command_args", "-p") + kept + other +
                            attribute("process.command_line", "-p");
  for (const Signal signal : {Signal::logs, Signal::metrics})
    EXPECT_EQ(
        checked_split({signal}, field_of(1, field_of(1, given) + field_of(2, line("a")) + field_of(1, other)))->values,
        Texts{request(line("a"), kept)});
}

TEST(Exports, ALargeRecordIsSplitAndALargeItemIsRejected) {
  const std::string large(200'000, 'x'), too_large(telemetry::kMostItemBytes, 'x');
  const CheckedSplit made = lines(request(times(2, line(large)) + line(too_large) + line(large)));
  EXPECT_TRUE(made.values == (Texts{request(times(2, line(large))), request(line(large))}));
  EXPECT_EQ(made.rejections.items, 1U);
  EXPECT_EQ(spans(request(times(5, span(trace('a'), field_of(5, large))))).values.size(), 3U);
  EXPECT_EQ(lines(request(line("a") + line(large), attribute("k", large + large))).rejections.items, 1U);
}

TEST(Exports, TheRecordsAndTheServicesOfARequestHaveLimits) {
  std::string many_traces, many_services;
  for (int nth = 0; nth < 1'002; ++nth) {
    many_traces += span(fmt::format("{:016}", nth));
    many_services += request(line("a"), attribute("service.name", std::to_string(nth % 1'001)));
  }
  EXPECT_EQ(error_of({}, request(many_traces, attribute("k", std::string(67'000, 'x')))), Errc::too_large);
  EXPECT_EQ(lines(many_services).rejections.items, 1U);
}

TEST(Exports, AStringBecomesUtf8AndAllElseStays) {
  const std::string others = field_of(9, trace('\xff')) + field_of(99, "\xff") + field_of(6, "");
  EXPECT_EQ(lines(request(line("caf\xe9 au lait", others))).values, Texts{request(line("café au lait", others))});
  EXPECT_EQ(lines_of_json("{\"body\":{\"stringValue\":\"caf\xe9\"}}").values, Texts{request(line("café"), "")});
  EXPECT_EQ(lines_of_json(R"({"body":{"stringValue":"\ud83d\ude00 \\ud83d \"\ude00 \ud83d"}})").values,
            Texts{request(line("\U0001F600 \\ud83d \"\uFFFD \uFFFD"), "")});
}

TEST(Exports, JsonHasIdsInHexAndUnknownFields) {
  EXPECT_EQ(lines_of_json(R"({"body":{"stringValue":"a"},"new":[{"x":1}],"flags":null,"traceId":")" + times(8, "6a6A") +
                          R"(","spanId":"no hex, 16 bytes"})")
                .values,
            Texts{request(line("a", field_of(9, trace('j')) + field_of(10, "")), "")});
}

TEST(Exports, LargeJsonIsCutBetweenItsItems) {
  const std::string text = R"(]},\"[{\\)" + std::string(1'000, 'x'), plain = R"(]},"[{\)" + std::string(1'000, 'x');
  const std::string huge(5U << 20, 'x'), one = R"( {"body":{"stringValue":")" + text + "\"}}\n";
  const std::string json =
      R"({"new":")" + huge + R"(","resource_logs" : [{"scopeLogs":[{"logRecords":[)" + times(5'000, one + ",") +
      R"({"body":{"stringValue":")" + huge + "\"}}," + one +
      R"(]}],"resource":{"attributes":[{"key":"service.name","value":{"stringValue":"shop"}}]}}]} )";
  const CheckedSplit made = checked_split({Signal::logs, Encoding::json}, json).value();
  EXPECT_TRUE(made.values == lines(request(times(5'001, line(plain)))).values);
  EXPECT_EQ(made.rejections.items, 1U);
  for (std::size_t lost = 2; lost < 8; ++lost)
    EXPECT_EQ(error_of({Signal::logs, Encoding::json}, json.substr(0, json.size() - lost)), Errc::malformed) << lost;
}

TEST(Exports, AHugeTextCostsOnlyItsOwnItems) {
  const std::string huge(2U << 20, '\x81');
  const CheckedSplit made = lines(request(line(huge) + line("a")) + request(line("b"), attribute("k", huge)));
  EXPECT_EQ(made.rejections.items, 2U);
  EXPECT_TRUE(made.values == Texts{request(line("a"))});
}

TEST(Exports, TheDepthHasALimit) {
  std::string value;
  for (int depth = 5; depth < 120; depth += 2, value = field_of(5, field_of(1, value)))
    EXPECT_EQ(error_of({Signal::logs}, request(field_of(2, field_of(5, value)))).has_value(), depth > kMostDepth)
        << depth;
  EXPECT_EQ(error_of({Signal::logs, Encoding::json}, "{\"x\":" + times(500, "[") + times(500, "]") + "}"),
            Errc::malformed);
}

TEST(Exports, DamageIsAnError) {
  const std::string whole = request(line("a"));
  for (std::size_t size = 1; size < whole.size(); ++size)
    EXPECT_EQ(error_of({Signal::logs}, whole.substr(0, size)), Errc::malformed);
  for (const char* const field : {"\x18\x01", "\x1a\x80\x80\x80\x80\x10", "\x90\x80\x80\x80\x80\x01\x01", "\x7b"})
    EXPECT_EQ(error_of({Signal::logs}, request(line("a", field))), Errc::malformed);
  for (const char* const json : {"", "[]", "7", "{", "{}{}", R"({"resourceLogs":7})", R"({"a":"\)"})
    EXPECT_EQ(error_of({Signal::logs, Encoding::json}, json), Errc::malformed) << json;
  for (const std::size_t zeros : {0U, 4U, 10U})
    EXPECT_EQ(error_of({Signal::logs, Encoding::grpc}, std::string(zeros, '\0')), Errc::malformed);
}

}  // namespace
}  // namespace sluice::gateway::otlp
