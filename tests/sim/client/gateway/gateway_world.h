// The world of one seed: two or three gateways with tiny bounds, before one node or three. Nodes, gateways, receivers and
// pages fail at the same time. Then the faults end, and all must come right. In a cluster, the last node may stay dead.
//
// Writers, Page and Receiver name their promises. The world adds these: the usage never exceeds the calls, and lacks only
// those of crashed gateways. No record goes to a URL that was replaced before its publishing. No problem remains.
// Thread safety: one thread. Owner: the test.
#pragma once

#include "tests/sim/client/gateway/page.h"
#include "tests/sim/client/gateway/receiver.h"
#include "tests/sim/client/gateway/writers.h"

namespace sluice::gateway::sim {

class GatewayWorld {
 public:
  GatewayWorld(std::uint64_t seed, std::size_t nodes);

  /// Returns the first broken promise, or an empty string.
  std::string run();
  std::string summary() const;
  const std::map<std::string, std::uint64_t>& counts() const { return site_.counts; }

 private:
  bool one_in(std::uint64_t n) { return site_.random.one_in(n); }
  std::size_t any_gateway() { return site_.random.below(site_.gateways.size()); }
  void set_up();
  void step();
  void strike_node(bool is_last);
  void strike_gateway();
  void strike_receiver(Receiver& receiver);
  void move_receiver();
  void check();
  void check_usage();

  const std::uint64_t seed_;
  Site site_;
  std::optional<Ledger> ledger_;
  std::optional<Writers> writers_;
  std::list<Page> pages_;
  std::list<Receiver> receivers_;
  std::uint64_t busy_one_in_ = 1;        ///< of the steps; 0: the world is calm
  std::uint64_t moved_at_ = UINT64_MAX;  ///< the number of the first record behind the first receiver's move
  Lifetime life_;
};

}  // namespace sluice::gateway::sim
