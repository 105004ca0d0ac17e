// Whole nodes and whole gateways in virtual time, with an operator's client. It has no traffic and no faults of its own.
// Thread safety: one thread. Owner: a world or a test. It outlives their clients.
#pragma once

#include <functional>

#include "protocol/gateway/route.h"
#include "protocol/gateway/webhook.h"
#include "protocol/transport/web/client.h"
#include "protocol/transport/web/fetch.h"
#include "tests/sim/client/gateway/gateway_machine.h"
#include "tests/sim/client/premises.h"

namespace sluice::gateway::sim {

using namespace std::chrono_literals;

inline const std::string kTopic = "orders";

struct SiteOptions {
  std::uint64_t seed = 1;
  std::size_t nodes = 1, gateways = 1;
  Bounds bounds = {};
  Nanos begins_at{0};  ///< behind SimClockOptions::wall_start
  /// The gateways get NATS ports. The nodes are then guarded.
  std::optional<NatsOptions> nats = {};
  broker::Settings settings = {};  ///< of the nodes
};

class Site final : public client::sim::Premises {
 public:
  explicit Site(const SiteOptions& options);
  ~Site() override;

  std::shared_ptr<Host> new_host() { return hosts_.emplace_back(std::make_shared<Host>(new_runtime())); }

  /// Repeats a call of the library while it meets an outage or a missing topic.
  template <class Call>
  auto await(Call call) {
    return await_through(call, [](const Error& why) { return is_outage(why) || why.code == ErrorCode::unknown_topic; });
  }
  /// Writes as the owner of the first node.
  void write_auth(const std::map<std::string, std::string>& rows);
  /// The user may do everything with the names that have these prefixes.
  void add_user(const std::string& name, const std::vector<std::string>& prefixes);
  void create_topic(std::uint32_t partitions);
  /// The route is public, and has the path /NAME.
  void add_route(const std::string& name, Route route);
  /// Returns the secret.
  std::string add_webhook(const std::string& name, const Webhook& webhook, std::vector<Setting> settings);
  /// A body makes it a POST. The status 0 means that no answer came.
  void call(std::size_t gateway, std::string target, std::string body, std::function<void(const web::Fetched&)> done);
  std::size_t open_calls() const { return calls_.size(); }

  const std::optional<NatsOptions> nats;
  std::vector<std::unique_ptr<GatewayMachine>> gateways;
  std::unique_ptr<web::Pool> pool;  ///< of all callers

 private:
  void guard();

  std::vector<std::shared_ptr<Host>> hosts_;
  std::list<std::pair<std::string, web::FetchHandle>> calls_;  ///< with their bodies
};

}  // namespace sluice::gateway::sim
