// Logins and rights, as listeners see them. The gate checks every call of BrokerApi by itself. A handler uses require()
// and allows() only for data that it takes from a view.
// Thread safety: every thread has an AccessApi. Its calls and callbacks are on that thread.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/api/caller.h"
#include "broker/core/access/auth_view.h"
#include "broker/core/access/denial.h"
#include "broker/core/access/row_rights.h"
#include "broker/core/console/issuer_state.h"
#include "broker/core/tables/tables.h"
#include "protocol/base/clock.h"
#include "protocol/base/ids.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

/// Every failed login gets this answer, and only after this time. The node's log has the reason.
inline constexpr std::string_view kLoginFailed =
    "Authentication failed: the user name, the secret or the token is wrong, or the user is disabled";
inline constexpr Nanos kFailedLoginDelay = std::chrono::milliseconds(100);

/// A secret or a token that a client shows.
struct Credential {
  std::string_view text;
  std::string_view user = {};  ///< if not empty, the credential must be this user's
  std::string_view mechanism;  ///< a constant, for the log and for metrics
  bool renews = false;         ///< an expired token of a session passes. The login is only for issue_session()
};

enum class SaslMechanism : std::uint8_t { scram_sha_512, scram_sha_256, plain, oauthbearer };
inline constexpr std::array<std::string_view, 4> kSaslMechanisms = {"SCRAM-SHA-512", "SCRAM-SHA-256", "PLAIN",
                                                                    "OAUTHBEARER"};

/// One SASL login.
class SaslExchange {
 public:
  struct Step {
    std::string reply = {};
    std::optional<Login> login = {};  ///< nullopt: the client sends another message
  };
  virtual ~SaslExchange() = default;
  /// Errors: unauthenticated; the exchange is over then.
  virtual Result<Step> take(std::string_view message) = 0;
};

/// A client that `require login` or `require tls` would cut off.
struct ExposedClient {
  std::string host, client_id, software, protocol, principal;
  bool anonymous = false, plaintext = false;
  std::int64_t last_ms = 0;
};
struct CountedDenial {
  Denial denial;
  std::uint64_t count = 0;
  std::int64_t last_ms = 0;
};
/// Both lists cover the last day, the latest first.
struct AccessReport {
  std::vector<ExposedClient> clients;
  std::vector<CountedDenial> denials;
  std::vector<NodeId> silent_nodes;  ///< the lists lack their entries
};
struct AccessStats {
  std::map<std::string_view, std::uint64_t> failed_logins;  ///< by mechanism
  std::map<std::string_view, std::uint64_t> denials;        ///< by operation
  std::vector<IssuerState> issuers;
  std::uint64_t mesh_certificates = 0, mesh_certificates_deferred = 0;
  std::size_t mesh_cas = 0;
  Millis mesh_ca_left{0};  ///< of the CA that signs
};

inline constexpr Millis kSessionLife = std::chrono::hours(12);
struct IssuedToken {
  std::string token;
  Millis lifetime{0};
};

class MeshApi;

class AccessApi {
 public:
  /// Its destruction ends the watch.
  using Watch = std::shared_ptr<const void>;

  /// This thread's view of `_auth`. It changes only between turns of the loop. A handler that returns its content
  /// requires a right first. Only add_verifiers() returns the rows of secrets.
  const AuthView& view() const { return view_; }
  /// The time by which tokens and secrets expire. It is the cluster's, if this machine's clock is wrong.
  virtual WallTime now() const = 0;
  /// Calls `changed` after changes of view(), never inside a call. It may end any watch.
  virtual Watch watch(UniqueFunction<void()> changed) = 0;

  const Access& of(const Caller& caller) const { return view_.access_of(caller.login); }
  /// For lists that leave out what the caller may not see. Nothing is recorded.
  bool allows(const Caller& caller, Right right, std::string_view name) const { return of(caller).allows(right, name); }
  /// Errors: the result of deny().
  Result<void> require(const Caller& caller, Right right, std::string_view name) {
    if (allows(caller, right, name)) return {};
    return fail(deny(caller, right, name));
  }
  /// The same for one of many names in a request. `denials` counts those of the request.
  Result<void> require(const Caller& caller, Right right, std::string_view name, std::size_t& denials) {
    if (allows(caller, right, name)) return {};
    return fail(++denials > kMostExplainedDenials ? unexplained_denial(right) : deny(caller, right, name));
  }
  /// The same for a topic that the request names by its id.
  Result<void> require_by_id(const Caller& caller, Operation operation, std::string_view topic, const TopicId& id,
                             std::size_t& denials) {
    const Right right{Resource::topic, operation};
    if (allows(caller, right, topic)) return {};
    return fail(++denials > kMostExplainedDenials ? unexplained_denial(right)
                                                  : deny(caller, right, name_in_denial(of(caller), topic, id)));
  }
  Result<void> require_on_cluster(const Caller& caller, Operation operation) {
    return require(caller, {Resource::cluster, operation}, kClusterName);
  }
  /// Whether the caller may ask for the rows of a table below these prefixes. It gets those that it may read.
  Result<void> require_to_list(const Caller& caller, std::string_view table, std::span<const std::string> prefixes) {
    const std::optional<RowRight> missing = missing_right_to_list(of(caller), table, prefixes);
    if (!missing) return {};
    return fail(deny(caller, missing->right, missing->name, missing->is_prefix && table == kConfigTable));
  }
  /// Records a denial unless the caller only plans, and returns its error. `is_prefix` is as in Denial::of().
  virtual Error deny(const Caller& caller, Right right, std::string_view name, bool is_prefix = false) = 0;
  /// Records that a gateway has denied `user` an operation on a repository. Errors: unauthorized, invalid_argument.
  virtual Result<void> note_registry_denial(const Caller& gateway, const std::string& user, std::string_view operation,
                                            std::string_view repository) = 0;

  /// `address` is the client's, for the log. Errors: unauthenticated, with kLoginFailed.
  virtual Result<Login> log_in(const Credential& credential, std::string_view address) = 0;
  /// `chain` is as Stream::peer_certificates() has it. nullopt: it is no login, and the client continues without one.
  virtual std::optional<Login> log_in_by_certificate(std::span<const std::string> chain, std::string_view address) = 0;
  /// Whether the token or secret may be newer than this node's keys, and one more login may wait.
  virtual bool lacks_key(std::string_view credential) const = 0;
  /// Only after lacks_key(). Calls `then` when the node has the newest keys, or after 2 s; never inside this call.
  virtual void await_key(std::string credential, UniqueFunction<void()> then) = 0;
  /// Asks for a fetch of an issuer's keys. Errors: unauthorized, not_found.
  virtual Result<void> refresh_issuer(const Caller& caller, const std::string& name) = 0;
  /// `key` is that of a webhook in `_config`. `done` may be called inside this call.
  /// Errors: unauthorized, not_found, invalid_argument, not_ready.
  virtual void webhook_secrets(const CallerPtr& caller, std::string key,
                               UniqueFunction<void(Result<std::vector<std::string>>)> done) = 0;
  /// Whether the credential is meant for this cluster, right or wrong. Consul's clients may send tokens of Consul.
  virtual bool is_own(const Credential& credential) const = 0;
  virtual std::unique_ptr<SaslExchange> begin_sasl(SaslMechanism mechanism, std::string address) = 0;
  /// Returns a token for the caller's user. `audience` is a service that the caller may call, or empty for this cluster.
  /// Errors: unauthenticated, unauthorized, and those of TableApi::write_rows().
  virtual void issue_token(const CallerPtr& caller, std::string audience,
                           UniqueFunction<void(Result<IssuedToken>)> done) = 0;
  /// Returns a token of the console's session, which begins with this call unless the login belongs to one. Its tokens
  /// can be renewed until kSessionLife after that beginning. Errors: as issue_token().
  virtual void issue_session(const CallerPtr& caller, UniqueFunction<void(Result<IssuedToken>)> done) = 0;
  /// Returns the content of `jwks.json`. It needs no login. A node with users first makes a key if it has none.
  virtual void published_keys(UniqueFunction<void(Result<std::string>)> done) = 0;
  /// The claim `iss` of the tokens. It is the URL of the node's HTTP address, if there is one.
  virtual std::string token_issuer() const = 0;
  virtual MeshApi& mesh() = 0;

  /// Remembers the client if it is anonymous, or if its connection is not `confidential`.
  virtual void note_client(const Caller& caller, std::string_view protocol, std::string_view software,
                           bool confidential) = 0;
  /// Covers all nodes. A caller without Describe on the cluster gets only its own denials. `done` may be called inside
  /// this call.
  virtual void report(const Caller& caller, UniqueFunction<void(AccessReport)> done) = 0;

  /// Counts bytes against the limit of the caller's user. The gate does this for produce() and fetch().
  void count(const Caller& caller, Traffic traffic, std::size_t bytes, SteadyTime now) const {
    if (const auto rate = rate_of(caller, traffic)) caller.login.budget->take(traffic, bytes, *rate, now);
  }
  /// The time until the caller's user is within its limit again.
  Nanos throttle(const Caller& caller, Traffic traffic, SteadyTime now) const {
    return rate_of(caller, traffic) ? caller.login.budget->wait(traffic, now) : Nanos(0);
  }
  /// In bytes a second; nullopt: the caller has no limit.
  std::optional<double> rate_of(const Caller& caller, Traffic traffic) const {
    if (!caller.login.budget || view_.limits().empty()) return std::nullopt;
    const UserLimits limits = view_.limits_of(caller.login.user);
    return traffic == Traffic::produce ? limits.produce : limits.fetch;
  }

 protected:
  explicit AccessApi(const AuthView& view) : view_(view) {}
  ~AccessApi() = default;

 private:
  const AuthView& view_;
};

}  // namespace sluice::broker
