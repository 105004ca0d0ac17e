// Identities of the mesh, with the real library and real nodes in virtual time.
#include <sluice/mesh.h>

#include "protocol/sasl/client_certificate.h"
#include "protocol/sasl/crypto.h"
#include "tests/broker/app/scratch.h"
#include "tests/sim/client/spread_cluster.h"

namespace sluice::client::sim {
namespace {

using namespace std::chrono_literals;

/// The user `pay` serves `pay`, and the user `shop` may call it.
class MeshIdentities : public SpreadCluster {
 protected:
  void start(std::size_t nodes, Millis lifetime = 24h) {
    settings_.mesh_certificate_lifetime_ms = lifetime.count();
    network_.make_local();
    add_nodes(nodes);
    if (nodes > 1) grow_to(nodes);
    for (const std::string user : {"root", "pay", "shop"}) {
      enable(user, true);
      write(broker::secret_key(user, 0), encode_row(broker::Secret{.sha256 = sasl::digest(sasl::Hash::sha256, user)}));
    }
    write(broker::role_key("admin", "root"), "{}");
    allow("pay", Operation::serve, true);
    allow("shop", Operation::call, true);
    root_ = &log_in("root");
  }
  void TearDown() override {
    all_.clear();
    SpreadCluster::TearDown();
  }

  void write(const std::string& key, const std::optional<std::string>& value) {
    const auto owner = broker::caller_as({}, {.kind = broker::Login::Kind::owner});
    bool done = false;
    machines_.front().life()->api(0).gate().rows().write_rows(
        owner, {"_auth", {{key, value}}},
        [&](const base::Result<std::uint64_t>& written) { done = written.has_value(); });
    CHECK(runs_until([&] { return done; }));
  }
  void enable(const std::string& user, bool enabled) {
    write(broker::user_key(user), encode_row(broker::User{enabled}));
  }
  void allow(const std::string& user, Operation operation, bool allowed) {
    const broker::Rule rule{"User:" + user, Resource::service, "pay", false, operation};
    write(rule_key(rule), allowed ? std::optional(encode_row(rule)) : std::nullopt);
  }
  Process& log_in(const std::string& user, std::size_t node = 1) {
    ClientOptions options{.brokers = {fmt::format("sluice://{0}:{0}@machine-{1}:4150", user, node)},
                          .cache_dir = cache_dir_};
    if (!line_file_.empty())
      broker::write_text(line_file_, std::exchange(options.brokers.front(), "file:" + line_file_));
    options.log = [this](LogLevel, std::string_view line) { lines_.emplace_back(line); };
    return processes_.emplace_back(scheduler_, network_, processes_.size() + 1, std::move(options));
  }
  Result<Identity> identity_of(const std::string& user = "pay", std::vector<std::string> services = {"pay"}) {
    auto made = outcome_of(log_in(user).client.identity(std::move(services), 3s));
    if (made) all_.push_back(*made);
    return made;
  }
  /// They start at the same time, at all nodes.
  void add_identities(std::size_t count) {
    for (std::size_t nth = 0; nth < count; ++nth)
      log_in("pay", 1 + nth % machines_.size()).client.identity({"pay"}).then([this](const Result<Identity>& made) {
        all_.push_back(made.value());
      });
    ASSERT_TRUE(runs_until([&] { return all_.size() == count; }));
  }
  static std::string callers_of(const Identity& identity) {
    std::string names;
    for (const MeshCaller& caller : identity.callers("PAY")) names += (names.empty() ? "" : " ") + caller.name;
    return names;
  }
  bool all_admit(const std::string& names, Nanos within) {
    return runs_until(
        [&] { return std::ranges::all_of(all_, [&](const Identity& one) { return callers_of(one) == names; }); },
        within);
  }
  std::ptrdiff_t logged(std::string_view words) const {
    return std::ranges::count_if(lines_,
                                 [&](const std::string& line) { return line.find(words) != std::string::npos; });
  }
  std::vector<MeshAuthority> cas() { return outcome_of(root_->client.admin().mesh()).value().authorities; }
  /// Runs, and checks that each identity accepts the certificate of each other all the time.
  void trust_for(Nanos time) {
    for (const SteadyTime end = scheduler_.now() + time; scheduler_.now() < end; run_for(50ms))
      for (const Identity& shown : all_)
        for (const Identity& judge : all_) {
          ASSERT_GT(shown.credentials().expiry_time_ms, root_->runtime->wall_ms());
          const auto [pair, is_new] =
              checked_.emplace(shown.credentials().certificate_pem, judge.credentials().bundle_pem);
          if (!is_new) continue;
          const auto verdict = sasl::ClientChain::read(sasl::certificates_of_pem(pair->first).value())
                                   .value()
                                   .verify(sasl::certificates_of_pem(pair->second).value(), root_->runtime->wall_ms());
          ASSERT_TRUE(verdict.length == 2 && verdict.fault.empty()) << verdict.fault;
        }
  }
  static SimClock& clock_of(Process& process) { return static_cast<SimClock&>(process.runtime->clock()); }

  const broker::Scratch scratch_;
  std::string cache_dir_, line_file_;
  std::vector<std::string> lines_;
  std::vector<Identity> all_;
  std::set<std::pair<std::string, std::string>> checked_;
  Process* root_ = nullptr;
};

TEST_F(MeshIdentities, NodesThatRaceMakeOneCaAndItsRotationsSurviveOutages) {
  start(3, 40s);
  add_identities(3);
  ASSERT_EQ(cas().size(), 1U);
  const std::string key = all_.front().credentials().key_pem;
  for (const bool now : {false, true}) {
    const std::string next = outcome_of(root_->client.admin().rotate_mesh_ca(now)).value().authorities.back().id;
    Machine& controller = machine(view().leadership(broker::kControllerGroup).leader);
    for (Machine& one : machines_)
      if (now || &one == &controller) one.die(true);
    trust_for(now ? 15s : 50s);
    for (Machine& one : machines_)
      if (!one.is_on()) one.boot();
    trust_for(35s);
    ASSERT_EQ(cas().size(), 1U);
    EXPECT_EQ(cas().front().id, next);
    for (const Identity& one : all_) EXPECT_EQ(one.credentials().bundle_pem, cas().front().certificate_pem);
  }
  EXPECT_EQ(all_.front().credentials().key_pem, key);
}

TEST_F(MeshIdentities, ARotationThatIsDueAtAStartWaitsForTheClients) {
  start(1);
  add_identities(4);
  network_.block(processes_.back().owner(), machines_.front().owner());
  ASSERT_TRUE(outcome_of(root_->client.admin().rotate_mesh_ca(true)));
  machines_.front().die(true);
  run_for(1min);
  machines_.front().boot();
  network_.block(processes_.back().owner(), machines_.front().owner());
  trust_for(2s);
  network_.unblock(processes_.back().owner(), machines_.front().owner());
  trust_for(20s);
  EXPECT_EQ(cas().size(), 1U);
}

TEST_F(MeshIdentities, TheCaReplacesItselfAfterNineYearsAndAfterAWrongClock) {
  start(1);
  add_identities(1);
  const auto cas_on_day = [&](int day) {
    machines_.front().set_wall_skew(std::chrono::days(day));
    for (Process& process : processes_) clock_of(process).set_wall_skew(std::chrono::days(day));
    run_for(15s);
    trust_for(1ms);
    return cas();
  };
  const std::string first = cas_on_day(3'286).back().id, second = cas_on_day(3'287).back().id;
  EXPECT_NE(first, second);
  EXPECT_EQ(cas_on_day(3'288).front().stage, MeshAuthority::Stage::retired);
  EXPECT_EQ(cas_on_day(3'289).front().id, second);
  EXPECT_EQ(machines_.front().life()->api(0).access().view().sealed_keys().size(), 1U);
  EXPECT_NE(cas_on_day(0).front().id, second);
}

TEST_F(MeshIdentities, AHundredHearOfARevocationAtOnceAndACrowdGetsPastTheRateLimit) {
  start(1);
  add_identities(100);
  allow("shop", Operation::call, false);
  EXPECT_TRUE(all_admit("root", 30ms));
  for (int nth = 0; nth < 450; ++nth)
    processes_.back().client.identity().then([this](const Result<Identity>& made) { all_.push_back(made.value()); });
  EXPECT_TRUE(runs_until([&] { return all_.size() == 550; }, 2s));
  const broker::AccessStats stats = machines_.front().life()->api(0).access().stats();
  EXPECT_EQ(stats.mesh_certificates, 550U);
  EXPECT_GT(stats.mesh_certificates_deferred, 0U);
}

TEST_F(MeshIdentities, ANodeThatLagsBringsBackNoCaller) {
  start(3);
  ASSERT_TRUE(identity_of());
  for (Machine& one : machines_) network_.block(one.owner(), machines_.back().owner());
  run_for(5s);
  allow("shop", Operation::call, false);
  ASSERT_TRUE(all_admit("root", 1s));
  for (Machine& one : machines_)
    if (&one != &machines_.back()) one.die(false);
  EXPECT_FALSE(runs_until([&] { return callers_of(all_.front()) != "root"; }));
  EXPECT_GT(logged("connected to node 3"), 0);
  EXPECT_TRUE(all_.front().stale());
}

TEST_F(MeshIdentities, ALostRightOrLoginEmptiesTheListAndTheCacheUntilItReturns) {
  cache_dir_ = scratch_.path();
  start(1);
  const Identity first = identity_of().value();
  std::vector<std::string> seen;
  first.watch([&] { seen.push_back(callers_of(first)); });
  for (const ErrorCode why : {ErrorCode::unauthorized, ErrorCode::unauthenticated}) {
    const auto permit = [&](bool on) {
      why == ErrorCode::unauthorized ? allow("pay", Operation::serve, on) : enable("pay", on);
    };
    permit(false);
    ASSERT_TRUE(all_admit("", 100ms));
    EXPECT_EQ(first.failure().value_or(Error()).code, why);
    EXPECT_EQ(seen.back(), "");
    machines_.front().die(false);
    EXPECT_EQ(callers_of(identity_of().value()), "");
    machines_.front().boot();
    run_for(10s);
    permit(true);
    EXPECT_TRUE(all_admit("root shop", 6s));
    EXPECT_FALSE(first.failure() || first.stale());
  }
  EXPECT_TRUE(outcome_of(first.close()));
}

TEST_F(MeshIdentities, OnlyASoundCacheOfTheSameLoginAndServicesStartsAProgram) {
  cache_dir_ = scratch_ / "cache";
  line_file_ = scratch_ / "line";  // all users then have the same options
  start(1, 1min);
  const MeshCredentials before = identity_of().value().credentials();
  machines_.front().die(false);
  EXPECT_EQ(identity_of("pay", {"Pay", "pay"}).value().credentials(), before);
  EXPECT_TRUE(all_.back().stale() && all_admit("root shop", 1ms));
  EXPECT_FALSE(identity_of("root"));
  EXPECT_FALSE(identity_of("pay", {}));
  const std::string file = std::filesystem::directory_iterator(cache_dir_)->path(), content = broker::read_text(file);
  EXPECT_EQ(std::filesystem::status(file).permissions(), std::filesystem::perms(0600));
  std::filesystem::permissions(file, std::filesystem::perms(0606));
  EXPECT_TRUE(!identity_of() && logged("is not private") == 1);
  std::filesystem::permissions(file, std::filesystem::perms(0600));
  broker::write_text(file, content.substr(0, content.size() - 1));
  EXPECT_TRUE(!identity_of() && logged("is damaged") == 1);
  broker::write_text(file, content);
  run_for(1min);
  EXPECT_TRUE(!identity_of() && logged("in the cache has expired") == 1);
}

TEST_F(MeshIdentities, AFailedRenewalIsLoggedEachMinuteAndRecovers) {
  start(1, 2min);
  const Identity identity = identity_of().value();
  machines_.front().die(false);
  run_for(110s);
  EXPECT_EQ(logged("was not renewed, and expires in"), 2);
  EXPECT_FALSE(identity.failure());
  run_for(1min);
  EXPECT_EQ(logged("was not renewed, and has expired"), 1);
  EXPECT_EQ(identity.failure().value_or(Error()).code, ErrorCode::timed_out);
  machines_.front().boot();
  EXPECT_TRUE(runs_until([&] { return !identity.failure() && logged("is renewed again") == 1; }));
}

TEST_F(MeshIdentities, ASleepOrAJumpOfTheClockRenewsOnce) {
  start(1);
  ASSERT_TRUE(identity_of());
  const auto signed_soon = [&] {
    run_for(5s);
    return machines_.front().life()->api(0).access().stats().mesh_certificates;
  };
  clock_of(processes_.back()).sleep(3h);
  EXPECT_EQ(signed_soon(), 1U);
  clock_of(processes_.back()).sleep(1h);
  EXPECT_EQ(signed_soon(), 2U);
  clock_of(processes_.back()).set_wall_skew(100h);
  EXPECT_EQ(signed_soon(), 3U);
  clock_of(processes_.back()).set_wall_skew(-100h);
  EXPECT_EQ(signed_soon(), 4U);
}

TEST_F(MeshIdentities, ARefusedStartSaysWhyAndAGivenKeyStays) {
  start(1);
  EXPECT_NE(identity_of("shop").error().message.find("--serve pay"), std::string::npos);
  EXPECT_EQ(identity_of("root", {"a:b"}).error().code, ErrorCode::invalid_argument);
  EXPECT_EQ(outcome_of(add_process().client.identity()).error().code, ErrorCode::unauthenticated);
  EXPECT_EQ(outcome_of(root_->client.identity_with({.key_pem = "none"})).error().code, ErrorCode::invalid_argument);
  EXPECT_TRUE(cas().empty());
  const std::string key = identity_of().value().credentials().key_pem;
  EXPECT_EQ(outcome_of(root_->client.identity_with({.key_pem = key})).value().credentials().key_pem, key);
}

TEST_F(MeshIdentities, AClusterMakesNoCaBeforeItsUpgradeIsFinished) {
  settings_.level = 1;
  start(1);
  add_nodes(3);
  run_for(5s);
  EXPECT_NE(identity_of().error().message.find("cluster upgrade --finish"), std::string::npos);
}

}  // namespace
}  // namespace sluice::client::sim
