// The questions about outside issuers, and those of gateways. Issuers and links are rows of `_auth`.
#include "broker/core/access/credentials.h"
#include "broker/native/handlers.h"
#include "protocol/base/saved_text.h"
#include "protocol/base/utf8.h"
#include "protocol/native/auth.pb.h"
#include "protocol/sasl/client_certificate.h"

namespace sluice::broker {
namespace {

CheckedIdentity identity_in(const AccessApi& access, std::string_view credential) {
  const auto refusal = [](std::string why) { return tl::unexpected(CredentialRefusal{.why = std::move(why)}); };
  if (credential.find("-----BEGIN ") != std::string_view::npos) {
    const auto chain = sasl::certificates_of_pem(credential);
    if (!chain) return refusal(chain.error().message);
    return check_client_certificate(access.view(), *chain, access.now(), Entrance::gateway);
  }
  if (is_own_token(access.view(), credential)) return refusal("the token is one of this cluster, and not of an issuer");
  return check_outside_token(access.view(), credential, access.now(), Entrance::gateway);
}

void answer_check(NativeCall& call, std::string_view credential) {
  AccessApi& access = call.broker().access();
  const CheckedIdentity identity = identity_in(access, credential);
  native::pb::CredentialChecked reply;
  if (identity) {
    reply.set_issuer(identity->issuer);
    reply.set_subject(identity->subject);
    reply.set_principal(identity->principal);
    for (const std::string& role : identity->roles) reply.add_roles(role);
    reply.set_expiry_time_ms(identity->expires_ms);
    reply.set_logs_in(access.view().issuer(identity->issuer)->logins && !is_of_mesh(identity->claims));
  } else {
    reply.set_issuer(identity.error().issuer);
    reply.set_failure(to_utf8(identity.error().why));
  }
  call.reply(native::FrameKind::credential_checked, reply);
}

}  // namespace

void handle_check_credential(NativeCallPtr call) {
  constexpr std::size_t kMostCredentialBytes = 64U << 10;
  const auto asked = call->parse<native::pb::CheckCredential>();
  if (!asked) return;
  if (auto allowed = call->require({Resource::cluster, Operation::describe}, kClusterName); !allowed)
    return call->fail(allowed.error());
  if (asked->credential().size() > kMostCredentialBytes)
    return call->fail(Errc::too_large, "a credential has at most 64 KiB");
  const std::string credential(trim_saved_text(asked->credential()));
  AccessApi& access = call->broker().access();
  if (!access.lacks_key(credential)) return answer_check(*call, credential);
  access.await_key(credential, [call = std::move(call), credential] {
    if (call->connection()) answer_check(*call, credential);
  });
}

void handle_refresh_issuer(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::RefreshIssuer>();
  if (!asked) return;
  const Result<void> taken = call->broker().access().refresh_issuer(*call->caller(), asked->name());
  taken ? call->reply(native::FrameKind::done, native::pb::Done()) : call->fail(taken.error());
}

void handle_webhook_secrets(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::WebhookSecrets>();
  if (!asked) return;
  AccessApi& access = call->broker().access();
  const CallerPtr caller = call->caller();
  access.webhook_secrets(caller, asked->key(),
                         [call = std::move(call)](const Result<std::vector<std::string>>& secrets) {
                           if (!secrets) return call->fail(secrets.error());
                           native::pb::WebhookSecretsReply reply;
                           for (const std::string& secret : *secrets) reply.add_secrets(secret);
                           call->reply(native::FrameKind::webhook_secrets_reply, reply);
                         });
}

}  // namespace sluice::broker
