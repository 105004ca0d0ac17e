// The runtime of a simulated client process: virtual time, and connections over
// the simulated network. One thread replaces the several threads of a real
// process. Posted functions run as events of the process, in the order of posting.
// Invariant: after its destruction, no event of this process runs.
// Thread safety: one thread. Owner: the client's Core; scheduler and network outlive it.
#pragma once

#include <deque>
#include <map>

#include "client/core/runtime.h"
#include "tests/sim/net/sim_network.h"

namespace sluice::client::sim {

using sluice::sim::OwnerId;
using sluice::sim::SimClock;
using sluice::sim::SimNetwork;
using sluice::sim::SimScheduler;

/// No thread waits in the simulator, but callbacks still run later, not within the call.
class SimRuntime final : public Runtime, sluice_detail::Driver {
 public:
  SimRuntime(SimScheduler& scheduler, SimNetwork& network, std::uint64_t seed);
  ~SimRuntime() override;

  OwnerId owner() const { return owner_; }
  /// Sets the addresses of a host name. Any other name is an address itself.
  void set_addresses(const std::string& name, std::vector<std::string> addresses) {
    names_[name] = std::move(addresses);
  }
  void delay_look_ups(Nanos delay) { look_up_delay_ = delay; }
  /// Whether a real loop would go on without any handle, because the client still deregisters.
  bool keeps_running() const { return keeps_running_; }

  SimClock& clock() override { return clock_; }
  Random& random() override { return random_; }
  void post(UniqueFunction<void()> work) override;
  void defer(UniqueFunction<void()> work) override;
  void keep_running(bool keeps) override { keeps_running_ = keeps; }
  std::int64_t wall_ms() const override { return clock_.wall().count(); }
  SteadyTime any_steady() const override { return clock_.steady(); }
  std::weak_ptr<sluice_detail::Driver> driver() override { return driver_; }
  void resolve(const std::string& host, UniqueFunction<void(base::Result<std::vector<std::string>>)> done) override {
    const auto found = names_.find(host);
    auto answer = [done = std::move(done), addresses = found == names_.end()
                                                           ? std::vector{host}
                                                           : found->second]() mutable { done(addresses); };
    if (look_up_delay_ == Nanos(0)) return answer();
    clock_.call_after(look_up_delay_, std::move(answer));
  }
  UniqueFunction<void()> dial(const std::string& address, int port,
                              UniqueFunction<void(base::Result<std::unique_ptr<broker::Stream>>)> done) override;

 private:
  bool drive(const std::function<bool()>&) override { return false; }
  void answered() override {}
  void wake() override {}
  void rouse() override {}
  bool here() const override { return Runtime::here(); }
  bool call_later(Callback<void()>& call) override {
    post([call = std::move(call)]() mutable { call(); });
    return true;
  }
  struct Queue {
    std::deque<UniqueFunction<void()>> work;
    bool due = false;
  };
  void add(Queue& queue, UniqueFunction<void()> work, Nanos delay);

  SimScheduler& scheduler_;
  SimNetwork& network_;
  const OwnerId owner_;
  SeededRandom random_;
  SimClock clock_;
  Queue posted_, deferred_;
  std::map<std::string, std::vector<std::string>> names_;
  Nanos look_up_delay_{0};
  bool keeps_running_ = false;
  const std::shared_ptr<sluice_detail::Driver> driver_{static_cast<sluice_detail::Driver*>(this),
                                                       [](sluice_detail::Driver*) {}};
};

}  // namespace sluice::client::sim
