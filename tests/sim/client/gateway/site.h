// Whole nodes and whole gateways in virtual time, with an operator's client. It has no traffic and no faults of its own.
// Thread safety: one thread. Owner: a world or a test. It outlives their clients.
#pragma once

#include <functional>

#include "broker/web/client.h"
#include "broker/web/fetch.h"
#include "client/gateway/definitions/route.h"
#include "client/gateway/definitions/webhook.h"
#include "tests/sim/client/gateway/gateway_machine.h"
#include "tests/sim/client/promises.h"
#include "tests/sim/nodes/machine.h"

namespace sluice::gateway::sim {

using namespace std::chrono_literals;

inline const std::string kTopic = "orders";

struct SiteOptions {
  std::uint64_t seed = 1;
  std::size_t nodes = 1, gateways = 1;
  Bounds bounds = {};
  Nanos begins_at{0};  ///< behind SimClockOptions::wall_start
};

class Site {
 public:
  explicit Site(const SiteOptions& options);
  ~Site();

  SimRuntime& new_runtime();
  std::shared_ptr<Host> new_host() { return hosts_.emplace_back(std::make_shared<Host>(new_runtime())); }
  /// Adds the client's process to `owners`.
  Client new_client(std::vector<OwnerId>& owners);

  void run_for(Nanos time);
  /// Runs until `missing()` returns an empty text. After a limit, that text is a broken promise.
  void run_until(const std::function<std::string()>& missing);
  /// Repeats a call of the library while it meets an outage or a missing topic. Another error is a broken promise.
  template <class Call>
  auto await(Call call) {
    auto pending = call();
    decltype(pending.get()) outcome = Error();
    run_until([&]() -> std::string {
      if (!pending.ready()) return "a call of the operator has no outcome";
      outcome = pending.get();
      if (outcome || !(is_outage(outcome.error()) || outcome.error().code == ErrorCode::unknown_topic)) return {};
      pending = call();
      return outcome.error().message;
    });
    if (!outcome) promises.broken("a call of the operator fails: " + outcome.error().message);
    return outcome;
  }

  void create_topic(std::uint32_t partitions);
  /// The route is public, and has the path /NAME.
  void add_route(const std::string& name, Route route);
  /// Returns the secret.
  std::string add_webhook(const std::string& name, const Webhook& webhook, std::vector<Setting> settings);
  /// A body makes it a POST. The status 0 means that no answer came.
  void call(std::size_t gateway, std::string target, std::string body, std::function<void(const web::Fetched&)> done);
  std::size_t open_calls() const { return calls_.size(); }

  /// Blocks the ways between two sets of processes for a time.
  void separate(const std::vector<OwnerId>& some, const std::vector<OwnerId>& others, Nanos time);
  std::vector<OwnerId> node_owners() const;
  std::string lack_of_cluster() const;
  Millis millis(std::uint64_t least, std::uint64_t most) { return Millis(least + random.below(most - least)); }
  void count(const std::string& event, std::uint64_t times = 1);

  SeededRandom random;
  sluice::sim::SimScheduler scheduler;
  sluice::sim::SimNetwork network;
  client::sim::Promises promises;
  std::map<std::string, std::uint64_t> counts;
  std::function<void()> each_step = [] {};
  std::vector<std::unique_ptr<broker::sim::Machine>> nodes;
  std::vector<std::unique_ptr<GatewayMachine>> gateways;
  SteadyTime separated_until{0};  ///< a blocked way may hold a record until then
  Client client;
  std::unique_ptr<web::Pool> pool;  ///< of all callers

 private:
  void start_nodes(std::size_t number);

  const CallsBack calls_back_{this};
  broker::Settings settings_;
  std::vector<std::shared_ptr<SimRuntime>> runtimes_;
  std::vector<std::shared_ptr<Host>> hosts_;
  std::list<std::pair<std::string, web::FetchHandle>> calls_;  ///< with their bodies
};

}  // namespace sluice::gateway::sim
