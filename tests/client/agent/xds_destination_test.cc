// The instances that Envoy and gRPC get, and their weighted parts.
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "client/agent/xds/destination.h"

namespace sluice::agent::xds {
namespace {

class XdsParts : public testing::Test {
 protected:
  Instance& add(const std::string& host, const std::string& version = "1") {
    return service_.instances.emplace_back(Instance{.service = "pay",
                                                    .id = "one",
                                                    .version = version,
                                                    .state = InstanceState::up,
                                                    .endpoints = {{"http", host, 80}, {"mesh", host, 443}}});
  }
  /// Each part is its weight and its members.
  std::string parts() {
    const Parts found = parts_of(service_, service_.tls(), hosts_, own_);
    left_out_ = found.left_out;
    std::string text;
    for (const Part& part : found.parts) {
      text += std::to_string(part.weight);
      for (const Member& member : part.members)
        text += fmt::format(" {}/{}", fmt::join(member.addresses, ","), member.port);
      text += ';';
    }
    return text;
  }

  ServiceSnapshot service_{.known = true};
  HostAddresses hosts_;
  std::vector<Upstream> own_;
  std::string left_out_;
};

TEST_F(XdsParts, APartWithoutInstancesOrWithoutAWeightHasNoShare) {
  EXPECT_EQ(parts(), "");
  add("::1", "1");
  add("::2", "2");
  add("::3", "3").state = InstanceState::draining;
  service_.split = {{"3", 50}, {"2", 10}, {"*", 40}};
  EXPECT_EQ(parts(), "10 ::2/443;40 ::1/443;");
  service_.split = {{"2", 0}, {"*", 40}};
  EXPECT_EQ(parts(), "40 ::1/443;");
  service_.split = {{"2", 5}};
  EXPECT_EQ(parts(), "5 ::2/443;");
  service_.split = {{"3", 100}, {"2", 0}};
  EXPECT_EQ(parts(), "1 ::1/443;") << "the rejected version comes last";
}

TEST_F(XdsParts, ThePolicyChoosesTheEndpoints) {
  add("::1");
  add("::2").endpoints.pop_back();
  EXPECT_EQ(parts(), "1 ::1/80 ::2/80;");
  service_.policy.mesh = MeshPolicy::on;
  EXPECT_EQ(parts(), "1 ::1/443;");
}

TEST_F(XdsParts, AnAddressComesOnceInAnySpelling) {
  hosts_ = {{"box", {"10.0.0.1"}}};
  add("10.0.0.1", "0");
  add("::ffff:10.0.0.1", "1");
  add("box", "2");
  service_.split = {{"0", 0}, {"1", 10}, {"2", 90}};
  EXPECT_EQ(parts(), "10 10.0.0.1/443;");
}

TEST_F(XdsParts, AHostNameIsOneMemberWithNumericAddresses) {
  add("box");
  add("::2");
  EXPECT_EQ(host_names_of(service_), std::set<std::string>{"box"});
  EXPECT_EQ(parts(), "1 ::2/443;");
  EXPECT_EQ(left_out_, "");
  hosts_["box"] = {};
  EXPECT_EQ(parts(), "1 ::2/443;");
  EXPECT_EQ(left_out_, "the instance one of pay gets no calls: its host box has no address in the name service");
  hosts_["box"] = {"::1", "127.0.0.1"};
  EXPECT_EQ(parts(), "1 127.0.0.1,::1/443 ::2/443;");
}

TEST_F(XdsParts, NoInstanceLeadsToALinkLocalAddressOrBackIntoTheProxy) {
  hosts_ = {{"box", {"10.0.0.1", "169.254.1.1"}}};
  own_ = {{"stock", 443}};
  for (const char* host : {"169.254.1.1", "::ffff:169.254.1.1", "fe80::1", "box", "127.0.0.1", "0.0.0.0", "10.0.0.2"})
    add(host);
  EXPECT_EQ(parts(), "1 10.0.0.2/443;");
  EXPECT_NE(left_out_.find("link-local"), std::string::npos);
}

}  // namespace
}  // namespace sluice::agent::xds
