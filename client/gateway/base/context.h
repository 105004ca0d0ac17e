// The parts that all jobs of a gateway share: its options, its seams, its clients and its problems.
//
// Invariants: one loop runs all code of the gateway, and nothing blocks it. The library calls back on threads of its own,
// so each of its callbacks passes on_loop(). Thread safety: the loop's thread. Owner: Gateway.
#pragma once

#include <sluice/client.h>

#include <memory>
#include <string>
#include <vector>

#include "client/gateway/base/problems.h"
#include "protocol/base/deadline.h"
#include "protocol/base/lifetime.h"
#include "protocol/base/random.h"
#include "protocol/gateway/names.h"
#include "protocol/transport/web/fetch.h"
#include "protocol/transport/web/ip_address.h"
#include "protocol/transport/web/network.h"

namespace sluice::gateway {

/// After a refusal by the broker, a job tries again after this time. An operator may have granted the right by then.
inline constexpr Nanos kAskAgainAfter = std::chrono::seconds(5);
/// A call waits so long for the broker, which covers a failover.
inline constexpr Millis kBrokerPatience = std::chrono::seconds(10);

/// docs/reference/gateway.md lists these. Tests make them small.
struct Bounds {
  std::size_t held_bytes = 128U << 20, otlp_request_bytes = 64U << 20, kept_bytes = 64U << 20;
  std::size_t calls_of_a_service = 1'024;
  std::size_t ring_bytes = 16U << 20, all_rings_bytes = 256U << 20, catching_up = 64;
  std::size_t buckets = 1'000'000, tokens = 100'000, metered_callers = 100'000;
  std::size_t transfers = 64;
};

struct RegistryOptions {
  std::vector<std::string> listen = {};  ///< URLs; empty: the gateway has no registry
  std::vector<std::string> movable_tags = {"latest", "sha256-*", "*cache"};
  Millis collect_every = std::chrono::hours(1);
};

/// docs/reference/nats.md lists the limits. Tests make them small.
struct NatsOptions {
  std::vector<std::string> listen = {};  ///< URLs; empty: the gateway has no such port
  std::size_t max_payload_bytes = 1U << 20;
  std::size_t connections = 50'000, newcomers_of_a_site = 1'000;
  std::size_t unsent_bytes = 64U << 20, all_unsent_bytes = 256U << 20;
  std::size_t subscriptions = 200'000, feeds = 999, services = 1'000;
};

struct Options {
  Names names = {};
  std::string machine = "gateway";            ///< the id of the instance begins with it
  std::vector<std::string> listen = {};       ///< URLs; the gateway registers the first one
  std::vector<std::string> otlp_listen = {};  ///< URLs
  std::vector<web::IpRange> trusted_proxies = {}, webhook_allow = {};
  bool webhook_trust_proxy = false;
  std::string webhook_ca_file = {};  ///< empty: the system's CAs
  Millis trust_stale = std::chrono::hours(1);
  bool access_log = true;
  double trace_ratio = 1;  ///< the sampled share of the traces that begin here
  Bounds bounds = {};
  std::string alerts_id = {};  ///< the other gateways ask for its alerts by this word; empty: it posts none
  RegistryOptions registry = {};
  std::string seat = {};  ///< no other running gateway of this machine and address has it; empty: unknown
  NatsOptions nats = {};
};

/// The way from any thread to the loop. It drops work that comes after the loop's end.
class Mailbox {
 public:
  virtual ~Mailbox() = default;
  virtual void post(UniqueFunction<void()> work) = 0;
};

/// The real ones are in client/gateway/program. They outlive the gateway.
struct Seams {
  web::Network& inside;   ///< to services
  web::Fetcher& outside;  ///< to the receivers of webhooks and alerts. Their slow name service delays no service
  Random& random;         ///< nobody must be able to guess its numbers
  std::shared_ptr<Mailbox> mailbox;
};

/// Each job has its own connections, because one slowed frame delays a whole connection.
struct Clients {
  Client control, publishing, reading, logs;
  Client images = {};  ///< only with a registry
  Client nats = {};    ///< only with --nats
};

struct Context {
  const Options options;
  const Seams seams;
  const Clients clients;
  Problems& problems;
  Clock& clock = seams.inside.clock();
  const std::uint64_t run = seams.random.next();  ///< tells this process from all others

  /// Returns a callback for the library. Each call runs a copy of `work` on the loop, unless `life` has ended by then.
  template <class Work>
  auto on_loop(Lifetime& life, Work work) const {
    return [mailbox = seams.mailbox, guarded = life.guard(std::move(work))](auto... args) {
      mailbox->post([call = guarded, ... args = std::move(args)]() mutable { call(std::move(args)...); });
    };
  }
};

}  // namespace sluice::gateway
