// Made of protocol/native/mesh.proto by scripts/proto_messages.
#pragma once
#include "protocol/base/proto_fields.h"
namespace sluice::native::pb {
class Certify final : public ProtoMessage {
 public:
static constexpr int kPublicKeyFieldNumber = 1;
void clear_public_key() { proto::clear(public_key_); }
const std::string& public_key() const { return public_key_; }
std::string* mutable_public_key() { return &public_key_; }
template <class... Value> void set_public_key(Value&&... value) { proto::assign(public_key_, std::forward<Value>(value)...); }
static constexpr int kServicesFieldNumber = 2;
void clear_services() { proto::clear(services_); }
int services_size() const { return static_cast<int>(services_.size()); }
const proto::Repeated<std::string>& services() const { return services_; }
proto::Repeated<std::string>* mutable_services() { return &services_; }
const std::string& services(int index) const { return services_[index]; }
std::string* mutable_services(int index) { return &services_[index]; }
std::string* add_services() { return services_.Add(); }
template <class... Value> void add_services(Value&&... value) { proto::assign(*services_.Add(), std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string public_key_{};
proto::Repeated<std::string> services_{};
};
class Certified final : public ProtoMessage {
 public:
static constexpr int kCertificatePemFieldNumber = 1;
void clear_certificate_pem() { proto::clear(certificate_pem_); }
const std::string& certificate_pem() const { return certificate_pem_; }
std::string* mutable_certificate_pem() { return &certificate_pem_; }
template <class... Value> void set_certificate_pem(Value&&... value) { proto::assign(certificate_pem_, std::forward<Value>(value)...); }
static constexpr int kAuthorityIdFieldNumber = 2;
void clear_authority_id() { proto::clear(authority_id_); }
const std::string& authority_id() const { return authority_id_; }
std::string* mutable_authority_id() { return &authority_id_; }
template <class... Value> void set_authority_id(Value&&... value) { proto::assign(authority_id_, std::forward<Value>(value)...); }
static constexpr int kUserFieldNumber = 3;
void clear_user() { proto::clear(user_); }
const std::string& user() const { return user_; }
std::string* mutable_user() { return &user_; }
template <class... Value> void set_user(Value&&... value) { proto::assign(user_, std::forward<Value>(value)...); }
static constexpr int kLifetimeMsFieldNumber = 4;
void clear_lifetime_ms() { proto::clear(lifetime_ms_); }
std::uint64_t lifetime_ms() const { return lifetime_ms_; }
void set_lifetime_ms(std::uint64_t value) { lifetime_ms_ = value; }
static constexpr int kExpiryTimeMsFieldNumber = 5;
void clear_expiry_time_ms() { proto::clear(expiry_time_ms_); }
std::int64_t expiry_time_ms() const { return expiry_time_ms_; }
void set_expiry_time_ms(std::int64_t value) { expiry_time_ms_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string certificate_pem_{};
std::string authority_id_{};
std::string user_{};
std::uint64_t lifetime_ms_{};
std::int64_t expiry_time_ms_{};
};
class DescribeMesh final : public ProtoMessage {
 public:
static constexpr int kServicesFieldNumber = 1;
void clear_services() { proto::clear(services_); }
int services_size() const { return static_cast<int>(services_.size()); }
const proto::Repeated<std::string>& services() const { return services_; }
proto::Repeated<std::string>* mutable_services() { return &services_; }
const std::string& services(int index) const { return services_[index]; }
std::string* mutable_services(int index) { return &services_[index]; }
std::string* add_services() { return services_.Add(); }
template <class... Value> void add_services(Value&&... value) { proto::assign(*services_.Add(), std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<std::string> services_{};
};
class MeshDescription final : public ProtoMessage {
 public:
class Authority final : public ProtoMessage {
 public:
static constexpr int kIdFieldNumber = 1;
void clear_id() { proto::clear(id_); }
const std::string& id() const { return id_; }
std::string* mutable_id() { return &id_; }
template <class... Value> void set_id(Value&&... value) { proto::assign(id_, std::forward<Value>(value)...); }
static constexpr int kStageFieldNumber = 2;
void clear_stage() { proto::clear(stage_); }
std::uint32_t stage() const { return stage_; }
void set_stage(std::uint32_t value) { stage_ = value; }
static constexpr int kCertificatePemFieldNumber = 3;
void clear_certificate_pem() { proto::clear(certificate_pem_); }
const std::string& certificate_pem() const { return certificate_pem_; }
std::string* mutable_certificate_pem() { return &certificate_pem_; }
template <class... Value> void set_certificate_pem(Value&&... value) { proto::assign(certificate_pem_, std::forward<Value>(value)...); }
static constexpr int kCreatedTimeMsFieldNumber = 4;
void clear_created_time_ms() { proto::clear(created_time_ms_); }
std::int64_t created_time_ms() const { return created_time_ms_; }
void set_created_time_ms(std::int64_t value) { created_time_ms_ = value; }
static constexpr int kExpiryTimeMsFieldNumber = 5;
void clear_expiry_time_ms() { proto::clear(expiry_time_ms_); }
std::int64_t expiry_time_ms() const { return expiry_time_ms_; }
void set_expiry_time_ms(std::int64_t value) { expiry_time_ms_ = value; }
static constexpr int kUntilTimeMsFieldNumber = 6;
void clear_until_time_ms() { proto::clear(until_time_ms_); }
std::int64_t until_time_ms() const { return until_time_ms_; }
void set_until_time_ms(std::int64_t value) { until_time_ms_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string id_{};
std::uint32_t stage_{};
std::string certificate_pem_{};
std::int64_t created_time_ms_{};
std::int64_t expiry_time_ms_{};
std::int64_t until_time_ms_{};
};
class Callers final : public ProtoMessage {
 public:
static constexpr int kServiceFieldNumber = 1;
void clear_service() { proto::clear(service_); }
const std::string& service() const { return service_; }
std::string* mutable_service() { return &service_; }
template <class... Value> void set_service(Value&&... value) { proto::assign(service_, std::forward<Value>(value)...); }
static constexpr int kUsersFieldNumber = 2;
void clear_users() { proto::clear(users_); }
int users_size() const { return static_cast<int>(users_.size()); }
const proto::Repeated<std::string>& users() const { return users_; }
proto::Repeated<std::string>* mutable_users() { return &users_; }
const std::string& users(int index) const { return users_[index]; }
std::string* mutable_users(int index) { return &users_[index]; }
std::string* add_users() { return users_.Add(); }
template <class... Value> void add_users(Value&&... value) { proto::assign(*users_.Add(), std::forward<Value>(value)...); }
static constexpr int kRefusalFieldNumber = 3;
void clear_refusal() { proto::clear(refusal_); }
const std::string& refusal() const { return refusal_; }
std::string* mutable_refusal() { return &refusal_; }
template <class... Value> void set_refusal(Value&&... value) { proto::assign(refusal_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string service_{};
proto::Repeated<std::string> users_{};
std::string refusal_{};
};
static constexpr int kDomainFieldNumber = 1;
void clear_domain() { proto::clear(domain_); }
const std::string& domain() const { return domain_; }
std::string* mutable_domain() { return &domain_; }
template <class... Value> void set_domain(Value&&... value) { proto::assign(domain_, std::forward<Value>(value)...); }
static constexpr int kAuthoritiesFieldNumber = 2;
void clear_authorities() { proto::clear(authorities_); }
int authorities_size() const { return static_cast<int>(authorities_.size()); }
const proto::Repeated<Authority>& authorities() const { return authorities_; }
proto::Repeated<Authority>* mutable_authorities() { return &authorities_; }
const Authority& authorities(int index) const { return authorities_[index]; }
Authority* mutable_authorities(int index) { return &authorities_[index]; }
Authority* add_authorities() { return authorities_.Add(); }
static constexpr int kCallersFieldNumber = 3;
void clear_callers() { proto::clear(callers_); }
int callers_size() const { return static_cast<int>(callers_.size()); }
const proto::Repeated<Callers>& callers() const { return callers_; }
proto::Repeated<Callers>* mutable_callers() { return &callers_; }
const Callers& callers(int index) const { return callers_[index]; }
Callers* mutable_callers(int index) { return &callers_[index]; }
Callers* add_callers() { return callers_.Add(); }
static constexpr int kCertificateLifetimeMsFieldNumber = 4;
void clear_certificate_lifetime_ms() { proto::clear(certificate_lifetime_ms_); }
std::uint64_t certificate_lifetime_ms() const { return certificate_lifetime_ms_; }
void set_certificate_lifetime_ms(std::uint64_t value) { certificate_lifetime_ms_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string domain_{};
proto::Repeated<Authority> authorities_{};
proto::Repeated<Callers> callers_{};
std::uint64_t certificate_lifetime_ms_{};
};
class FollowMesh final : public ProtoMessage {
 public:
static constexpr int kServicesFieldNumber = 1;
void clear_services() { proto::clear(services_); }
int services_size() const { return static_cast<int>(services_.size()); }
const proto::Repeated<std::string>& services() const { return services_; }
proto::Repeated<std::string>* mutable_services() { return &services_; }
const std::string& services(int index) const { return services_[index]; }
std::string* mutable_services(int index) { return &services_[index]; }
std::string* add_services() { return services_.Add(); }
template <class... Value> void add_services(Value&&... value) { proto::assign(*services_.Add(), std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<std::string> services_{};
};
class MeshNews final : public ProtoMessage {
 public:
static constexpr int kMeshFieldNumber = 1;
void clear_mesh() { proto::clear(mesh_); }
bool has_mesh() const { return mesh_.has(); }
const MeshDescription& mesh() const { return *mesh_; }
MeshDescription* mutable_mesh() { return mesh_.make(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Nested<MeshDescription> mesh_{};
};
class RotateMeshCa final : public ProtoMessage {
 public:
static constexpr int kNowFieldNumber = 1;
void clear_now() { proto::clear(now_); }
bool now() const { return now_; }
void set_now(bool value) { now_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
bool now_{};
};
}
