// The rules of MessageReader for a proxy, and for answers. tests/broker/http/request_test.cc has those that the broker shares.
#include "protocol/transport/web/message_reader.h"

#include <gtest/gtest.h>

#include "protocol/transport/web/ip_address.h"
#include "protocol/transport/web/url.h"

namespace sluice::web {
namespace {

/// Returns the target or the status of each whole message, with its body, or "refused".
std::string read_in_pieces(std::string_view text, MessageReader::Options options, std::size_t piece) {
  MessageReader reader(options);
  std::string whole, body;
  const auto take = [&] {
    whole += (options.answers ? std::to_string(reader.head().status) : reader.head().target) + "=" +
             std::exchange(body, {}) + ";";
    reader.restart();
  };
  for (std::size_t at = 0; at < text.size(); at += piece)
    for (std::string_view bytes = text.substr(at, piece); !bytes.empty();) {
      if (!reader.read_head(bytes)) return "refused";
      const auto data = reader.read_body(bytes);
      if (!data) return "refused";
      body += *data;
      if (reader.is_complete()) take();
    }
  if (reader.read_end()) take();
  return whole;
}

std::string messages_in(std::string_view text, MessageReader::Options options = {}) {
  std::string whole = read_in_pieces(text, options, text.size());
  for (const std::size_t piece : {1U, 2U, 7U})
    EXPECT_EQ(read_in_pieces(text, options, piece), whole) << text << " in pieces of " << piece;
  return whole;
}

TEST(MessageReader, RefusesWhatAnotherServerCouldFrameDifferently) {
  for (const char* fields :
       {"A: b\r\n c\r\n", "A:\r\n\tc\r\n", " A: b\r\n", "A: b\nC: d\r\n", "A: b\rC: d\r\n", "Content-Length : 0\r\n",
        "Content-Length: +0\r\n", "Content-Length: 0, 0\r\n", "Transfer-Encoding: chunked\r\nContent-Length: 0\r\n",
        "Transfer-Encoding: xchunked\r\n", "Transfer-Encoding:\r\n", "Transfer-Encoding: chunked, chunked\r\n",
        "Transfer-Encoding : chunked\r\n", "A:\rb\r\n", ": A\r\nB: c\r\n", "\rA: b\r\n"})
    EXPECT_EQ(messages_in(std::string("PUT / HTTP/1.1\r\n") + fields + "\r\n"), "refused") << fields;
  const std::string chunked = "PUT / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n";
  for (const char* body : {"1\r\naXX0\r\n\r\n", "1;a\nb\r\na\r\n0\r\n\r\n", "1\na\r\n0\r\n\r\n", "0\r\n\n",
                           "0\r\nA: b\n\r\n", "0x1\r\na\r\n0\r\n\r\n"})
    EXPECT_EQ(messages_in(chunked + body), "refused") << body;
  EXPECT_EQ(messages_in(chunked + "1;a=b\r\n\n\r\n2\r\nbc\r\n0\r\nA: b\r\n\r\n\r\nGET /\xc3\xbc HTTP/1.1\r\n\r\n"),
            "/=\nbc;/%C3%BC=;");
}

TEST(MessageReader, TakesAnyMethodInCapitals) {
  EXPECT_EQ(messages_in("\r\nVERSION-CONTROL /A HTTP/1.1\r\nContent-Length: 1\r\n\r\nBQUERY / HTTP/1.1\r\n\r\n",
                        {.any_method = true}),
            "/A=B;/=;");
  for (const char* method : {"get", "GET\t", "A\r\nB", "A:", "", "\rPUT"})
    EXPECT_EQ(messages_in(method + std::string(" / HTTP/1.1\r\n\r\n"), {.any_method = true}), "refused") << method;
}

TEST(MessageReader, AnAnswerMayRepeatItsFraming) {
  const auto answer = [](const std::string& one, const std::string& other) {
    return messages_in("HTTP/1.1 200 OK\r\n" + one + "\r\n" + other + "\r\n\r\n0\r\n\r\n", {.answers = true});
  };
  EXPECT_EQ(answer("Content-Length: 1", "content-length:1"), "200=0;");
  EXPECT_EQ(answer("Transfer-Encoding: chunked", "Transfer-Encoding: chunked"), "200=;");
  EXPECT_EQ(answer("Content-Length: 1", "Content-Length: 5"), "refused");
}

TEST(MessageReader, OnlyAnAnswerMayPadTheSizeOfAChunk) {
  const std::string head = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n",
                    body = "5   \r\n1 ;\r\n\r\n1\t; a=\"b c\"\r\n \r\n1\r\nz\r\n0 \r\nA: b c\r\n\r\n";
  EXPECT_EQ(messages_in(head + body + head + "0\r\n\r\n", {.answers = true}), "200=1 ;\r\n z;200=;");
  for (const char* line : {" 1\r\n", "1 \n\r\n", "1\r \r\n", "0 1\r\n"})
    EXPECT_EQ(messages_in(head + line + "a\r\n0\r\n\r\n", {.answers = true}), "refused") << line;
  EXPECT_EQ(messages_in(head + "1" + std::string(200, ' '), {.answers = true, .most_head_bytes = 100}), "refused");
  EXPECT_EQ(messages_in("PUT / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n" + body), "refused");
}

TEST(MessageReader, BoundsTrailersAndExtensions) {
  const std::string chunked = "PUT / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n", many(200, 'x');
  EXPECT_EQ(messages_in(chunked + "1;" + many, {.most_head_bytes = 100}), "refused");
  EXPECT_EQ(messages_in(chunked + "0\r\nA: " + many, {.most_head_bytes = 100}), "refused");
}

TEST(MessageReader, KnowsWhereAnAnswerEnds) {
  const MessageReader::Options answers{.answers = true, .bare_line_feeds = true};
  EXPECT_EQ(
      messages_in("HTTP/1.1 304 X\r\nContent-Length: 9\r\n\r\nHTTP/1.1 204\n\nHTTP/1.1 200 \xc3\xbc\r\n\r\nto the end",
                  answers),
      "304=;204=;200=to the end;");
  EXPECT_EQ(messages_in("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nshort", answers), "");
  EXPECT_EQ(messages_in("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n", answers), "");
}

TEST(Fields, NoTextEndsItsLine) {
  Fields fields;
  for (const Field field :
       {Field{"A", "b\r\nC: d"}, {"A", "b\n"}, {"A", {"\0", 1}}, {"A\r\nB", "c"}, {"A:", "b"}, {"", "b"}})
    EXPECT_FALSE(fields.add(field.name, field.value));
  EXPECT_TRUE(fields.add("List", " a,\tB "));
  EXPECT_EQ(fields.lines(), "List: a,\tB\r\n");
  EXPECT_TRUE(fields.lists("list", "b"));
}

TEST(Url, HasOneReading) {
  const auto parts = [](std::string_view text) {
    const auto url = parse_url(text);
    return url ? url->authority() + " " + url->target : "refused";
  };
  EXPECT_EQ(parts("HTTPS://Shop.Example:443?a=/"), "shop.example /?a=/");
  EXPECT_EQ(parts("http://[::1]:81/a%20b"), "[::1]:81 /a%20b");
  for (const char* text : {"", "shop.example", "ftp://a", "http:///a", "http://a@b/", "http://a/#b", "http://a:0",
                           "http://a:65536", "http://a/ b", "http://a\\b", "http://a/\r\n"})
    EXPECT_EQ(parts(text), "refused") << text;
}

TEST(IpRange, ContainsItsAddressesInEverySpelling) {
  const auto has = [](const char* range, const char* peer) {
    return IpRange::parse(range).value().contains(IpAddress::of_peer(peer).value());
  };
  EXPECT_TRUE(has("172.16.0.0/12", "172.31.255.255:80"));
  EXPECT_TRUE(has("172.16.0.0/12", "[::ffff:172.16.0.1]:80"));
  EXPECT_FALSE(has("172.16.0.0/12", "172.32.0.0"));
  EXPECT_FALSE(has("::/0", "10.0.0.1"));
  EXPECT_TRUE(has("fe80::/10", "fe80::1%eth0"));
  for (const char* text : {"10.0.0.0/33", "10.0.0.0/", "10/8", "::/129", "host"})
    EXPECT_FALSE(IpRange::parse(text)) << text;
  EXPECT_EQ(IpAddress::parse("2001:db8:1:2:3::4")->site().text(), "2001:db8:1:2::");
}

}  // namespace
}  // namespace sluice::web
