// The repositories that `sluice auth allow ANONYMOUS --pull` opens to callers without a login.
//
// Docker gives up at a Basic challenge if it has no login. So a registry with such a rule sends its clients to /v2/_token. The
// token is the caller's own secret, or a fixed word. Hence it needs no state, and a revocation works at once.
// Thread safety: the loop's thread. Owner: Registry.
#pragma once

#include "client/gateway/routing/broker_logins.h"

namespace sluice::gateway::registry {

class PublicPulls {
 public:
  explicit PublicPulls(const broker::AuthView& view) : view_(view) {}

  bool exist() { return rights().allows_any({Resource::topic, Operation::read}); }
  /// Only a rule that names repositories opens them, so an old rule for all topics does not.
  const broker::Access& rights();

 private:
  const broker::AuthView& view_;
  std::uint64_t seen_changes_ = 0;
  broker::Access rights_;
};

/// Whether the request has no credential, an empty one, or the token of a caller without a login.
bool is_anonymous(const web::Fields& request);
/// The value of WWW-Authenticate that leads to a token. nullopt: the request names no usable host.
std::optional<std::string> token_challenge(const web::Fields& request, bool is_https);
/// The JSON with a caller's token. Null stands for a caller without a login.
std::string token_answer(const CallerPtr& caller);

}  // namespace sluice::gateway::registry
