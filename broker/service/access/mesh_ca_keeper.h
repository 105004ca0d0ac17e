// Keeps the mesh's CAs in `_auth` (broker/core/access/mesh_ca.h). Any node makes the first CA, and begins a rotation on
// request. Only the controller's node ends the waits, and replaces a CA that is old or that it can't use.
//
// Invariants: each write names the revision that it has seen. A node without a CA has no timer. No wait ends within
// kClientsReturnWithin of a start or a failover. Owner: MeshService. Thread safety: the platform's thread.
#pragma once

#include "broker/api/mesh_api.h"
#include "broker/core/commands.h"
#include "broker/service/access/node_access.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

class MeshCaKeeper {
 public:
  /// The library's longest pause between two attempts to connect, and the time for a program to read its files.
  static constexpr Millis kClientsReturnWithin = std::chrono::seconds(8);

  MeshCaKeeper(ServiceContext& context, NodeAccess& node) : context_(context), node_(node) {}
  ~MeshCaKeeper() { context_.clock.cancel(timer_); }
  MeshCaKeeper(const MeshCaKeeper&) = delete;
  MeshCaKeeper& operator=(const MeshCaKeeper&) = delete;

  /// Makes the first CA or a successor, unless a fitting successor is there. `by` is a principal; empty: this node.
  /// Errors: unsupported, limit_reached, not_ready (also if another write was first).
  void add(bool hurries, const std::string& by, MeshApi::Done done);
  /// The CA's private key as PEM; nullopt: another `auth.key` has sealed it, or the CA is not valid at this time.
  std::optional<std::string> usable_key(const MeshCa& ca) const;
  /// The view of `_auth` has changed.
  void rows_changed();

 private:
  void look();
  void write(const MeshCas& next, std::vector<TableWrite> writes, const std::string& by, MeshApi::Done done);

  ServiceContext& context_;
  NodeAccess& node_;
  Clock::TimerId timer_ = 0;
  std::optional<SteadyTime> clients_back_at_;  ///< nullopt: the node has not led the controller at the last look
  bool writes_ = false;
  LineBudget failure_lines_{1, std::chrono::minutes(1)};
};

}  // namespace sluice::broker
