#include "protocol/transport/web/curl/proxies.h"

#include <gtest/gtest.h>

#include <map>

namespace sluice::web {
namespace {

std::string proxy_for(std::string_view url, const std::map<std::string, std::string>& variables) {
  const Proxies proxies(
      [&](const char* name) { return variables.contains(name) ? variables.at(name).c_str() : nullptr; });
  const Proxy* const proxy = proxies.choose(parse_url(url).value());
  return proxy == nullptr ? "direct" : proxy->place ? proxy->url : "bad " + proxy->variable;
}

TEST(Proxies, EachSchemeHasItsVariables) {
  EXPECT_EQ(proxy_for("https://a", {{"HTTP_PROXY", "p"}}), "direct");
  EXPECT_EQ(proxy_for("http://a", {{"HTTP_PROXY", "p"}, {"http_proxy", ""}}), "http://p:80");
  EXPECT_EQ(proxy_for("https://a", {{"HTTPS_PROXY", "p"}, {"https_proxy", "https://[::1]/"}}), "https://[::1]:443");
  EXPECT_EQ(proxy_for("https://a", {{"ALL_PROXY", "socks5://u:a@/%41@p"}}), "socks5h://u:a%40%2F%41@p:1080");
  EXPECT_EQ(proxy_for("https://a", {{"all_proxy", "ftp://p"}}), "bad all_proxy");
  for (const char* const url : {"http://localhost", "http://127.0.0.2:81", "http://[::1]"})
    EXPECT_EQ(proxy_for(url, {{"all_proxy", "p"}}), "direct");
}

TEST(Proxies, ExceptionsNameDomainsRangesAndPorts) {
  const auto is_direct = [](const std::string& host, const char* list) {
    return proxy_for("https://" + host, {{"https_proxy", "p"}, {"NO_PROXY", list}}) == "direct";
  };
  for (const char* const list : {"*", "corp.example", "x, .Corp.example", "x *.example", "id.corp.example.:443"})
    EXPECT_TRUE(is_direct("id.corp.example", list)) << list;
  for (const char* const list : {"", ",", ".", "orp.example", "corp", "corp.example:80", "0.0.0.0/0"})
    EXPECT_FALSE(is_direct("id.corp.example", list)) << list;
  EXPECT_TRUE(is_direct("10.1.2.3", "10.0.0.0/8"));
  EXPECT_FALSE(is_direct("10.1.2.3", "2.3"));
  for (const char* const list : {"::1", "[::1]", "[::1]:443"}) EXPECT_TRUE(is_direct("[::1]", list)) << list;
}

}  // namespace
}  // namespace sluice::web
