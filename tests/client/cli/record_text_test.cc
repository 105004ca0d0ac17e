// Records as text: formats, conversion to JSON and back, base64.
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <random>

#include "client/cli/base/terminal.h"
#include "client/cli/records/record_format.h"
#include "client/cli/records/record_json.h"
#include "protocol/base/base64.h"
#include "protocol/base/utf8.h"

namespace sluice::cli {
namespace {

using namespace std::string_view_literals;

/// A record whose headers are encoded as on the wire.
class Made {
 public:
  Made(std::optional<std::string_view> key, std::optional<std::string_view> value,
       const std::vector<Header>& headers = {}) {
    for (const Header& header : headers) {
      put(header.key);
      header.value ? put(*header.value) : put_number(-1);
    }
    record_ = {.topic = "orders",
               .partition = 2,
               .offset = 7,
               .timestamp_ms = 1'764'000'000'000,
               .key = key,
               .value = value,
               .encoded_headers = encoded_,
               .header_count = static_cast<std::int32_t>(headers.size())};
  }
  const Record& operator*() const { return record_; }

 private:
  void put_number(std::int64_t number) {
    auto zigzag = static_cast<std::uint64_t>((number << 1) ^ (number >> 63));
    for (; zigzag >= 0x80; zigzag >>= 7) encoded_ += static_cast<char>(zigzag | 0x80);
    encoded_ += static_cast<char>(zigzag);
  }
  void put(std::string_view bytes) {
    put_number(static_cast<std::int64_t>(bytes.size()));
    encoded_ += bytes;
  }
  std::string encoded_;
  Record record_;
};

std::string formatted(std::string_view format, const Record& record) {
  auto parsed = RecordFormat::parse(format);
  EXPECT_TRUE(parsed) << (parsed ? "" : parsed.error().message);
  std::string text;
  if (parsed) parsed->write(record, text);
  return text;
}

TEST(RecordFormat, EveryDirective) {
  const Made made("k", "v\0w"sv, {{"a", "1"}, {"b", std::nullopt}});
  EXPECT_EQ(formatted("%t %p %o %T %k %v\\n", *made), "orders 2 7 1764000000000 k v\0w\n"sv);
  EXPECT_EQ(formatted("%D|%K|%S|%h|%%", *made), "2025-11-24T16:00:00.000Z|1|3|a=1,b=|%");
  EXPECT_EQ(formatted("\\t\\r\\0\\\\\\x41\\xfFend", *made),
            "\t\r\0\\A\xff"
            "end"sv);
  EXPECT_EQ(formatted("", *made), "");
  const Made none(std::nullopt, std::nullopt);
  EXPECT_EQ(formatted("[%k%K%v%S%h]", *none), "[-1-1]");
}

TEST(RecordFormat, WhatIsNone) {
  for (const char* format : {"%", "%q", "%v%", "\\", "\\q", "\\x4", "\\x4g", "a\\"})
    EXPECT_FALSE(RecordFormat::parse(format)) << format;
}

/// Converts a record to JSON and back, and compares the result.
void expect_back(std::optional<std::string_view> key, std::optional<std::string_view> value,
                 const std::vector<Header>& headers) {
  const Made made(key, value, headers);
  std::string line;
  write_json(*made, line);
  EXPECT_EQ(line.find('\n'), std::string::npos);
  EXPECT_NO_THROW((void)nlohmann::json::parse(line)) << line;
  auto back = read_json(line);
  ASSERT_TRUE(back) << back.error().message << line;
  EXPECT_EQ(back->key, key);
  EXPECT_EQ(back->value, value);
  EXPECT_EQ(back->timestamp_ms, (*made).timestamp_ms);
  ASSERT_EQ(back->headers.size(), headers.size());
  for (std::size_t at = 0; at < headers.size(); ++at) {
    EXPECT_EQ(back->headers[at].name, headers[at].key);
    EXPECT_EQ(back->headers[at].value, headers[at].value);
  }
}

TEST(RecordJson, EveryRecordComesBack) {
  expect_back(std::nullopt, std::nullopt, {});
  expect_back("", "", {{"", ""}});
  expect_back("a\"b\\c", "\0\1\x1f\x7f\n\r\t/"sv, {{"h", std::nullopt}, {"h", "twice"}});
  expect_back("\xff", "\xc3\xa4\xf0\x9f\x98\x80", {{"\x80", "\xed\xa0\x80"}});
  std::mt19937 chance(1);
  for (int nth = 0; nth < 2000; ++nth) {
    std::string bytes(chance() % 12, '\0');
    for (char& byte : bytes) byte = static_cast<char>(chance() % (nth % 2 ? 256 : 128));
    expect_back(bytes, bytes + "x", {{bytes, bytes}});
  }
}

TEST(RecordJson, HowItIsWritten) {
  std::string line;
  write_json(*Made("17", "\xff"sv, {{"a", "b"}}), line);
  EXPECT_EQ(
      line,
      R"({"topic":"orders","partition":2,"offset":7,"timestamp_ms":1764000000000,"key":"17","value_base64":"/w==",)"
      R"("headers":[{"name":"a","value":"b"}]})");
}

TEST(RecordJson, WhatIsNoRecord) {
  for (const char* line :
       {"", "x", "[]", "1", "{}", R"({"value":1})", R"({"value":{"a":1}})", R"({"value":"a","value_base64":"YQ=="})",
        R"({"value_base64":"YQ"})", R"({"value_base64":"!!!!"})", R"({"value":"a","headers":{}})",
        R"({"value":"a","headers":[{"value":"x"}]})", R"({"value":"a","headers":[1]})",
        R"({"value":"a","timestamp_ms":"now"})", R"({"value":"a","timestamp_ms":-5})",
        R"({"value":"a","timestamp_ms":18446744073709551615})", R"({"value":"a","x":1e999})", "{\"value\":\"\xff\"}",
        R"({"value":"a"} x)"})
    EXPECT_FALSE(read_json(line)) << line;
  EXPECT_EQ(read_json(R"({"value":"a"})")->timestamp_ms, -1);
  EXPECT_EQ(read_json(R"({"value":"a","timestamp_ms":-1})")->timestamp_ms, -1);
  EXPECT_EQ(read_json(R"({"value":"a","timestamp_ms":0})")->timestamp_ms, 0);
}

TEST(RecordJson, UnknownFieldsAreNamed) {
  const std::pair<const char*, const char*> pairs[] = {
      {"timestamp", "timestamp_ms"}, {"Key", "key"}, {"vlaue", "value"}, {"header", "headers"}};
  for (const auto& [given, meant] : pairs) {
    const std::string line = std::string(R"({"value":"a",")") + given + R"(":1})";
    EXPECT_NE(dropped_fields_text(read_json(line)->unknown)
                  .find(std::string("\"") + given + "\" is no field of a record; \"" + meant + "\" is"),
              std::string::npos)
        << line;
  }
  EXPECT_EQ(read_json(R"({"value":"a","note":1,"topic":"t"})")->unknown, std::vector<std::string>{"note"});
  const auto why = [](std::string_view line) { return read_json(line).error().message; };
  EXPECT_NE(why(R"({"key":"a","payload":"b"})").find("\"value\" is"), std::string::npos);
  EXPECT_NE(why(R"({"order":1})").find("--format lines"), std::string::npos);
  EXPECT_NE(why("{").find("jq -c ."), std::string::npos);
  EXPECT_NE(why(R"([{"value":"a"}])").find("jq -c '.[]'"), std::string::npos);
}

TEST(Base64, VectorsOfRfc4648) {
  const std::pair<std::string_view, std::string_view> pairs[] = {{"", ""},
                                                                 {"f", "Zg=="},
                                                                 {"fo", "Zm8="},
                                                                 {"foo", "Zm9v"},
                                                                 {"foob", "Zm9vYg=="},
                                                                 {"fooba", "Zm9vYmE="},
                                                                 {"foobar", "Zm9vYmFy"}};
  for (const auto& [bytes, text] : pairs) {
    EXPECT_EQ(to_base64(bytes), text);
    EXPECT_EQ(from_base64(text), bytes);
  }
  for (const char* text : {"Z", "Zg", "Zg=", "Z===", "====", "Zg==Zg==", "Zm9\n"})
    EXPECT_FALSE(from_base64(text)) << text;
}

TEST(Utf8, AsRfc3629HasIt) {
  for (const std::string_view good : {""sv, "a\0b"sv, "\xc2\x80"sv, "\xdf\xbf"sv, "\xe0\xa0\x80"sv, "\xed\x9f\xbf"sv,
                                      "\xee\x80\x80"sv, "\xf0\x90\x80\x80"sv, "\xf4\x8f\xbf\xbf"sv})
    EXPECT_TRUE(is_utf8(good)) << visible(good);
  for (const std::string_view bad :
       {"\x80"sv, "\xc0\x80"sv, "\xc1\xbf"sv, "\xc2"sv, "\xe0\x9f\xbf"sv, "\xed\xa0\x80"sv, "\xf0\x8f\xbf\xbf"sv,
        "\xf4\x90\x80\x80"sv, "\xf5\x80\x80\x80"sv, "\xff"sv, "\xe2\x82"sv})
    EXPECT_FALSE(is_utf8(bad)) << visible(bad);
}

TEST(Visible, NothingThatCommandsATerminal) {
  EXPECT_EQ(visible("a\x1b[2J\x07\n\xc2\x9b\xff\xc3\xa4"), "a\\x1b[2J\\x07\\n\\xc2\\x9b\\xff\xc3\xa4");
}

}  // namespace
}  // namespace sluice::cli
