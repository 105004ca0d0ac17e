// AUTH_STATUS and TOKEN. Users and rules are rows of `_auth`, which READ_ROWS and WRITE_ROWS reach.
#include "broker/native/handlers.h"
#include "protocol/native/auth.pb.h"
#include "protocol/transport/net/address.h"

namespace sluice::broker {
namespace {

/// The lists are cut so that they fit into `room`.
void add_report(const AccessReport& report, std::size_t room, native::pb::AuthStatusReply& reply) {
  for (const NodeId node : report.silent_nodes) reply.add_silent_nodes(node.value);
  std::size_t bytes = 0;
  for (const ExposedClient& client : report.clients) {
    if (bytes > room / 3) break;
    auto& told = *reply.add_clients();
    told.set_address(client.host);
    told.set_client_id(client.client_id);
    told.set_software(client.software);
    told.set_protocol(client.protocol);
    told.set_principal(client.principal);
    told.set_anonymous(client.anonymous);
    told.set_plaintext(client.plaintext);
    told.set_last_time_ms(client.last_ms);
    bytes += told.ByteSizeLong();
  }
  for (const auto& [denial, count, last_ms] : report.denials) {
    if (bytes > room / 3 * 2) break;
    auto& told = *reply.add_denials();
    told.set_principal(denial.principal);
    told.set_operation(std::string(operation_name(denial.right.operation)));
    told.set_resource(std::string(resource_name(denial.right.resource)));
    told.set_name(denial.name);
    told.set_command(denial.command);
    told.set_count(count);
    told.set_last_time_ms(last_ms);
    bytes += told.ByteSizeLong();
  }
}

void answer_auth_status(NativeCall& call, const CertificateInfo& certificate, const AccessReport& report) {
  const auto connection = call.connection();
  if (!connection) return;
  const AccessApi& access = call.broker().access();
  const Caller& caller = *call.caller();
  native::pb::AuthStatusReply reply;
  reply.set_principal(caller.login.principal());
  reply.set_administrator(!caller.login.is_anonymous() &&
                          call.allows({Resource::cluster, Operation::alter}, kClusterName));
  for (const std::string& role : access.view().roles_of(caller.login)) reply.add_roles(role);
  reply.set_requires_login(access.view().policy().login);
  reply.set_requires_tls(access.view().policy().tls);
  reply.set_complete(call.allows({Resource::cluster, Operation::describe}, kClusterName));
  reply.set_node_time_ms(call.context().clock.wall().count());
  std::string addresses;
  for (const auto& [id, node] : call.cluster().node_rows())
    if (node.state == NodeState::member && !node.joining())
      addresses += (addresses.empty() ? "" : ",") + host_port_text(node.kafka_host, node.kafka_port);
  reply.set_kafka_address(addresses);
  reply.set_ca_pem(certificate.ca_pem);
  reply.set_ca_pin(certificate.ca_pin);
  reply.set_certificate_expiry_time_ms(certificate.expires.count());
  reply.set_offers_tls(certificate.expires.count() != 0);
  add_report(report, connection->max_frame_bytes(), reply);
  call.reply(native::FrameKind::auth_status_reply, reply);
}

void collect_auth_status(NativeCallPtr call, const CertificateInfo& certificate) {
  AccessApi& access = call->broker().access();
  const CallerPtr caller = call->caller();
  access.report(*caller, [call = std::move(call), certificate](const AccessReport& report) {
    answer_auth_status(*call, certificate, report);
  });
}

}  // namespace

void handle_auth_status(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::AuthStatus>();
  if (!asked) return;
  if (asked->has_denied()) {
    const auto& denied = asked->denied();
    const auto noted = call->broker().access().note_registry_denial(*call->caller(), denied.user(), denied.operation(),
                                                                    denied.repository());
    return noted ? answer_auth_status(*call, {}, {}) : call->fail(noted.error());
  }
  NativeContext& context = call->context();
  if (!asked->with_ca() || !context.certificates) return collect_auth_status(std::move(call), {});
  context.certificates->describe(
      context.clock, [call = std::move(call)](const Result<CertificateInfo>& certificate) mutable {
        if (!call->connection()) return;
        certificate ? collect_auth_status(std::move(call), *certificate) : call->fail(certificate.error());
      });
}

void handle_token(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::Token>();
  if (!asked) return;
  AccessApi& access = call->broker().access();
  const CallerPtr caller = call->caller();
  access.issue_token(caller, asked->audience(), [call = std::move(call)](const Result<IssuedToken>& issued) {
    if (!issued) return call->fail(issued.error());
    native::pb::TokenIssued reply;
    reply.set_token(issued->token);
    reply.set_lifetime_ms(static_cast<std::uint32_t>(issued->lifetime.count()));
    call->reply(native::FrameKind::token_issued, reply);
  });
}

}  // namespace sluice::broker
