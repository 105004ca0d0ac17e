// Admin, the state of access. The rows of `_auth` are read and written in admin_config.cc. See sluice/admin.h.
#include <sluice/auth.h>

#include "client/core/no_handle.h"
#include "client/core/platform/admin.h"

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

}  // namespace sluice
