#include "client/gateway/routing/broker_logins.h"

#include "client/gateway/visits/passed_fields.h"

namespace sluice::gateway {
namespace {

auto stranger(const Refusal& refusal, std::string cause = {}) {
  return tl::unexpected(Stranger{refusal, std::move(cause)});
}

}  // namespace

std::string holder_of(const Caller& caller) {
  if (!caller.user.empty()) return caller.user;
  std::string holder = caller.principal.substr(broker::kUserPrefix.size());
  for (const std::string& role : caller.roles) holder.append("\n").append(role);
  return holder;
}

/// A guarded cluster lacks the row until its first node has written it. So a missing row does not mean that it is open.
std::optional<bool> BrokerLogins::needs_login() {
  if (auth_.has_row(std::string(broker::auth_key::kPolicy))) {
    needs_login_without_row_.reset();
    return desk_.logins.view().policy().login;
  }
  if (needs_login_without_row_) return needs_login_without_row_;
  ask_for_policy();
  return desk_.context.clients.control.principal() == broker::kAnonymous ? std::optional(false) : std::nullopt;
}

void BrokerLogins::ask_for_policy() {
  if (std::exchange(is_asking_, true)) return;
  desk_.context.clients.control.admin().auth_status().then(
      desk_.context.on_loop(life_, [this](const Result<sluice_auth::AuthStatus>& status) {
        is_asking_ = false;
        if (status) needs_login_without_row_ = status->requires_login;
      }));
}

tl::expected<BrokerLogin, Stranger> BrokerLogins::identify(const web::Exchange& exchange, const Refusal& no_login) {
  const web::Fields& fields = exchange.request().fields;
  const Credential credential =
      credential_in(fields.get("authorization").value_or(""))
          .value_or(Credential{Credential::Form::bearer, fields.get("x-api-key").value_or("")});
  return identify(credential, Remote::of(exchange.peer(), fields, desk_.context.options.trusted_proxies).confidential,
                  no_login);
}

tl::expected<BrokerLogin, Stranger> BrokerLogins::identify(Credential credential, bool is_confidential,
                                                           const Refusal& no_login) {
  const std::optional<bool> is_guarded = needs_login();
  if (!is_guarded.has_value() || !admission_.trusts_logins())
    return stranger(refusals::kNoLogins, "the copy of the users is missing, or older than --trust-stale");
  const broker::AuthView& view = desk_.logins.view();
  if (!*is_guarded) return BrokerLogin{nullptr, &view.access_of(broker::Login())};

  if (credential.text.empty()) return stranger(no_login, "the request has no credential");
  if (!is_confidential) return stranger(refusals::kTlsRequired);
  const CheckedCaller checked = desk_.logins.check(credential, desk_.context.clock.wall());
  if (!checked) {
    const bool lacks_key = checked.error().kind == broker::CredentialRefusal::Kind::unknown_key;
    if (lacks_key) admission_.ask_for_keys(checked.error().issuer);
    return stranger(lacks_key ? refusals::kNoLogins : no_login, checked.error().why);
  }
  const Caller& caller = **checked;
  if (!caller.issuer.empty() && !view.issuer(caller.issuer)->logins)
    return stranger(no_login, "the token's issuer has no --logins, so its subjects have no rights on topics");
  return BrokerLogin{*checked, &view.access_of(holder_of(caller))};
}

}  // namespace sluice::gateway
