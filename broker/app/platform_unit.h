// The platform's thread, wired from its seams. It has the node's view of the platform's tables, and serves it by HTTP and DNS.
// So rendering, long polls and following lengthen no shard's turn. Its services have no shard, like those of the thread
// of long requests. The simulator and testing::Broker have no such thread; there the first shard has the view.
// Thread safety: that thread.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "broker/dns/server.h"
#include "broker/http/api/console_server.h"
#include "broker/http/platform/health_checks.h"
#include "broker/http/platform/platform_server.h"
#include "broker/service/console/console_service.h"
#include "broker/service/shard_services.h"

namespace sluice::broker {

class PlatformUnit {
 public:
  /// `shards` is the number of shards. `names` are the node's host names.
  PlatformUnit(ServiceOptions options, ShardId id, std::uint32_t shards, EventLoop& clock, Random& random,
               std::vector<std::string> names, const HttpSettings& settings, Dial dial, std::size_t most_probes,
               const DiscoveryOptions& discovery, std::unique_ptr<HostResolver> resolver)
      : id_(id),
        services_(std::move(options), id, shards, clock, random),
        resolver_(std::move(resolver)),
        http_(services_.gate(), services_.views(), clock, random, std::move(names), settings, discovery),
        dns_(services_.views().registry(nullptr), services_.context().view, discovery.datacenter, *resolver_, clock,
             random),
        checks_(clock, std::move(dial), most_probes) {
    services_.registry().configure(discovery, *resolver_);
    services_.locks().timers().set_reachable(false);
  }

  /// `peers` are the services of all threads. `mailboxes` lead to each of them.
  void connect(const std::vector<ShardServices*>& peers, std::vector<Mailbox*> mailboxes) {
    services_.connect(nullptr, peers, std::move(mailboxes), id_);
  }
  /// The console searches on the thread of long requests.
  void add_console(ShardId long_requests, std::vector<std::string> names, Pages pages) {
    ConsoleService& service = console_.emplace(services_.context(), services_.access(), survey_, long_requests);
    console_server_.emplace(services_.gate(), service, services_.views(), services_.context().clock,
                            http_.server().memory(), std::move(names), std::move(pages));
    http_.serve_console(
        [this](const HttpRequest& request, HttpDone done) { console_server_->handle(request, std::move(done)); });
  }

  ShardId id() const { return id_; }
  ShardServices& services() { return services_; }
  PlatformServer& http() { return http_; }
  Survey& survey() { return survey_; }
  DnsServer& dns() { return dns_; }
  /// Clients can reach the node from now on.
  void begin() {
    services_.registry().begin(checks_);
    services_.locks().timers().set_reachable(true);
    if (console_) console_->begin();
  }

 private:
  const ShardId id_;
  ShardServices services_;
  const std::unique_ptr<HostResolver> resolver_;
  PlatformServer http_;
  DnsServer dns_;
  HealthChecks checks_;
  Survey survey_{services_.context()};
  std::optional<ConsoleService> console_;
  std::optional<ConsoleServer> console_server_;
};

}  // namespace sluice::broker
