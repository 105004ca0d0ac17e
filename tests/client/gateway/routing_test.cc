// The rules of routes, and the matching of requests.
#include <gtest/gtest.h>

#include "client/gateway/routing/route_table.h"
#include "client/gateway/targets/retry_budget.h"
#include "client/gateway/targets/targets.h"
#include "client/gateway/visits/remote.h"

namespace sluice::gateway {
namespace {

class Matching : public testing::Test {
 protected:
  void add(const std::string& name, Place place) {
    struct Nothing final : Target {
      void serve(Visit&) override {}
    };
    Route given{.place = std::move(place), .check = true, .is_public = true};
    ASSERT_TRUE(complete_route(given));
    const auto route = std::make_shared<LiveRoute>(name, given);
    route->target = std::make_unique<Nothing>();
    table_.add(route);
  }
  std::string match(std::string_view path, std::string_view method = "GET", std::string_view host = "other") const {
    constexpr const char* kStatuses[] = {"", "404", "400", "405 ", "503"};
    const Match found = table_.match(host, path, method);
    return found.kind == Match::Kind::found ? found.route->name
                                            : kStatuses[static_cast<std::size_t>(found.kind)] + found.methods;
  }

  RouteTable table_;
};

TEST_F(Matching, GoesByHostThenPathThenMethod) {
  add("orders", {"/orders/"});
  add("read", {"/orders", "", {"get"}});
  add("admin", {"/orders/admin", "", {"POST"}});
  add("shop", {"/orders", "Shop.Example"});
  add("sizes", {"/größe"});
  EXPECT_EQ(match("/orders/17", "PUT") + match("/orders") + match("/orders/", "HEAD") + match("/orders", "get"),
            "ordersreadreadread");
  EXPECT_EQ(match("/orders2"), "404");
  EXPECT_EQ(match("/orders/admin/x"), "405 POST");
  EXPECT_EQ(match("/orders/admin", "POST", "SHOP.example.:8000"), "shop");
  EXPECT_EQ(match("/gr%c3%b6%C3%9Fe/1", "GET", "shop.example"), "sizes");
}

TEST_F(Matching, NoSpellingReachesAGuardedPathThroughAnotherRoute) {
  add("open", {"/"});
  add("admin", {"/api/admin"});
  for (const char* path :
       {"/API/admin", "//api/admin", "/api//admin", "/api/%61dmin", "/api%2Fadmin", "/api;x/admin", "/api/admin;x",
        "/api/;/admin", "/api/admin%3Bx", "/api;%2Fx/admin", "/api/admin%20", "/api/./admin", "/x/../api/admin",
        "/x/%2e%2E/y", "/x/..;/y", "/x%2F..", "/api\\admin", "/x%5Cy", "/api/admin%00"})
    EXPECT_EQ(match(path), "400") << path;
  for (const char* path : {"/", "//", "/api/administrators", "/Files/a%2Fb;v=1", "/a..b/...", "/100%"})
    EXPECT_EQ(match(path), "open") << path;
  EXPECT_EQ(match("/api/admin//A%2Fb;c"), "admin");
}

TEST_F(Matching, TwoClaimsOfARequestRefuseIt) {
  add("one", {"/a", "", {"GET", "PUT"}});
  add("two", {"/a", "", {"PUT"}});
  EXPECT_EQ(match("/a") + match("/a", "PUT"), "one503");
}

TEST(RouteRules, RefuseWhatCouldOpenTooMuch) {
  const std::pair<std::string, const char*> cases[] = {
      {R"("service":"s")", "--public"},
      {R"("service":"s","public":true,"allow":["a"])", "either"},
      {R"("service":"s","public":"false")", "true or false"},
      {R"("service":"s","public":false,"public":true)", "twice"},
      {R"("service":"s","public":true,"only_from":"x")", "only_from"},
      {R"("service":"s","allow":["User:*"])", "nobody"},
      {R"("service":"s","allow":["ANONYMOUS"])", "nobody"},
      {R"("service":"s","allow":["a"],"cookie":"c","origins":["*"])", "cookie"},
      {R"("service":"Sluice-Gateway","public":true)", "itself"},
      {R"("stream":"_auth","public":true)", "itself"},
      {R"("stream":"otlp_logs","public":true)", "itself"},
      {R"("publish":"objects.tags","public":true)", "itself"},
      {R"("publish":"sluice-gateway.usage","public":true)", "itself"},
      {R"("stream":">","public":true)", "one topic"},
      {R"("stream":"t","public":true,"key":"")", "not empty"},
      {R"("stream":"t","public":true,"key":"{sub}")", "one issuer"},
      {R"("stream":"t","allow":["Issuer:a","User:b:x"],"key":"{sub}")", "one issuer"},
      {R"("stream":"t","allow":["Issuer:a","Role:r"],"key":"{claim.c}")", "one issuer"},
      {R"("stream":"t","allow":["a"],"key":"{sub}{path}")", "at most one"},
      {R"("publish":"t","public":true,"headers":["Sluice_Due"])", "itself"},
      {R"("check":true,"public":true,"limits":["0/s"])", "no limit"},
      {R"("check":true,"public":true,"quotas":["5/m"])", "no quota"}};
  for (const auto& [fields, words] : cases) {
    const auto route = decode_route(R"({"path":"/a",)" + fields + "}");
    ASSERT_FALSE(route) << fields;
    EXPECT_NE(route.error().message.find(words), std::string::npos) << route.error().message;
  }
}

TEST(RouteRules, GiveEachValueOneSpelling) {
  const auto route = decode_route(
      "\xef\xbb\xbf"
      R"({"path":"/a/","check":true,"allow":["anna","role:r","User:anna"],"origins":["HTTPS://A.example:443/"],"limits":["ALL = 5/min"]})"
      "\r\n");
  EXPECT_EQ(
      encode_route(route.value()),
      R"({"path":"/a","check":true,"allow":["User:anna","Role:r"],"origins":["https://a.example"],"limits":["all=5/m"]})");
}

TEST(RouteRules, ABrokenValueStillClaimsItsPath) {
  EXPECT_EQ(salvaged_place(R"({"path": "/a/b", "host": "h", "allow": ["x",]})"), (Place{"/a/b", "h"}));
  EXPECT_EQ(salvaged_place(R"({"path": "a//b/*", "host": 7, "methods": ["GET"]})"), Place{"/a/b"});
  EXPECT_FALSE(salvaged_place("junk"));
}

TEST(Remote, BelievesOnlyTrustedProxies) {
  const auto seen = [](const char* from, const web::Fields& fields) {
    const std::vector trusted{web::IpRange::parse("10.0.0.0/8").value()};
    const auto address = web::IpAddress::parse(from).value();
    const Remote remote = Remote::of({address, from, web::is_within(address, trusted)}, fields, trusted);
    return remote.address_text + (remote.confidential ? " may log in" : "");
  };
  const web::Fields chain{{"X-Forwarded-For", "127.0.0.1, 192.0.2.7:4711"},
                          {"x-forwarded-for", "10.0.0.2"},
                          {"X-Forwarded-Proto", "https"}};
  EXPECT_EQ(seen("10.0.0.1", chain), "192.0.2.7 may log in");
  EXPECT_EQ(seen("192.0.2.9", chain), "192.0.2.9");
  EXPECT_EQ(seen("10.0.0.1", {{"X-Forwarded-For", "127.0.0.1"}, {"X-Forwarded-Proto", "https, http"}}), "127.0.0.1");
  EXPECT_EQ(seen("10.0.0.1", {{"X-Forwarded-For", "192.0.2.7, junk"}}), "10.0.0.1");
}

TEST(Instances, AreNeverLinkLocal) {
  for (const char* text :
       {"169.254.0.1", "::ffff:169.254.255.255", "64:ff9b::a9fe:1", "fe80::1%lo", "168.63.129.16", "fd00:ec2::254"})
    EXPECT_FALSE(may_be_instance(web::IpAddress::parse(text).value())) << text;
  for (const char* text : {"127.0.0.1", "10.0.0.1", "fd00::1"})
    EXPECT_TRUE(may_be_instance(web::IpAddress::parse(text).value())) << text;
}

TEST(RetryBudget, AllowsAFifthOfTheCallsAndTenASecond) {
  RetryBudget budget;
  int retries = 0;
  for (Millis now{0}; now < std::chrono::seconds(100); ++now) {
    budget.count_call(now);
    retries += budget.take_retry(now) ? 1 : 0;
  }
  EXPECT_NEAR(retries, 21'000, 60);
}

}  // namespace
}  // namespace sluice::gateway
