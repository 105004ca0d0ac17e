// The policy of a service, as a caller follows it.
#include <gtest/gtest.h>
#include <sluice/discovery.h>
#include <sluice/testing.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <future>
#include <set>
#include <sstream>

#include "protocol/base/bytes.h"
#include "protocol/base/crc32c.h"

namespace {

using sluice::MeshPolicy;

class ServicePolicyTest : public ::testing::Test {
 protected:
  using Picks = std::set<std::string>;

  ~ServicePolicyTest() override { std::filesystem::remove_all(cache_); }
  sluice::Client connect(std::string cache_dir = {}) {
    return *broker_.connect({.log = [](sluice::LogLevel, std::string_view) {}, .cache_dir = std::move(cache_dir)});
  }
  std::string add(std::vector<sluice::Endpoint> endpoints) {
    return *client_.admin()
                .register_instance({.name = "pay", .host = "10.0.0.7", .endpoints = std::move(endpoints)})
                .get();
  }
  sluice::Result<std::uint64_t> set(MeshPolicy mesh, const std::string& service = "pay") {
    return client_.admin().write_policy(service, {{mesh}}).get();
  }
  /// The ports that a new caller gets, with `tls` where it must expect the service's name.
  Picks picks(const sluice::PickOptions& options = {.mesh = true}) {
    const sluice::Service service = client_.service("Pay");
    Picks all;
    for (int nth = 0; nth < 200; ++nth)
      if (const auto chosen = service.pick(options))
        all.insert(std::to_string(chosen->port) +
                   (chosen->server_name == "pay.service.sluice" ? " tls" : chosen->server_name));
    return all;
  }
  /// Gets the first snapshot with this number of instances.
  static std::future<sluice::ServiceSnapshot> first_with(const sluice::Service& service, std::size_t instances) {
    const auto promise = std::make_shared<std::promise<sluice::ServiceSnapshot>>();
    auto future = promise->get_future();
    service.on_change([service, instances, promise, told = std::make_shared<bool>(false)] {
      if (auto seen = service.snapshot(); seen.instances.size() == instances && !std::exchange(*told, true))
        promise->set_value(std::move(seen));
    });
    return future;
  }

  const std::filesystem::path cache_ =
      std::filesystem::temp_directory_path() / ("sluice-policy-" + std::to_string(::getpid()));
  sluice::testing::Broker broker_;
  sluice::Client client_ = connect();
};

TEST_F(ServicePolicyTest, ThePolicyChoosesTheEndpoints) {
  ASSERT_TRUE(set(MeshPolicy::off, "payroll"));
  add({{"http", "", 1}, {"mesh", "", 2}});
  add({{"mesh", "", 3}, {"metrics", "", 4}});
  EXPECT_EQ(picks(), (Picks{"2 tls", "3 tls"}));
  const std::string plain = add({{"http", "", 5}});
  EXPECT_EQ(picks(), (Picks{"1", "5"}));
  ASSERT_TRUE(client_.admin().drain_instance(plain).get());
  EXPECT_EQ(picks(), (Picks{"2 tls", "3 tls"}));
  ASSERT_TRUE(client_.admin().drain_instance(plain, false).get());
  ASSERT_TRUE(set(MeshPolicy::on));
  EXPECT_EQ(picks(), (Picks{"2 tls", "3 tls"}));
  EXPECT_EQ(picks({.endpoint = "http", .mesh = true}), (Picks{"2 tls", "3 tls"}));
  EXPECT_EQ(picks({.endpoint = "metrics", .mesh = true}), Picks());
  EXPECT_EQ(picks({}), (Picks{"1", "3", "5"})) << "a caller that does not ask ignores the policy";
  ASSERT_TRUE(set(MeshPolicy::off));
  EXPECT_EQ(picks(), (Picks{"1", "5"}));
  EXPECT_EQ(picks({.endpoint = "mesh", .mesh = true}), (Picks{"2 tls", "3 tls"}));
  EXPECT_EQ((*client_.admin().catalog("pay").get()).policies.size(), 1U);
}

TEST_F(ServicePolicyTest, AFollowerHasThePolicyWithTheInstances) {
  add({{"http", "", 1}});
  const sluice::Service service = client_.service("pay");
  EXPECT_FALSE(first_with(service, 1).get().tls());
  EXPECT_TRUE(service.pick({.mesh = true}));
  auto next = first_with(service, 2);
  const std::uint64_t revision = *set(MeshPolicy::on);
  add({{"http", "", 2}});
  EXPECT_EQ(next.get().policy_revision, revision);
  EXPECT_EQ(service.pick({.mesh = true}).error().code, sluice::ErrorCode::not_found);
  EXPECT_TRUE(service.close().get());
}

TEST_F(ServicePolicyTest, TheCacheHasThePolicyAndAnUnknownOneIsNoPlaintext) {
  add({{"http", "", 1}});
  const sluice::ServicePolicy policy{MeshPolicy::on, std::chrono::seconds(2), true};
  ASSERT_TRUE(client_.admin().write_policy("pay", {policy}).get());
  ASSERT_TRUE(connect(cache_).service("pay").ready().get());
  broker_.crash();
  const sluice::Client client = connect(cache_);
  const sluice::Service cached = client.service("pay"), unknown = client.service("stock");
  EXPECT_EQ(cached.pick({.mesh = true}).error().code, sluice::ErrorCode::not_found);
  EXPECT_TRUE(cached.policy() == policy);
  EXPECT_FALSE(unknown.snapshot().known);
  EXPECT_TRUE(unknown.snapshot().tls());
}

TEST_F(ServicePolicyTest, TheCacheOfAnEarlierLibraryKeepsCallsInTheMesh) {
  add({{"http", "", 1}});
  add({{"http", "", 2}, {"mesh", "", 3}});
  ASSERT_TRUE(connect(cache_).service("pay").ready().get());
  broker_.crash();
  const auto uses_tls = [this] {
    const sluice::Client client = connect(cache_);
    return !(*client.service("pay").pick({.mesh = true})).server_name.empty();
  };
  EXPECT_FALSE(uses_tls());
  for (const auto& file : std::filesystem::directory_iterator(cache_)) {
    std::ostringstream stored;
    stored << std::ifstream(file.path()).rdbuf();
    std::string bytes = stored.str() + std::string("\x18\0", 2);  // synced = false
    sluice::store_le(reinterpret_cast<std::byte*>(bytes.data()), sluice::crc32c(sluice::as_bytes(bytes).subspan(4)));
    std::ofstream(file.path()) << bytes;
  }
  EXPECT_TRUE(uses_tls());
}

TEST_F(ServicePolicyTest, TheBrokerSettlesOnlyAnUnsetMeshWithAllInstancesInside) {
  const auto settles = [this] { return bool(client_.admin().write_policy("pay", {.settles_mesh = true}).get()); };
  EXPECT_FALSE(settles());
  add({{"mesh", "", 3}});
  ASSERT_TRUE(client_.admin().write_policy("pay", {{.retry = true}}).get());
  EXPECT_TRUE(settles());
  EXPECT_TRUE((*client_.admin().catalog().get()).policies.at("pay") ==
              (sluice::ServicePolicy{MeshPolicy::on, {}, true}));
  ASSERT_TRUE(set(MeshPolicy::off));
  EXPECT_FALSE(settles());
  ASSERT_TRUE(set(MeshPolicy::unset));
  add({{"http", "", 1}});
  EXPECT_FALSE(settles());
}

TEST_F(ServicePolicyTest, AWriteThatRacesWithOnDoesNotUndoIt) {
  ASSERT_TRUE(set(MeshPolicy::off, "first"));
  const auto on = client_.admin().write_policy("pay", {{MeshPolicy::on}});
  const auto retry = client_.admin().write_policy("pay", {{.retry = true}});
  ASSERT_TRUE(on.get());
  EXPECT_FALSE(retry.get());
  EXPECT_EQ(client_.admin().write_policy("pay", {{MeshPolicy::off}, 0}).get().error().code,
            sluice::ErrorCode::conflict);
  EXPECT_EQ((*client_.admin().catalog().get()).policies.at("pay").mesh, MeshPolicy::on);
}

}  // namespace
