// The simulated world of one seed: a node on a simulated disk that crashes and restarts,
// a network that cuts and blocks connections, and clients with the real library. The
// faults may only delay the clients. run() returns the first broken promise.
//
// A life of the node ends with a loss of power, a kill -9 or a clean stop. At the end, the faults stop and the node
// stays up. Then all published messages must be acknowledged and read.
// Owner: the test. Thread safety: one thread.
#pragma once

#include "tests/sim/client/users.h"
#include "tests/sim/node/node_life.h"

namespace sluice::client::sim {

class ClientWorld {
 public:
  explicit ClientWorld(std::uint64_t seed);
  ~ClientWorld();

  /// Returns the first broken promise, or an empty string.
  std::string run();
  std::string summary() const;

  struct Counts {
    std::uint64_t lives = 0, cuts = 0, blocks = 0, crashes = 0, kills = 0, stops = 0;
  };
  const Counts& counts() const { return counts_; }
  const Users& users() const { return *users_; }

 private:
  bool one_in(std::uint64_t n) { return random_.one_in(n); }
  Millis millis(std::uint64_t least, std::uint64_t most) { return Millis(least + random_.below(most - least)); }
  void step(bool busy);
  /// Steps until `condition` holds, for at most `limit`. Returns whether it holds.
  template <class Condition>
  bool step_until(Condition condition, bool busy, Nanos limit);
  void start_node();
  void end_node();
  void disturb();
  void unblock();
  void cut_member_off();
  void calm_down();

  const std::uint64_t seed_;
  SeededRandom random_;
  SimScheduler scheduler_;
  SimNetwork network_;
  sluice::sim::SimStore store_;
  broker::Settings settings_;
  broker::NodeIdentity identity_;
  std::unique_ptr<broker::sim::NodeLife> node_;
  Promises promises_;
  std::optional<Users> users_;
  std::optional<std::pair<OwnerId, OwnerId>> blocked_;
  SteadyTime blocked_until_{0};
  bool formatted_ = false;
  Counts counts_;
};

}  // namespace sluice::client::sim
