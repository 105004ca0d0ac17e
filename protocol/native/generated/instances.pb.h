// Made of protocol/native/instances.proto by scripts/proto_messages.
#pragma once
#include "protocol/base/proto_fields.h"
namespace sluice::native::pb {
enum InstanceState : int { STARTING = 0, UP = 1, DRAINING = 2, SUSPECT = 3, DOWN = 4 };
class Instance final : public ProtoMessage {
 public:
class Endpoint final : public ProtoMessage {
 public:
static constexpr int kNameFieldNumber = 1;
void clear_name() { proto::clear(name_); }
const std::string& name() const { return name_; }
std::string* mutable_name() { return &name_; }
template <class... Value> void set_name(Value&&... value) { proto::assign(name_, std::forward<Value>(value)...); }
static constexpr int kHostFieldNumber = 2;
void clear_host() { proto::clear(host_); }
const std::string& host() const { return host_; }
std::string* mutable_host() { return &host_; }
template <class... Value> void set_host(Value&&... value) { proto::assign(host_, std::forward<Value>(value)...); }
static constexpr int kPortFieldNumber = 3;
void clear_port() { proto::clear(port_); }
std::uint32_t port() const { return port_; }
void set_port(std::uint32_t value) { port_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string name_{};
std::string host_{};
std::uint32_t port_{};
};
class Meta final : public ProtoMessage {
 public:
static constexpr int kKeyFieldNumber = 1;
void clear_key() { proto::clear(key_); }
const std::string& key() const { return key_; }
std::string* mutable_key() { return &key_; }
template <class... Value> void set_key(Value&&... value) { proto::assign(key_, std::forward<Value>(value)...); }
static constexpr int kValueFieldNumber = 2;
void clear_value() { proto::clear(value_); }
const std::string& value() const { return value_; }
std::string* mutable_value() { return &value_; }
template <class... Value> void set_value(Value&&... value) { proto::assign(value_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string key_{};
std::string value_{};
};
class Check final : public ProtoMessage {
 public:
static constexpr int kIdFieldNumber = 1;
void clear_id() { proto::clear(id_); }
const std::string& id() const { return id_; }
std::string* mutable_id() { return &id_; }
template <class... Value> void set_id(Value&&... value) { proto::assign(id_, std::forward<Value>(value)...); }
static constexpr int kByFieldNumber = 2;
void clear_by() { proto::clear(by_); }
const std::string& by() const { return by_; }
std::string* mutable_by() { return &by_; }
template <class... Value> void set_by(Value&&... value) { proto::assign(by_, std::forward<Value>(value)...); }
static constexpr int kStatusFieldNumber = 3;
void clear_status() { proto::clear(status_); }
const std::string& status() const { return status_; }
std::string* mutable_status() { return &status_; }
template <class... Value> void set_status(Value&&... value) { proto::assign(status_, std::forward<Value>(value)...); }
static constexpr int kTargetFieldNumber = 4;
void clear_target() { proto::clear(target_); }
const std::string& target() const { return target_; }
std::string* mutable_target() { return &target_; }
template <class... Value> void set_target(Value&&... value) { proto::assign(target_, std::forward<Value>(value)...); }
static constexpr int kIntervalMsFieldNumber = 5;
void clear_interval_ms() { proto::clear(interval_ms_); }
std::uint64_t interval_ms() const { return interval_ms_; }
void set_interval_ms(std::uint64_t value) { interval_ms_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string id_{};
std::string by_{};
std::string status_{};
std::string target_{};
std::uint64_t interval_ms_{};
};
static constexpr int kServiceFieldNumber = 1;
void clear_service() { proto::clear(service_); }
const std::string& service() const { return service_; }
std::string* mutable_service() { return &service_; }
template <class... Value> void set_service(Value&&... value) { proto::assign(service_, std::forward<Value>(value)...); }
static constexpr int kIdFieldNumber = 2;
void clear_id() { proto::clear(id_); }
const std::string& id() const { return id_; }
std::string* mutable_id() { return &id_; }
template <class... Value> void set_id(Value&&... value) { proto::assign(id_, std::forward<Value>(value)...); }
static constexpr int kNodeFieldNumber = 3;
void clear_node() { proto::clear(node_); }
const std::string& node() const { return node_; }
std::string* mutable_node() { return &node_; }
template <class... Value> void set_node(Value&&... value) { proto::assign(node_, std::forward<Value>(value)...); }
static constexpr int kVersionFieldNumber = 4;
void clear_version() { proto::clear(version_); }
const std::string& version() const { return version_; }
std::string* mutable_version() { return &version_; }
template <class... Value> void set_version(Value&&... value) { proto::assign(version_, std::forward<Value>(value)...); }
static constexpr int kStateFieldNumber = 5;
void clear_state() { proto::clear(state_); }
InstanceState state() const { return state_; }
void set_state(InstanceState value) { state_ = value; }
static constexpr int kWeightFieldNumber = 6;
void clear_weight() { proto::clear(weight_); }
std::uint32_t weight() const { return weight_; }
void set_weight(std::uint32_t value) { weight_ = value; }
static constexpr int kTagsFieldNumber = 7;
void clear_tags() { proto::clear(tags_); }
int tags_size() const { return static_cast<int>(tags_.size()); }
const proto::Repeated<std::string>& tags() const { return tags_; }
proto::Repeated<std::string>* mutable_tags() { return &tags_; }
const std::string& tags(int index) const { return tags_[index]; }
std::string* mutable_tags(int index) { return &tags_[index]; }
std::string* add_tags() { return tags_.Add(); }
template <class... Value> void add_tags(Value&&... value) { proto::assign(*tags_.Add(), std::forward<Value>(value)...); }
static constexpr int kMetaFieldNumber = 8;
void clear_meta() { proto::clear(meta_); }
int meta_size() const { return static_cast<int>(meta_.size()); }
const proto::Repeated<Meta>& meta() const { return meta_; }
proto::Repeated<Meta>* mutable_meta() { return &meta_; }
const Meta& meta(int index) const { return meta_[index]; }
Meta* mutable_meta(int index) { return &meta_[index]; }
Meta* add_meta() { return meta_.Add(); }
static constexpr int kEndpointsFieldNumber = 9;
void clear_endpoints() { proto::clear(endpoints_); }
int endpoints_size() const { return static_cast<int>(endpoints_.size()); }
const proto::Repeated<Endpoint>& endpoints() const { return endpoints_; }
proto::Repeated<Endpoint>* mutable_endpoints() { return &endpoints_; }
const Endpoint& endpoints(int index) const { return endpoints_[index]; }
Endpoint* mutable_endpoints(int index) { return &endpoints_[index]; }
Endpoint* add_endpoints() { return endpoints_.Add(); }
static constexpr int kChecksFieldNumber = 10;
void clear_checks() { proto::clear(checks_); }
int checks_size() const { return static_cast<int>(checks_.size()); }
const proto::Repeated<Check>& checks() const { return checks_; }
proto::Repeated<Check>* mutable_checks() { return &checks_; }
const Check& checks(int index) const { return checks_[index]; }
Check* mutable_checks(int index) { return &checks_[index]; }
Check* add_checks() { return checks_.Add(); }
static constexpr int kDrainReasonFieldNumber = 11;
void clear_drain_reason() { proto::clear(drain_reason_); }
const std::string& drain_reason() const { return drain_reason_; }
std::string* mutable_drain_reason() { return &drain_reason_; }
template <class... Value> void set_drain_reason(Value&&... value) { proto::assign(drain_reason_, std::forward<Value>(value)...); }
static constexpr int kExternalFieldNumber = 12;
void clear_external() { proto::clear(external_); }
bool external() const { return external_; }
void set_external(bool value) { external_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string service_{};
std::string id_{};
std::string node_{};
std::string version_{};
InstanceState state_{};
std::uint32_t weight_{};
proto::Repeated<std::string> tags_{};
proto::Repeated<Meta> meta_{};
proto::Repeated<Endpoint> endpoints_{};
proto::Repeated<Check> checks_{};
std::string drain_reason_{};
bool external_{};
};
class Route final : public ProtoMessage {
 public:
class Part final : public ProtoMessage {
 public:
static constexpr int kVersionsFieldNumber = 1;
void clear_versions() { proto::clear(versions_); }
const std::string& versions() const { return versions_; }
std::string* mutable_versions() { return &versions_; }
template <class... Value> void set_versions(Value&&... value) { proto::assign(versions_, std::forward<Value>(value)...); }
static constexpr int kWeightFieldNumber = 2;
void clear_weight() { proto::clear(weight_); }
std::uint32_t weight() const { return weight_; }
void set_weight(std::uint32_t value) { weight_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string versions_{};
std::uint32_t weight_{};
};
class Rollout final : public ProtoMessage {
 public:
static constexpr int kVersionFieldNumber = 1;
void clear_version() { proto::clear(version_); }
const std::string& version() const { return version_; }
std::string* mutable_version() { return &version_; }
template <class... Value> void set_version(Value&&... value) { proto::assign(version_, std::forward<Value>(value)...); }
static constexpr int kPercentFieldNumber = 2;
void clear_percent() { proto::clear(percent_); }
std::uint32_t percent() const { return percent_; }
void set_percent(std::uint32_t value) { percent_ = value; }
static constexpr int kRunFieldNumber = 3;
void clear_run() { proto::clear(run_); }
std::uint64_t run() const { return run_; }
void set_run(std::uint64_t value) { run_ = value; }
static constexpr int kBeatFieldNumber = 4;
void clear_beat() { proto::clear(beat_); }
std::uint64_t beat() const { return beat_; }
void set_beat(std::uint64_t value) { beat_ = value; }
static constexpr int kBeforeFieldNumber = 5;
void clear_before() { proto::clear(before_); }
int before_size() const { return static_cast<int>(before_.size()); }
const proto::Repeated<Part>& before() const { return before_; }
proto::Repeated<Part>* mutable_before() { return &before_; }
const Part& before(int index) const { return before_[index]; }
Part* mutable_before(int index) { return &before_[index]; }
Part* add_before() { return before_.Add(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string version_{};
std::uint32_t percent_{};
std::uint64_t run_{};
std::uint64_t beat_{};
proto::Repeated<Part> before_{};
};
static constexpr int kSplitFieldNumber = 1;
void clear_split() { proto::clear(split_); }
int split_size() const { return static_cast<int>(split_.size()); }
const proto::Repeated<Part>& split() const { return split_; }
proto::Repeated<Part>* mutable_split() { return &split_; }
const Part& split(int index) const { return split_[index]; }
Part* mutable_split(int index) { return &split_[index]; }
Part* add_split() { return split_.Add(); }
static constexpr int kRolloutFieldNumber = 2;
void clear_rollout() { proto::clear(rollout_); }
bool has_rollout() const { return rollout_.has(); }
const Rollout& rollout() const { return *rollout_; }
Rollout* mutable_rollout() { return rollout_.make(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<Part> split_{};
proto::Nested<Rollout> rollout_{};
};
class CallPolicy final : public ProtoMessage {
 public:
static constexpr int kMeshFieldNumber = 1;
void clear_mesh() { proto::clear(mesh_); }
std::uint32_t mesh() const { return mesh_; }
void set_mesh(std::uint32_t value) { mesh_ = value; }
static constexpr int kDeadlineMsFieldNumber = 2;
void clear_deadline_ms() { proto::clear(deadline_ms_); }
std::uint32_t deadline_ms() const { return deadline_ms_; }
void set_deadline_ms(std::uint32_t value) { deadline_ms_ = value; }
static constexpr int kRetryFieldNumber = 3;
void clear_retry() { proto::clear(retry_); }
bool retry() const { return retry_; }
void set_retry(bool value) { retry_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint32_t mesh_{};
std::uint32_t deadline_ms_{};
bool retry_{};
};
class Register final : public ProtoMessage {
 public:
static constexpr int kInstanceFieldNumber = 1;
void clear_instance() { proto::clear(instance_); }
bool has_instance() const { return instance_.has(); }
const Instance& instance() const { return *instance_; }
Instance* mutable_instance() { return instance_.make(); }
static constexpr int kExternalFieldNumber = 2;
void clear_external() { proto::clear(external_); }
bool external() const { return external_; }
void set_external(bool value) { external_ = value; }
static constexpr int kTokenFieldNumber = 3;
void clear_token() { proto::clear(token_); }
std::uint64_t token() const { return token_; }
void set_token(std::uint64_t value) { token_ = value; }
static constexpr int kResumesFieldNumber = 4;
void clear_resumes() { proto::clear(resumes_); }
bool resumes() const { return resumes_; }
void set_resumes(bool value) { resumes_ = value; }
static constexpr int kCheckPathFieldNumber = 5;
void clear_check_path() { proto::clear(check_path_); }
const std::string& check_path() const { return check_path_; }
std::string* mutable_check_path() { return &check_path_; }
template <class... Value> void set_check_path(Value&&... value) { proto::assign(check_path_, std::forward<Value>(value)...); }
static constexpr int kCheckIntervalMsFieldNumber = 6;
void clear_check_interval_ms() { proto::clear(check_interval_ms_); }
std::uint32_t check_interval_ms() const { return check_interval_ms_; }
void set_check_interval_ms(std::uint32_t value) { check_interval_ms_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Nested<Instance> instance_{};
bool external_{};
std::uint64_t token_{};
bool resumes_{};
std::string check_path_{};
std::uint32_t check_interval_ms_{};
};
class Registered final : public ProtoMessage {
 public:
static constexpr int kKeyFieldNumber = 1;
void clear_key() { proto::clear(key_); }
const std::string& key() const { return key_; }
std::string* mutable_key() { return &key_; }
template <class... Value> void set_key(Value&&... value) { proto::assign(key_, std::forward<Value>(value)...); }
static constexpr int kStateFieldNumber = 2;
void clear_state() { proto::clear(state_); }
InstanceState state() const { return state_; }
void set_state(InstanceState value) { state_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string key_{};
InstanceState state_{};
};
class UpdateInstance final : public ProtoMessage {
 public:
static constexpr int kKeyFieldNumber = 1;
void clear_key() { proto::clear(key_); }
const std::string& key() const { return key_; }
std::string* mutable_key() { return &key_; }
template <class... Value> void set_key(Value&&... value) { proto::assign(key_, std::forward<Value>(value)...); }
static constexpr int kTokenFieldNumber = 2;
void clear_token() { proto::clear(token_); }
bool has_token() const { return token_.has_value(); }
std::uint64_t token() const { return token_.value_or(std::uint64_t{}); }
void set_token(std::uint64_t value) { token_ = value; }
static constexpr int kDrainFieldNumber = 3;
void clear_drain() { proto::clear(drain_); }
bool drain() const { return drain_; }
void set_drain(bool value) { drain_ = value; }
static constexpr int kReasonFieldNumber = 4;
void clear_reason() { proto::clear(reason_); }
const std::string& reason() const { return reason_; }
std::string* mutable_reason() { return &reason_; }
template <class... Value> void set_reason(Value&&... value) { proto::assign(reason_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string key_{};
std::optional<std::uint64_t> token_{};
bool drain_{};
std::string reason_{};
};
class Deregister final : public ProtoMessage {
 public:
static constexpr int kKeyFieldNumber = 1;
void clear_key() { proto::clear(key_); }
const std::string& key() const { return key_; }
std::string* mutable_key() { return &key_; }
template <class... Value> void set_key(Value&&... value) { proto::assign(key_, std::forward<Value>(value)...); }
static constexpr int kTokenFieldNumber = 2;
void clear_token() { proto::clear(token_); }
bool has_token() const { return token_.has_value(); }
std::uint64_t token() const { return token_.value_or(std::uint64_t{}); }
void set_token(std::uint64_t value) { token_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string key_{};
std::optional<std::uint64_t> token_{};
};
class InstanceEvent final : public ProtoMessage {
 public:
enum What : int { CHANGED = 0, TAKEN_OVER = 1, REMOVED = 2, EXPIRED = 3 };
static constexpr int kWhatFieldNumber = 1;
void clear_what() { proto::clear(what_); }
What what() const { return what_; }
void set_what(What value) { what_ = value; }
static constexpr int kStateFieldNumber = 2;
void clear_state() { proto::clear(state_); }
InstanceState state() const { return state_; }
void set_state(InstanceState value) { state_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
What what_{};
InstanceState state_{};
};
class Standing final : public ProtoMessage {
 public:
static constexpr int kServiceFieldNumber = 1;
void clear_service() { proto::clear(service_); }
const std::string& service() const { return service_; }
std::string* mutable_service() { return &service_; }
template <class... Value> void set_service(Value&&... value) { proto::assign(service_, std::forward<Value>(value)...); }
static constexpr int kAvailableFieldNumber = 2;
void clear_available() { proto::clear(available_); }
bool has_available() const { return available_.has_value(); }
bool available() const { return available_.value_or(bool{}); }
void set_available(bool value) { available_ = value; }
static constexpr int kVersionFieldNumber = 3;
void clear_version() { proto::clear(version_); }
const std::string& version() const { return version_; }
std::string* mutable_version() { return &version_; }
template <class... Value> void set_version(Value&&... value) { proto::assign(version_, std::forward<Value>(value)...); }
static constexpr int kRenewedFieldNumber = 4;
void clear_renewed() { proto::clear(renewed_); }
bool renewed() const { return renewed_; }
void set_renewed(bool value) { renewed_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string service_{};
std::optional<bool> available_{};
std::string version_{};
bool renewed_{};
};
class ListServers final : public ProtoMessage {
 public:
static constexpr int kServiceFieldNumber = 1;
void clear_service() { proto::clear(service_); }
const std::string& service() const { return service_; }
std::string* mutable_service() { return &service_; }
template <class... Value> void set_service(Value&&... value) { proto::assign(service_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string service_{};
};
class Servers final : public ProtoMessage {
 public:
class Server final : public ProtoMessage {
 public:
static constexpr int kSubjectFieldNumber = 1;
void clear_subject() { proto::clear(subject_); }
const std::string& subject() const { return subject_; }
std::string* mutable_subject() { return &subject_; }
template <class... Value> void set_subject(Value&&... value) { proto::assign(subject_, std::forward<Value>(value)...); }
static constexpr int kClientNameFieldNumber = 2;
void clear_client_name() { proto::clear(client_name_); }
const std::string& client_name() const { return client_name_; }
std::string* mutable_client_name() { return &client_name_; }
template <class... Value> void set_client_name(Value&&... value) { proto::assign(client_name_, std::forward<Value>(value)...); }
static constexpr int kAddressFieldNumber = 3;
void clear_address() { proto::clear(address_); }
const std::string& address() const { return address_; }
std::string* mutable_address() { return &address_; }
template <class... Value> void set_address(Value&&... value) { proto::assign(address_, std::forward<Value>(value)...); }
static constexpr int kRegisteredFieldNumber = 4;
void clear_registered() { proto::clear(registered_); }
bool registered() const { return registered_; }
void set_registered(bool value) { registered_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string subject_{};
std::string client_name_{};
std::string address_{};
bool registered_{};
};
static constexpr int kServersFieldNumber = 1;
void clear_servers() { proto::clear(servers_); }
int servers_size() const { return static_cast<int>(servers_.size()); }
const proto::Repeated<Server>& servers() const { return servers_; }
proto::Repeated<Server>* mutable_servers() { return &servers_; }
const Server& servers(int index) const { return servers_[index]; }
Server* mutable_servers(int index) { return &servers_[index]; }
Server* add_servers() { return servers_.Add(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<Server> servers_{};
};
}
