// Turns a client's proof into a Login, for all protocols.
//
// Invariants: the client learns only that its login failed, and the log gets the reason. The log gets a user name only
// if the user exists, because people type secrets into the wrong field. Only PLAIN stretches a password, within
// the limits of PasswordChecks. Beyond them, its exchange fails with `not_ready`.
// Owner: AccessService. Thread safety: its thread.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "broker/service/access/node_access.h"
#include "broker/service/access/tokens.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

struct OutsideIdentity;

class Logins {
 public:
  Logins(ServiceContext& context, NodeAccess& node, Tokens& tokens) : context_(context), node_(node), tokens_(tokens) {}

  // As in AccessApi.
  Result<Login> log_in(const Credential& credential, std::string_view address);
  std::optional<Login> log_in_by_certificate(std::span<const std::string> chain, std::string_view address);
  bool is_own(const Credential& credential) const;
  std::unique_ptr<SaslExchange> begin_sasl(SaslMechanism mechanism, std::string address);

 private:
  class Scram;
  class OneMessage;

  // The errors of these have the reason, for the log.
  Result<Login> by_secret(const Credential& credential);
  Result<Login> by_password(const Credential& credential, std::string_view host);
  Result<Login> by_token(const Credential& credential);
  Result<Login> by_outside_token(const Credential& credential);
  Result<Login> admit_outside(OutsideIdentity identity);
  /// The last step of a local user's login: the user must exist, and must be enabled.
  Result<Login> admit(Login login);
  /// Whether any user has a password in place of a generated secret.
  bool has_passwords();
  bool has_expired(const Secret& secret) const;
  /// Logs the reason, and returns the error for the client.
  tl::unexpected<Error> failed(std::string_view mechanism, std::string_view address, const Error& reason);

  ServiceContext& context_;
  NodeAccess& node_;
  Tokens& tokens_;
  std::optional<std::uint64_t> passwords_seen_at_;  ///< the view's count of changes
  bool has_passwords_ = false;
};

}  // namespace sluice::broker
