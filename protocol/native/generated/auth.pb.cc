// Made of protocol/native/auth.proto by scripts/proto_messages.
#include "protocol/native/auth.pb.h"
namespace sluice::native::pb {
void AuthStatus::Denied::Clear() {
  proto::clear(user_);
  proto::clear(operation_);
  proto::clear(repository_);
}
std::size_t AuthStatus::Denied::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(user_);
  size += proto::Field<proto::Text, 2>::size(operation_);
  size += proto::Field<proto::Text, 3>::size(repository_);
  return remember(size);
}
std::uint8_t* AuthStatus::Denied::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(user_, at);
  at = proto::Field<proto::Text, 2>::write(operation_, at);
  at = proto::Field<proto::Text, 3>::write(repository_, at);
  return at;
}
bool AuthStatus::Denied::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, user_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, operation_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, repository_);
    default: return in.skip(tag);
  }
}
void AuthStatus::Clear() {
  proto::clear(with_ca_);
  proto::clear(denied_);
}
std::size_t AuthStatus::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(with_ca_);
  size += proto::Field<proto::Message, 2>::size(denied_);
  return remember(size);
}
std::uint8_t* AuthStatus::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(with_ca_, at);
  at = proto::Field<proto::Message, 2>::write(denied_, at);
  return at;
}
bool AuthStatus::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, with_ca_);
    case 2: return proto::Field<proto::Message, 2>::read(tag, in, denied_);
    default: return in.skip(tag);
  }
}
void AuthStatusReply::Client::Clear() {
  proto::clear(address_);
  proto::clear(client_id_);
  proto::clear(software_);
  proto::clear(protocol_);
  proto::clear(principal_);
  proto::clear(anonymous_);
  proto::clear(plaintext_);
  proto::clear(last_time_ms_);
}
std::size_t AuthStatusReply::Client::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(address_);
  size += proto::Field<proto::Text, 2>::size(client_id_);
  size += proto::Field<proto::Text, 3>::size(software_);
  size += proto::Field<proto::Text, 4>::size(protocol_);
  size += proto::Field<proto::Text, 5>::size(principal_);
  size += proto::Field<proto::Plain, 6>::size(anonymous_);
  size += proto::Field<proto::Plain, 7>::size(plaintext_);
  size += proto::Field<proto::Plain, 8>::size(last_time_ms_);
  return remember(size);
}
std::uint8_t* AuthStatusReply::Client::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(address_, at);
  at = proto::Field<proto::Text, 2>::write(client_id_, at);
  at = proto::Field<proto::Text, 3>::write(software_, at);
  at = proto::Field<proto::Text, 4>::write(protocol_, at);
  at = proto::Field<proto::Text, 5>::write(principal_, at);
  at = proto::Field<proto::Plain, 6>::write(anonymous_, at);
  at = proto::Field<proto::Plain, 7>::write(plaintext_, at);
  at = proto::Field<proto::Plain, 8>::write(last_time_ms_, at);
  return at;
}
bool AuthStatusReply::Client::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, address_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, client_id_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, software_);
    case 4: return proto::Field<proto::Text, 4>::read(tag, in, protocol_);
    case 5: return proto::Field<proto::Text, 5>::read(tag, in, principal_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, anonymous_);
    case 7: return proto::Field<proto::Plain, 7>::read(tag, in, plaintext_);
    case 8: return proto::Field<proto::Plain, 8>::read(tag, in, last_time_ms_);
    default: return in.skip(tag);
  }
}
void AuthStatusReply::Denial::Clear() {
  proto::clear(principal_);
  proto::clear(operation_);
  proto::clear(resource_);
  proto::clear(name_);
  proto::clear(command_);
  proto::clear(count_);
  proto::clear(last_time_ms_);
}
std::size_t AuthStatusReply::Denial::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(principal_);
  size += proto::Field<proto::Text, 2>::size(operation_);
  size += proto::Field<proto::Text, 3>::size(resource_);
  size += proto::Field<proto::Text, 4>::size(name_);
  size += proto::Field<proto::Text, 5>::size(command_);
  size += proto::Field<proto::Plain, 6>::size(count_);
  size += proto::Field<proto::Plain, 7>::size(last_time_ms_);
  return remember(size);
}
std::uint8_t* AuthStatusReply::Denial::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(principal_, at);
  at = proto::Field<proto::Text, 2>::write(operation_, at);
  at = proto::Field<proto::Text, 3>::write(resource_, at);
  at = proto::Field<proto::Text, 4>::write(name_, at);
  at = proto::Field<proto::Text, 5>::write(command_, at);
  at = proto::Field<proto::Plain, 6>::write(count_, at);
  at = proto::Field<proto::Plain, 7>::write(last_time_ms_, at);
  return at;
}
bool AuthStatusReply::Denial::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, principal_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, operation_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, resource_);
    case 4: return proto::Field<proto::Text, 4>::read(tag, in, name_);
    case 5: return proto::Field<proto::Text, 5>::read(tag, in, command_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, count_);
    case 7: return proto::Field<proto::Plain, 7>::read(tag, in, last_time_ms_);
    default: return in.skip(tag);
  }
}
void AuthStatusReply::Clear() {
  proto::clear(principal_);
  proto::clear(administrator_);
  proto::clear(roles_);
  proto::clear(requires_login_);
  proto::clear(requires_tls_);
  proto::clear(complete_);
  proto::clear(clients_);
  proto::clear(denials_);
  proto::clear(node_time_ms_);
  proto::clear(ca_pem_);
  proto::clear(ca_pin_);
  proto::clear(certificate_expiry_time_ms_);
  proto::clear(offers_tls_);
  proto::clear(kafka_address_);
  proto::clear(silent_nodes_);
}
std::size_t AuthStatusReply::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(principal_);
  size += proto::Field<proto::Plain, 2>::size(administrator_);
  size += proto::Field<proto::Text, 3>::size(roles_);
  size += proto::Field<proto::Plain, 4>::size(requires_login_);
  size += proto::Field<proto::Plain, 5>::size(requires_tls_);
  size += proto::Field<proto::Plain, 6>::size(complete_);
  size += proto::Field<proto::Message, 7>::size(clients_);
  size += proto::Field<proto::Message, 8>::size(denials_);
  size += proto::Field<proto::Plain, 9>::size(node_time_ms_);
  size += proto::Field<proto::Text, 10>::size(ca_pem_);
  size += proto::Field<proto::Text, 11>::size(ca_pin_);
  size += proto::Field<proto::Plain, 12>::size(certificate_expiry_time_ms_);
  size += proto::Field<proto::Plain, 13>::size(offers_tls_);
  size += proto::Field<proto::Text, 14>::size(kafka_address_);
  size += proto::Field<proto::Plain, 15>::size(silent_nodes_);
  return remember(size);
}
std::uint8_t* AuthStatusReply::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(principal_, at);
  at = proto::Field<proto::Plain, 2>::write(administrator_, at);
  at = proto::Field<proto::Text, 3>::write(roles_, at);
  at = proto::Field<proto::Plain, 4>::write(requires_login_, at);
  at = proto::Field<proto::Plain, 5>::write(requires_tls_, at);
  at = proto::Field<proto::Plain, 6>::write(complete_, at);
  at = proto::Field<proto::Message, 7>::write(clients_, at);
  at = proto::Field<proto::Message, 8>::write(denials_, at);
  at = proto::Field<proto::Plain, 9>::write(node_time_ms_, at);
  at = proto::Field<proto::Text, 10>::write(ca_pem_, at);
  at = proto::Field<proto::Text, 11>::write(ca_pin_, at);
  at = proto::Field<proto::Plain, 12>::write(certificate_expiry_time_ms_, at);
  at = proto::Field<proto::Plain, 13>::write(offers_tls_, at);
  at = proto::Field<proto::Text, 14>::write(kafka_address_, at);
  at = proto::Field<proto::Plain, 15>::write(silent_nodes_, at);
  return at;
}
bool AuthStatusReply::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, principal_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, administrator_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, roles_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, requires_login_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, requires_tls_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, complete_);
    case 7: return proto::Field<proto::Message, 7>::read(tag, in, clients_);
    case 8: return proto::Field<proto::Message, 8>::read(tag, in, denials_);
    case 9: return proto::Field<proto::Plain, 9>::read(tag, in, node_time_ms_);
    case 10: return proto::Field<proto::Text, 10>::read(tag, in, ca_pem_);
    case 11: return proto::Field<proto::Text, 11>::read(tag, in, ca_pin_);
    case 12: return proto::Field<proto::Plain, 12>::read(tag, in, certificate_expiry_time_ms_);
    case 13: return proto::Field<proto::Plain, 13>::read(tag, in, offers_tls_);
    case 14: return proto::Field<proto::Text, 14>::read(tag, in, kafka_address_);
    case 15: return proto::Field<proto::Plain, 15>::read(tag, in, silent_nodes_);
    default: return in.skip(tag);
  }
}
void Token::Clear() {
  proto::clear(audience_);
}
std::size_t Token::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(audience_);
  return remember(size);
}
std::uint8_t* Token::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(audience_, at);
  return at;
}
bool Token::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, audience_);
    default: return in.skip(tag);
  }
}
void TokenIssued::Clear() {
  proto::clear(token_);
  proto::clear(lifetime_ms_);
}
std::size_t TokenIssued::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(token_);
  size += proto::Field<proto::Plain, 2>::size(lifetime_ms_);
  return remember(size);
}
std::uint8_t* TokenIssued::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(token_, at);
  at = proto::Field<proto::Plain, 2>::write(lifetime_ms_, at);
  return at;
}
bool TokenIssued::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, token_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, lifetime_ms_);
    default: return in.skip(tag);
  }
}
void RenewLogin::Clear() {
  proto::clear(token_);
}
std::size_t RenewLogin::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(token_);
  return remember(size);
}
std::uint8_t* RenewLogin::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(token_, at);
  return at;
}
bool RenewLogin::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, token_);
    default: return in.skip(tag);
  }
}
void LoginRenewed::Clear() {
  proto::clear(lifetime_ms_);
}
std::size_t LoginRenewed::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(lifetime_ms_);
  return remember(size);
}
std::uint8_t* LoginRenewed::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(lifetime_ms_, at);
  return at;
}
bool LoginRenewed::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, lifetime_ms_);
    default: return in.skip(tag);
  }
}
void CheckCredential::Clear() {
  proto::clear(credential_);
}
std::size_t CheckCredential::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(credential_);
  return remember(size);
}
std::uint8_t* CheckCredential::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(credential_, at);
  return at;
}
bool CheckCredential::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, credential_);
    default: return in.skip(tag);
  }
}
void CredentialChecked::Clear() {
  proto::clear(failure_);
  proto::clear(issuer_);
  proto::clear(subject_);
  proto::clear(principal_);
  proto::clear(roles_);
  proto::clear(expiry_time_ms_);
  proto::clear(logs_in_);
}
std::size_t CredentialChecked::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(failure_);
  size += proto::Field<proto::Text, 2>::size(issuer_);
  size += proto::Field<proto::Text, 3>::size(subject_);
  size += proto::Field<proto::Text, 4>::size(principal_);
  size += proto::Field<proto::Text, 5>::size(roles_);
  size += proto::Field<proto::Plain, 6>::size(expiry_time_ms_);
  size += proto::Field<proto::Plain, 7>::size(logs_in_);
  return remember(size);
}
std::uint8_t* CredentialChecked::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(failure_, at);
  at = proto::Field<proto::Text, 2>::write(issuer_, at);
  at = proto::Field<proto::Text, 3>::write(subject_, at);
  at = proto::Field<proto::Text, 4>::write(principal_, at);
  at = proto::Field<proto::Text, 5>::write(roles_, at);
  at = proto::Field<proto::Plain, 6>::write(expiry_time_ms_, at);
  at = proto::Field<proto::Plain, 7>::write(logs_in_, at);
  return at;
}
bool CredentialChecked::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, failure_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, issuer_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, subject_);
    case 4: return proto::Field<proto::Text, 4>::read(tag, in, principal_);
    case 5: return proto::Field<proto::Text, 5>::read(tag, in, roles_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, expiry_time_ms_);
    case 7: return proto::Field<proto::Plain, 7>::read(tag, in, logs_in_);
    default: return in.skip(tag);
  }
}
void RefreshIssuer::Clear() {
  proto::clear(name_);
}
std::size_t RefreshIssuer::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(name_);
  return remember(size);
}
std::uint8_t* RefreshIssuer::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(name_, at);
  return at;
}
bool RefreshIssuer::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, name_);
    default: return in.skip(tag);
  }
}
void WebhookSecrets::Clear() {
  proto::clear(key_);
}
std::size_t WebhookSecrets::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(key_);
  return remember(size);
}
std::uint8_t* WebhookSecrets::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(key_, at);
  return at;
}
bool WebhookSecrets::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, key_);
    default: return in.skip(tag);
  }
}
void WebhookSecretsReply::Clear() {
  proto::clear(secrets_);
}
std::size_t WebhookSecretsReply::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(secrets_);
  return remember(size);
}
std::uint8_t* WebhookSecretsReply::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(secrets_, at);
  return at;
}
bool WebhookSecretsReply::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, secrets_);
    default: return in.skip(tag);
  }
}
}
