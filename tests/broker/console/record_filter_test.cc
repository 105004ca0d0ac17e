#include "broker/core/console/record_filter.h"

#include <gtest/gtest.h>

#include "broker/service/search/cursors.h"

namespace sluice::broker {
namespace {

constexpr std::string_view kOrder =
    R"({"total": -1.5, "id": 73314510714175489, "customer": {"name": "A B", "tags": ["x", "y"]}, "note": null})";

bool finds(std::string text, std::string_view where, std::optional<std::string_view> value = kOrder,
           bool ignore_case = false) {
  BatchBuilder builder({});
  builder.add(1, as_bytes(std::string_view("17")), value ? std::optional(as_bytes(*value)) : std::nullopt,
              {{"trace", "00-4bf9"}, {"empty", std::nullopt}});
  RecordFilter filter = RecordFilter::parse(std::move(text), where, ignore_case).value();
  std::vector<std::byte> scratch;
  bool matches = false;
  CHECK(for_each_record(builder.build(), scratch, 0, [&](const RecordView& record) {
          return matches = filter.matches(record);
        }).has_value());
  return matches;
}

TEST(RecordFilter, FindsTextInKeysValuesAndHeaders) {
  for (const char* const text : {"", "17", "A B", "trace", "4bf9"}) EXPECT_TRUE(finds(text, "")) << text;
  EXPECT_FALSE(finds("a b", ""));
  EXPECT_FALSE(finds("e\x0e", "")) << "the length of a header is no text";
  EXPECT_FALSE(finds("17", "key = 18"));
}

TEST(RecordFilter, ComparesNumbersAsNumbersAndAllElseAsText) {
  for (const char* const where :
       {"key = 17", "key=17.0", "key > 9", "key < '9'", "value.total < 0", "value.total <= -1.5",
        "value.id = 73314510714175489", "value.customer.name = \"A B\"", "value.customer.tags[1] = y",
        "value.note = null", "header.trace ~ ^00-4b", "key != 1 AND value.total != 0"})
    EXPECT_TRUE(finds("", where)) << where;
  for (const char* const where :
       {"key = '17.0'", "value.id = 73314510714175488", "key = 17 and value.total > 0", "header.trace ~ ^4b"})
    EXPECT_FALSE(finds("", where)) << where;
}

TEST(RecordFilter, AMissingFieldNeverMatches) {
  for (const char* const where : {"value.none != 1", "header.none != 1", "header.empty != 1", "key.id != 1"})
    EXPECT_FALSE(finds("", where)) << where;
  EXPECT_FALSE(finds("", "value != 1", std::nullopt));
  EXPECT_FALSE(finds("", "value.total != 1", "total: 2"));
  EXPECT_TRUE(finds("", "value.total = 2", std::string_view("\0\0\0\0\7{\"total\": 2}", 17))) << "a registry's frame";
}

TEST(RecordFilter, ReadsJsonAsProgramsReallyWriteIt) {
  constexpr std::string_view kOdd =
      R"({"a": NaN, "big": 23958446825181076828 , "a.b": "01234", "name": "M\u00fc \ud83d\ude00"})";
  for (const char* const where :
       {"value.big = 23958446825181076828", "value.big > 5", "value[\"a.b\"] = 01234", "value.name ~ ü"})
    EXPECT_TRUE(finds("", where, kOdd)) << where;
  for (const char* const where : {"value.big = 23958446825181076829", "value['a.b'] = 1234", "value = null"})
    EXPECT_FALSE(finds("", where, kOdd)) << where;
  EXPECT_TRUE(finds("Mü 😀", "", kOdd));
  EXPECT_TRUE(finds("", "value = null", std::nullopt));
}

TEST(RecordFilter, AndBindsMoreTightlyThanOr) {
  for (const char* const where :
       {"key = 1 or key = 17", "key = 17 OR key = 1 and key = 2", "key = 1 and key = 2 or key = 17",
        "(key=1 or key=17)and(value.total<0)", "((key ~ ^(17|18)))", "key != or", "key != :-)"})
    EXPECT_TRUE(finds("", where)) << where;
  for (const char* const where : {"key = 1 or key = 2", "(key = 17 or key = 1) and key = 2"})
    EXPECT_FALSE(finds("", where)) << where;
}

TEST(RecordFilter, ACertainConditionDecidesBesideOneThatCannotLook) {
  const std::string large = "[" + std::string(RecordFilter::kMostJsonBytes, ' ') + "1]";
  EXPECT_TRUE(finds("", "value[0] = 2 or key = 17", large));
  EXPECT_FALSE(finds("", "value[0] = 2 or key = 18", large));
}

TEST(RecordFilter, IgnoresTheCaseOfAllLetters) {
  for (const char* const value : {"Müller", "\xff\xfeMÜLLER", R"("M\u00dcLLER")", R"("m\u00FCller")"})
    for (const char* const text : {"mÜl", "Mül"}) EXPECT_TRUE(finds(text, "", value, true)) << text << " in " << value;
  EXPECT_TRUE(finds("4BF9", "value.customer.name = 'a b' and header.trace ~ BF and key = 17.0", kOrder, true));
  EXPECT_FALSE(finds("a.b", "", kOrder, true));
  EXPECT_FALSE(finds("", "value.customer.name != 'a b' or value.customer.name = a", kOrder, true));
}

TEST(RecordFilter, SaysWhatIsWrongWithACondition) {
  using Case = std::pair<const char*, const char*>;
  for (const auto& [where, says] :
       {Case{"total < 0", "begins with key"}, Case{"key", "the operators"}, Case{"key =", "needs an operand"},
        Case{"key = 'a", "not closed"}, Case{"key = a b", "joined by `and`"}, Case{"key ~ (", "no regular expression"},
        Case{"key = 1 and", "begins with key"}, Case{"key = 1 or", "begins with key"}, Case{"(key = 1", "not closed"},
        Case{"(key = 1))", "not opened"}, Case{"(key = )", "needs an operand"}, Case{"(((((((((key = 1", "at most 8"}})
    EXPECT_NE(RecordFilter::parse("", where).error().message.find(says), std::string::npos) << where;
  std::string many = "key = 1";
  for (std::size_t nth = 1; nth < RecordFilter::kMostConditions; ++nth) many += " and key = 1";
  EXPECT_TRUE(RecordFilter::parse("", many));
  EXPECT_FALSE(RecordFilter::parse("", many + " and key = 1"));
}

TEST(Cursors, AreReadAsTheyWereWrittenAndNothingElseIs) {
  const BackCursor back{TopicId(), 5, 900, 7, 3, 118'204};
  const LiveCursor live{TopicId(), {0, 300, 1LL << 50}};
  EXPECT_EQ(cursor_text(back).size(), 64U);
  EXPECT_EQ(parse_back_cursor(cursor_text(back)).value(), back);
  EXPECT_EQ(parse_live_cursor(cursor_text(live)).value(), live);
  EXPECT_FALSE(parse_back_cursor(cursor_text(live)));
  EXPECT_FALSE(parse_back_cursor(cursor_text(BackCursor{TopicId(), 9, 8})));
  EXPECT_FALSE(parse_live_cursor(cursor_text(LiveCursor{TopicId(), {-1}})));
  EXPECT_FALSE(parse_live_cursor(cursor_text(LiveCursor{TopicId(), std::vector<std::int64_t>(1'001)})));
}

}  // namespace
}  // namespace sluice::broker
