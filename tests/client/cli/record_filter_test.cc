// The records that --key, --grep and -i select.
#include "client/cli/records/record_filter.h"

#include <gtest/gtest.h>

namespace sluice::cli {
namespace {

using namespace std::string_literals;

Record record_of(std::optional<std::string_view> key, std::optional<std::string_view> value) {
  Record record;
  record.key = key;
  record.value = value;
  return record;
}

TEST(RecordFilter, KeysAreTheWholeKey) {
  const RecordFilter filter{.key = "17"};
  EXPECT_TRUE(filter.takes(record_of("17", "x")));
  EXPECT_FALSE(filter.takes(record_of("170", "17")));
  EXPECT_FALSE(filter.takes(record_of(std::nullopt, "17")));
  EXPECT_FALSE(RecordFilter{.key = ""}.takes(record_of(std::nullopt, "x"))) << "no key is not an empty one";
  EXPECT_TRUE(RecordFilter{.key = ""}.takes(record_of("", "x")));
}

TEST(RecordFilter, TextIsPlainAndSoAreValues) {
  const RecordFilter filter{.text = "a.c"};
  EXPECT_TRUE(filter.takes(record_of(std::nullopt, "\0\xff"s + "a.c")));
  EXPECT_FALSE(filter.takes(record_of("a.c", "abc")));
  EXPECT_FALSE(filter.takes(record_of("a.c", std::nullopt)));
  EXPECT_FALSE(filter.takes(record_of({}, "A.C")));
}

TEST(RecordFilter, CaseIsIgnoredOfLettersAlone) {
  const RecordFilter filter{.text = "NOT found", .ignore_case = true};
  EXPECT_TRUE(filter.takes(record_of({}, "404 Not Found")));
  EXPECT_FALSE(filter.takes(record_of({}, "404 Not F0und")));
  EXPECT_FALSE((RecordFilter{.text = "[", .ignore_case = true}.takes(record_of({}, "{"))));
}

TEST(RecordFilter, AllThatIsGivenHasToHold) {
  const RecordFilter filter{.key = "1", .text = "x"};
  EXPECT_TRUE(filter.takes(record_of("1", "xx")));
  EXPECT_FALSE(filter.takes(record_of("2", "xx")));
  EXPECT_FALSE(filter.takes(record_of("1", "yy")));
  EXPECT_TRUE(RecordFilter{}.takes(record_of({}, {})));
}

}  // namespace
}  // namespace sluice::cli
