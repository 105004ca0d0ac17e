// All programs that use the client library in a simulated world, and their promises.
// Owner: the world. Thread safety: one thread.
#pragma once

#include "tests/sim/client/asking.h"
#include "tests/sim/client/billing.h"
#include "tests/sim/client/flow.h"
#include "tests/sim/client/jobs.h"
#include "tests/sim/client/tally.h"
#include "tests/sim/client/transfers.h"

namespace sluice::client::sim {

class Users {
 public:
  /// Each program starts with one address.
  Users(SimScheduler& scheduler, SimNetwork& network, Random& random, Promises& promises, const std::string& address);
  ~Users();

  /// Unless the world is `busy`, no program begins new work.
  void step(bool busy);
  /// Names the first work that is not done; empty: there is none. It goes through all records.
  std::string unsettled() const;
  void close();
  bool closed() const;

  Process& any_process() { return *processes_[random_.below(processes_.size())]; }
  std::vector<OwnerId> owners() const;
  Process& first_member() { return *members_.front(); }
  std::size_t worker_count() const { return workers_.size(); }
  std::string summary() const;

  std::optional<Flow> flow;
  std::optional<Asking> asking;
  std::optional<Jobs> jobs;
  std::optional<Billing> billing;
  std::optional<Transfers> transfers;
  std::optional<Tally> tally;

 private:
  SimScheduler& scheduler_;
  Random& random_;
  std::vector<std::unique_ptr<Process>> processes_;
  std::vector<Process*> workers_, members_;
};

}  // namespace sluice::client::sim
