// Made of protocol/native/session.proto by scripts/proto_messages.
#pragma once
#include "protocol/base/proto_fields.h"
namespace sluice::native::pb {
class Node final : public ProtoMessage {
 public:
static constexpr int kIdFieldNumber = 1;
void clear_id() { proto::clear(id_); }
std::int32_t id() const { return id_; }
void set_id(std::int32_t value) { id_ = value; }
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
std::int32_t id_{};
std::string host_{};
std::uint32_t port_{};
};
class Error final : public ProtoMessage {
 public:
class Detail final : public ProtoMessage {
 public:
static constexpr int kCauseFieldNumber = 1;
void clear_cause() { proto::clear(cause_); }
std::uint32_t cause() const { return cause_; }
void set_cause(std::uint32_t value) { cause_ = value; }
static constexpr int kSubjectFieldNumber = 2;
void clear_subject() { proto::clear(subject_); }
const std::string& subject() const { return subject_; }
std::string* mutable_subject() { return &subject_; }
template <class... Value> void set_subject(Value&&... value) { proto::assign(subject_, std::forward<Value>(value)...); }
static constexpr int kOperationFieldNumber = 3;
void clear_operation() { proto::clear(operation_); }
const std::string& operation() const { return operation_; }
std::string* mutable_operation() { return &operation_; }
template <class... Value> void set_operation(Value&&... value) { proto::assign(operation_, std::forward<Value>(value)...); }
static constexpr int kResourceFieldNumber = 4;
void clear_resource() { proto::clear(resource_); }
const std::string& resource() const { return resource_; }
std::string* mutable_resource() { return &resource_; }
template <class... Value> void set_resource(Value&&... value) { proto::assign(resource_, std::forward<Value>(value)...); }
static constexpr int kGrantFieldNumber = 5;
void clear_grant() { proto::clear(grant_); }
const std::string& grant() const { return grant_; }
std::string* mutable_grant() { return &grant_; }
template <class... Value> void set_grant(Value&&... value) { proto::assign(grant_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint32_t cause_{};
std::string subject_{};
std::string operation_{};
std::string resource_{};
std::string grant_{};
};
static constexpr int kCodeFieldNumber = 1;
void clear_code() { proto::clear(code_); }
std::uint32_t code() const { return code_; }
void set_code(std::uint32_t value) { code_ = value; }
static constexpr int kMessageFieldNumber = 2;
void clear_message() { proto::clear(message_); }
const std::string& message() const { return message_; }
std::string* mutable_message() { return &message_; }
template <class... Value> void set_message(Value&&... value) { proto::assign(message_, std::forward<Value>(value)...); }
static constexpr int kRetriableFieldNumber = 3;
void clear_retriable() { proto::clear(retriable_); }
bool retriable() const { return retriable_; }
void set_retriable(bool value) { retriable_ = value; }
static constexpr int kRetryAfterMsFieldNumber = 4;
void clear_retry_after_ms() { proto::clear(retry_after_ms_); }
std::uint32_t retry_after_ms() const { return retry_after_ms_; }
void set_retry_after_ms(std::uint32_t value) { retry_after_ms_ = value; }
static constexpr int kTopicFieldNumber = 5;
void clear_topic() { proto::clear(topic_); }
const std::string& topic() const { return topic_; }
std::string* mutable_topic() { return &topic_; }
template <class... Value> void set_topic(Value&&... value) { proto::assign(topic_, std::forward<Value>(value)...); }
static constexpr int kPartitionFieldNumber = 6;
void clear_partition() { proto::clear(partition_); }
bool has_partition() const { return partition_.has_value(); }
std::int32_t partition() const { return partition_.value_or(std::int32_t{}); }
void set_partition(std::int32_t value) { partition_ = value; }
static constexpr int kDetailFieldNumber = 7;
void clear_detail() { proto::clear(detail_); }
bool has_detail() const { return detail_.has(); }
const Detail& detail() const { return *detail_; }
Detail* mutable_detail() { return detail_.make(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint32_t code_{};
std::string message_{};
bool retriable_{};
std::uint32_t retry_after_ms_{};
std::string topic_{};
std::optional<std::int32_t> partition_{};
proto::Nested<Detail> detail_{};
};
class Hello final : public ProtoMessage {
 public:
static constexpr int kMinVersionFieldNumber = 1;
void clear_min_version() { proto::clear(min_version_); }
std::uint32_t min_version() const { return min_version_; }
void set_min_version(std::uint32_t value) { min_version_ = value; }
static constexpr int kMaxVersionFieldNumber = 2;
void clear_max_version() { proto::clear(max_version_); }
std::uint32_t max_version() const { return max_version_; }
void set_max_version(std::uint32_t value) { max_version_ = value; }
static constexpr int kClientNameFieldNumber = 3;
void clear_client_name() { proto::clear(client_name_); }
const std::string& client_name() const { return client_name_; }
std::string* mutable_client_name() { return &client_name_; }
template <class... Value> void set_client_name(Value&&... value) { proto::assign(client_name_, std::forward<Value>(value)...); }
static constexpr int kClientSoftwareFieldNumber = 4;
void clear_client_software() { proto::clear(client_software_); }
const std::string& client_software() const { return client_software_; }
std::string* mutable_client_software() { return &client_software_; }
template <class... Value> void set_client_software(Value&&... value) { proto::assign(client_software_, std::forward<Value>(value)...); }
static constexpr int kFeaturesFieldNumber = 5;
void clear_features() { proto::clear(features_); }
std::uint64_t features() const { return features_; }
void set_features(std::uint64_t value) { features_ = value; }
static constexpr int kMaxFrameBytesFieldNumber = 6;
void clear_max_frame_bytes() { proto::clear(max_frame_bytes_); }
std::uint32_t max_frame_bytes() const { return max_frame_bytes_; }
void set_max_frame_bytes(std::uint32_t value) { max_frame_bytes_ = value; }
static constexpr int kCredentialFieldNumber = 7;
void clear_credential() { proto::clear(credential_); }
const std::string& credential() const { return credential_; }
std::string* mutable_credential() { return &credential_; }
template <class... Value> void set_credential(Value&&... value) { proto::assign(credential_, std::forward<Value>(value)...); }
static constexpr int kUserFieldNumber = 8;
void clear_user() { proto::clear(user_); }
const std::string& user() const { return user_; }
std::string* mutable_user() { return &user_; }
template <class... Value> void set_user(Value&&... value) { proto::assign(user_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint32_t min_version_{};
std::uint32_t max_version_{};
std::string client_name_{};
std::string client_software_{};
std::uint64_t features_{};
std::uint32_t max_frame_bytes_{};
std::string credential_{};
std::string user_{};
};
class Welcome final : public ProtoMessage {
 public:
static constexpr int kVersionFieldNumber = 1;
void clear_version() { proto::clear(version_); }
std::uint32_t version() const { return version_; }
void set_version(std::uint32_t value) { version_ = value; }
static constexpr int kClusterIdFieldNumber = 2;
void clear_cluster_id() { proto::clear(cluster_id_); }
const std::string& cluster_id() const { return cluster_id_; }
std::string* mutable_cluster_id() { return &cluster_id_; }
template <class... Value> void set_cluster_id(Value&&... value) { proto::assign(cluster_id_, std::forward<Value>(value)...); }
static constexpr int kNodeIdFieldNumber = 3;
void clear_node_id() { proto::clear(node_id_); }
std::int32_t node_id() const { return node_id_; }
void set_node_id(std::int32_t value) { node_id_ = value; }
static constexpr int kNodesFieldNumber = 4;
void clear_nodes() { proto::clear(nodes_); }
int nodes_size() const { return static_cast<int>(nodes_.size()); }
const proto::Repeated<Node>& nodes() const { return nodes_; }
proto::Repeated<Node>* mutable_nodes() { return &nodes_; }
const Node& nodes(int index) const { return nodes_[index]; }
Node* mutable_nodes(int index) { return &nodes_[index]; }
Node* add_nodes() { return nodes_.Add(); }
static constexpr int kMaxFrameBytesFieldNumber = 5;
void clear_max_frame_bytes() { proto::clear(max_frame_bytes_); }
std::uint32_t max_frame_bytes() const { return max_frame_bytes_; }
void set_max_frame_bytes(std::uint32_t value) { max_frame_bytes_ = value; }
static constexpr int kMaxHeaderBytesFieldNumber = 6;
void clear_max_header_bytes() { proto::clear(max_header_bytes_); }
std::uint32_t max_header_bytes() const { return max_header_bytes_; }
void set_max_header_bytes(std::uint32_t value) { max_header_bytes_ = value; }
static constexpr int kMaxRequestsInFlightFieldNumber = 7;
void clear_max_requests_in_flight() { proto::clear(max_requests_in_flight_); }
std::uint32_t max_requests_in_flight() const { return max_requests_in_flight_; }
void set_max_requests_in_flight(std::uint32_t value) { max_requests_in_flight_ = value; }
static constexpr int kPublishWindowBytesFieldNumber = 8;
void clear_publish_window_bytes() { proto::clear(publish_window_bytes_); }
std::uint64_t publish_window_bytes() const { return publish_window_bytes_; }
void set_publish_window_bytes(std::uint64_t value) { publish_window_bytes_ = value; }
static constexpr int kServerSoftwareFieldNumber = 9;
void clear_server_software() { proto::clear(server_software_); }
const std::string& server_software() const { return server_software_; }
std::string* mutable_server_software() { return &server_software_; }
template <class... Value> void set_server_software(Value&&... value) { proto::assign(server_software_, std::forward<Value>(value)...); }
static constexpr int kFeaturesFieldNumber = 10;
void clear_features() { proto::clear(features_); }
std::uint64_t features() const { return features_; }
void set_features(std::uint64_t value) { features_ = value; }
static constexpr int kIdleTimeoutMsFieldNumber = 11;
void clear_idle_timeout_ms() { proto::clear(idle_timeout_ms_); }
std::uint32_t idle_timeout_ms() const { return idle_timeout_ms_; }
void set_idle_timeout_ms(std::uint32_t value) { idle_timeout_ms_ = value; }
static constexpr int kPrincipalFieldNumber = 12;
void clear_principal() { proto::clear(principal_); }
const std::string& principal() const { return principal_; }
std::string* mutable_principal() { return &principal_; }
template <class... Value> void set_principal(Value&&... value) { proto::assign(principal_, std::forward<Value>(value)...); }
static constexpr int kInClusterFieldNumber = 13;
void clear_in_cluster() { proto::clear(in_cluster_); }
bool in_cluster() const { return in_cluster_; }
void set_in_cluster(bool value) { in_cluster_ = value; }
static constexpr int kCutOffFieldNumber = 14;
void clear_cut_off() { proto::clear(cut_off_); }
bool cut_off() const { return cut_off_; }
void set_cut_off(bool value) { cut_off_ = value; }
static constexpr int kLoginLifetimeMsFieldNumber = 15;
void clear_login_lifetime_ms() { proto::clear(login_lifetime_ms_); }
std::uint64_t login_lifetime_ms() const { return login_lifetime_ms_; }
void set_login_lifetime_ms(std::uint64_t value) { login_lifetime_ms_ = value; }
static constexpr int kTimeMsFieldNumber = 16;
void clear_time_ms() { proto::clear(time_ms_); }
std::int64_t time_ms() const { return time_ms_; }
void set_time_ms(std::int64_t value) { time_ms_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint32_t version_{};
std::string cluster_id_{};
std::int32_t node_id_{};
proto::Repeated<Node> nodes_{};
std::uint32_t max_frame_bytes_{};
std::uint32_t max_header_bytes_{};
std::uint32_t max_requests_in_flight_{};
std::uint64_t publish_window_bytes_{};
std::string server_software_{};
std::uint64_t features_{};
std::uint32_t idle_timeout_ms_{};
std::string principal_{};
bool in_cluster_{};
bool cut_off_{};
std::uint64_t login_lifetime_ms_{};
std::int64_t time_ms_{};
};
class Notice final : public ProtoMessage {
 public:
static constexpr int kErrorFieldNumber = 1;
void clear_error() { proto::clear(error_); }
bool has_error() const { return error_.has(); }
const Error& error() const { return *error_; }
Error* mutable_error() { return error_.make(); }
static constexpr int kCountFieldNumber = 2;
void clear_count() { proto::clear(count_); }
std::uint64_t count() const { return count_; }
void set_count(std::uint64_t value) { count_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Nested<Error> error_{};
std::uint64_t count_{};
};
class Flow final : public ProtoMessage {
 public:
static constexpr int kPublishWindowBytesFieldNumber = 1;
void clear_publish_window_bytes() { proto::clear(publish_window_bytes_); }
std::uint64_t publish_window_bytes() const { return publish_window_bytes_; }
void set_publish_window_bytes(std::uint64_t value) { publish_window_bytes_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint64_t publish_window_bytes_{};
};
class Ping final : public ProtoMessage {
 public:
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
};
class Pong final : public ProtoMessage {
 public:
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
};
class GoAway final : public ProtoMessage {
 public:
static constexpr int kWhyFieldNumber = 1;
void clear_why() { proto::clear(why_); }
const std::string& why() const { return why_; }
std::string* mutable_why() { return &why_; }
template <class... Value> void set_why(Value&&... value) { proto::assign(why_, std::forward<Value>(value)...); }
static constexpr int kGraceMsFieldNumber = 2;
void clear_grace_ms() { proto::clear(grace_ms_); }
std::uint32_t grace_ms() const { return grace_ms_; }
void set_grace_ms(std::uint32_t value) { grace_ms_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string why_{};
std::uint32_t grace_ms_{};
};
class Done final : public ProtoMessage {
 public:
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
};
}
