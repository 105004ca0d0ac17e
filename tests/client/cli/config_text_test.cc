// The files of `config import` as people save them, and the variables of `config get --format env`.
#include "client/cli/config/config_text.h"

#include <gtest/gtest.h>

#include "client/agent/setting_variables.h"
#include "protocol/base/shell_word.h"

namespace sluice::cli {
namespace {

using namespace std::string_view_literals;

std::string imported(std::string_view text, std::string_view name = ".env") {
  const auto file = parse_config_file(text, name);
  if (!file) return file.error().message;
  std::string all;
  for (const auto& write : file->documents.front().writes)
    all += write.key + "=" + *write.value + (write.flags != 0 ? "!" : "") + ";";
  return all;
}

TEST(ConfigText, LinesComeAsPeopleSaveThem) {
  EXPECT_EQ(imported("\xef\xbb\xbf# why\r\n\r\n a = 1 \r\nexport B=\"x y\"\r\n! old\r\nurl=a=b#c\r\na=2\r\nempty="),
            "B=x y;a=2;empty=;url=a=b#c;");
  EXPECT_EQ(imported("a=1\rb=C:\\tmp\r"), "a=1;b=C:\\tmp;");
  EXPECT_EQ(imported("\xff\xfe"
                     "a\0=\0\xe4\0=\xd8\0\xde\r\0\n\0"sv),
            "a=\xc3\xa4\xf0\x9f\x98\x80;");
  EXPECT_EQ(imported("a=\"x \\\" # y\" # note\nb=" + shell_word("it's\n\n") + "\nc=1 # note\nd=#fff"),
            "a=x \" # y;b=it's\n\n;c=1;d=#fff;");
}

TEST(ConfigText, AFileThatCouldBeMisreadIsRefused) {
  EXPECT_TRUE(imported("a=1\nb=\"x\",\"y\"").starts_with("line 2 has text behind"));
  EXPECT_EQ(imported("a=1\nb=\"x\nc=2\n"), "line 2 has a quote that never ends");
  EXPECT_TRUE(imported("url=x?a=1,\\\n  b=2").starts_with("line 1 ends with a backslash"));
  EXPECT_TRUE(imported(R"({"a":"b=c"})").starts_with("line 1 looks like JSON"));
  EXPECT_EQ(imported("\xef\xbb\xbf\r\n"), "it is empty");
  EXPECT_EQ(imported("a=1\n\nserver\n"), "line 3 is not NAME=VALUE");
  EXPECT_TRUE(imported("url: x?a=b").starts_with("line 1 looks like YAML"));
}

TEST(ConfigText, PropertiesAreReadAsJavaReadsThem) {
  const auto read = [](std::string_view text) { return imported(text, "a.properties"); };
  EXPECT_EQ(read("url=x?a=1,\\\r\n   b=2\r\n# c\\\r\nd: \"q\" # e\r\nf g\r\nh\\ i=C:\\\\\r\nj=\\"),
            "d=\"q\" # e;f=g;h i=C:\\;j=;url=x?a=1,b=2;");
  EXPECT_EQ(read("a=caf\\u00e9\\t\\ud83d\\ude00\nb=caf\xe9"), "a=caf\xc3\xa9\t\xf0\x9f\x98\x80;b=caf\xc3\xa9;");
  EXPECT_EQ(read("a=1\nb=C:\\users"), "line 2 has a \\u without four hexadecimal digits");
}

TEST(ConfigText, ConsulsExportHasKeysFlagsAndBase64) {
  EXPECT_EQ(
      imported(
          R"([{"key":"a/","flags":0,"value":""},{"key":"a/b","flags":7,"value":"NjQ="},{"Key":"c","Value":null}])"),
      "a/=;a/b=64!;c=;");
  EXPECT_EQ(imported(R"([{"key":"a","value":""},{"key":"b","value":"64"}])"),
            R"(entry 2 has a "value" that is not base64)");
  EXPECT_EQ(imported(R"([{"key":"a","val":"MQ=="}])"), R"(entry 1 has no "value")");
  EXPECT_EQ(imported("[1]"), R"(entry 1 has no "key")");
  EXPECT_TRUE(imported("[{").starts_with("it begins like JSON"));
}

TEST(ConfigText, VariablesFollowSpringsRule) {
  EXPECT_EQ(agent::variable_name("db.max-pool"), "DB_MAXPOOL");
  EXPECT_EQ(agent::variable_name("hosts[0].name"), "HOSTS_0_NAME");
  for (const char* name : {"1a", "a b", "$(x)", "-"}) EXPECT_FALSE(agent::variable_name(name)) << name;
  EXPECT_EQ(shell_word("db-2:5432"), "db-2:5432");
  EXPECT_EQ(shell_word("~/$a 'b'"), R"('~/$a '\''b'\''')");
}

}  // namespace
}  // namespace sluice::cli
