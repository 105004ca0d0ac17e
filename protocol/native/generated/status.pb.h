// Made of protocol/native/status.proto by scripts/proto_messages.
#pragma once
#include "protocol/base/proto_fields.h"
namespace sluice::native::pb {
class Status final : public ProtoMessage {
 public:
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
};
class StatusReply final : public ProtoMessage {
 public:
enum Severity : int { WARNING = 0, ERROR = 1 };
class Problem final : public ProtoMessage {
 public:
static constexpr int kCodeFieldNumber = 1;
void clear_code() { proto::clear(code_); }
const std::string& code() const { return code_; }
std::string* mutable_code() { return &code_; }
template <class... Value> void set_code(Value&&... value) { proto::assign(code_, std::forward<Value>(value)...); }
static constexpr int kSeverityFieldNumber = 2;
void clear_severity() { proto::clear(severity_); }
Severity severity() const { return severity_; }
void set_severity(Severity value) { severity_ = value; }
static constexpr int kTextFieldNumber = 3;
void clear_text() { proto::clear(text_); }
const std::string& text() const { return text_; }
std::string* mutable_text() { return &text_; }
template <class... Value> void set_text(Value&&... value) { proto::assign(text_, std::forward<Value>(value)...); }
static constexpr int kAdviceFieldNumber = 4;
void clear_advice() { proto::clear(advice_); }
const std::string& advice() const { return advice_; }
std::string* mutable_advice() { return &advice_; }
template <class... Value> void set_advice(Value&&... value) { proto::assign(advice_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string code_{};
Severity severity_{};
std::string text_{};
std::string advice_{};
};
class Disk final : public ProtoMessage {
 public:
static constexpr int kFreeBytesFieldNumber = 1;
void clear_free_bytes() { proto::clear(free_bytes_); }
std::uint64_t free_bytes() const { return free_bytes_; }
void set_free_bytes(std::uint64_t value) { free_bytes_ = value; }
static constexpr int kTotalBytesFieldNumber = 2;
void clear_total_bytes() { proto::clear(total_bytes_); }
std::uint64_t total_bytes() const { return total_bytes_; }
void set_total_bytes(std::uint64_t value) { total_bytes_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint64_t free_bytes_{};
std::uint64_t total_bytes_{};
};
class Journal final : public ProtoMessage {
 public:
static constexpr int kUsedBytesFieldNumber = 1;
void clear_used_bytes() { proto::clear(used_bytes_); }
std::uint64_t used_bytes() const { return used_bytes_; }
void set_used_bytes(std::uint64_t value) { used_bytes_ = value; }
static constexpr int kCapacityBytesFieldNumber = 2;
void clear_capacity_bytes() { proto::clear(capacity_bytes_); }
std::uint64_t capacity_bytes() const { return capacity_bytes_; }
void set_capacity_bytes(std::uint64_t value) { capacity_bytes_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint64_t used_bytes_{};
std::uint64_t capacity_bytes_{};
};
class Connections final : public ProtoMessage {
 public:
static constexpr int kKafkaFieldNumber = 1;
void clear_kafka() { proto::clear(kafka_); }
std::uint64_t kafka() const { return kafka_; }
void set_kafka(std::uint64_t value) { kafka_ = value; }
static constexpr int kNativeFieldNumber = 2;
void clear_native() { proto::clear(native_); }
std::uint64_t native() const { return native_; }
void set_native(std::uint64_t value) { native_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint64_t kafka_{};
std::uint64_t native_{};
};
static constexpr int kVersionFieldNumber = 1;
void clear_version() { proto::clear(version_); }
const std::string& version() const { return version_; }
std::string* mutable_version() { return &version_; }
template <class... Value> void set_version(Value&&... value) { proto::assign(version_, std::forward<Value>(value)...); }
static constexpr int kUptimeMsFieldNumber = 2;
void clear_uptime_ms() { proto::clear(uptime_ms_); }
std::uint64_t uptime_ms() const { return uptime_ms_; }
void set_uptime_ms(std::uint64_t value) { uptime_ms_ = value; }
static constexpr int kShardsFieldNumber = 3;
void clear_shards() { proto::clear(shards_); }
std::uint32_t shards() const { return shards_; }
void set_shards(std::uint32_t value) { shards_ = value; }
static constexpr int kTopicsFieldNumber = 4;
void clear_topics() { proto::clear(topics_); }
std::uint64_t topics() const { return topics_; }
void set_topics(std::uint64_t value) { topics_ = value; }
static constexpr int kPartitionsFieldNumber = 5;
void clear_partitions() { proto::clear(partitions_); }
std::uint64_t partitions() const { return partitions_; }
void set_partitions(std::uint64_t value) { partitions_ = value; }
static constexpr int kDiskFieldNumber = 6;
void clear_disk() { proto::clear(disk_); }
bool has_disk() const { return disk_.has(); }
const Disk& disk() const { return *disk_; }
Disk* mutable_disk() { return disk_.make(); }
static constexpr int kJournalDiskFieldNumber = 7;
void clear_journal_disk() { proto::clear(journal_disk_); }
bool has_journal_disk() const { return journal_disk_.has(); }
const Disk& journal_disk() const { return *journal_disk_; }
Disk* mutable_journal_disk() { return journal_disk_.make(); }
static constexpr int kJournalFieldNumber = 8;
void clear_journal() { proto::clear(journal_); }
bool has_journal() const { return journal_.has(); }
const Journal& journal() const { return *journal_; }
Journal* mutable_journal() { return journal_.make(); }
static constexpr int kConnectionsFieldNumber = 9;
void clear_connections() { proto::clear(connections_); }
bool has_connections() const { return connections_.has(); }
const Connections& connections() const { return *connections_; }
Connections* mutable_connections() { return connections_.make(); }
static constexpr int kMaxConnectionsFieldNumber = 10;
void clear_max_connections() { proto::clear(max_connections_); }
std::uint64_t max_connections() const { return max_connections_; }
void set_max_connections(std::uint64_t value) { max_connections_ = value; }
static constexpr int kMemoryBytesFieldNumber = 11;
void clear_memory_bytes() { proto::clear(memory_bytes_); }
std::uint64_t memory_bytes() const { return memory_bytes_; }
void set_memory_bytes(std::uint64_t value) { memory_bytes_ = value; }
static constexpr int kMemoryBudgetBytesFieldNumber = 12;
void clear_memory_budget_bytes() { proto::clear(memory_budget_bytes_); }
std::uint64_t memory_budget_bytes() const { return memory_budget_bytes_; }
void set_memory_budget_bytes(std::uint64_t value) { memory_budget_bytes_ = value; }
static constexpr int kProblemsFieldNumber = 13;
void clear_problems() { proto::clear(problems_); }
int problems_size() const { return static_cast<int>(problems_.size()); }
const proto::Repeated<Problem>& problems() const { return problems_; }
proto::Repeated<Problem>* mutable_problems() { return &problems_; }
const Problem& problems(int index) const { return problems_[index]; }
Problem* mutable_problems(int index) { return &problems_[index]; }
Problem* add_problems() { return problems_.Add(); }
static constexpr int kMaxPartitionsFieldNumber = 14;
void clear_max_partitions() { proto::clear(max_partitions_); }
std::uint64_t max_partitions() const { return max_partitions_; }
void set_max_partitions(std::uint64_t value) { max_partitions_ = value; }
static constexpr int kEnvironmentFieldNumber = 15;
void clear_environment() { proto::clear(environment_); }
const std::string& environment() const { return environment_; }
std::string* mutable_environment() { return &environment_; }
template <class... Value> void set_environment(Value&&... value) { proto::assign(environment_, std::forward<Value>(value)...); }
static constexpr int kHttpAddressFieldNumber = 16;
void clear_http_address() { proto::clear(http_address_); }
const std::string& http_address() const { return http_address_; }
std::string* mutable_http_address() { return &http_address_; }
template <class... Value> void set_http_address(Value&&... value) { proto::assign(http_address_, std::forward<Value>(value)...); }
static constexpr int kDnsAddressFieldNumber = 17;
void clear_dns_address() { proto::clear(dns_address_); }
const std::string& dns_address() const { return dns_address_; }
std::string* mutable_dns_address() { return &dns_address_; }
template <class... Value> void set_dns_address(Value&&... value) { proto::assign(dns_address_, std::forward<Value>(value)...); }
static constexpr int kNoticesFieldNumber = 18;
void clear_notices() { proto::clear(notices_); }
int notices_size() const { return static_cast<int>(notices_.size()); }
const proto::Repeated<Problem>& notices() const { return notices_; }
proto::Repeated<Problem>* mutable_notices() { return &notices_; }
const Problem& notices(int index) const { return notices_[index]; }
Problem* mutable_notices(int index) { return &notices_[index]; }
Problem* add_notices() { return notices_.Add(); }
static constexpr int kSessionsFieldNumber = 30;
void clear_sessions() { proto::clear(sessions_); }
std::uint64_t sessions() const { return sessions_; }
void set_sessions(std::uint64_t value) { sessions_ = value; }
static constexpr int kLocksFieldNumber = 31;
void clear_locks() { proto::clear(locks_); }
std::uint64_t locks() const { return locks_; }
void set_locks(std::uint64_t value) { locks_ = value; }
static constexpr int kTelemetryBytesFieldNumber = 40;
void clear_telemetry_bytes() { proto::clear(telemetry_bytes_); }
std::uint64_t telemetry_bytes() const { return telemetry_bytes_; }
void set_telemetry_bytes(std::uint64_t value) { telemetry_bytes_ = value; }
static constexpr int kTelemetryBudgetBytesFieldNumber = 41;
void clear_telemetry_budget_bytes() { proto::clear(telemetry_budget_bytes_); }
std::uint64_t telemetry_budget_bytes() const { return telemetry_budget_bytes_; }
void set_telemetry_budget_bytes(std::uint64_t value) { telemetry_budget_bytes_ = value; }
static constexpr int kFreeTelemetrySharesFieldNumber = 42;
void clear_free_telemetry_shares() { proto::clear(free_telemetry_shares_); }
bool has_free_telemetry_shares() const { return free_telemetry_shares_.has_value(); }
std::uint64_t free_telemetry_shares() const { return free_telemetry_shares_.value_or(std::uint64_t{}); }
void set_free_telemetry_shares(std::uint64_t value) { free_telemetry_shares_ = value; }
static constexpr int kFreeLogSharesFieldNumber = 43;
void clear_free_log_shares() { proto::clear(free_log_shares_); }
std::uint64_t free_log_shares() const { return free_log_shares_; }
void set_free_log_shares(std::uint64_t value) { free_log_shares_ = value; }
static constexpr int kConsoleIsOffFieldNumber = 65;
void clear_console_is_off() { proto::clear(console_is_off_); }
bool console_is_off() const { return console_is_off_; }
void set_console_is_off(bool value) { console_is_off_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string version_{};
std::uint64_t uptime_ms_{};
std::uint32_t shards_{};
std::uint64_t topics_{};
std::uint64_t partitions_{};
proto::Nested<Disk> disk_{};
proto::Nested<Disk> journal_disk_{};
proto::Nested<Journal> journal_{};
proto::Nested<Connections> connections_{};
std::uint64_t max_connections_{};
std::uint64_t memory_bytes_{};
std::uint64_t memory_budget_bytes_{};
proto::Repeated<Problem> problems_{};
std::uint64_t max_partitions_{};
std::string environment_{};
std::string http_address_{};
std::string dns_address_{};
proto::Repeated<Problem> notices_{};
std::uint64_t sessions_{};
std::uint64_t locks_{};
std::uint64_t telemetry_bytes_{};
std::uint64_t telemetry_budget_bytes_{};
std::optional<std::uint64_t> free_telemetry_shares_{};
std::uint64_t free_log_shares_{};
bool console_is_off_{};
};
class ListProblems final : public ProtoMessage {
 public:
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
};
class ProblemList final : public ProtoMessage {
 public:
class Problem final : public ProtoMessage {
 public:
static constexpr int kCodeFieldNumber = 1;
void clear_code() { proto::clear(code_); }
const std::string& code() const { return code_; }
std::string* mutable_code() { return &code_; }
template <class... Value> void set_code(Value&&... value) { proto::assign(code_, std::forward<Value>(value)...); }
static constexpr int kSubjectFieldNumber = 2;
void clear_subject() { proto::clear(subject_); }
const std::string& subject() const { return subject_; }
std::string* mutable_subject() { return &subject_; }
template <class... Value> void set_subject(Value&&... value) { proto::assign(subject_, std::forward<Value>(value)...); }
static constexpr int kSeverityFieldNumber = 3;
void clear_severity() { proto::clear(severity_); }
const std::string& severity() const { return severity_; }
std::string* mutable_severity() { return &severity_; }
template <class... Value> void set_severity(Value&&... value) { proto::assign(severity_, std::forward<Value>(value)...); }
static constexpr int kTextFieldNumber = 4;
void clear_text() { proto::clear(text_); }
const std::string& text() const { return text_; }
std::string* mutable_text() { return &text_; }
template <class... Value> void set_text(Value&&... value) { proto::assign(text_, std::forward<Value>(value)...); }
static constexpr int kAdviceFieldNumber = 5;
void clear_advice() { proto::clear(advice_); }
const std::string& advice() const { return advice_; }
std::string* mutable_advice() { return &advice_; }
template <class... Value> void set_advice(Value&&... value) { proto::assign(advice_, std::forward<Value>(value)...); }
static constexpr int kNodeFieldNumber = 6;
void clear_node() { proto::clear(node_); }
std::int32_t node() const { return node_; }
void set_node(std::int32_t value) { node_ = value; }
static constexpr int kPlannedFieldNumber = 7;
void clear_planned() { proto::clear(planned_); }
bool planned() const { return planned_; }
void set_planned(bool value) { planned_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string code_{};
std::string subject_{};
std::string severity_{};
std::string text_{};
std::string advice_{};
std::int32_t node_{};
bool planned_{};
};
static constexpr int kProblemsFieldNumber = 1;
void clear_problems() { proto::clear(problems_); }
int problems_size() const { return static_cast<int>(problems_.size()); }
const proto::Repeated<Problem>& problems() const { return problems_; }
proto::Repeated<Problem>* mutable_problems() { return &problems_; }
const Problem& problems(int index) const { return problems_[index]; }
Problem* mutable_problems(int index) { return &problems_[index]; }
Problem* add_problems() { return problems_.Add(); }
static constexpr int kCompleteFieldNumber = 2;
void clear_complete() { proto::clear(complete_); }
bool complete() const { return complete_; }
void set_complete(bool value) { complete_ = value; }
static constexpr int kMissingNodesFieldNumber = 3;
void clear_missing_nodes() { proto::clear(missing_nodes_); }
int missing_nodes_size() const { return static_cast<int>(missing_nodes_.size()); }
const std::vector<std::int32_t>& missing_nodes() const { return missing_nodes_; }
std::vector<std::int32_t>* mutable_missing_nodes() { return &missing_nodes_; }
std::int32_t missing_nodes(int index) const { return missing_nodes_[static_cast<std::size_t>(index)]; }
void add_missing_nodes(std::int32_t value) { missing_nodes_.push_back(value); }
static constexpr int kNodeFieldNumber = 4;
void clear_node() { proto::clear(node_); }
std::int32_t node() const { return node_; }
void set_node(std::int32_t value) { node_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<Problem> problems_{};
bool complete_{};
std::vector<std::int32_t> missing_nodes_{};
std::int32_t node_{};
};
}
