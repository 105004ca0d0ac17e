#include "client/gateway/logins/logins.h"

#include "protocol/base/base64.h"
#include "protocol/base/bytes.h"
#include "protocol/sasl/crypto.h"
#include "protocol/sasl/outside_token.h"
#include "protocol/sasl/secret.h"

namespace sluice::gateway {
namespace {

auto wrong_credential(std::string why) { return tl::unexpected(broker::CredentialRefusal{.why = std::move(why)}); }

}  // namespace

std::pair<std::string, std::string> parts_of_basic(std::string_view text) {
  std::string padded(text);
  padded.append((4 - text.size() % 4) % 4, '=');
  const std::string pair = from_base64(padded).value_or(""), user = pair.substr(0, pair.find(':'));
  if (user.size() + 1 >= pair.size()) return {"", user};
  return {user, pair.substr(user.size() + 1)};
}

std::string joined_certificates(std::span<const std::string> chain) {
  ByteWriter joined;
  for (const std::string& certificate : chain) {
    joined.le(static_cast<std::uint32_t>(certificate.size()));
    joined.raw(as_bytes(certificate));
  }
  return std::string(as_text(joined.span()));
}

void Logins::apply(std::string_view key, const std::optional<std::string>& value) {
  using Kind = broker::AuthKey::Kind;
  constexpr std::size_t kMostTouched = 100'000;
  view_.apply(key, value);
  const auto row = broker::parse_auth_key(key);
  if (row && row->kind == Kind::secret) {
    const broker::Secret* const secret = view_.secret(row->name, row->slot);
    if (value && (secret == nullptr || secret->sha256.empty()))
      unseen_[std::string(key)] = *value == sasl::kWithheldHash ? sasl::kLeastSecretBytes : 0;
    else
      unseen_.erase(std::string(key));
  }
  if (!row || (row->kind == Kind::signing_key && !value) || touched_at_.size() == kMostTouched) {
    touched_at_.clear();
    all_touched_at_ = view_.changes();
  } else if (row->kind == Kind::user || row->kind == Kind::secret || row->kind == Kind::role) {
    touched_at_[broker::user_key(row->name)] = view_.changes();
  } else if (row->kind == Kind::issuer || row->kind == Kind::issuer_keys) {
    touched_at_[broker::issuer_key(row->name)] = view_.changes();
  } else if (row->kind == Kind::link) {
    touched_at_[std::string(key)] = view_.changes();
  }
}

bool Logins::is_untouched(const Caller& caller) const {
  if (caller.checked_at == view_.changes()) return true;
  if (caller.checked_at < all_touched_at_) return false;
  for (const std::string& key : {broker::user_key(caller.user), broker::issuer_key(caller.issuer),
                                 broker::link_key(caller.issuer, caller.subject)})
    if (const auto touched = touched_at_.find(key); touched != touched_at_.end() && touched->second > caller.checked_at)
      return false;
  caller.checked_at = view_.changes();
  return true;
}

CheckedCaller Logins::check(Credential credential, WallTime now) {
  const std::uint64_t hash = std::hash<std::string_view>()(credential.text);
  if (const CallerPtr* const found = passed_.find(hash)) {
    const Caller& known = **found;
    if (known.form == credential.form && known.credential == credential.text && now.count() < known.expires_ms &&
        is_untouched(known))
      return *found;
  }
  broker::CheckedIdentity identity = prove(credential, now);
  if (!identity) return tl::unexpected(std::move(identity.error()));
  const std::uint64_t id = id_of(identity->principal);
  const bool is_private = identity->issuer.empty() || view_.issuer(identity->issuer)->logins;
  auto caller = std::make_shared<const Caller>(
      Caller{std::move(*identity), id, credential.form, std::string(credential.text), is_private, view_.changes()});
  remember(hash, caller);
  return caller;
}

void Logins::remember(std::uint64_t hash, CallerPtr caller) {
  constexpr std::size_t kUsualBytes = 1'024;  // larger credentials take more than one place
  passed_bytes_ += caller->credential.size();
  if (const CallerPtr replaced = std::exchange(passed_[hash], std::move(caller)))
    passed_bytes_ -= replaced->credential.size();
  while (passed_.size() > most_remembered_ || passed_bytes_ > most_remembered_ * kUsualBytes) {
    passed_bytes_ -= passed_.oldest()->credential.size();
    passed_.forget_oldest();
  }
}

CallerPtr Logins::review(const CallerPtr& caller, WallTime now) {
  if (is_untouched(*caller)) return caller;
  const CheckedCaller again = check({caller->form, caller->credential}, now);
  return again && (*again)->principal == caller->principal && (*again)->subject == caller->subject ? *again : nullptr;
}

broker::CheckedIdentity Logins::prove(Credential credential, WallTime now) const {
  if (credential.form == Credential::Form::bearer) return prove_bearer(credential.text, now);
  if (credential.form == Credential::Form::basic) {
    const auto [user, password] = parts_of_basic(credential.text);
    auto identity = prove_bearer(password, now);
    if (identity && !user.empty() && user != identity->user && user != identity->issuer)
      return wrong_credential("the secret is that of another user");
    return identity;
  }
  std::vector<std::string> chain;
  for (ByteReader joined(as_bytes(credential.text)); joined.remaining() > 0;)
    chain.emplace_back(as_text(joined.take(joined.le<std::uint32_t>())));
  return broker::check_client_certificate(view_, chain, now, broker::Entrance::gateway);
}

broker::CheckedIdentity Logins::prove_bearer(std::string_view text, WallTime now) const {
  if (!sasl::looks_like_token(text)) {
    const auto* const holder = view_.secret_with_hash(sasl::digest(sasl::Hash::sha256, text));
    if (holder == nullptr)
      return wrong_credential(
          "the gateway knows no such secret. It gets none of administrators, and none at all without a login of its "
          "own");
    const std::int64_t expires_ms = view_.secret(holder->first, holder->second)->expires_ms;
    if (expires_ms != 0 && expires_ms <= now.count()) return wrong_credential("the secret has expired");
    return local_user(holder->first, expires_ms != 0 ? expires_ms : INT64_MAX);
  }
  if (!broker::is_own_token(view_, text))
    return broker::check_outside_token(view_, text, now, broker::Entrance::gateway);
  const auto claims = broker::check_own_token(view_, text, now, {.audience = audience_});
  if (!claims) return wrong_credential(claims.error().message);
  return local_user(claims->subject, broker::token_login_end_ms(claims->expires_ms, now));
}

broker::CheckedIdentity Logins::local_user(const std::string& name, std::int64_t expires_ms) const {
  if (const broker::User* const user = view_.user(name); user == nullptr || !user->enabled)
    return wrong_credential("the user '" + name + "' is disabled");
  const auto& roles = view_.roles_of(name);
  return broker::OutsideIdentity{.principal = std::string(broker::kUserPrefix) + name,
                                 .user = name,
                                 .roles = {roles.begin(), roles.end()},
                                 .expires_ms = expires_ms};
}

/// The gateway has no hash of an administrator's secret, or of a password from Kafka's tools.
bool Logins::may_be_unseen_secret(std::string_view user, std::string_view password) const {
  if (view_.user(user) == nullptr) return false;
  for (std::size_t slot = 0; slot < broker::kSecretsAUser; ++slot)
    if (const auto row = unseen_.find(broker::secret_key(user, slot));
        row != unseen_.end() && password.size() >= row->second)
      return true;
  return false;
}

bool Logins::is_private(Credential credential) const {
  constexpr std::size_t kSecretBytes = 47;
  const std::string_view text = credential.text;
  if (credential.form == Credential::Form::basic) {
    const auto [user, password] = parts_of_basic(text);
    return may_be_unseen_secret(user, password) || is_private({Credential::Form::bearer, user}) ||
           is_private({Credential::Form::bearer, password});
  }
  if (text.starts_with(sasl::kSecretPrefix) && text.size() >= kSecretBytes) return true;
  if (!sasl::looks_like_token(text))
    return !view_.users().empty() && view_.secret_with_hash(sasl::digest(sasl::Hash::sha256, text)) != nullptr;
  const auto token = sasl::read_outside_token(text);
  if (!token) return false;
  const std::vector<std::string_view> audiences = token->claims.values("aud");
  for (const auto& [name, issuer] : view_.issuers())
    if (issuer.logins && issuer.is_named_in(token->claims) && issuer.has_audience_in(token->claims)) return true;
  return std::ranges::any_of(audiences, [&](std::string_view audience) {
    return audience.starts_with("sluice:") || (audience == audience_ && view_.signing_keys().contains(token->key_id));
  });
}

}  // namespace sluice::gateway
