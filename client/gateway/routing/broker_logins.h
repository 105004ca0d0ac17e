// Finds out who sends a request to a port without routes, and with which rights. The answers are those that the broker
// would give.
//
// Invariants: without a recent copy of the users, nobody passes. Thread safety: the loop's thread. Owners: the receiver
// of OTLP, the registry, and the NATS port.
#pragma once

#include <optional>
#include <string>

#include "client/gateway/routing/admission.h"

namespace sluice::gateway {

/// It is valid until the loop's next turn.
struct BrokerLogin {
  CallerPtr caller;  ///< null: the broker is open
  const broker::Access* access = nullptr;
};

struct Stranger {
  Refusal refusal;
  std::string cause = {};  ///< only for the operator
};

/// As broker::Login::holder().
std::string holder_of(const Caller& caller);

class BrokerLogins {
 public:
  BrokerLogins(Desk& desk, Admission& admission, const FollowedKeys& auth)
      : desk_(desk), admission_(admission), auth_(auth) {
    ask_for_policy();
  }

  /// A missing or wrong credential gets `no_login`.
  tl::expected<BrokerLogin, Stranger> identify(const web::Exchange& exchange, const Refusal& no_login);
  tl::expected<BrokerLogin, Stranger> identify(Credential credential, bool is_confidential, const Refusal& no_login);
  /// nullopt: that is not known yet.
  std::optional<bool> needs_login();
  bool is_current() const { return auth_.stale_for() == Millis(0); }

 private:
  void ask_for_policy();

  Desk& desk_;
  Admission& admission_;
  const FollowedKeys& auth_;
  std::optional<bool> needs_login_without_row_;
  bool is_asking_ = false;
  Lifetime life_;
};

}  // namespace sluice::gateway
