// Issues and checks tokens, from this thread's view of `_auth`.
//
// The platform's thread also keeps the signing keys (signing_keys.h). It makes the first one when somebody needs it,
// and from then on looks after them every hour. Another thread that finds no key asks there.
//
// Invariants: a node that has issued no token has no key and no timer. A token for this cluster yields another one only
// in a session of the console. So a stolen token is worthless after kSessionLife.
// Owner: AccessService. Thread safety: its thread.
#pragma once

#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "broker/service/access/node_access.h"
#include "broker/service/service_context.h"
#include "protocol/sasl/jwt.h"

namespace sluice::broker {

class Tokens {
 public:
  static constexpr ServiceName kName = ServiceName::tokens;

  Tokens(ServiceContext& context, AccessApi& access, NodeAccess& node)
      : context_(context), access_(access), node_(node) {
    context.offer(*this);
  }

  // As in AccessApi.
  void issue(const CallerPtr& caller, std::string audience, UniqueFunction<void(Result<IssuedToken>)> done);
  void issue_session(Login login, UniqueFunction<void(Result<IssuedToken>)> done);
  void published_keys(UniqueFunction<void(Result<std::string>)> done);
  std::string issuer() const;

  /// Returns the user and the times of a token for this cluster. `renews` is as in Credential.
  /// Errors: unauthenticated, with the reason for the log.
  Result<Login> check(std::string_view token, bool renews);

  /// The view of `_auth` has changed.
  void rows_changed();

 private:
  using Prepared = UniqueFunction<void(Result<void>)>;

  std::string own_audience() const { return "sluice:" + context_.options.cluster_id; }
  Result<void> check_request(const Caller& caller, const std::string& audience);
  Result<IssuedToken> sign(const Login& login, std::string audience, std::int64_t began_ms = 0);
  Result<sasl::Claims> verify(std::string_view token, WallTime now, bool renews) const;
  /// Calls `done` when this thread's view has a key that signs. It is called inside this call if there is one already.
  void need_signer(Prepared done);
  // These two run on the platform's thread.
  void renew_keys(Prepared done);
  void renew_after(Nanos delay);

  ServiceContext& context_;
  AccessApi& access_;
  NodeAccess& node_;
  std::vector<Prepared> asking_;    ///< for a key from the platform's thread; the limits of connections bound them
  std::vector<Prepared> renewing_;  ///< they wait for the write of keys that is under way
  /// Tokens that have passed, by their hashes: HTTP clients send theirs with every request. Any change of `_auth`
  /// empties it.
  std::unordered_map<std::string, sasl::Claims> passed_;
  bool has_timer_ = false;
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::broker
