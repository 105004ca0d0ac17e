// Looks up the hosts of registrations and probes, and applies the rules of placement.h to them.
//
// Invariant: the calls of one connection end in their order, also if one of them waits for a name server.
// Owner: RegistryService. Thread safety: the platform's thread.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "broker/core/registry/networks.h"
#include "broker/core/registry/placement.h"
#include "broker/service/registry/instance_holders.h"
#include "protocol/base/line_budget.h"
#include "protocol/transport/net/host_resolver.h"

namespace sluice::broker {

class InstanceHosts {
 public:
  explicit InstanceHosts(Clock& clock) : clock_(clock) {}
  /// All names are unknown before this call.
  void configure(Networks allowed, HostResolver& resolver);

  /// Whether the connection may make another call. Errors: busy.
  Result<void> check_room(std::optional<HolderId> holder) const;
  /// `origin` needs its address and node. `done` may be called inside this call. Errors: invalid_argument.
  void place(std::optional<HolderId> holder, Instance instance, RegistrationOrigin origin,
             UniqueFunction<void(Result<Instance>)> done);
  /// Calls `then` when the connection's earlier registrations are placed.
  void in_turn(std::optional<HolderId> holder, UniqueFunction<void()> then);
  /// Finds the present address of a probe's host. `done` may be called inside this call. Errors: invalid_argument.
  void locate(const std::string& host, UniqueFunction<void(Result<std::string>)> done);

 private:
  using Turn = UniqueFunction<void()>;  ///< empty: it waits for a look-up
  void resolve(const std::set<std::string>& names, UniqueFunction<void(HostResolver::Found)> done);
  Result<Instance> placed(Instance instance, RegistrationOrigin origin, HostResolver::Found names);
  void take_turns(HolderId holder);

  Clock& clock_;
  Networks allowed_;
  HostResolver* resolver_ = nullptr;
  std::map<HolderId, std::deque<std::shared_ptr<Turn>>> turns_;
  LineBudget lines_{10, std::chrono::minutes(1)};
};

}  // namespace sluice::broker
