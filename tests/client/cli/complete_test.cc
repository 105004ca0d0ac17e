// The completions of a partly typed word.
#include "client/cli/completion/complete.h"

#include <gtest/gtest.h>

#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

using Words = std::vector<std::string>;

class Complete : public testing::Test {
 protected:
  Words offered(Words words) {
    const Completion found = complete(
        root_, words,
        {[this](const Names::Flags& flags) {
           asked_ = flags;
           return Words{"orders", "other"};
         },
         [](const Names::Flags&) { return Words{"billing"}; }, [](const Names::Flags&) { return Words{"staging"}; }});
    files_ = found.files;
    Words texts;
    for (const Candidate& candidate : found.candidates) texts.push_back(candidate.text);
    return texts;
  }

  Session session_;
  const Command root_ = whole_table(session_);
  Names::Flags asked_;
  bool files_ = false;
};

TEST_F(Complete, VerbsAndFlags) {
  EXPECT_EQ(offered({"pro"}), Words{"produce"});
  EXPECT_EQ(offered({"topic", "de"}), (Words{"describe", "delete"}));
  EXPECT_EQ(offered({"--broker", "x", "topic", "cr"}), Words{"create"});
  EXPECT_EQ(offered({"topic", "delete", "--y"}), Words{"--yes"});
  EXPECT_EQ(offered({"topic", "list", "--bro"}), Words{"--broker"});
  EXPECT_EQ(offered({"--ver"}), (Words{"--verbose", "--version"}));
  EXPECT_EQ(offered({"nothing", "x"}), Words{});
  EXPECT_GT(offered({}).size(), 5u);
}

TEST_F(Complete, ValuesOfFlags) {
  EXPECT_EQ(offered({"produce", "orders", "--acks", ""}), (Words{"all", "leader", "none"}));
  EXPECT_EQ(offered({"produce", "orders", "--acks=l"}), Words{"--acks=leader"});
  EXPECT_EQ(offered({"produce", "orders", "--key-delimiter", "=", "--acks", "l"}), Words{"leader"});
  EXPECT_EQ(offered({"--context", "s"}), Words{"staging"});
  EXPECT_EQ(offered({"consume", "orders", "--group", ""}), Words{"billing"});
  EXPECT_EQ(offered({"group", "describe", "b"}), Words{"billing"});
  EXPECT_EQ(offered({"produce", "--file", ""}), Words{});
  EXPECT_TRUE(files_);
  EXPECT_EQ(offered({"produce", "--key", ""}), Words{});
  EXPECT_FALSE(files_);
}

TEST_F(Complete, TopicsOfTheBrokerThatIsNamed) {
  EXPECT_EQ(offered({"consume", "or"}), Words{"orders"});
  EXPECT_EQ(offered({"consume", "--from", "end", "--broker", "h", "--context=c", "o"}), (Words{"orders", "other"}));
  EXPECT_EQ(asked_, (Names::Flags{{"--from", "end"}, {"--broker", "h"}, {"--context", "c"}}));
  EXPECT_EQ(offered({"topic", "describe", "orders", "o"}), Words{});
  EXPECT_EQ(offered({"topic", "delete", "orders", "ot"}), Words{"other"});
  EXPECT_EQ(offered({"topic", "delete", "--", "o"}), (Words{"orders", "other"}));
  EXPECT_EQ(offered({"topic", "create", "o"}), Words{});
}

}  // namespace
}  // namespace sluice::cli
