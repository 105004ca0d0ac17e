// Made of protocol/native/auth.proto by scripts/proto_messages.
#pragma once
#include "protocol/base/proto_fields.h"
namespace sluice::native::pb {
class AuthStatus final : public ProtoMessage {
 public:
class Denied final : public ProtoMessage {
 public:
static constexpr int kUserFieldNumber = 1;
void clear_user() { proto::clear(user_); }
const std::string& user() const { return user_; }
std::string* mutable_user() { return &user_; }
template <class... Value> void set_user(Value&&... value) { proto::assign(user_, std::forward<Value>(value)...); }
static constexpr int kOperationFieldNumber = 2;
void clear_operation() { proto::clear(operation_); }
const std::string& operation() const { return operation_; }
std::string* mutable_operation() { return &operation_; }
template <class... Value> void set_operation(Value&&... value) { proto::assign(operation_, std::forward<Value>(value)...); }
static constexpr int kRepositoryFieldNumber = 3;
void clear_repository() { proto::clear(repository_); }
const std::string& repository() const { return repository_; }
std::string* mutable_repository() { return &repository_; }
template <class... Value> void set_repository(Value&&... value) { proto::assign(repository_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string user_{};
std::string operation_{};
std::string repository_{};
};
static constexpr int kWithCaFieldNumber = 1;
void clear_with_ca() { proto::clear(with_ca_); }
bool with_ca() const { return with_ca_; }
void set_with_ca(bool value) { with_ca_ = value; }
static constexpr int kDeniedFieldNumber = 2;
void clear_denied() { proto::clear(denied_); }
bool has_denied() const { return denied_.has(); }
const Denied& denied() const { return *denied_; }
Denied* mutable_denied() { return denied_.make(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
bool with_ca_{};
proto::Nested<Denied> denied_{};
};
class AuthStatusReply final : public ProtoMessage {
 public:
class Client final : public ProtoMessage {
 public:
static constexpr int kAddressFieldNumber = 1;
void clear_address() { proto::clear(address_); }
const std::string& address() const { return address_; }
std::string* mutable_address() { return &address_; }
template <class... Value> void set_address(Value&&... value) { proto::assign(address_, std::forward<Value>(value)...); }
static constexpr int kClientIdFieldNumber = 2;
void clear_client_id() { proto::clear(client_id_); }
const std::string& client_id() const { return client_id_; }
std::string* mutable_client_id() { return &client_id_; }
template <class... Value> void set_client_id(Value&&... value) { proto::assign(client_id_, std::forward<Value>(value)...); }
static constexpr int kSoftwareFieldNumber = 3;
void clear_software() { proto::clear(software_); }
const std::string& software() const { return software_; }
std::string* mutable_software() { return &software_; }
template <class... Value> void set_software(Value&&... value) { proto::assign(software_, std::forward<Value>(value)...); }
static constexpr int kProtocolFieldNumber = 4;
void clear_protocol() { proto::clear(protocol_); }
const std::string& protocol() const { return protocol_; }
std::string* mutable_protocol() { return &protocol_; }
template <class... Value> void set_protocol(Value&&... value) { proto::assign(protocol_, std::forward<Value>(value)...); }
static constexpr int kPrincipalFieldNumber = 5;
void clear_principal() { proto::clear(principal_); }
const std::string& principal() const { return principal_; }
std::string* mutable_principal() { return &principal_; }
template <class... Value> void set_principal(Value&&... value) { proto::assign(principal_, std::forward<Value>(value)...); }
static constexpr int kAnonymousFieldNumber = 6;
void clear_anonymous() { proto::clear(anonymous_); }
bool anonymous() const { return anonymous_; }
void set_anonymous(bool value) { anonymous_ = value; }
static constexpr int kPlaintextFieldNumber = 7;
void clear_plaintext() { proto::clear(plaintext_); }
bool plaintext() const { return plaintext_; }
void set_plaintext(bool value) { plaintext_ = value; }
static constexpr int kLastTimeMsFieldNumber = 8;
void clear_last_time_ms() { proto::clear(last_time_ms_); }
std::int64_t last_time_ms() const { return last_time_ms_; }
void set_last_time_ms(std::int64_t value) { last_time_ms_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string address_{};
std::string client_id_{};
std::string software_{};
std::string protocol_{};
std::string principal_{};
bool anonymous_{};
bool plaintext_{};
std::int64_t last_time_ms_{};
};
class Denial final : public ProtoMessage {
 public:
static constexpr int kPrincipalFieldNumber = 1;
void clear_principal() { proto::clear(principal_); }
const std::string& principal() const { return principal_; }
std::string* mutable_principal() { return &principal_; }
template <class... Value> void set_principal(Value&&... value) { proto::assign(principal_, std::forward<Value>(value)...); }
static constexpr int kOperationFieldNumber = 2;
void clear_operation() { proto::clear(operation_); }
const std::string& operation() const { return operation_; }
std::string* mutable_operation() { return &operation_; }
template <class... Value> void set_operation(Value&&... value) { proto::assign(operation_, std::forward<Value>(value)...); }
static constexpr int kResourceFieldNumber = 3;
void clear_resource() { proto::clear(resource_); }
const std::string& resource() const { return resource_; }
std::string* mutable_resource() { return &resource_; }
template <class... Value> void set_resource(Value&&... value) { proto::assign(resource_, std::forward<Value>(value)...); }
static constexpr int kNameFieldNumber = 4;
void clear_name() { proto::clear(name_); }
const std::string& name() const { return name_; }
std::string* mutable_name() { return &name_; }
template <class... Value> void set_name(Value&&... value) { proto::assign(name_, std::forward<Value>(value)...); }
static constexpr int kCommandFieldNumber = 5;
void clear_command() { proto::clear(command_); }
const std::string& command() const { return command_; }
std::string* mutable_command() { return &command_; }
template <class... Value> void set_command(Value&&... value) { proto::assign(command_, std::forward<Value>(value)...); }
static constexpr int kCountFieldNumber = 6;
void clear_count() { proto::clear(count_); }
std::uint64_t count() const { return count_; }
void set_count(std::uint64_t value) { count_ = value; }
static constexpr int kLastTimeMsFieldNumber = 7;
void clear_last_time_ms() { proto::clear(last_time_ms_); }
std::int64_t last_time_ms() const { return last_time_ms_; }
void set_last_time_ms(std::int64_t value) { last_time_ms_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string principal_{};
std::string operation_{};
std::string resource_{};
std::string name_{};
std::string command_{};
std::uint64_t count_{};
std::int64_t last_time_ms_{};
};
static constexpr int kPrincipalFieldNumber = 1;
void clear_principal() { proto::clear(principal_); }
const std::string& principal() const { return principal_; }
std::string* mutable_principal() { return &principal_; }
template <class... Value> void set_principal(Value&&... value) { proto::assign(principal_, std::forward<Value>(value)...); }
static constexpr int kAdministratorFieldNumber = 2;
void clear_administrator() { proto::clear(administrator_); }
bool administrator() const { return administrator_; }
void set_administrator(bool value) { administrator_ = value; }
static constexpr int kRolesFieldNumber = 3;
void clear_roles() { proto::clear(roles_); }
int roles_size() const { return static_cast<int>(roles_.size()); }
const proto::Repeated<std::string>& roles() const { return roles_; }
proto::Repeated<std::string>* mutable_roles() { return &roles_; }
const std::string& roles(int index) const { return roles_[index]; }
std::string* mutable_roles(int index) { return &roles_[index]; }
std::string* add_roles() { return roles_.Add(); }
template <class... Value> void add_roles(Value&&... value) { proto::assign(*roles_.Add(), std::forward<Value>(value)...); }
static constexpr int kRequiresLoginFieldNumber = 4;
void clear_requires_login() { proto::clear(requires_login_); }
bool requires_login() const { return requires_login_; }
void set_requires_login(bool value) { requires_login_ = value; }
static constexpr int kRequiresTlsFieldNumber = 5;
void clear_requires_tls() { proto::clear(requires_tls_); }
bool requires_tls() const { return requires_tls_; }
void set_requires_tls(bool value) { requires_tls_ = value; }
static constexpr int kCompleteFieldNumber = 6;
void clear_complete() { proto::clear(complete_); }
bool complete() const { return complete_; }
void set_complete(bool value) { complete_ = value; }
static constexpr int kClientsFieldNumber = 7;
void clear_clients() { proto::clear(clients_); }
int clients_size() const { return static_cast<int>(clients_.size()); }
const proto::Repeated<Client>& clients() const { return clients_; }
proto::Repeated<Client>* mutable_clients() { return &clients_; }
const Client& clients(int index) const { return clients_[index]; }
Client* mutable_clients(int index) { return &clients_[index]; }
Client* add_clients() { return clients_.Add(); }
static constexpr int kDenialsFieldNumber = 8;
void clear_denials() { proto::clear(denials_); }
int denials_size() const { return static_cast<int>(denials_.size()); }
const proto::Repeated<Denial>& denials() const { return denials_; }
proto::Repeated<Denial>* mutable_denials() { return &denials_; }
const Denial& denials(int index) const { return denials_[index]; }
Denial* mutable_denials(int index) { return &denials_[index]; }
Denial* add_denials() { return denials_.Add(); }
static constexpr int kNodeTimeMsFieldNumber = 9;
void clear_node_time_ms() { proto::clear(node_time_ms_); }
std::int64_t node_time_ms() const { return node_time_ms_; }
void set_node_time_ms(std::int64_t value) { node_time_ms_ = value; }
static constexpr int kCaPemFieldNumber = 10;
void clear_ca_pem() { proto::clear(ca_pem_); }
const std::string& ca_pem() const { return ca_pem_; }
std::string* mutable_ca_pem() { return &ca_pem_; }
template <class... Value> void set_ca_pem(Value&&... value) { proto::assign(ca_pem_, std::forward<Value>(value)...); }
static constexpr int kCaPinFieldNumber = 11;
void clear_ca_pin() { proto::clear(ca_pin_); }
const std::string& ca_pin() const { return ca_pin_; }
std::string* mutable_ca_pin() { return &ca_pin_; }
template <class... Value> void set_ca_pin(Value&&... value) { proto::assign(ca_pin_, std::forward<Value>(value)...); }
static constexpr int kCertificateExpiryTimeMsFieldNumber = 12;
void clear_certificate_expiry_time_ms() { proto::clear(certificate_expiry_time_ms_); }
std::int64_t certificate_expiry_time_ms() const { return certificate_expiry_time_ms_; }
void set_certificate_expiry_time_ms(std::int64_t value) { certificate_expiry_time_ms_ = value; }
static constexpr int kOffersTlsFieldNumber = 13;
void clear_offers_tls() { proto::clear(offers_tls_); }
bool offers_tls() const { return offers_tls_; }
void set_offers_tls(bool value) { offers_tls_ = value; }
static constexpr int kKafkaAddressFieldNumber = 14;
void clear_kafka_address() { proto::clear(kafka_address_); }
const std::string& kafka_address() const { return kafka_address_; }
std::string* mutable_kafka_address() { return &kafka_address_; }
template <class... Value> void set_kafka_address(Value&&... value) { proto::assign(kafka_address_, std::forward<Value>(value)...); }
static constexpr int kSilentNodesFieldNumber = 15;
void clear_silent_nodes() { proto::clear(silent_nodes_); }
int silent_nodes_size() const { return static_cast<int>(silent_nodes_.size()); }
const std::vector<std::int32_t>& silent_nodes() const { return silent_nodes_; }
std::vector<std::int32_t>* mutable_silent_nodes() { return &silent_nodes_; }
std::int32_t silent_nodes(int index) const { return silent_nodes_[static_cast<std::size_t>(index)]; }
void add_silent_nodes(std::int32_t value) { silent_nodes_.push_back(value); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string principal_{};
bool administrator_{};
proto::Repeated<std::string> roles_{};
bool requires_login_{};
bool requires_tls_{};
bool complete_{};
proto::Repeated<Client> clients_{};
proto::Repeated<Denial> denials_{};
std::int64_t node_time_ms_{};
std::string ca_pem_{};
std::string ca_pin_{};
std::int64_t certificate_expiry_time_ms_{};
bool offers_tls_{};
std::string kafka_address_{};
std::vector<std::int32_t> silent_nodes_{};
};
class Token final : public ProtoMessage {
 public:
static constexpr int kAudienceFieldNumber = 1;
void clear_audience() { proto::clear(audience_); }
const std::string& audience() const { return audience_; }
std::string* mutable_audience() { return &audience_; }
template <class... Value> void set_audience(Value&&... value) { proto::assign(audience_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string audience_{};
};
class TokenIssued final : public ProtoMessage {
 public:
static constexpr int kTokenFieldNumber = 1;
void clear_token() { proto::clear(token_); }
const std::string& token() const { return token_; }
std::string* mutable_token() { return &token_; }
template <class... Value> void set_token(Value&&... value) { proto::assign(token_, std::forward<Value>(value)...); }
static constexpr int kLifetimeMsFieldNumber = 2;
void clear_lifetime_ms() { proto::clear(lifetime_ms_); }
std::uint32_t lifetime_ms() const { return lifetime_ms_; }
void set_lifetime_ms(std::uint32_t value) { lifetime_ms_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string token_{};
std::uint32_t lifetime_ms_{};
};
class RenewLogin final : public ProtoMessage {
 public:
static constexpr int kTokenFieldNumber = 1;
void clear_token() { proto::clear(token_); }
const std::string& token() const { return token_; }
std::string* mutable_token() { return &token_; }
template <class... Value> void set_token(Value&&... value) { proto::assign(token_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string token_{};
};
class LoginRenewed final : public ProtoMessage {
 public:
static constexpr int kLifetimeMsFieldNumber = 1;
void clear_lifetime_ms() { proto::clear(lifetime_ms_); }
std::uint64_t lifetime_ms() const { return lifetime_ms_; }
void set_lifetime_ms(std::uint64_t value) { lifetime_ms_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint64_t lifetime_ms_{};
};
class CheckCredential final : public ProtoMessage {
 public:
static constexpr int kCredentialFieldNumber = 1;
void clear_credential() { proto::clear(credential_); }
const std::string& credential() const { return credential_; }
std::string* mutable_credential() { return &credential_; }
template <class... Value> void set_credential(Value&&... value) { proto::assign(credential_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string credential_{};
};
class CredentialChecked final : public ProtoMessage {
 public:
static constexpr int kFailureFieldNumber = 1;
void clear_failure() { proto::clear(failure_); }
const std::string& failure() const { return failure_; }
std::string* mutable_failure() { return &failure_; }
template <class... Value> void set_failure(Value&&... value) { proto::assign(failure_, std::forward<Value>(value)...); }
static constexpr int kIssuerFieldNumber = 2;
void clear_issuer() { proto::clear(issuer_); }
const std::string& issuer() const { return issuer_; }
std::string* mutable_issuer() { return &issuer_; }
template <class... Value> void set_issuer(Value&&... value) { proto::assign(issuer_, std::forward<Value>(value)...); }
static constexpr int kSubjectFieldNumber = 3;
void clear_subject() { proto::clear(subject_); }
const std::string& subject() const { return subject_; }
std::string* mutable_subject() { return &subject_; }
template <class... Value> void set_subject(Value&&... value) { proto::assign(subject_, std::forward<Value>(value)...); }
static constexpr int kPrincipalFieldNumber = 4;
void clear_principal() { proto::clear(principal_); }
const std::string& principal() const { return principal_; }
std::string* mutable_principal() { return &principal_; }
template <class... Value> void set_principal(Value&&... value) { proto::assign(principal_, std::forward<Value>(value)...); }
static constexpr int kRolesFieldNumber = 5;
void clear_roles() { proto::clear(roles_); }
int roles_size() const { return static_cast<int>(roles_.size()); }
const proto::Repeated<std::string>& roles() const { return roles_; }
proto::Repeated<std::string>* mutable_roles() { return &roles_; }
const std::string& roles(int index) const { return roles_[index]; }
std::string* mutable_roles(int index) { return &roles_[index]; }
std::string* add_roles() { return roles_.Add(); }
template <class... Value> void add_roles(Value&&... value) { proto::assign(*roles_.Add(), std::forward<Value>(value)...); }
static constexpr int kExpiryTimeMsFieldNumber = 6;
void clear_expiry_time_ms() { proto::clear(expiry_time_ms_); }
std::int64_t expiry_time_ms() const { return expiry_time_ms_; }
void set_expiry_time_ms(std::int64_t value) { expiry_time_ms_ = value; }
static constexpr int kLogsInFieldNumber = 7;
void clear_logs_in() { proto::clear(logs_in_); }
bool logs_in() const { return logs_in_; }
void set_logs_in(bool value) { logs_in_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string failure_{};
std::string issuer_{};
std::string subject_{};
std::string principal_{};
proto::Repeated<std::string> roles_{};
std::int64_t expiry_time_ms_{};
bool logs_in_{};
};
class RefreshIssuer final : public ProtoMessage {
 public:
static constexpr int kNameFieldNumber = 1;
void clear_name() { proto::clear(name_); }
const std::string& name() const { return name_; }
std::string* mutable_name() { return &name_; }
template <class... Value> void set_name(Value&&... value) { proto::assign(name_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string name_{};
};
class WebhookSecrets final : public ProtoMessage {
 public:
static constexpr int kKeyFieldNumber = 1;
void clear_key() { proto::clear(key_); }
const std::string& key() const { return key_; }
std::string* mutable_key() { return &key_; }
template <class... Value> void set_key(Value&&... value) { proto::assign(key_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string key_{};
};
class WebhookSecretsReply final : public ProtoMessage {
 public:
static constexpr int kSecretsFieldNumber = 1;
void clear_secrets() { proto::clear(secrets_); }
int secrets_size() const { return static_cast<int>(secrets_.size()); }
const proto::Repeated<std::string>& secrets() const { return secrets_; }
proto::Repeated<std::string>* mutable_secrets() { return &secrets_; }
const std::string& secrets(int index) const { return secrets_[index]; }
std::string* mutable_secrets(int index) { return &secrets_[index]; }
std::string* add_secrets() { return secrets_.Add(); }
template <class... Value> void add_secrets(Value&&... value) { proto::assign(*secrets_.Add(), std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<std::string> secrets_{};
};
}
