#include "broker/service/access/logins.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "broker/core/access/credentials.h"
#include "protocol/sasl/crypto.h"
#include "protocol/sasl/oauthbearer.h"
#include "protocol/sasl/plain.h"
#include "protocol/sasl/scram.h"
#include "protocol/sasl/secret.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMadeUpSaltBytes = 16;  ///< as many as `sluice auth` chooses

tl::unexpected<Error> login_refused(std::string reason) { return fail(Errc::unauthenticated, std::move(reason)); }
std::string_view name_of(SaslMechanism mechanism) { return kSaslMechanisms[static_cast<std::size_t>(mechanism)]; }

std::string reason_of(const CredentialRefusal& refusal) {
  return refusal.issuer.empty() ? refusal.why : fmt::format("issuer '{}': {}", refusal.issuer, refusal.why);
}

}  // namespace

tl::unexpected<Error> Logins::failed(std::string_view mechanism, std::string_view address, const Error& reason) {
  node_.note_failed_login(mechanism, address, reason.message, context_.clock.steady());
  if (mechanism == name_of(SaslMechanism::plain) && reason.code == Errc::not_ready) return fail(reason);
  return login_refused(std::string(kLoginFailed));
}

bool Logins::has_expired(const Secret& secret) const {
  return secret.expires_ms != 0 && secret.expires_ms <= context_.cluster_time().count();
}

Result<Login> Logins::admit(Login login) {
  const User* const user = context_.auth.user(login.user);
  if (user == nullptr) return login_refused("there is no such user");
  login.kind = Login::Kind::user;
  login.user_created_ms = user->created_ms;
  if (const std::string_view objection = context_.auth.objection(login, true); !objection.empty())
    return login_refused(fmt::format("user '{}': {}", login.user, objection));
  login.budget = node_.budget_of(login.user);
  return login;
}

/// The look-up compares hashes of secrets with 256 bits, so its time tells nothing about a secret.
Result<Login> Logins::by_secret(const Credential& credential) {
  const AuthView& view = context_.auth;
  const auto* const holder = view.secret_with_hash(sasl::digest(sasl::Hash::sha256, credential.text));
  if (holder != nullptr && (credential.user.empty() || credential.user == holder->first)) {
    // A secret that was rotated to the same text is in both rows.
    for (std::size_t slot = 0; slot < kSecretsAUser; ++slot) {
      const Secret* const secret = view.secret(holder->first, slot);
      if (secret && secret->sha256 == view.secret(holder->first, holder->second)->sha256 && !has_expired(*secret))
        return admit({.user = holder->first});
    }
    return login_refused(fmt::format("user '{}': this secret was replaced, and has expired", holder->first));
  }
  if (credential.user.empty()) return login_refused("no user has this secret");
  if (view.user(credential.user) == nullptr) return login_refused("there is no such user");
  return login_refused(fmt::format("user '{}': the secret is wrong. A password works only with Kafka's SCRAM and PLAIN",
                                   credential.user));
}

bool Logins::has_passwords() {
  const AuthView& view = context_.auth;
  if (std::exchange(passwords_seen_at_, view.changes()) == view.changes()) return has_passwords_;
  for (const auto& [name, user] : view.users())
    for (std::size_t slot = 0; slot < kSecretsAUser; ++slot)
      if (const Secret* const secret = view.secret(name, slot); secret && secret->sha256.empty())
        return has_passwords_ = true;
  return has_passwords_ = false;
}

/// A name without a password is stretched and counted, too. So the answer does not tell who exists.
Result<Login> Logins::by_password(const Credential& credential, std::string_view host) {
  const std::string name(credential.user);
  const User* const user = context_.auth.user(name);
  PasswordChecks& checks = node_.passwords();
  const auto mark_of = [&](std::string stored_key) {
    return sasl::hmac(sasl::Hash::sha256, node_.key(), stored_key.append(credential.text));
  };
  std::array<std::vector<std::string>, 2> stored_keys;
  for (std::size_t slot = 0; user != nullptr && slot < kSecretsAUser; ++slot) {
    const Secret* const secret = context_.auth.secret(name, slot);
    if (secret == nullptr || !secret->sha256.empty() || has_expired(*secret)) continue;
    for (const std::size_t nth : {kScram256, kScram512})
      if (secret->scram[nth] &&
          checks.is_proven(mark_of(stored_keys[nth].emplace_back(secret->scram[nth]->stored_key))))
        return admit({.user = name});
  }
  const SteadyTime now = context_.clock.steady();
  if (!checks.may_stretch(host, name, now))
    return fail(Errc::not_ready, "too many passwords were wrong, so this one is not checked; the client has to retry");
  const bool has_none = user == nullptr || (stored_keys[kScram256].empty() && stored_keys[kScram512].empty());
  std::uint32_t iterations = 0;
  for (const std::size_t nth : {kScram256, kScram512}) {
    if (stored_keys[nth].empty() && !has_none) continue;
    const ScramSalt salt = has_none ? ScramSalt{std::string(kMadeUpSaltBytes, 's')} : user->scram[nth];
    const sasl::Hash hash = nth == kScram256 ? sasl::Hash::sha256 : sasl::Hash::sha512;
    const std::string made = sasl::scram_keys(hash, credential.text, salt.salt, salt.iterations).stored_key;
    iterations += salt.iterations;
    if (std::ranges::none_of(stored_keys[nth], [&](const std::string& key) { return sasl::same_secret(key, made); }))
      continue;
    checks.note_proven(mark_of(made));
    return admit({.user = name});
  }
  checks.note_wrong(host, name, iterations, now);
  if (has_none) return by_secret(credential);  // it has the reason
  return login_refused(fmt::format("user '{}': the password is wrong", name));
}

Result<Login> Logins::admit_outside(OutsideIdentity identity) {
  const bool is_linked = !identity.user.empty();
  if (is_linked) identity.roles.clear();
  Login login{.kind = Login::Kind::user,
              .user = identity.principal.substr(kUserPrefix.size()),
              .token_expires_ms = identity.expires_ms,
              .outside = std::make_shared<const OutsideLogin>(OutsideLogin{identity.issuer, identity.subject,
                                                                           context_.auth.issuer(identity.issuer)->epoch,
                                                                           is_linked, std::move(identity.roles)})};
  if (is_linked) return admit(std::move(login));
  login.budget = node_.budget_of_subject(login.user);
  return login;
}

Result<Login> Logins::by_outside_token(const Credential& credential) {
  auto identity = check_outside_token(context_.auth, credential.text, context_.cluster_time(), Entrance::broker);
  if (!identity) return login_refused(reason_of(identity.error()));
  if (const std::string_view named = credential.user;
      !named.empty() && named != identity->subject && named != identity->principal.substr(kUserPrefix.size()))
    return login_refused(fmt::format("{}: the client names another user than its token", identity->principal));
  return admit_outside(std::move(*identity));
}

std::optional<Login> Logins::log_in_by_certificate(std::span<const std::string> chain, std::string_view address) {
  if (chain.empty()) return std::nullopt;
  auto identity = check_client_certificate(context_.auth, chain, context_.cluster_time(), Entrance::broker);
  if (!identity && identity.error().kind == CredentialRefusal::Kind::no_issuer) return std::nullopt;
  auto login = identity ? admit_outside(std::move(*identity)) : login_refused(reason_of(identity.error()));
  if (login) return std::move(*login);
  node_.note_failed_login("certificate", address, login.error().message, context_.clock.steady());
  return std::nullopt;
}

Result<Login> Logins::by_token(const Credential& credential) {
  if (!context_.auth.issuers().empty() && !is_own_token(context_.auth, credential.text))
    return by_outside_token(credential);
  Result<Login> login = tokens_.check(credential.text, credential.renews);
  if (!login) return login;
  if (!credential.user.empty() && credential.user != login->user)
    return login_refused(fmt::format("user '{}': the client names another user than its token", login->user));
  return admit(std::move(*login));
}

Result<Login> Logins::log_in(const Credential& credential, std::string_view address) {
  auto login = sasl::looks_like_token(credential.text) ? by_token(credential) : by_secret(credential);
  if (!login) return failed(credential.mechanism, address, login.error());
  return login;
}

bool Logins::is_own(const Credential& credential) const {
  const AuthView& view = context_.auth;
  if (!view.written()) return false;
  if (sasl::looks_like_token(credential.text)) return !view.signing_keys().empty() || view.takes_outside_tokens();
  return credential.text.starts_with(sasl::kSecretPrefix) || view.user(credential.user) != nullptr ||
         view.secret_with_hash(sasl::digest(sasl::Hash::sha256, credential.text)) != nullptr;
}

// ---- SASL ----

class Logins::Scram final : public SaslExchange {
 public:
  Scram(Logins& logins, SaslMechanism mechanism, std::string address)
      : logins_(logins),
        mechanism_(mechanism),
        nth_(mechanism == SaslMechanism::scram_sha_256 ? kScram256 : kScram512),
        address_(std::move(address)),
        server_(nth_ == kScram256 ? sasl::Hash::sha256 : sasl::Hash::sha512) {}

  Result<Step> take(std::string_view message) override {
    auto step = user_ ? finish(message) : challenge(message);
    if (!step) return logins_.failed(name_of(mechanism_), address_, step.error());
    return step;
  }

 private:
  /// An unknown name always gets the same salt, and fails at the last step. So the answer does not tell who exists.
  Result<Step> challenge(std::string_view message) {
    auto name = server_.begin(message);
    if (!name) return fail(name.error());
    user_ = std::move(*name);
    ScramSalt salt{sasl::hmac(server_.hash(), logins_.node_.key(), "salt " + *user_).substr(0, kMadeUpSaltBytes)};
    if (const User* const user = logins_.context_.auth.user(*user_); user && !user->scram[nth_].salt.empty())
      salt = user->scram[nth_];
    return Step{server_.challenge(salt.salt, salt.iterations, logins_.node_.random_or(logins_.context_.random))};
  }

  Result<Step> finish(std::string_view message) {
    const AuthView& view = logins_.context_.auth;
    std::vector<sasl::ScramKeys> candidates;
    for (std::size_t slot = 0; slot < kSecretsAUser; ++slot)
      if (const Secret* const secret = view.secret(*user_, slot);
          secret && secret->scram[nth_] && !logins_.has_expired(*secret))
        candidates.push_back({secret->scram[nth_]->stored_key, secret->scram[nth_]->server_key});
    auto proven = server_.finish(message, candidates);
    if (view.user(*user_) == nullptr) return login_refused("there is no such user");
    if (candidates.empty())
      return login_refused(fmt::format("user '{}' has no valid secret for this mechanism", *user_));
    if (!proven) return login_refused(fmt::format("user '{}': {}", *user_, proven.error().message));
    return logins_.admit({.user = *user_}).map([&](Login login) {
      return Step{std::move(proven->server_final), std::move(login)};
    });
  }

  Logins& logins_;
  const SaslMechanism mechanism_;
  const std::size_t nth_;
  const std::string address_;
  sasl::ScramServer server_;
  std::optional<std::string> user_;  ///< as the client's first message names it
};

/// PLAIN and OAUTHBEARER.
class Logins::OneMessage final : public SaslExchange {
 public:
  OneMessage(Logins& logins, SaslMechanism mechanism, std::string address)
      : logins_(logins), mechanism_(mechanism), address_(std::move(address)) {}

  Result<Step> take(std::string_view message) override {
    const std::string_view name = name_of(mechanism_);
    const auto by_plain = [&](const sasl::PlainLogin& plain) {
      const Credential credential{plain.secret, plain.user, name};
      auto found = logins_.by_secret(credential);
      if (found || !logins_.has_passwords()) return found;
      return logins_.by_password(credential, Caller{.address = address_}.host());
    };
    const auto by_bearer = [&](const sasl::BearerLogin& bearer) {
      return logins_.by_token({bearer.token, bearer.authzid, name});
    };
    auto login = mechanism_ == SaslMechanism::plain ? sasl::parse_plain(message).and_then(by_plain)
                                                    : sasl::parse_oauthbearer(message).and_then(by_bearer);
    if (!login) return logins_.failed(name, address_, login.error());
    return Step{.login = std::move(*login)};
  }

 private:
  Logins& logins_;
  const SaslMechanism mechanism_;
  const std::string address_;
};

std::unique_ptr<SaslExchange> Logins::begin_sasl(SaslMechanism mechanism, std::string address) {
  if (mechanism == SaslMechanism::plain || mechanism == SaslMechanism::oauthbearer)
    return std::make_unique<OneMessage>(*this, mechanism, std::move(address));
  return std::make_unique<Scram>(*this, mechanism, std::move(address));
}

}  // namespace sluice::broker
