// Admin, the state of access. The rows of `_auth` are read and written in admin_config.cc. See sluice/admin.h.
#include <sluice/auth.h>

#include "client/core/no_handle.h"
#include "client/core/platform/admin.h"
#include "protocol/base/utf8.h"

namespace sluice {
namespace {

constexpr NoHandle kNoAuthAdmin{"Admin", "Client::admin()"};

Result<AuthStatus> auth_status_of(const native::pb::AuthStatusReply& told) {
  AuthStatus status{.principal = told.principal(),
                    .administrator = told.administrator(),
                    .roles = {told.roles().begin(), told.roles().end()},
                    .requires_login = told.requires_login(),
                    .requires_tls = told.requires_tls(),
                    .complete = told.complete(),
                    .broker_time_ms = told.node_time_ms(),
                    .kafka_address = told.kafka_address(),
                    .certificate = {told.offers_tls(), told.ca_pem(), told.ca_pin(), told.certificate_expiry_time_ms()},
                    .silent_nodes = {told.silent_nodes().begin(), told.silent_nodes().end()}};
  for (const auto& one : told.clients())
    status.clients.push_back({one.address(), one.client_id(), one.software(), one.protocol(), one.principal(),
                              one.anonymous(), one.plaintext(), one.last_time_ms()});
  for (const auto& one : told.denials())
    status.denials.push_back(
        {one.principal(), one.operation(), one.resource(), one.name(), one.command(), one.count(), one.last_time_ms()});
  return status;
}

}  // namespace

Pending<AuthStatus> Admin::auth_status(bool with_certificate, Timeout timeout) const {
  if (!impl_) return kNoAuthAdmin;
  auto question = std::make_shared<native::pb::AuthStatus>();
  question->set_with_ca(with_certificate);
  return impl_->ask<AuthStatus, native::pb::AuthStatusReply>(native::FrameKind::auth_status, question, true, timeout,
                                                             auth_status_of, native::kFeatureAuth);
}

Pending<CheckedCredential> Admin::check_credential(std::string credential, Timeout timeout) const {
  if (!impl_) return kNoAuthAdmin;
  auto question = std::make_shared<native::pb::CheckCredential>();
  question->set_credential(to_utf8(credential));
  const auto convert = [](const native::pb::CredentialChecked& told) -> Result<CheckedCredential> {
    return CheckedCredential{told.failure(),
                             told.issuer(),
                             told.subject(),
                             told.principal(),
                             {told.roles().begin(), told.roles().end()},
                             told.expiry_time_ms(),
                             told.logs_in()};
  };
  return impl_->ask<CheckedCredential, native::pb::CredentialChecked>(native::FrameKind::check_credential, question,
                                                                      true, timeout, convert, native::kFeatureIssuers);
}

Pending<void> Admin::report_registry_denial(std::string_view user, std::string_view operation,
                                            std::string_view repository, Timeout timeout) const {
  if (!impl_) return kNoAuthAdmin;
  auto question = std::make_shared<native::pb::AuthStatus>();
  auto& denied = *question->mutable_denied();
  denied.set_user(to_utf8(user));
  denied.set_operation(to_utf8(operation));
  denied.set_repository(to_utf8(repository));
  return impl_->ask<void, native::pb::AuthStatusReply>(
      native::FrameKind::auth_status, question, true, timeout,
      [](const native::pb::AuthStatusReply&) { return Result<void>(); }, native::kFeatureAuth);
}

Pending<void> Admin::refresh_issuer(std::string name, Timeout timeout) const {
  if (!impl_) return kNoAuthAdmin;
  auto question = std::make_shared<native::pb::RefreshIssuer>();
  question->set_name(to_utf8(name));
  return impl_->ask<void, native::pb::Done>(
      native::FrameKind::refresh_issuer, question, true, timeout,
      [](const native::pb::Done&) { return Result<void>(); }, native::kFeatureIssuers);
}

Pending<std::vector<std::string>> Admin::webhook_secrets(std::string key, Timeout timeout) const {
  using Secrets = std::vector<std::string>;
  if (!impl_) return kNoAuthAdmin;
  auto question = std::make_shared<native::pb::WebhookSecrets>();
  question->set_key(to_utf8(key));
  const auto convert = [](const native::pb::WebhookSecretsReply& told) -> Result<Secrets> {
    return Secrets(told.secrets().begin(), told.secrets().end());
  };
  return impl_->ask<Secrets, native::pb::WebhookSecretsReply>(native::FrameKind::webhook_secrets, question, true,
                                                              timeout, convert, native::kFeatureIssuers);
}

}  // namespace sluice
