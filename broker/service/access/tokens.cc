#include "broker/service/access/tokens.h"

#include <algorithm>
#include <utility>

#include "broker/service/access/signing_keys.h"
#include "broker/service/tables/platform_service.h"
#include "protocol/base/log.h"
#include "protocol/base/utf8.h"
#include "protocol/base/words.h"
#include "protocol/sasl/base64url.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostAudienceBytes = 255, kTokenIdBytes = 16, kMostPassedTokens = 4'096;
/// The time to the first look at the keys after a start, and to the next one after a failed write.
constexpr Nanos kKeyRetryDelay = std::chrono::minutes(1);

constexpr const char* kOnlyLocalUsers =
    "only a local user gets Sluice's tokens: `sluice auth user link NAME ISSUER SUBJECT` makes a subject log in as one";

}  // namespace

std::string Tokens::issuer() const { return node_.token_issuer().empty() ? own_audience() : node_.token_issuer(); }

// ---- Tokens ----

Result<void> Tokens::check_request(const Caller& caller, const std::string& audience) {
  if (!caller.login.is_user())
    return fail(Errc::unauthenticated, "only a user gets a token: log in with the secret of a user first");
  if (caller.login.is_subject()) return fail(Errc::unauthorized, kOnlyLocalUsers);
  if (audience == own_audience()) {
    if (caller.login.token_expires_ms == 0 || caller.login.outside) return {};
    return fail(Errc::unauthorized, "a token can't be renewed with a token: log in with the user's secret");
  }
  // A colon would allow the audience of another cluster.
  if (audience.size() > kMostAudienceBytes || !is_printable(audience) ||
      audience.find_first_of(":*> ") != std::string::npos)
    return fail(Errc::invalid_argument, "the audience must be the name of a service, or empty for this cluster");
  return access_.require(caller, {Resource::service, Operation::call}, lower_cased(audience));
}

void Tokens::issue(const CallerPtr& caller, std::string audience, UniqueFunction<void(Result<IssuedToken>)> done) {
  // The audience keeps its spelling, because verifiers compare it with its case (RFC 7519, 4.1.3).
  if (audience.empty()) audience = own_audience();
  if (auto allowed = check_request(*caller, audience); !allowed) return done(fail(allowed.error()));
  need_signer(
      [this, caller, audience = std::move(audience), done = std::move(done)](const Result<void>& prepared) mutable {
        // The caller's rights may have changed while the key was made.
        done(prepared.and_then([&] { return check_request(*caller, audience); }).and_then([&] {
          return sign(caller->login, std::move(audience));
        }));
      });
}

void Tokens::issue_session(Login login, UniqueFunction<void(Result<IssuedToken>)> done) {
  if (!login.is_user())
    return done(fail(Errc::unauthenticated, "send a user's secret or token as `Authorization: Bearer SECRET`"));
  if (login.is_subject()) return done(fail(Errc::unauthorized, kOnlyLocalUsers));
  const std::int64_t now_ms = context_.cluster_time().count();
  if (login.began_ms == 0) login.began_ms = login.token_issued_ms != 0 ? login.token_issued_ms : now_ms;
  if (now_ms >= login.began_ms + kSessionLife.count())
    return done(fail(Errc::unauthenticated, "the login is 12 hours old; log in again"));
  need_signer([this, login = std::move(login), done = std::move(done)](const Result<void>& prepared) mutable {
    done(prepared.and_then([&] { return sign(login, own_audience(), login.began_ms); }));
  });
}

Result<IssuedToken> Tokens::sign(const Login& login, std::string audience, std::int64_t began_ms) {
  if (const std::string_view objection = context_.auth.objection(login, true); !objection.empty())
    return fail(Errc::unauthenticated, std::string(objection));
  if (context_.view.is_sidelined(context_.options.node)) return fail(sidelined_error());
  const WallTime now = context_.cluster_time();
  const std::optional<Signer> signer = current_signer(context_.auth, node_.key(), now);
  if (!signer) return fail(Errc::not_ready, "the node has no signing key at the moment; try again");
  const WallTime expires = std::chrono::ceil<std::chrono::seconds>(now + context_.options.token_lifetime);
  const sasl::Claims claims{
      .issuer = issuer(),
      .subject = login.user,
      .audience = std::move(audience),
      .id = sasl::to_base64url(sasl::random_bytes(node_.random_or(context_.random), kTokenIdBytes)),
      // A revocation reaches a millisecond ahead, and the clock may have been set back since.
      .issued_ms = std::max(now.count(), context_.auth.user(login.user)->valid_from_ms),
      .expires_ms = began_ms == 0 ? expires.count() : std::min(expires.count(), began_ms + kSessionLife.count()),
      .login_ms = began_ms};
  return sasl::sign_token(claims, signer->id, signer->private_key).map([&](std::string token) {
    return IssuedToken{std::move(token), context_.options.token_lifetime};
  });
}

Result<sasl::Claims> Tokens::verify(std::string_view token, WallTime now, bool renews) const {
  // Each node of a cluster may have another URL. The signature shows that one of them has issued the token.
  const std::string expected_issuer = context_.view.node_rows().size() > 1 ? "" : issuer(), audience = own_audience();
  return check_own_token(context_.auth, token, now, {audience, expected_issuer, renews ? kSessionLife.count() : 0});
}

Result<Login> Tokens::check(std::string_view token, bool renews) {
  const WallTime now = context_.cluster_time();
  std::string hash = sasl::digest(sasl::Hash::sha256, token);
  auto passed = passed_.find(hash);
  if (passed == passed_.end() || passed->second.expires_ms <= now.count()) {
    auto claims = verify(token, now, renews);
    if (!claims) return fail(claims.error());
    if (passed_.size() >= kMostPassedTokens) passed_.clear();
    passed = passed_.insert_or_assign(std::move(hash), std::move(*claims)).first;
  }
  const sasl::Claims& claims = passed->second;
  return Login{.user = claims.subject,
               .token_issued_ms = claims.issued_ms,
               .token_expires_ms = token_login_end_ms(claims.expires_ms, now),
               .began_ms = claims.login_ms};
}

// ---- Keys ----

/// Verifiers read the keys at their start, and some refuse an empty set. A node without users still writes nothing.
void Tokens::published_keys(UniqueFunction<void(Result<std::string>)> done) {
  if (context_.auth.users().empty() && context_.auth.signing_keys().empty()) return done(sasl::key_set_json({}));
  need_signer([this, done = std::move(done)](const Result<void>& prepared) mutable {
    std::vector<sasl::PublicKey> keys;
    for (const auto& [id, row] : context_.auth.signing_keys())
      if (auto key = verifying_key(context_.auth, id, context_.cluster_time())) keys.push_back(std::move(*key));
    if (keys.empty() && !prepared) return done(fail(prepared.error()));
    done(sasl::key_set_json(keys));
  });
}

void Tokens::need_signer(Prepared done) {
  if (current_signer(context_.auth, node_.key(), context_.cluster_time())) return done({});
  if (context_.draining) return done(fail(Errc::shutting_down, "the node stops"));
  asking_.push_back(std::move(done));
  if (asking_.size() > 1) return;
  context_.post_to<Tokens>(context_.platform, [origin = context_.id](Tokens& keeper) {
    keeper.renew_keys([&keeper, origin](Result<void> renewed) {
      keeper.context_.post_to<Tokens>(origin, [renewed = std::move(renewed)](Tokens& asker) {
        for (Prepared& waiting : std::exchange(asker.asking_, {})) waiting(renewed);
      });
    });
  });
}

void Tokens::renew_keys(Prepared done) {
  renewing_.push_back(std::move(done));
  if (renewing_.size() > 1) return;
  auto finish = [this](const Result<std::uint64_t>& written) {
    for (Prepared& waiting : std::exchange(renewing_, {})) waiting(written.map([](std::uint64_t) {}));
  };
  std::vector<TableWrite> writes =
      signing_key_changes(context_.auth, node_.key(), context_.cluster_time(), node_.random_or(context_.random));
  if (writes.empty()) return finish(0);
  for (TableWrite& write : writes) {
    write.expected_revision = context_.auth.revision_of(write.key);
    add_attribute(write.attributes, attribute::kBy, "Node:" + std::to_string(context_.options.node.value));
  }
  // The answer comes when all threads have the rows.
  context_.service<PlatformService>().submit({std::string(kAuthTable), std::move(writes)}, std::move(finish));
}

void Tokens::rows_changed() {
  if (!passed_.empty()) passed_.clear();
  if (context_.id == context_.platform && !context_.auth.signing_keys().empty() && !std::exchange(has_timer_, true))
    renew_after(kKeyRetryDelay);
}

void Tokens::renew_after(Nanos delay) {
  context_.clock.call_after(delay, [this, alive = std::weak_ptr(alive_)] {
    if (alive.expired() || context_.draining) return;
    renew_keys([this](const Result<void>& renewed) {
      if (!renewed)
        log_warn("the keys that sign tokens could not be renewed: {}; trying again in a minute",
                 renewed.error().message);
      renew_after(renewed ? Nanos(kKeyCheckInterval) : kKeyRetryDelay);
    });
  });
}

}  // namespace sluice::broker
