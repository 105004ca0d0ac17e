// The server at `dns.listen`, for UDP and TCP. A TCP connection has one query at a time, each behind its length.
//
// Invariants: there are at most kMostConnections; another one ends the oldest. A connection that gets no answer through
// within kIdleLimit ends, too. Thread safety: the platform's thread. Owner: broker/app.
#pragma once

#include <list>
#include <memory>

#include "broker/dns/responder.h"
#include "protocol/transport/net/datagram.h"
#include "protocol/transport/net/stream.h"

namespace sluice::broker {

class DnsServer {
 public:
  static constexpr std::size_t kMostConnections = 64;
  static constexpr Nanos kIdleLimit = std::chrono::seconds(10);

  DnsServer(const RegistryView& registry, const ClusterView& cluster, Datacenter datacenter, HostResolver& resolver,
            Clock& clock, Random& random)
      : responder_(registry, cluster, std::move(datacenter), resolver, random), clock_(clock) {}
  ~DnsServer();
  DnsServer(const DnsServer&) = delete;
  DnsServer& operator=(const DnsServer&) = delete;

  void listen(std::unique_ptr<DatagramSocket> socket);
  void listen(std::unique_ptr<Listener> listener);
  const DnsStats& stats() const { return responder_.stats(); }

 private:
  struct Client {
    std::vector<std::byte> buffer = {};
    std::size_t filled = 0;
    Clock::TimerId timer = 0;
    std::unique_ptr<Stream> stream = {};
    std::shared_ptr<int> alive = std::make_shared<int>(0);  ///< an answer may come after the client has gone
  };
  using Place = std::list<Client>::iterator;
  void await_query(Place client);
  void serve(Place client);
  void send(Place client, std::size_t query_bytes, std::vector<std::byte> answer);
  void end(Place client);

  DnsResponder responder_;
  Clock& clock_;
  std::list<Client> clients_;
  std::vector<std::unique_ptr<DatagramSocket>> sockets_;
  std::unique_ptr<Listener> listener_;
};

}  // namespace sluice::broker
