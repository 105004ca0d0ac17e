// The reader of HTTP requests: accepted requests, whole and in pieces, and refused ones with their errors.
#include "broker/http/request.h"

#include <gtest/gtest.h>

#include <map>

#include "broker/http/platform/parameters.h"

namespace sluice::broker {
namespace {

using namespace std::string_view_literals;

/// Returns the requests that are whole.
Result<std::vector<HttpRequest>> read_requests(std::string_view text, std::size_t piece = 1U << 30) {
  HttpRequestReader reader;
  std::vector<HttpRequest> requests;
  for (std::size_t at = 0; at < text.size(); at += piece)
    for (std::string_view bytes = text.substr(at, piece); !bytes.empty();) {
      const auto got = reader.feed(bytes);
      if (!got) return fail(got.error());
      if (*got == HttpRequestReader::Got::request) requests.push_back(reader.take());
    }
  return requests;
}

Errc refusal(std::string_view text) {
  const auto read = read_requests(text);
  return read ? Errc::internal : read.error().code;
}

TEST(HttpRequest, HasMethodPathQueryAndFields) {
  const auto read = read_requests(
      "GET /metrics?partitions=1&x HTTP/1.1\r\nHost: broker:9100 \r\nEmpty:\r\nA: b\r\n\r\n"
      "HEAD / HTTP/1.0\r\n\r\n");
  ASSERT_TRUE(read && read->size() == 2);
  const HttpRequest& first = read->front();
  EXPECT_EQ(first.method + first.path + first.query, "GET/metricspartitions=1&x");
  EXPECT_EQ(first.header("host"), "broker:9100");
  EXPECT_EQ(first.header("empty"), "");
  EXPECT_EQ(first.header("a"), "b");
  EXPECT_FALSE(first.header("accept"));
  EXPECT_TRUE(first.keep_alive);
  EXPECT_EQ(read->back().minor_version, 0);
  EXPECT_FALSE(read->back().keep_alive);
}

TEST(HttpRequest, ComesInAnyPiecesAndBehindAWishForHttp2) {
  constexpr std::string_view kText =
      "PUT /a HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: h2c\r\nContent-Length: 3\r\n\r\none"
      "PUT /b HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n2\r\ntw\r\n1\r\no\r\n0\r\nTrailer: x\r\n\r\n"
      "GET /c HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\nGET /d HTTP/1.1\r\n\r\n";
  for (std::size_t piece = 1; piece <= kText.size(); ++piece) {
    const auto read = read_requests(kText, piece);
    ASSERT_TRUE(read) << read.error().message;
    std::string seen;
    for (const HttpRequest& request : *read) seen += request.path + request.body;
    ASSERT_EQ(seen, "/aone/btwo/c/d") << "in pieces of " << piece;
  }
}

TEST(HttpRequest, MalformedIsRefused) {
  for (const std::string_view text :
       {"GET\r\n\r\n"sv, " / HTTP/1.1\r\n\r\n"sv, "G\x01T / HTTP/1.1\r\n\r\n"sv, "GET metrics HTTP/1.1\r\n\r\n"sv,
        "GET ftp://x/ HTTP/1.1\r\n\r\n"sv, "GET /a b HTTP/1.1\r\n\r\n"sv, "GET / FTP/1.1\r\n\r\n"sv,
        "GET / HTTP/1.1\r\nno colon\r\n\r\n"sv, "GET / HTTP/1.1\r\n: no name\r\n\r\n"sv,
        "GET / HTTP/1.1\r\na b: c\r\n\r\n"sv, "GET / HTTP/1.1\r\na: b\0\r\n\r\n"sv, "\x16\x03\x01\x02"sv,
        "PUT / HTTP/1.1\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\n"sv,
        "PUT / HTTP/1.1\r\nContent-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n"sv})
    EXPECT_EQ(refusal(text), Errc::malformed) << text;
  for (const std::string_view text : {"GET / HTTP/2.0\r\n\r\n"sv, "GET / HTTP/1.2\r\n\r\n"sv, "GET /\r\n\r\n"sv})
    EXPECT_EQ(refusal(text), Errc::unsupported) << text;
}

TEST(HttpRequest, ChunksAndTheirLinesEndWithCrlf) {
  const std::string head = "PUT / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n";
  for (std::size_t piece = 1; piece < 80; ++piece) {
    for (const char* body : {"3\r\nabcde0\r\n\r\n", "3\r\nabc\rx0\r\n\r\n", "3\r\nabc\n\n0\r\n\r\n",
                             "3\rxabc\r\n0\r\n\r\n", "3;a\nb\r\nabc\r\n0\r\n\r\n", "0\r\n\rx"})
      EXPECT_FALSE(read_requests(head + body, piece)) << body << " in pieces of " << piece;
    EXPECT_EQ(
        read_requests("PUT / HTTP/1.1\nTransfer-Encoding: chunked\n\n2\r\n\n\r\r\n0\r\n\r\nGET / HTTP/1.1\n\n", piece)
            .value()
            .size(),
        2U);
  }
  EXPECT_EQ(refusal("PUT / HTTP/1.0\r\nTransfer-Encoding: chunked\r\n\r\n"), Errc::malformed);
}

TEST(HttpRequest, AnAbsoluteUrlNamesTheHost) {
  const auto seen = [](const std::string& url) {
    const HttpRequest request = read_requests("GET " + url + " HTTP/1.1\r\nHost: other\r\n\r\n").value().at(0);
    return std::string(*request.header("Host")) + " " + request.path + " " + request.query;
  };
  EXPECT_EQ(seen("http://broker/a?b"), "broker /a b");
  EXPECT_EQ(seen("HTTPS://[::1]:8500?a=/"), "[::1]:8500 / a=/");
  EXPECT_EQ(seen("/http://broker/"), "other /http://broker/ ");
  EXPECT_EQ(refusal("GET http://user@broker/ HTTP/1.1\r\n\r\n"), Errc::malformed);
}

TEST(HttpRequest, HeadAndBodyAreBounded) {
  const std::string line = "GET / HTTP/1.1\r\na: ";
  const auto head_of = [&](std::size_t bytes) { return line + std::string(bytes - line.size() - 4, 'x') + "\r\n\r\n"; };
  for (const std::size_t piece : {1U, 7U, 1U << 20}) {
    EXPECT_TRUE(read_requests(head_of(HttpRequestReader::kMostHeadBytes), piece));
    EXPECT_FALSE(read_requests(head_of(HttpRequestReader::kMostHeadBytes + 1), piece));
  }
  EXPECT_EQ(refusal("PUT / HTTP/1.1\r\nContent-Length: 1048577\r\n\r\n"), Errc::too_large);
  EXPECT_EQ(refusal("PUT / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n100001\r\n" + std::string(0x100001, 'x')),
            Errc::too_large);
}

TEST(HttpRequest, ParametersAreDecoded) {
  const HttpRequest request{"GET", "/", "&xa=1&a=b+c%2F%zz%4&flag&a=second"};
  EXPECT_EQ(request.parameter("a"), "b c/%zz%4");
  EXPECT_EQ(request.parameter("flag"), "");
  EXPECT_FALSE(request.parameter("fla"));
  EXPECT_EQ(percent_decoded("a+b%2f"), "a+b/");
}

TEST(HttpRequest, WaitsAreGosDurations) {
  const auto wait_of = [](const std::string& query) {
    const auto blocking = blocking_of({"GET", "/", query});
    return blocking ? blocking->wait.count() : -1;
  };
  for (const auto& [query, ms] : std::map<std::string, int>{{"wait=60000ms", 60'000},
                                                            {"wait=55s", 55'000},
                                                            {"wait=1m30s", 90'000},
                                                            {"wait=1.5s", 1'500},
                                                            {"index=-1", 300'000},
                                                            {"wait=0s", 300'000},
                                                            {"wait=99999999999999999999h", 600'000},
                                                            {"wait=5", -1},
                                                            {"wait=-5s", -1},
                                                            {"wait=1.2.3s", -1},
                                                            {"index=x", -1}})
    EXPECT_EQ(wait_of(query), ms) << query;
}

}  // namespace
}  // namespace sluice::broker
