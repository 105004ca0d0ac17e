// Made of protocol/native/inspection.proto by scripts/proto_messages.
#pragma once
#include "protocol/base/proto_fields.h"
namespace sluice::native::pb {
class ListSubjects final : public ProtoMessage {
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
class SubjectList final : public ProtoMessage {
 public:
class Failure final : public ProtoMessage {
 public:
static constexpr int kOutcomeFieldNumber = 1;
void clear_outcome() { proto::clear(outcome_); }
const std::string& outcome() const { return outcome_; }
std::string* mutable_outcome() { return &outcome_; }
template <class... Value> void set_outcome(Value&&... value) { proto::assign(outcome_, std::forward<Value>(value)...); }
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
std::string outcome_{};
std::uint64_t count_{};
};
class Subject final : public ProtoMessage {
 public:
static constexpr int kSubjectFieldNumber = 1;
void clear_subject() { proto::clear(subject_); }
const std::string& subject() const { return subject_; }
std::string* mutable_subject() { return &subject_; }
template <class... Value> void set_subject(Value&&... value) { proto::assign(subject_, std::forward<Value>(value)...); }
static constexpr int kVersionFieldNumber = 2;
void clear_version() { proto::clear(version_); }
const std::string& version() const { return version_; }
std::string* mutable_version() { return &version_; }
template <class... Value> void set_version(Value&&... value) { proto::assign(version_, std::forward<Value>(value)...); }
static constexpr int kServersFieldNumber = 3;
void clear_servers() { proto::clear(servers_); }
std::uint32_t servers() const { return servers_; }
void set_servers(std::uint32_t value) { servers_ = value; }
static constexpr int kRequestsFieldNumber = 4;
void clear_requests() { proto::clear(requests_); }
std::uint64_t requests() const { return requests_; }
void set_requests(std::uint64_t value) { requests_ = value; }
static constexpr int kRequestsAnHourFieldNumber = 5;
void clear_requests_an_hour() { proto::clear(requests_an_hour_); }
std::uint64_t requests_an_hour() const { return requests_an_hour_; }
void set_requests_an_hour(std::uint64_t value) { requests_an_hour_ = value; }
static constexpr int kFailuresFieldNumber = 6;
void clear_failures() { proto::clear(failures_); }
int failures_size() const { return static_cast<int>(failures_.size()); }
const proto::Repeated<Failure>& failures() const { return failures_; }
proto::Repeated<Failure>* mutable_failures() { return &failures_; }
const Failure& failures(int index) const { return failures_[index]; }
Failure* mutable_failures(int index) { return &failures_[index]; }
Failure* add_failures() { return failures_.Add(); }
static constexpr int kP50UsFieldNumber = 7;
void clear_p50_us() { proto::clear(p50_us_); }
std::uint64_t p50_us() const { return p50_us_; }
void set_p50_us(std::uint64_t value) { p50_us_ = value; }
static constexpr int kP99UsFieldNumber = 8;
void clear_p99_us() { proto::clear(p99_us_); }
std::uint64_t p99_us() const { return p99_us_; }
void set_p99_us(std::uint64_t value) { p99_us_ = value; }
static constexpr int kTotalRequestsFieldNumber = 9;
void clear_total_requests() { proto::clear(total_requests_); }
std::uint64_t total_requests() const { return total_requests_; }
void set_total_requests(std::uint64_t value) { total_requests_ = value; }
static constexpr int kTotalErrorsFieldNumber = 10;
void clear_total_errors() { proto::clear(total_errors_); }
std::uint64_t total_errors() const { return total_errors_; }
void set_total_errors(std::uint64_t value) { total_errors_ = value; }
static constexpr int kOnlyFiguresFieldNumber = 80;
void clear_only_figures() { proto::clear(only_figures_); }
bool only_figures() const { return only_figures_; }
void set_only_figures(bool value) { only_figures_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string subject_{};
std::string version_{};
std::uint32_t servers_{};
std::uint64_t requests_{};
std::uint64_t requests_an_hour_{};
proto::Repeated<Failure> failures_{};
std::uint64_t p50_us_{};
std::uint64_t p99_us_{};
std::uint64_t total_requests_{};
std::uint64_t total_errors_{};
bool only_figures_{};
};
static constexpr int kSubjectsFieldNumber = 1;
void clear_subjects() { proto::clear(subjects_); }
int subjects_size() const { return static_cast<int>(subjects_.size()); }
const proto::Repeated<Subject>& subjects() const { return subjects_; }
proto::Repeated<Subject>* mutable_subjects() { return &subjects_; }
const Subject& subjects(int index) const { return subjects_[index]; }
Subject* mutable_subjects(int index) { return &subjects_[index]; }
Subject* add_subjects() { return subjects_.Add(); }
static constexpr int kMissingNodesFieldNumber = 2;
void clear_missing_nodes() { proto::clear(missing_nodes_); }
int missing_nodes_size() const { return static_cast<int>(missing_nodes_.size()); }
const std::vector<std::int32_t>& missing_nodes() const { return missing_nodes_; }
std::vector<std::int32_t>* mutable_missing_nodes() { return &missing_nodes_; }
std::int32_t missing_nodes(int index) const { return missing_nodes_[static_cast<std::size_t>(index)]; }
void add_missing_nodes(std::int32_t value) { missing_nodes_.push_back(value); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<Subject> subjects_{};
std::vector<std::int32_t> missing_nodes_{};
};
class ListConnections final : public ProtoMessage {
 public:
enum Order : int { ID = 0, NAME = 1, RECEIVED = 2, SENT = 3, REQUESTS = 4 };
static constexpr int kFindFieldNumber = 1;
void clear_find() { proto::clear(find_); }
const std::string& find() const { return find_; }
std::string* mutable_find() { return &find_; }
template <class... Value> void set_find(Value&&... value) { proto::assign(find_, std::forward<Value>(value)...); }
static constexpr int kAfterFieldNumber = 2;
void clear_after() { proto::clear(after_); }
const std::string& after() const { return after_; }
std::string* mutable_after() { return &after_; }
template <class... Value> void set_after(Value&&... value) { proto::assign(after_, std::forward<Value>(value)...); }
static constexpr int kOrderFieldNumber = 3;
void clear_order() { proto::clear(order_); }
Order order() const { return order_; }
void set_order(Order value) { order_ = value; }
static constexpr int kLimitFieldNumber = 4;
void clear_limit() { proto::clear(limit_); }
std::uint32_t limit() const { return limit_; }
void set_limit(std::uint32_t value) { limit_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string find_{};
std::string after_{};
Order order_{};
std::uint32_t limit_{};
};
class ConnectionList final : public ProtoMessage {
 public:
class Entry final : public ProtoMessage {
 public:
static constexpr int kIdFieldNumber = 1;
void clear_id() { proto::clear(id_); }
const std::string& id() const { return id_; }
std::string* mutable_id() { return &id_; }
template <class... Value> void set_id(Value&&... value) { proto::assign(id_, std::forward<Value>(value)...); }
static constexpr int kNodeFieldNumber = 2;
void clear_node() { proto::clear(node_); }
std::int32_t node() const { return node_; }
void set_node(std::int32_t value) { node_ = value; }
static constexpr int kProtocolFieldNumber = 3;
void clear_protocol() { proto::clear(protocol_); }
const std::string& protocol() const { return protocol_; }
std::string* mutable_protocol() { return &protocol_; }
template <class... Value> void set_protocol(Value&&... value) { proto::assign(protocol_, std::forward<Value>(value)...); }
static constexpr int kNameFieldNumber = 4;
void clear_name() { proto::clear(name_); }
const std::string& name() const { return name_; }
std::string* mutable_name() { return &name_; }
template <class... Value> void set_name(Value&&... value) { proto::assign(name_, std::forward<Value>(value)...); }
static constexpr int kPrincipalFieldNumber = 5;
void clear_principal() { proto::clear(principal_); }
const std::string& principal() const { return principal_; }
std::string* mutable_principal() { return &principal_; }
template <class... Value> void set_principal(Value&&... value) { proto::assign(principal_, std::forward<Value>(value)...); }
static constexpr int kSoftwareFieldNumber = 6;
void clear_software() { proto::clear(software_); }
const std::string& software() const { return software_; }
std::string* mutable_software() { return &software_; }
template <class... Value> void set_software(Value&&... value) { proto::assign(software_, std::forward<Value>(value)...); }
static constexpr int kAddressFieldNumber = 7;
void clear_address() { proto::clear(address_); }
const std::string& address() const { return address_; }
std::string* mutable_address() { return &address_; }
template <class... Value> void set_address(Value&&... value) { proto::assign(address_, std::forward<Value>(value)...); }
static constexpr int kTlsFieldNumber = 8;
void clear_tls() { proto::clear(tls_); }
bool tls() const { return tls_; }
void set_tls(bool value) { tls_ = value; }
static constexpr int kAgeMsFieldNumber = 9;
void clear_age_ms() { proto::clear(age_ms_); }
std::uint64_t age_ms() const { return age_ms_; }
void set_age_ms(std::uint64_t value) { age_ms_ = value; }
static constexpr int kIdleMsFieldNumber = 10;
void clear_idle_ms() { proto::clear(idle_ms_); }
std::uint64_t idle_ms() const { return idle_ms_; }
void set_idle_ms(std::uint64_t value) { idle_ms_ = value; }
static constexpr int kReceivedBytesFieldNumber = 11;
void clear_received_bytes() { proto::clear(received_bytes_); }
std::uint64_t received_bytes() const { return received_bytes_; }
void set_received_bytes(std::uint64_t value) { received_bytes_ = value; }
static constexpr int kSentBytesFieldNumber = 12;
void clear_sent_bytes() { proto::clear(sent_bytes_); }
std::uint64_t sent_bytes() const { return sent_bytes_; }
void set_sent_bytes(std::uint64_t value) { sent_bytes_ = value; }
static constexpr int kReceivedBytesASecondFieldNumber = 13;
void clear_received_bytes_a_second() { proto::clear(received_bytes_a_second_); }
std::uint64_t received_bytes_a_second() const { return received_bytes_a_second_; }
void set_received_bytes_a_second(std::uint64_t value) { received_bytes_a_second_ = value; }
static constexpr int kSentBytesASecondFieldNumber = 14;
void clear_sent_bytes_a_second() { proto::clear(sent_bytes_a_second_); }
std::uint64_t sent_bytes_a_second() const { return sent_bytes_a_second_; }
void set_sent_bytes_a_second(std::uint64_t value) { sent_bytes_a_second_ = value; }
static constexpr int kRequestsAnHourFieldNumber = 15;
void clear_requests_an_hour() { proto::clear(requests_an_hour_); }
std::uint64_t requests_an_hour() const { return requests_an_hour_; }
void set_requests_an_hour(std::uint64_t value) { requests_an_hour_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string id_{};
std::int32_t node_{};
std::string protocol_{};
std::string name_{};
std::string principal_{};
std::string software_{};
std::string address_{};
bool tls_{};
std::uint64_t age_ms_{};
std::uint64_t idle_ms_{};
std::uint64_t received_bytes_{};
std::uint64_t sent_bytes_{};
std::uint64_t received_bytes_a_second_{};
std::uint64_t sent_bytes_a_second_{};
std::uint64_t requests_an_hour_{};
};
static constexpr int kConnectionsFieldNumber = 1;
void clear_connections() { proto::clear(connections_); }
int connections_size() const { return static_cast<int>(connections_.size()); }
const proto::Repeated<Entry>& connections() const { return connections_; }
proto::Repeated<Entry>* mutable_connections() { return &connections_; }
const Entry& connections(int index) const { return connections_[index]; }
Entry* mutable_connections(int index) { return &connections_[index]; }
Entry* add_connections() { return connections_.Add(); }
static constexpr int kTotalFieldNumber = 2;
void clear_total() { proto::clear(total_); }
std::uint64_t total() const { return total_; }
void set_total(std::uint64_t value) { total_ = value; }
static constexpr int kMissingNodesFieldNumber = 3;
void clear_missing_nodes() { proto::clear(missing_nodes_); }
int missing_nodes_size() const { return static_cast<int>(missing_nodes_.size()); }
const std::vector<std::int32_t>& missing_nodes() const { return missing_nodes_; }
std::vector<std::int32_t>* mutable_missing_nodes() { return &missing_nodes_; }
std::int32_t missing_nodes(int index) const { return missing_nodes_[static_cast<std::size_t>(index)]; }
void add_missing_nodes(std::int32_t value) { missing_nodes_.push_back(value); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<Entry> connections_{};
std::uint64_t total_{};
std::vector<std::int32_t> missing_nodes_{};
};
class CloseConnection final : public ProtoMessage {
 public:
static constexpr int kIdFieldNumber = 1;
void clear_id() { proto::clear(id_); }
const std::string& id() const { return id_; }
std::string* mutable_id() { return &id_; }
template <class... Value> void set_id(Value&&... value) { proto::assign(id_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string id_{};
};
class TopicSchema final : public ProtoMessage {
 public:
static constexpr int kTopicFieldNumber = 1;
void clear_topic() { proto::clear(topic_); }
const std::string& topic() const { return topic_; }
std::string* mutable_topic() { return &topic_; }
template <class... Value> void set_topic(Value&&... value) { proto::assign(topic_, std::forward<Value>(value)...); }
static constexpr int kOfKeyFieldNumber = 2;
void clear_of_key() { proto::clear(of_key_); }
bool of_key() const { return of_key_; }
void set_of_key(bool value) { of_key_ = value; }
static constexpr int kNameFieldNumber = 3;
void clear_name() { proto::clear(name_); }
const std::string& name() const { return name_; }
std::string* mutable_name() { return &name_; }
template <class... Value> void set_name(Value&&... value) { proto::assign(name_, std::forward<Value>(value)...); }
static constexpr int kTextsFieldNumber = 4;
void clear_texts() { proto::clear(texts_); }
int texts_size() const { return static_cast<int>(texts_.size()); }
const proto::Repeated<std::string>& texts() const { return texts_; }
proto::Repeated<std::string>* mutable_texts() { return &texts_; }
const std::string& texts(int index) const { return texts_[index]; }
std::string* mutable_texts(int index) { return &texts_[index]; }
std::string* add_texts() { return texts_.Add(); }
template <class... Value> void add_texts(Value&&... value) { proto::assign(*texts_.Add(), std::forward<Value>(value)...); }
static constexpr int kMessageTypeFieldNumber = 5;
void clear_message_type() { proto::clear(message_type_); }
const std::string& message_type() const { return message_type_; }
std::string* mutable_message_type() { return &message_type_; }
template <class... Value> void set_message_type(Value&&... value) { proto::assign(message_type_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string topic_{};
bool of_key_{};
std::string name_{};
proto::Repeated<std::string> texts_{};
std::string message_type_{};
};
class ReadSchemas final : public ProtoMessage {
 public:
static constexpr int kTopicFieldNumber = 1;
void clear_topic() { proto::clear(topic_); }
const std::string& topic() const { return topic_; }
std::string* mutable_topic() { return &topic_; }
template <class... Value> void set_topic(Value&&... value) { proto::assign(topic_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string topic_{};
};
class Schemas final : public ProtoMessage {
 public:
static constexpr int kSchemasFieldNumber = 1;
void clear_schemas() { proto::clear(schemas_); }
int schemas_size() const { return static_cast<int>(schemas_.size()); }
const proto::Repeated<TopicSchema>& schemas() const { return schemas_; }
proto::Repeated<TopicSchema>* mutable_schemas() { return &schemas_; }
const TopicSchema& schemas(int index) const { return schemas_[index]; }
TopicSchema* mutable_schemas(int index) { return &schemas_[index]; }
TopicSchema* add_schemas() { return schemas_.Add(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<TopicSchema> schemas_{};
};
class SetSchema final : public ProtoMessage {
 public:
static constexpr int kSchemaFieldNumber = 1;
void clear_schema() { proto::clear(schema_); }
bool has_schema() const { return schema_.has(); }
const TopicSchema& schema() const { return *schema_; }
TopicSchema* mutable_schema() { return schema_.make(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Nested<TopicSchema> schema_{};
};
class ListTransactions final : public ProtoMessage {
 public:
static constexpr int kFindFieldNumber = 1;
void clear_find() { proto::clear(find_); }
const std::string& find() const { return find_; }
std::string* mutable_find() { return &find_; }
template <class... Value> void set_find(Value&&... value) { proto::assign(find_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string find_{};
};
class TransactionDescription final : public ProtoMessage {
 public:
class Partition final : public ProtoMessage {
 public:
static constexpr int kTopicFieldNumber = 1;
void clear_topic() { proto::clear(topic_); }
const std::string& topic() const { return topic_; }
std::string* mutable_topic() { return &topic_; }
template <class... Value> void set_topic(Value&&... value) { proto::assign(topic_, std::forward<Value>(value)...); }
static constexpr int kPartitionFieldNumber = 2;
void clear_partition() { proto::clear(partition_); }
std::int32_t partition() const { return partition_; }
void set_partition(std::int32_t value) { partition_ = value; }
static constexpr int kFirstOffsetFieldNumber = 3;
void clear_first_offset() { proto::clear(first_offset_); }
std::int64_t first_offset() const { return first_offset_; }
void set_first_offset(std::int64_t value) { first_offset_ = value; }
static constexpr int kHeldBackFieldNumber = 4;
void clear_held_back() { proto::clear(held_back_); }
std::uint64_t held_back() const { return held_back_; }
void set_held_back(std::uint64_t value) { held_back_ = value; }
static constexpr int kUnknownFieldNumber = 5;
void clear_unknown() { proto::clear(unknown_); }
bool unknown() const { return unknown_; }
void set_unknown(bool value) { unknown_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string topic_{};
std::int32_t partition_{};
std::int64_t first_offset_{};
std::uint64_t held_back_{};
bool unknown_{};
};
static constexpr int kIdFieldNumber = 1;
void clear_id() { proto::clear(id_); }
const std::string& id() const { return id_; }
std::string* mutable_id() { return &id_; }
template <class... Value> void set_id(Value&&... value) { proto::assign(id_, std::forward<Value>(value)...); }
static constexpr int kStateFieldNumber = 2;
void clear_state() { proto::clear(state_); }
const std::string& state() const { return state_; }
std::string* mutable_state() { return &state_; }
template <class... Value> void set_state(Value&&... value) { proto::assign(state_, std::forward<Value>(value)...); }
static constexpr int kOwnerFieldNumber = 3;
void clear_owner() { proto::clear(owner_); }
const std::string& owner() const { return owner_; }
std::string* mutable_owner() { return &owner_; }
template <class... Value> void set_owner(Value&&... value) { proto::assign(owner_, std::forward<Value>(value)...); }
static constexpr int kProducerIdFieldNumber = 4;
void clear_producer_id() { proto::clear(producer_id_); }
std::int64_t producer_id() const { return producer_id_; }
void set_producer_id(std::int64_t value) { producer_id_ = value; }
static constexpr int kProducerEpochFieldNumber = 5;
void clear_producer_epoch() { proto::clear(producer_epoch_); }
std::int32_t producer_epoch() const { return producer_epoch_; }
void set_producer_epoch(std::int32_t value) { producer_epoch_ = value; }
static constexpr int kStartMsFieldNumber = 6;
void clear_start_ms() { proto::clear(start_ms_); }
std::int64_t start_ms() const { return start_ms_; }
void set_start_ms(std::int64_t value) { start_ms_ = value; }
static constexpr int kAgeMsFieldNumber = 7;
void clear_age_ms() { proto::clear(age_ms_); }
std::int64_t age_ms() const { return age_ms_; }
void set_age_ms(std::int64_t value) { age_ms_ = value; }
static constexpr int kTimeoutMsFieldNumber = 8;
void clear_timeout_ms() { proto::clear(timeout_ms_); }
std::uint64_t timeout_ms() const { return timeout_ms_; }
void set_timeout_ms(std::uint64_t value) { timeout_ms_ = value; }
static constexpr int kPartitionCountFieldNumber = 9;
void clear_partition_count() { proto::clear(partition_count_); }
std::uint32_t partition_count() const { return partition_count_; }
void set_partition_count(std::uint32_t value) { partition_count_ = value; }
static constexpr int kHeldBackFieldNumber = 10;
void clear_held_back() { proto::clear(held_back_); }
std::uint64_t held_back() const { return held_back_; }
void set_held_back(std::uint64_t value) { held_back_ = value; }
static constexpr int kPartitionsFieldNumber = 11;
void clear_partitions() { proto::clear(partitions_); }
int partitions_size() const { return static_cast<int>(partitions_.size()); }
const proto::Repeated<Partition>& partitions() const { return partitions_; }
proto::Repeated<Partition>* mutable_partitions() { return &partitions_; }
const Partition& partitions(int index) const { return partitions_[index]; }
Partition* mutable_partitions(int index) { return &partitions_[index]; }
Partition* add_partitions() { return partitions_.Add(); }
static constexpr int kIncompleteFieldNumber = 12;
void clear_incomplete() { proto::clear(incomplete_); }
bool incomplete() const { return incomplete_; }
void set_incomplete(bool value) { incomplete_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string id_{};
std::string state_{};
std::string owner_{};
std::int64_t producer_id_{};
std::int32_t producer_epoch_{};
std::int64_t start_ms_{};
std::int64_t age_ms_{};
std::uint64_t timeout_ms_{};
std::uint32_t partition_count_{};
std::uint64_t held_back_{};
proto::Repeated<Partition> partitions_{};
bool incomplete_{};
};
class TransactionList final : public ProtoMessage {
 public:
static constexpr int kTransactionsFieldNumber = 1;
void clear_transactions() { proto::clear(transactions_); }
int transactions_size() const { return static_cast<int>(transactions_.size()); }
const proto::Repeated<TransactionDescription>& transactions() const { return transactions_; }
proto::Repeated<TransactionDescription>* mutable_transactions() { return &transactions_; }
const TransactionDescription& transactions(int index) const { return transactions_[index]; }
TransactionDescription* mutable_transactions(int index) { return &transactions_[index]; }
TransactionDescription* add_transactions() { return transactions_.Add(); }
static constexpr int kTotalFieldNumber = 2;
void clear_total() { proto::clear(total_); }
std::uint64_t total() const { return total_; }
void set_total(std::uint64_t value) { total_ = value; }
static constexpr int kIncompleteFieldNumber = 3;
void clear_incomplete() { proto::clear(incomplete_); }
bool incomplete() const { return incomplete_; }
void set_incomplete(bool value) { incomplete_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<TransactionDescription> transactions_{};
std::uint64_t total_{};
bool incomplete_{};
};
class DescribeTransaction final : public ProtoMessage {
 public:
static constexpr int kIdFieldNumber = 1;
void clear_id() { proto::clear(id_); }
const std::string& id() const { return id_; }
std::string* mutable_id() { return &id_; }
template <class... Value> void set_id(Value&&... value) { proto::assign(id_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string id_{};
};
class AbortTransaction final : public ProtoMessage {
 public:
static constexpr int kIdFieldNumber = 1;
void clear_id() { proto::clear(id_); }
const std::string& id() const { return id_; }
std::string* mutable_id() { return &id_; }
template <class... Value> void set_id(Value&&... value) { proto::assign(id_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string id_{};
};
class ReadBacklog final : public ProtoMessage {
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
class Backlog final : public ProtoMessage {
 public:
static constexpr int kIsQueueFieldNumber = 1;
void clear_is_queue() { proto::clear(is_queue_); }
bool is_queue() const { return is_queue_; }
void set_is_queue(bool value) { is_queue_ = value; }
static constexpr int kBacklogFieldNumber = 2;
void clear_backlog() { proto::clear(backlog_); }
std::uint64_t backlog() const { return backlog_; }
void set_backlog(std::uint64_t value) { backlog_ = value; }
static constexpr int kPartitionsFieldNumber = 3;
void clear_partitions() { proto::clear(partitions_); }
std::uint32_t partitions() const { return partitions_; }
void set_partitions(std::uint32_t value) { partitions_ = value; }
static constexpr int kMembersFieldNumber = 4;
void clear_members() { proto::clear(members_); }
std::uint32_t members() const { return members_; }
void set_members(std::uint32_t value) { members_ = value; }
static constexpr int kUncommittedFieldNumber = 5;
void clear_uncommitted() { proto::clear(uncommitted_); }
std::uint64_t uncommitted() const { return uncommitted_; }
void set_uncommitted(std::uint64_t value) { uncommitted_ = value; }
static constexpr int kFinishedFieldNumber = 6;
void clear_finished() { proto::clear(finished_); }
bool finished() const { return finished_; }
void set_finished(bool value) { finished_ = value; }
static constexpr int kLagFieldNumber = 10;
void clear_lag() { proto::clear(lag_); }
std::uint64_t lag() const { return lag_; }
void set_lag(std::uint64_t value) { lag_ = value; }
static constexpr int kStuckPartitionsFieldNumber = 11;
void clear_stuck_partitions() { proto::clear(stuck_partitions_); }
std::uint32_t stuck_partitions() const { return stuck_partitions_; }
void set_stuck_partitions(std::uint32_t value) { stuck_partitions_ = value; }
static constexpr int kPartitionsWithoutPositionFieldNumber = 12;
void clear_partitions_without_position() { proto::clear(partitions_without_position_); }
std::uint32_t partitions_without_position() const { return partitions_without_position_; }
void set_partitions_without_position(std::uint32_t value) { partitions_without_position_ = value; }
static constexpr int kRebalancingFieldNumber = 13;
void clear_rebalancing() { proto::clear(rebalancing_); }
bool rebalancing() const { return rebalancing_; }
void set_rebalancing(bool value) { rebalancing_ = value; }
static constexpr int kPausedFieldNumber = 20;
void clear_paused() { proto::clear(paused_); }
bool paused() const { return paused_; }
void set_paused(bool value) { paused_ = value; }
static constexpr int kReadyFieldNumber = 21;
void clear_ready() { proto::clear(ready_); }
std::uint64_t ready() const { return ready_; }
void set_ready(std::uint64_t value) { ready_ = value; }
static constexpr int kRunningFieldNumber = 22;
void clear_running() { proto::clear(running_); }
std::uint64_t running() const { return running_; }
void set_running(std::uint64_t value) { running_ = value; }
static constexpr int kWaitingFieldNumber = 23;
void clear_waiting() { proto::clear(waiting_); }
std::uint64_t waiting() const { return waiting_; }
void set_waiting(std::uint64_t value) { waiting_ = value; }
static constexpr int kBlockedFieldNumber = 24;
void clear_blocked() { proto::clear(blocked_); }
std::uint64_t blocked() const { return blocked_; }
void set_blocked(std::uint64_t value) { blocked_ = value; }
static constexpr int kDeadFieldNumber = 25;
void clear_dead() { proto::clear(dead_); }
std::uint64_t dead() const { return dead_; }
void set_dead(std::uint64_t value) { dead_ = value; }
static constexpr int kDoneFieldNumber = 26;
void clear_done() { proto::clear(done_); }
std::uint64_t done() const { return done_; }
void set_done(std::uint64_t value) { done_ = value; }
static constexpr int kNextDueInMsFieldNumber = 27;
void clear_next_due_in_ms() { proto::clear(next_due_in_ms_); }
std::uint64_t next_due_in_ms() const { return next_due_in_ms_; }
void set_next_due_in_ms(std::uint64_t value) { next_due_in_ms_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
bool is_queue_{};
std::uint64_t backlog_{};
std::uint32_t partitions_{};
std::uint32_t members_{};
std::uint64_t uncommitted_{};
bool finished_{};
std::uint64_t lag_{};
std::uint32_t stuck_partitions_{};
std::uint32_t partitions_without_position_{};
bool rebalancing_{};
bool paused_{};
std::uint64_t ready_{};
std::uint64_t running_{};
std::uint64_t waiting_{};
std::uint64_t blocked_{};
std::uint64_t dead_{};
std::uint64_t done_{};
std::uint64_t next_due_in_ms_{};
};
}
