// Whole nodes in virtual time, with an operator's client. It has no traffic and no faults of its own.
// Thread safety: one thread. Owner: a world or a test. It outlives their clients.
#pragma once

#include <sluice/client.h>

#include <functional>

#include "tests/sim/client/promises.h"
#include "tests/sim/client/sim_runtime.h"
#include "tests/sim/nodes/machine.h"

namespace sluice::client::sim {

class Premises {
 public:
  /// `begins_at` is a time behind SimClockOptions::wall_start.
  Premises(std::uint64_t seed, std::size_t node_count, Nanos begins_at, broker::Settings settings = {});
  virtual ~Premises() { shut_down(); }

  SimRuntime& new_runtime();
  SimRuntime& newest_runtime() { return *runtimes_.back(); }
  /// Adds the client's process to `owners`.
  /// A user's secret is its name.
  Client new_client(std::vector<OwnerId>& owners, const std::string& user = {});

  void run_for(Nanos time);
  /// Runs until `missing()` returns an empty text. After a limit, that text is a broken promise.
  void run_until(const std::function<std::string()>& missing);
  /// Repeats a call of the library while `passes` holds for its error. Another error is a broken promise.
  template <class Call>
  auto await_through(Call call, bool (*passes)(const Error&)) {
    auto pending = call();
    decltype(pending.get()) outcome = Error();
    run_until([&]() -> std::string {
      if (!pending.ready()) return "a call of the operator has no outcome";
      outcome = pending.get();
      if (outcome || !passes(outcome.error())) return {};
      pending = call();
      return outcome.error().message;
    });
    if (!outcome) promises.broken("a call of the operator fails: " + outcome.error().message);
    return outcome;
  }

  /// Blocks the ways between two sets of processes for a time.
  void separate(const std::vector<OwnerId>& some, const std::vector<OwnerId>& others, Nanos time);
  std::vector<OwnerId> node_owners() const;
  std::string lack_of_cluster() const;
  Millis millis(std::uint64_t least, std::uint64_t most) { return Millis(least + random.below(most - least)); }
  void count(const std::string& event, std::uint64_t times = 1);
  std::string summary(std::uint64_t seed) const;

  SeededRandom random;
  sluice::sim::SimScheduler scheduler;
  sluice::sim::SimNetwork network;
  Promises promises;
  std::map<std::string, std::uint64_t> counts;
  std::function<void()> each_step = [] {};
  std::vector<std::unique_ptr<broker::sim::Machine>> nodes;
  SteadyTime separated_until{0};  ///< a blocked way may hold a record until then
  Client client;

 protected:
  /// Ends the operator's client and the nodes. No event runs afterwards.
  void shut_down();

  std::function<void()> look_at_programs_ = [] {};  ///< before each_step

 private:
  void start_nodes(std::size_t number);

  const CallsBack calls_back_{this};
  broker::Settings settings_;
  std::vector<std::shared_ptr<SimRuntime>> runtimes_;
};

}  // namespace sluice::client::sim
