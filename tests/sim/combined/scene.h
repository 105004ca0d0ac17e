// The machines and the client processes of the combined world. It has no traffic and no plot of its own.
// Invariant: programs get the outcomes of the library only through when(), so none runs after shut_down().
// Owner: World. Thread safety: one thread.
#pragma once

#include <sluice/client.h>

#include <functional>
#include <list>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <type_traits>
#include <vector>

#include "tests/sim/client/sim_runtime.h"
#include "tests/sim/nodes/fleet.h"

namespace sluice::client::sim::combined {

using namespace std::chrono_literals;
using broker::sim::Machine;

inline constexpr const char* kAdministrator = "root";
/// The limit of each wait that has no stated time.
inline constexpr Nanos kPatience = 90s;

/// Whether a fault of a node or of the network explains the error.
bool is_passing(const Error& error);

class Scene final : public broker::sim::Fleet {
 public:
  enum class Traffic : std::uint8_t {
    none,
    steady,  ///< it gives the status no reason for a problem
    rough,   ///< jobs also fail, and transactions stay open
  };

  explicit Scene(std::uint64_t seed);
  /// Call it after the end of all handles of the library.
  void shut_down();

  using Fleet::any_machine, Fleet::inequality, Fleet::ok, Fleet::run_for, Fleet::run_until, Fleet::trouble;
  const std::string& violation() const { return violation_; }
  const std::vector<std::unique_ptr<Machine>>& machines() const { return machines_; }
  const broker::Settings& settings() const { return settings_; }
  SteadyTime now() const { return scheduler_.now(); }
  bool one_in(std::uint64_t times) { return random_.one_in(times); }
  std::uint32_t below(std::size_t end) { return static_cast<std::uint32_t>(random_.below(end)); }
  Millis between(Millis least, Millis most) { return least + Millis(below((most - least).count())); }
  void count(const std::string& event, const std::string& subject = {});

  /// The new nodes join in the background.
  void grow_to(std::size_t nodes);
  std::string lack_of_cluster() const;
  /// Starts a process. Each user's secret is its name.
  Client log_in(const std::string& user);
  /// It applies to all nodes and processes, also to later ones.
  void delay_look_ups(Nanos delay);
  /// Sometimes cuts a connection, or keeps a process from all nodes for up to three seconds.
  void disturb_network();

  /// Calls `then` in the first step in which the call has its outcome.
  template <class T>
  void when(Pending<T> pending, std::type_identity_t<std::function<void(Result<T>)>> then) {
    calls_.emplace_back([pending, then] { return pending.ready() && (then(pending.get()), true); });
  }
  /// Runs the world, and repeats a call until it succeeds. `also_fine` says that an earlier attempt has succeeded.
  template <class Call>
  auto insist(const std::string& what, Call call, std::optional<ErrorCode> also_fine = {}) {
    decltype(call().get()) outcome = Error();
    repeat(what, [&]() -> const Error* {
      const auto pending = call();
      while (ok() && !pending.ready()) step();
      if (ok()) outcome = pending.get();
      return outcome || outcome.error().code == also_fine ? nullptr : &outcome.error();
    });
    return outcome;
  }
  /// An attempt without an answer may still take effect, for example at a node that wakes from a pause. So call this
  /// before a command that undoes an earlier one.
  void outwait_failed_attempts();

  Client client;  ///< the operator's
  Admin admin;
  Traffic traffic = Traffic::none;
  bool has_redriven = false;         ///< so dead jobs may run again
  std::set<std::string> woken_jobs;  ///< the operator has ended their waits
  std::function<void()> each_step = [] {};
  std::map<std::string, std::uint64_t> events;

 private:
  void after_step() override;
  void repeat(const std::string& what, const std::function<const Error*()>& attempt);

  const CallsBack calls_back_{this};
  std::vector<std::shared_ptr<SimRuntime>> runtimes_;
  std::list<std::function<bool()>> calls_;
  SteadyTime attempts_end_{0};
};

}  // namespace sluice::client::sim::combined
