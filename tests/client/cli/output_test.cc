// Tables that fit the width of the terminal, and the columns that are shortened for it.
#include "client/cli/base/output.h"

#include <gtest/gtest.h>

#include "client/cli/base/topic_facts.h"

namespace sluice::cli {
namespace {

const std::vector<Column> kColumns = {{"NAME", false, Cut::middle}, {"N", true}, {"MORE", false, Cut::end}};

TEST(Table, FitsAndCutsTheLastColumnFirst) {
  const std::vector<std::vector<std::string>> rows = {{"abcdefghij", "1", "0123456789"}, {"a", "22", "é"}};
  EXPECT_EQ(table(kColumns, rows, false), "NAME         N  MORE\nabcdefghij   1  0123456789\na           22  é\n");
  EXPECT_EQ(table(kColumns, rows, false, 22), "NAME         N  MORE\nabcdefghij   1  01234…\na           22  é\n");
  EXPECT_EQ(table(kColumns, rows, false, 17), "NAME      N  MORE\nabc…hij   1  012…\na        22  é\n");
}

TEST(Table, KeepsWhatAColumnNeeds) {
  const std::vector<Column> columns = {{"A", false, Cut::middle}, {"B", false, Cut::end, 6}};
  EXPECT_EQ(table(columns, {{"abcdefgh", "0123456789"}}, false, 13), "A      B\nab…gh  01234…\n");
  EXPECT_EQ(table(columns, {{"abcdefgh", "0123"}}, false, 4), "A  B\n…  0123\n");
}

TEST(Table, CutsBetweenCharacters) {
  EXPECT_EQ(table({{"N", false, Cut::middle}}, {{"äöüäöü"}}, false, 4), "N\näö…ü\n");
  EXPECT_EQ(table({{"N", false, Cut::end}}, {{"äöüäöü"}}, false, 1), "N\n…\n");
}

TEST(Ages, AreShort) {
  EXPECT_EQ(age_text(-5), "now");
  EXPECT_EQ(age_text(999), "now");
  EXPECT_EQ(age_text(59'999), "59s");
  EXPECT_EQ(age_text(3'600'000), "1h");
  EXPECT_EQ(age_text(40 * 86'400'000LL), "40d");
}

}  // namespace
}  // namespace sluice::cli
