// The network of a simulated cluster, behind the Stream and Listener seams. It has seeded delays, bytes that arrive in
// other pieces than they were written in, broken connections, and blocked routes between processes.
// Invariants: the same calls with the same seed have the same
// results. sim_connection.h describes the promises of a connection.
// The network outlives its listeners and streams. Thread safety: one thread. Owner: tests/sim.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "protocol/base/random.h"
#include "protocol/transport/net/stream.h"
#include "tests/sim/clock/sim_clock.h"
#include "tests/sim/net/sim_connection.h"

namespace sluice::sim {

class SimListener;

class SimNetwork {
 public:
  SimNetwork(SimScheduler& scheduler, std::uint64_t seed, SimNetOptions options = {});
  ~SimNetwork();

  /// Listens for `owner`. Port 0 selects a free port. Several
  /// listeners with one address share its connections, as shards do.
  std::unique_ptr<broker::Listener> listen(OwnerId owner, std::string host, int port = 0);
  /// Connects from `owner`; `done` runs as an event of `owner`.
  /// Errors: io_error if nobody listens there or the route is blocked.
  void connect(OwnerId owner, std::string host, int port,
               UniqueFunction<void(Result<std::unique_ptr<broker::Stream>>)> done);

  /// Breaks all connections of a process, even after it crashed.
  void cut_all(OwnerId owner);
  /// Breaks one connection, chosen by the seed. Returns false if there is none.
  bool cut_one();
  /// Blocks the route between two processes until unblock(). The bytes are kept, because TCP would send them again.
  void block(OwnerId a, OwnerId b);
  void unblock(OwnerId a, OwnerId b);
  /// The same for the bytes from one process to the other. No new connection can be made in either direction.
  void block_one_way(OwnerId from, OwnerId to) { blocked_.emplace(from, to); }
  bool blocked(OwnerId from, OwnerId to) const { return blocked_.contains({from, to}); }
  std::size_t connection_count();
  /// All connections count as those within one machine, so clients log in without TLS.
  void make_local() { is_local_ = true; }
  bool is_local() const { return is_local_; }
  /// Gives the nodes a name server that answers after this time. Without one, each host is an address itself.
  void delay_look_ups(Nanos delay) { look_up_delay_ = delay; }
  std::optional<Nanos> look_up_delay() const { return look_up_delay_; }

  // For connections and listeners.
  SimScheduler& scheduler() { return scheduler_; }
  Random& random() { return random_; }
  const SimNetOptions& options() const { return options_; }
  OwnerId owner() const { return owner_; }
  Nanos delay();
  void forget(SimListener& listener) { std::erase(listeners_, &listener); }

 private:
  void forget_dead();
  std::shared_ptr<SimConnection> establish(OwnerId client, SimListener& listener);

  SimScheduler& scheduler_;
  SeededRandom random_;
  SimNetOptions options_;
  OwnerId owner_;
  std::vector<SimListener*> listeners_;
  std::vector<std::weak_ptr<SimConnection>> connections_;
  std::set<std::pair<OwnerId, OwnerId>> blocked_;
  int last_port_ = 20'000;
  int last_client_port_ = 40'000;
  std::optional<Nanos> look_up_delay_;
  bool is_local_ = false;
};

/// Made by SimNetwork::listen.
class SimListener final : public broker::Listener {
 public:
  SimListener(SimNetwork& network, OwnerId owner, std::string host, int port)
      : network_(network),
        owner_(owner),
        host_(std::move(host)),
        port_(port),
        life_(std::make_shared<SimListener*>(this)) {}
  ~SimListener() override;

  void start(UniqueFunction<void(std::unique_ptr<broker::Stream>)> accepted) override;
  void pause(bool paused) override;
  const std::string& host() const override { return host_; }
  int port() const override { return port_; }

  OwnerId owner() const { return owner_; }
  /// Adds a connection that waits to be accepted.
  void arrived(std::unique_ptr<broker::Stream> stream);

 private:
  void accept_later();
  void accept_waiting();

  SimNetwork& network_;
  OwnerId owner_;
  std::string host_;
  int port_;
  UniqueFunction<void(std::unique_ptr<broker::Stream>)> accepted_;
  std::vector<std::unique_ptr<broker::Stream>> backlog_;
  bool paused_ = false;
  bool accept_due_ = false;
  std::shared_ptr<SimListener*> life_;  // events hold it weakly
};

}  // namespace sluice::sim
