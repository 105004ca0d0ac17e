#include <gtest/gtest.h>

#include "broker/core/registry/placement.h"

namespace sluice::broker {
namespace {

/// The address that the node checks for an instance at `host`. The node's machine has the address 10.0.0.1.
std::string checked_address(const std::string& caller, const std::string& host, std::string_view allowed = "") {
  Instance instance{.service = "a",
                    .endpoints = {{"http", host, 80}},
                    .checks = {{.by = CheckKind::tcp, .probe = {.address = host, .port = 80}}}};
  const RegistrationOrigin origin{caller,
                                  {{"web.example", {"fd00::7", "10.0.0.7"}}, {"node", {"127.0.1.1"}}},
                                  [](const std::string& address) { return address == "10.0.0.1"; }};
  EXPECT_TRUE(complete_instance(instance, caller, "broker.example"));
  return place_instance(instance, origin, *Networks::parse(allowed)) ? instance.checks[0].probe.address : "refused";
}

TEST(PlacementOfHosts, EachNameOfTheCallerIsTheCaller) {
  for (const char* host :
       {"", "0.0.0.0", "LOCALHOST", "127.0.0.5", "[::1]", "::ffff:10.0.0.7", "web.example", "3f2a9c", "mac.local"})
    EXPECT_EQ(checked_address("10.0.0.7", host), "10.0.0.7") << host;
  for (const char* host : {"node", "broker.example", "10.0.0.1"})
    EXPECT_EQ(checked_address("127.0.0.1", host), "127.0.0.1") << host;
  EXPECT_EQ(checked_address("127.0.0.1", "10.0.0.1", "10.0.0.0/8"), "10.0.0.1");
}

TEST(PlacementOfHosts, AnotherHostNeedsItsNetwork) {
  for (const char* host : {"10.0.0.7", "10.0.0.1", "web.example"}) {
    EXPECT_EQ(checked_address("10.0.0.8", host), "refused");
    EXPECT_EQ(checked_address("10.0.0.8", host, "10.0.0.8/29"), "refused");
    EXPECT_EQ(checked_address("10.0.0.8", host, "fc00::/8, 10.0.0.0/29"), host);
  }
  for (const char* host : {"unknown.example", "127.example", "node", "fe80::7"})
    EXPECT_EQ(checked_address("10.0.0.8", host, "0.0.0.0/0,::/0"), "refused") << host;
}

TEST(PlacementOfHosts, WrongNetworksAreRefused) {
  for (const char* text : {"10.0.0.0/33", "10.0.0.0/", "10.0.0.0/-1", "10.0.0.0/8x", "10/8", "a.example", "::/129"})
    EXPECT_FALSE(Networks::parse(text)) << text;
}

}  // namespace

}  // namespace sluice::broker
