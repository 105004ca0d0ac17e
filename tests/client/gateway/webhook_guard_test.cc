// The guard of addresses, as a pure function. Nothing here opens a socket.
#include <gtest/gtest.h>

#include "client/gateway/webhooks/address_guard.h"

namespace sluice::gateway {
namespace {

/// Returns the error, or an empty text.
std::string verdict_on(std::string_view address, bool https = true, std::string_view allowed = {}) {
  std::vector<web::IpRange> ranges;
  if (!allowed.empty()) ranges.push_back(web::IpRange::parse(allowed).value());
  const auto checked =
      check_receiver(web::IpAddress::parse(address).value(), https, ranges,
                     [](const web::IpAddress& one) { return one.text() == "11.0.0.7" || one.text() == "2a00::7"; });
  return checked ? "" : checked.error().message;
}

TEST(WebhookGuard, RefusesBothEndsOfEachSpecialRange) {
  for (const char* address :
       {"0.0.0.0",        "0.255.255.255",   "10.0.0.0",        "10.255.255.255", "100.64.0.0",      "100.127.255.255",
        "127.0.0.0",      "127.255.255.255", "168.63.129.16",   "169.254.0.0",    "169.254.255.255", "172.16.0.0",
        "172.31.255.255", "192.0.0.0",       "192.0.0.255",     "192.0.2.0",      "192.0.2.255",     "192.88.99.0",
        "192.88.99.255",  "192.168.0.0",     "192.168.255.255", "198.18.0.0",     "198.19.255.255",  "198.51.100.0",
        "198.51.100.255", "203.0.113.0",     "203.0.113.255",   "224.0.0.0",      "240.0.0.0",       "255.255.255.255"})
    for (const std::string form : {"", "::ffff:", "64:ff9b::"})
      EXPECT_TRUE(verdict_on(form + address).ends_with("no public address")) << form << address;
}

TEST(WebhookGuard, AdmitsTheNeighboursOfThoseRanges) {
  for (const char* address :
       {"1.0.0.0", "9.255.255.255", "11.0.0.0", "100.63.255.255", "100.128.0.0", "126.255.255.255", "128.0.0.0",
        "168.63.129.17", "169.253.255.255", "169.255.0.0", "172.15.255.255", "172.32.0.0", "192.0.1.0", "192.0.3.0",
        "192.169.0.0", "198.17.255.255", "198.20.0.0", "223.255.255.255"})
    for (const std::string form : {"", "::ffff:", "64:ff9b::"}) EXPECT_EQ(verdict_on(form + address), "");
  for (const char* address : {"2001:200::", "2001:db9::", "2003::", "2a00::1"}) EXPECT_EQ(verdict_on(address), "");
}

TEST(WebhookGuard, RefusesLocalAndTunnelledAddressesOfVersion6) {
  for (const char* address : {"::", "::1", "::10.0.0.1", "::ffff:0:10.0.0.1", "64:ff9b:1::b00:1", "100::1",
                              "2001::f5ff:fffe", "2001:1ff::1", "2001:db8::1", "2002:7f00:1::", "2002:b00:7::",
                              "3fff:fff::", "5f00::1", "fc00::", "fdff::1", "fe80::1%eth0", "fec0::1", "ff02::1"})
    EXPECT_TRUE(verdict_on(address).ends_with("no public address")) << address;
}

TEST(WebhookGuard, RefusesOurOwnPublicAddressesInEachForm) {
  for (const char* address : {"11.0.0.7", "::ffff:11.0.0.7", "64:ff9b::11.0.0.7", "2a00::7"})
    EXPECT_TRUE(verdict_on(address).ends_with("this machine or to a broker")) << address;
}

TEST(WebhookGuard, OpensOnlyTheRangeOfTheFlag) {
  EXPECT_EQ(verdict_on("10.1.2.3", false, "10.1.0.0/16"), "");
  EXPECT_EQ(verdict_on("11.0.0.7", true, "11.0.0.7"), "");
  EXPECT_EQ(verdict_on("10.2.0.0", true, "10.1.0.0/16"),
            "--webhook-allow does not list 10.2.0.0, which is no public address");
  EXPECT_EQ(verdict_on("11.0.0.1", false, "10.1.0.0/16"),
            "--webhook-allow does not list 11.0.0.1, so the URL needs https");
  EXPECT_NE(verdict_on("::ffff:127.0.0.1", true, "::/0"), "");
}

}  // namespace
}  // namespace sluice::gateway
