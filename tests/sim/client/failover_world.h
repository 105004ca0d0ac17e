// The client library against whole nodes. The programs start with the address of a single node, which grows to three.
// Then nodes die, stop, hang or are cut off, one at a time. The last one that dies stays dead, and all published messages
// must be acknowledged and read. Owner: the test. Thread safety: one thread.
#pragma once

#include <functional>

#include "tests/sim/client/users.h"
#include "tests/sim/nodes/machine.h"

namespace sluice::client::sim {

class FailoverWorld {
 public:
  explicit FailoverWorld(std::uint64_t seed);

  /// Returns the first broken promise, or an empty string.
  std::string run();
  std::string summary() const;
  std::uint64_t failures() const { return failures_; }
  const Users& users() const { return *users_; }

 private:
  using Machine = broker::sim::Machine;

  void add_machine();
  void step();
  void run_for(Nanos time);
  /// Runs until `missing()` returns an empty text. After a limit, that text is the broken promise.
  void run_until(const std::function<std::string()>& missing);
  std::string lack_of_cluster() const;
  void set_cut(OwnerId owner, bool cut);
  void kill(Machine& machine);
  void strike(Machine& machine);

  const std::uint64_t seed_;
  SeededRandom random_;
  SimScheduler scheduler_;
  SimNetwork network_;
  broker::Settings settings_;
  Promises promises_;
  std::vector<std::unique_ptr<Machine>> machines_;
  std::optional<Users> users_;
  std::uint64_t failures_ = 0;
  bool busy_ = true;
};

}  // namespace sluice::client::sim
