// Connection lines: what is read, what is refused, and that no secret gets into a message.
#include "protocol/native/connection_line.h"

#include <gtest/gtest.h>

namespace sluice::native {
namespace {

using LineTls = ConnectionLine::Tls;
const std::string kSomePin = "sha256:" + std::string(64, 'a');

TEST(ConnectionLine, HasALoginAnAddressAndACa) {
  EXPECT_EQ(parse_connection_line("sluice://billing:hush@broker.example:4150?ca=" + kSomePin),
            (ConnectionLine{"billing", "hush", "broker.example:4150", LineTls::pin, kSomePin}));
  EXPECT_EQ(parse_connection_line("sluice://a,[::1]:7"), (ConnectionLine{"", "", "a,[::1]:7"}));
  EXPECT_FALSE(parse_connection_line("sluice://a,"));
  EXPECT_EQ(parse_connection_line("sluice://[::1]/?tls=on"), (ConnectionLine{"", "", "[::1]", LineTls::system}));
  EXPECT_EQ(parse_connection_line("sluice://:a.b.c@h?tls=on&ca=file:/my%20ca.pem"),
            (ConnectionLine{"", "a.b.c", "h", LineTls::file, "/my ca.pem"}));
  EXPECT_EQ(parse_connection_line("sluice://anna@example.org:s@h"), (ConnectionLine{"anna@example.org", "s", "h"}));
}

TEST(ConnectionLine, KeepsEveryCharacterOfASecretAndAPath) {
  std::string all;
  for (char c = ' '; c <= '~'; ++c) all += c;
  const ConnectionLine line{"a@b", all, "[::1]:1", LineTls::file, all};
  EXPECT_EQ(parse_connection_line(line_text(line)), line);
  EXPECT_EQ(without_secrets(line_text(line)).substr(0, 27), "sluice://a%40b:***@[::1]:1?");
}

TEST(ConnectionLine, ComesFromTheFilesOfAnyEditor) {
  const ConnectionLine line{"a", "s", "h"};
  EXPECT_EQ(first_connection_line("\xef\xbb\xbfsluice://a:s@h\r\n"), line);
  EXPECT_EQ(first_connection_line("\xef\xbb\xbf# production\r\n\r\n  sluice://a:s@h\t\nmore"), line);
  EXPECT_FALSE(first_connection_line("\n# nothing\n"));
}

TEST(ConnectionLine, IsRefusedWithoutBeingQuoted) {
  for (const std::string& text :
       std::vector<std::string>{"hush",
                                "http://a:hush@h",
                                "sluice://hush@h",
                                "sluice://a:hush",
                                "sluice://a:@hush",
                                "sluice://a:hush@",
                                "sluice://a:hush@h:",
                                "sluice://a:hush@h:0",
                                "sluice://a:hush@h:65536",
                                "sluice://a:hush@[::1",
                                "sluice://a:hush%@h",
                                "sluice://a:hush%0a@h",
                                "sluice://a:hush%ff@h",
                                "sluice://a:hush x@h",
                                "sluice://a:hush?x@h",
                                "sluice://a:hush@h?",
                                "sluice://a:hush@h?CA=" + kSomePin,
                                "sluice://a:hush@h?tls=off",
                                "sluice://a:hush@h?ca=",
                                "sluice://a:hush@h?ca=file:",
                                "sluice://a:hush@h?ca=" + kSomePin.substr(0, 70),
                                "sluice://a:hush@h?ca=file:a&ca=file:b",
                                "sluice://a:hush" + std::string(kMostLineBytes, 'x') + "@h"}) {
    const auto line = parse_connection_line(text);
    ASSERT_FALSE(line) << text.substr(0, 100);
    EXPECT_EQ(line.error().message.find("hush"), std::string::npos) << line.error().message;
  }
}

TEST(ConnectionLine, LeavesAddressesAsTheyWere) {
  for (const char* text : {"", "h", "file", "file:4150", "[::1]:4150", "a:1,b:2", "admin.sock"})
    EXPECT_EQ(form_of_broker(text), BrokerForm::address) << text;
  for (const char* text : {"/run/a@b:1", "./data", ".", "data/admin.sock"})
    EXPECT_EQ(form_of_broker(text), BrokerForm::socket) << text;
  for (const char* text : {"sluice://h", "anna:hush@h", "http://h"})
    EXPECT_EQ(form_of_broker(text), BrokerForm::line) << text;
  EXPECT_EQ(form_of_broker("file:line"), BrokerForm::file);
}

TEST(ConnectionLine, SecretsAreHiddenInAnyText) {
  EXPECT_EQ(without_secrets("not 'sluice://a:x@y@h:1', nor sluice://b:z@h"),
            "not 'sluice://a:***@h:1', nor sluice://b:***@h");
  EXPECT_EQ(without_secrets("is slu_" + std::string(43, 'Q') + "."), "is slu_***.");
  for (const char* text : {"sluice://h:4150?tls=on", "slu_topic", "http://h:80 me@h", "://"})
    EXPECT_EQ(without_secrets(text), text);
}

TEST(ConnectionLine, NamesTheFilesOfALogin) {
  const ConnectionLine line{"", "", "h", LineTls::system, "", "/a&b", "c.pem", "k.pem"};
  EXPECT_EQ(parse_connection_line("sluice://h?key=k.pem&token-file=/a%26b&cert=file:c.pem&tls=on"), line);
  EXPECT_EQ(parse_connection_line(line_text(line)), line);
  for (const char* wrong : {"sluice://h?token-file=", "sluice://h?token-file=a&token-file=b", "sluice://h?cert=c",
                            "sluice://h?tls=on&key=k", "sluice://a:s@h?token-file=t"})
    EXPECT_FALSE(parse_connection_line(wrong)) << wrong;
}

}  // namespace
}  // namespace sluice::native
