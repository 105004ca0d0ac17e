// The gateway's certificate for services of the mesh, and the mesh's CAs. It asks the broker until it has them.
//
// Invariants: each renewal and each change of the CAs makes a new TlsClient. The pool keeps connections by their
// TlsClient, so no later call uses a connection of an earlier certificate or CA.
// Thread safety: the loop's thread. Owner: the backends and the calls that need it.
#pragma once

#include <sluice/mesh.h>

#include <memory>
#include <string>

#include "client/gateway/base/context.h"
#include "client/gateway/base/roster.h"

namespace sluice::gateway {

class MeshIdentity {
 public:
  /// A waiter may end at any time.
  class Waiter : public RosterEntry {
   public:
    virtual void on_identity() = 0;

   protected:
    ~Waiter() = default;
  };

  explicit MeshIdentity(const Context& context);

  /// Null while the gateway has no valid certificate. why_not() then has the reason.
  const std::shared_ptr<const broker::TlsClient>& tls() const { return tls_; }
  const std::string& why_not() const { return why_not_; }
  /// Whether the first request for a certificate is under way. Only that one is worth waiting for.
  bool is_awaited() const { return !tls_ && why_not_.empty(); }
  void await(Waiter& waiter) { waiters_.push_back(waiter); }

 private:
  void ask();
  void take_change();
  void lose(const std::string& why, std::string advice);
  void tell_waiters();

  const Context& context_;
  Identity identity_;
  MeshCredentials used_;
  std::shared_ptr<const broker::TlsClient> tls_;
  std::string why_not_;
  Roster<Waiter> waiters_;
  ProblemSlot problem_;
  Deadline next_try_;
  Lifetime life_;
};

}  // namespace sluice::gateway
