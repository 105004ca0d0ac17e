// The loop, the network and the name service of a simulated program that speaks HTTP.
// Invariants: it outlives its program, so late events meet the program's own guards. Thread safety: one thread. Owner: Site.
#pragma once

#include "client/gateway/base/context.h"
#include "tests/sim/client/sim_runtime.h"

namespace sluice::gateway::sim {

using client::sim::OwnerId, client::sim::SimRuntime;

class Host final : public web::Network, public Mailbox, broker::HostResolver {
 public:
  explicit Host(SimRuntime& runtime) : runtime_(runtime) {}

  OwnerId owner() const { return runtime_.owner(); }
  Random& random() { return runtime_.random(); }
  void post(UniqueFunction<void()> work) override { runtime_.post(std::move(work)); }
  Clock& clock() override { return runtime_.clock(); }
  broker::HostResolver& resolver() override { return *this; }
  GiveUp dial(const std::string& address, int port, Connected done) override {
    return runtime_.dial(address, port, std::move(done));
  }
  GiveUp secure(const broker::TlsClient&, web::StreamPtr, const std::string&, Connected done) override {
    post([done = std::move(done)]() mutable { done(fail(Errc::unsupported, "the simulator has no TLS")); });
    return {};
  }

 private:
  /// All names lead to loopback, where the programs differ by their ports.
  void resolve(const std::set<std::string>& names, UniqueFunction<void(Found)> done) override {
    Found found;
    for (const std::string& name : names) found[name] = {"127.0.0.1"};
    post([found, done = std::move(done)]() mutable { done(found); });
  }
  bool is_own(const std::string&) const override { return false; }

  SimRuntime& runtime_;
};

}  // namespace sluice::gateway::sim
