// Parsing of argv into values, and the help text from the same table.
#include "client/cli/base/parse.h"

#include <gtest/gtest.h>

#include "client/cli/base/help.h"

namespace sluice::cli {
namespace {

struct Values {
  std::string topic, broker, format = "lines";
  std::vector<std::string> headers, names;
  std::optional<std::int64_t> count;
  bool follow = false, help = false;
};

Command table_of(Values& values) {
  Command root{.name = "tool",
               .flags = {{"--broker", "H", "where", &values.broker}, {"--help,-h", "", "explain", &values.help}}};
  Command read{
      .name = "read", .summary = "reads", .arguments = {{"TOPIC", "which", &values.topic}}, .run = [] { return 0; }};
  read.flags = {{"--header", "N=V", "one", &values.headers},
                known_as("-n,--max", {"--count", "N", "how many", &values.count}),
                {"--follow", "", "on", &values.follow},
                {"--format", "F", "how", &values.format, {"lines", "json"}}};
  Command remove{.name = "remove", .arguments = {{"NAME", "which", &values.names}}, .run = [] { return 0; }};
  remove.also = {"rm"};
  read.foreign = {{"--topic", "the topic stands alone"}};
  Command family{.name = "set", .commands = {std::move(remove)}};
  root.commands = {std::move(read), std::move(family)};
  return root;
}

Parsed parsed(const Command& root, std::vector<const char*> words) {
  words.insert(words.begin(), "tool");
  return parse(root, static_cast<int>(words.size()), words.data());
}

TEST(Parse, FlagsStandAnywhere) {
  Values values;
  const Command root = table_of(values);
  const Parsed got = parsed(
      root, {"read", "--header", "a=b", "--follow", "orders", "--header", "c=d", "--count", "-5", "--broker", "x"});
  EXPECT_EQ(got.error, "");
  EXPECT_EQ(got.path, "tool read");
  EXPECT_EQ(values.topic, "orders");
  EXPECT_EQ(values.headers, (std::vector<std::string>{"a=b", "c=d"}));
  EXPECT_EQ(values.count, -5);
  EXPECT_TRUE(values.follow);
  EXPECT_EQ(values.broker, "x");
}

TEST(Parse, OtherToolsNamesAreTakenAndNotShown) {
  for (const std::vector<const char*>& words : std::vector<std::vector<const char*>>{
           {"read", "a", "-n", "3"}, {"read", "-n3", "a"}, {"read", "a", "--max=3"}}) {
    Values values;
    const Command root = table_of(values);
    EXPECT_EQ(parsed(root, words).error, "") << words[1];
    EXPECT_EQ(values.count, 3);
  }
  Values values;
  const Command root = table_of(values);
  EXPECT_EQ(parsed(root, {"set", "rm", "x"}).path, "tool set remove");
  EXPECT_EQ(help(root, root.commands.front(), "tool read", false).find("--max"), std::string::npos);
  EXPECT_EQ(parsed(root, {"read", "--topic", "a"}).advice, "the topic stands alone");
}

TEST(Parse, HelpIsAWordWhereAVerbMayStand) {
  Values values;
  const Command root = table_of(values);
  for (const std::vector<const char*>& words : std::vector<std::vector<const char*>>{
           {"help", "set", "remove"}, {"set", "help", "remove"}, {"help", "set", "rm"}}) {
    const Parsed got = parsed(root, words);
    EXPECT_TRUE(got.help);
    EXPECT_EQ(got.path, "tool set remove");
  }
  EXPECT_FALSE(parsed(root, {"read", "help"}).help) << "it is a topic's name there";
  const Parsed unknown = parsed(root, {"help", "raed"});
  EXPECT_FALSE(unknown.help);
  EXPECT_NE(unknown.error.find("no verb 'raed'"), std::string::npos) << unknown.error;
  EXPECT_EQ(values.topic, "help");
}

TEST(Parse, ValuesAreTakenAsTheyStand) {
  Values values;
  const Command root = table_of(values);
  values.broker = "before";
  EXPECT_EQ(parsed(root, {"--broker=", "read", "-", "--header", "[a,b]=--x y"}).error, "");
  EXPECT_EQ(values.topic, "-");
  EXPECT_EQ(values.broker, "");
  EXPECT_EQ(values.headers, std::vector<std::string>{"[a,b]=--x y"});
  EXPECT_EQ(parsed(root, {"set", "remove", "a", "b", "--broker", "y", "c"}).error, "");
  EXPECT_EQ(values.names, (std::vector<std::string>{"a", "b", "c"}));
  EXPECT_EQ(parsed(root, {"set", "remove", "[a,b]", "[c]", "--", "[]", "--d", "read"}).error, "");
  EXPECT_EQ(values.names, (std::vector<std::string>{"[a,b]", "[c]", "[]", "--d", "read"}));
}

TEST(Parse, NumbersAreDecimal) {
  Values values;
  const Command root = table_of(values);
  EXPECT_EQ(parsed(root, {"read", "a", "--count", "010"}).error, "");
  EXPECT_EQ(values.count, 10);
  for (const char* word : {"0x10", "1e3", "9223372036854775808", ""})
    EXPECT_NE(parsed(root, {"read", "a", "--count", word}).error, "") << word;
}

TEST(Parse, WhatIsWrong) {
  Values values;
  const Command root = table_of(values);
  for (const std::vector<const char*>& words : std::vector<std::vector<const char*>>{{"read"},
                                                                                     {"read", "a", "b"},
                                                                                     {"read", "a", "--count", "x"},
                                                                                     {"read", "a", "--nothing"},
                                                                                     {"read", "a", "--format", "xml"},
                                                                                     {"set"},
                                                                                     {"nothing"},
                                                                                     {"set", "nothing"}})
    EXPECT_NE(parsed(root, words).error, "") << words.front();
  EXPECT_NE(parsed(root, {"set"}).error.find("remove"), std::string::npos);
}

TEST(Parse, ChoicesAreTakenInAnyLetterCase) {
  Values values;
  const Command root = table_of(values);
  EXPECT_EQ(parsed(root, {"read", "a", "--format", "JSON"}).error, "");
  EXPECT_EQ(values.format, "json");
}

TEST(Parse, WhatIsWrongIsSaidInOurWords) {
  Values values;
  const Command root = table_of(values);
  EXPECT_EQ(parsed(root, {"read"}).error, "TOPIC is required");
  EXPECT_EQ(parsed(root, {"read", "a", "--colour", "red", "b"}).error, "this was not expected: --colour red b");
  EXPECT_EQ(parsed(root, {"read", "a", "--count", "x y"}).error, "--count takes a number, not 'x y'");
  EXPECT_EQ(parsed(root, {"read", "a", "--count"}).error, "--count wants a value");
  EXPECT_EQ(parsed(root, {"read", "a", "--count", "1", "--count", "2"}).error, "--count is given more than once");
  EXPECT_EQ(parsed(root, {"read", "a", "--format", "xml"}).error, "--format is one of {lines,json}, not 'xml'");
}

TEST(Parse, HelpIsForTheVerbBeforeIt) {
  Values values;
  const Command root = table_of(values);
  EXPECT_TRUE(parsed(root, {}).help);
  EXPECT_EQ(parsed(root, {"set", "remove", "--help"}).path, "tool set remove");
  EXPECT_EQ(parsed(root, {"--help", "read"}).path, "tool read");
  const Parsed got = parsed(root, {"read", "-h"});
  const std::string text = help(root, *got.command, got.path, false);
  for (const char* part : {"tool read TOPIC [FLAGS]", "--header N=V", "--broker H", "how many"})
    EXPECT_NE(text.find(part), std::string::npos) << part << " is not in\n" << text;
}

TEST(Help, LinesAreBroken) {
  EXPECT_EQ(wrapped("aa bb cc", 1, 6), " aa bb\n cc\n");
  EXPECT_EQ(wrapped("aaaaaaaaaa bb", 1, 6), " aaaaaaaaaa\n bb\n");
  EXPECT_EQ(wrapped("", 2, 6), "  \n");
}

}  // namespace
}  // namespace sluice::cli
