// Runs the HTTP, TCP and gRPC checks of instances. Each probe has its own connection. Its result is the status alone.
// A probe follows redirects on the same server, within its one time limit.
//
// Invariants: at most `most_running` probes have a connection. The others wait in their order, and their time limits
// begin when they run. Thread safety: the platform's thread. Owner: broker/app.
#pragma once

#include <deque>
#include <map>
#include <memory>

#include "broker/api/registry_api.h"
#include "protocol/transport/net/tls.h"

namespace sluice::broker {

class HealthChecks final : public Prober {
 public:
  static constexpr std::size_t kMostRunning = 512;

  HealthChecks(EventLoop& loop, Dial dial, std::size_t most_running = kMostRunning);
  ~HealthChecks();
  HealthChecks(const HealthChecks&) = delete;
  HealthChecks& operator=(const HealthChecks&) = delete;

  void probe(const InstanceCheck& check, UniqueFunction<void(ProbeResult)> done) override;

 private:
  struct Run;
  void start_waiting();
  void dial(Run& run);
  void connected(Run& run, Result<std::unique_ptr<Stream>> stream);
  void shake_hands(Run& run, std::unique_ptr<Stream> stream);
  void read(Run& run);
  void exchange_grpc(Run& run);
  void redirect(Run& run, int status, std::string_view head);
  void end(Run& run, ProbeResult result);

  EventLoop& loop_;
  Dial dial_;
  /// By the kind of the check, and by `tls_skip_verify`. Each is made when it is first needed.
  std::map<std::pair<CheckKind, bool>, std::shared_ptr<TlsClient>> tls_;
  const std::size_t most_running_;
  std::deque<std::shared_ptr<Run>> waiting_;
  std::map<const Run*, std::shared_ptr<Run>> running_;
};

}  // namespace sluice::broker
