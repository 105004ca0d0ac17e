// Made of protocol/native/queues.proto by scripts/proto_messages.
#pragma once
#include "protocol/base/proto_fields.h"
#include "protocol/native/session.pb.h"
namespace sluice::native::pb {
class SavedJobs final : public ProtoMessage {
 public:
class Job final : public ProtoMessage {
 public:
static constexpr int kOffsetFieldNumber = 1;
void clear_offset() { proto::clear(offset_); }
std::int64_t offset() const { return offset_; }
void set_offset(std::int64_t value) { offset_ = value; }
static constexpr int kStateFieldNumber = 2;
void clear_state() { proto::clear(state_); }
const std::string& state() const { return state_; }
std::string* mutable_state() { return &state_; }
template <class... Value> void set_state(Value&&... value) { proto::assign(state_, std::forward<Value>(value)...); }
static constexpr int kAttemptsFieldNumber = 3;
void clear_attempts() { proto::clear(attempts_); }
std::uint32_t attempts() const { return attempts_; }
void set_attempts(std::uint32_t value) { attempts_ = value; }
static constexpr int kTimeMsFieldNumber = 4;
void clear_time_ms() { proto::clear(time_ms_); }
std::int64_t time_ms() const { return time_ms_; }
void set_time_ms(std::int64_t value) { time_ms_ = value; }
static constexpr int kKeyHashFieldNumber = 5;
void clear_key_hash() { proto::clear(key_hash_); }
std::uint64_t key_hash() const { return key_hash_; }
void set_key_hash(std::uint64_t value) { key_hash_ = value; }
static constexpr int kReasonFieldNumber = 6;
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
std::int64_t offset_{};
std::string state_{};
std::uint32_t attempts_{};
std::int64_t time_ms_{};
std::uint64_t key_hash_{};
std::string reason_{};
};
static constexpr int kTopicFieldNumber = 1;
void clear_topic() { proto::clear(topic_); }
const std::string& topic() const { return topic_; }
std::string* mutable_topic() { return &topic_; }
template <class... Value> void set_topic(Value&&... value) { proto::assign(topic_, std::forward<Value>(value)...); }
static constexpr int kPartitionFieldNumber = 2;
void clear_partition() { proto::clear(partition_); }
std::int32_t partition() const { return partition_; }
void set_partition(std::int32_t value) { partition_ = value; }
static constexpr int kNextOffsetFieldNumber = 3;
void clear_next_offset() { proto::clear(next_offset_); }
std::int64_t next_offset() const { return next_offset_; }
void set_next_offset(std::int64_t value) { next_offset_ = value; }
static constexpr int kJobsFieldNumber = 4;
void clear_jobs() { proto::clear(jobs_); }
int jobs_size() const { return static_cast<int>(jobs_.size()); }
const proto::Repeated<Job>& jobs() const { return jobs_; }
proto::Repeated<Job>* mutable_jobs() { return &jobs_; }
const Job& jobs(int index) const { return jobs_[index]; }
Job* mutable_jobs(int index) { return &jobs_[index]; }
Job* add_jobs() { return jobs_.Add(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string topic_{};
std::int32_t partition_{};
std::int64_t next_offset_{};
proto::Repeated<Job> jobs_{};
};
class EditQueue final : public ProtoMessage {
 public:
class Change final : public ProtoMessage {
 public:
static constexpr int kNameFieldNumber = 1;
void clear_name() { proto::clear(name_); }
const std::string& name() const { return name_; }
std::string* mutable_name() { return &name_; }
template <class... Value> void set_name(Value&&... value) { proto::assign(name_, std::forward<Value>(value)...); }
static constexpr int kValueFieldNumber = 2;
void clear_value() { proto::clear(value_); }
bool has_value() const { return value_.has_value(); }
const std::string& value() const { static const std::string kAbsent; return value_ ? *value_ : kAbsent; }
std::string* mutable_value() { return value_ ? &*value_ : &value_.emplace(); }
template <class... Value> void set_value(Value&&... value) { proto::assign(*mutable_value(), std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string name_{};
std::optional<std::string> value_{};
};
static constexpr int kQueueFieldNumber = 1;
void clear_queue() { proto::clear(queue_); }
const std::string& queue() const { return queue_; }
std::string* mutable_queue() { return &queue_; }
template <class... Value> void set_queue(Value&&... value) { proto::assign(queue_, std::forward<Value>(value)...); }
static constexpr int kCreateFieldNumber = 2;
void clear_create() { proto::clear(create_); }
bool create() const { return create_; }
void set_create(bool value) { create_ = value; }
static constexpr int kChangesFieldNumber = 3;
void clear_changes() { proto::clear(changes_); }
int changes_size() const { return static_cast<int>(changes_.size()); }
const proto::Repeated<Change>& changes() const { return changes_; }
proto::Repeated<Change>* mutable_changes() { return &changes_; }
const Change& changes(int index) const { return changes_[index]; }
Change* mutable_changes(int index) { return &changes_[index]; }
Change* add_changes() { return changes_.Add(); }
static constexpr int kAttachFieldNumber = 4;
void clear_attach() { proto::clear(attach_); }
int attach_size() const { return static_cast<int>(attach_.size()); }
const proto::Repeated<std::string>& attach() const { return attach_; }
proto::Repeated<std::string>* mutable_attach() { return &attach_; }
const std::string& attach(int index) const { return attach_[index]; }
std::string* mutable_attach(int index) { return &attach_[index]; }
std::string* add_attach() { return attach_.Add(); }
template <class... Value> void add_attach(Value&&... value) { proto::assign(*attach_.Add(), std::forward<Value>(value)...); }
static constexpr int kDetachFieldNumber = 5;
void clear_detach() { proto::clear(detach_); }
int detach_size() const { return static_cast<int>(detach_.size()); }
const proto::Repeated<std::string>& detach() const { return detach_; }
proto::Repeated<std::string>* mutable_detach() { return &detach_; }
const std::string& detach(int index) const { return detach_[index]; }
std::string* mutable_detach(int index) { return &detach_[index]; }
std::string* add_detach() { return detach_.Add(); }
template <class... Value> void add_detach(Value&&... value) { proto::assign(*detach_.Add(), std::forward<Value>(value)...); }
static constexpr int kValidateOnlyFieldNumber = 6;
void clear_validate_only() { proto::clear(validate_only_); }
bool validate_only() const { return validate_only_; }
void set_validate_only(bool value) { validate_only_ = value; }
static constexpr int kRestoreFieldNumber = 7;
void clear_restore() { proto::clear(restore_); }
bool has_restore() const { return restore_.has(); }
const SavedJobs& restore() const { return *restore_; }
SavedJobs* mutable_restore() { return restore_.make(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string queue_{};
bool create_{};
proto::Repeated<Change> changes_{};
proto::Repeated<std::string> attach_{};
proto::Repeated<std::string> detach_{};
bool validate_only_{};
proto::Nested<SavedJobs> restore_{};
};
class QueueEdited final : public ProtoMessage {
 public:
static constexpr int kNoteFieldNumber = 1;
void clear_note() { proto::clear(note_); }
const std::string& note() const { return note_; }
std::string* mutable_note() { return &note_; }
template <class... Value> void set_note(Value&&... value) { proto::assign(note_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string note_{};
};
class DeleteQueue final : public ProtoMessage {
 public:
static constexpr int kQueueFieldNumber = 1;
void clear_queue() { proto::clear(queue_); }
const std::string& queue() const { return queue_; }
std::string* mutable_queue() { return &queue_; }
template <class... Value> void set_queue(Value&&... value) { proto::assign(queue_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string queue_{};
};
class JobFigures final : public ProtoMessage {
 public:
static constexpr int kReadyFieldNumber = 1;
void clear_ready() { proto::clear(ready_); }
std::uint64_t ready() const { return ready_; }
void set_ready(std::uint64_t value) { ready_ = value; }
static constexpr int kRunningFieldNumber = 2;
void clear_running() { proto::clear(running_); }
std::uint64_t running() const { return running_; }
void set_running(std::uint64_t value) { running_ = value; }
static constexpr int kWaitingFieldNumber = 3;
void clear_waiting() { proto::clear(waiting_); }
std::uint64_t waiting() const { return waiting_; }
void set_waiting(std::uint64_t value) { waiting_ = value; }
static constexpr int kBlockedFieldNumber = 4;
void clear_blocked() { proto::clear(blocked_); }
std::uint64_t blocked() const { return blocked_; }
void set_blocked(std::uint64_t value) { blocked_ = value; }
static constexpr int kDeadFieldNumber = 5;
void clear_dead() { proto::clear(dead_); }
std::uint64_t dead() const { return dead_; }
void set_dead(std::uint64_t value) { dead_ = value; }
static constexpr int kLostFieldNumber = 6;
void clear_lost() { proto::clear(lost_); }
std::uint64_t lost() const { return lost_; }
void set_lost(std::uint64_t value) { lost_ = value; }
static constexpr int kOldestMsFieldNumber = 7;
void clear_oldest_ms() { proto::clear(oldest_ms_); }
std::uint64_t oldest_ms() const { return oldest_ms_; }
void set_oldest_ms(std::uint64_t value) { oldest_ms_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint64_t ready_{};
std::uint64_t running_{};
std::uint64_t waiting_{};
std::uint64_t blocked_{};
std::uint64_t dead_{};
std::uint64_t lost_{};
std::uint64_t oldest_ms_{};
};
class QueueEntry final : public ProtoMessage {
 public:
static constexpr int kNameFieldNumber = 1;
void clear_name() { proto::clear(name_); }
const std::string& name() const { return name_; }
std::string* mutable_name() { return &name_; }
template <class... Value> void set_name(Value&&... value) { proto::assign(name_, std::forward<Value>(value)...); }
static constexpr int kTopicsFieldNumber = 2;
void clear_topics() { proto::clear(topics_); }
int topics_size() const { return static_cast<int>(topics_.size()); }
const proto::Repeated<std::string>& topics() const { return topics_; }
proto::Repeated<std::string>* mutable_topics() { return &topics_; }
const std::string& topics(int index) const { return topics_[index]; }
std::string* mutable_topics(int index) { return &topics_[index]; }
std::string* add_topics() { return topics_.Add(); }
template <class... Value> void add_topics(Value&&... value) { proto::assign(*topics_.Add(), std::forward<Value>(value)...); }
static constexpr int kJobsFieldNumber = 3;
void clear_jobs() { proto::clear(jobs_); }
bool has_jobs() const { return jobs_.has(); }
const JobFigures& jobs() const { return *jobs_; }
JobFigures* mutable_jobs() { return jobs_.make(); }
static constexpr int kWorkersFieldNumber = 4;
void clear_workers() { proto::clear(workers_); }
std::uint64_t workers() const { return workers_; }
void set_workers(std::uint64_t value) { workers_ = value; }
static constexpr int kPausedFieldNumber = 5;
void clear_paused() { proto::clear(paused_); }
bool paused() const { return paused_; }
void set_paused(bool value) { paused_ = value; }
static constexpr int kIncompleteFieldNumber = 6;
void clear_incomplete() { proto::clear(incomplete_); }
bool incomplete() const { return incomplete_; }
void set_incomplete(bool value) { incomplete_ = value; }
static constexpr int kHasGapsFieldNumber = 7;
void clear_has_gaps() { proto::clear(has_gaps_); }
bool has_gaps() const { return has_gaps_; }
void set_has_gaps(bool value) { has_gaps_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string name_{};
proto::Repeated<std::string> topics_{};
proto::Nested<JobFigures> jobs_{};
std::uint64_t workers_{};
bool paused_{};
bool incomplete_{};
bool has_gaps_{};
};
class ListQueues final : public ProtoMessage {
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
class QueueList final : public ProtoMessage {
 public:
static constexpr int kQueuesFieldNumber = 1;
void clear_queues() { proto::clear(queues_); }
int queues_size() const { return static_cast<int>(queues_.size()); }
const proto::Repeated<QueueEntry>& queues() const { return queues_; }
proto::Repeated<QueueEntry>* mutable_queues() { return &queues_; }
const QueueEntry& queues(int index) const { return queues_[index]; }
QueueEntry* mutable_queues(int index) { return &queues_[index]; }
QueueEntry* add_queues() { return queues_.Add(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<QueueEntry> queues_{};
};
class DescribeQueue final : public ProtoMessage {
 public:
static constexpr int kQueueFieldNumber = 1;
void clear_queue() { proto::clear(queue_); }
const std::string& queue() const { return queue_; }
std::string* mutable_queue() { return &queue_; }
template <class... Value> void set_queue(Value&&... value) { proto::assign(queue_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string queue_{};
};
class QueueDescription final : public ProtoMessage {
 public:
class Value final : public ProtoMessage {
 public:
static constexpr int kNameFieldNumber = 1;
void clear_name() { proto::clear(name_); }
const std::string& name() const { return name_; }
std::string* mutable_name() { return &name_; }
template <class... Value> void set_name(Value&&... value) { proto::assign(name_, std::forward<Value>(value)...); }
static constexpr int kValueFieldNumber = 2;
void clear_value() { proto::clear(value_); }
const std::string& value() const { return value_; }
std::string* mutable_value() { return &value_; }
template <class... Value> void set_value(Value&&... value) { proto::assign(value_, std::forward<Value>(value)...); }
static constexpr int kDefaultValueFieldNumber = 3;
void clear_default_value() { proto::clear(default_value_); }
const std::string& default_value() const { return default_value_; }
std::string* mutable_default_value() { return &default_value_; }
template <class... Value> void set_default_value(Value&&... value) { proto::assign(default_value_, std::forward<Value>(value)...); }
static constexpr int kHelpFieldNumber = 4;
void clear_help() { proto::clear(help_); }
const std::string& help() const { return help_; }
std::string* mutable_help() { return &help_; }
template <class... Value> void set_help(Value&&... value) { proto::assign(help_, std::forward<Value>(value)...); }
static constexpr int kIsDefaultFieldNumber = 5;
void clear_is_default() { proto::clear(is_default_); }
bool is_default() const { return is_default_; }
void set_is_default(bool value) { is_default_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string name_{};
std::string value_{};
std::string default_value_{};
std::string help_{};
bool is_default_{};
};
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
static constexpr int kLeaderNodeFieldNumber = 3;
void clear_leader_node() { proto::clear(leader_node_); }
std::int32_t leader_node() const { return leader_node_; }
void set_leader_node(std::int32_t value) { leader_node_ = value; }
static constexpr int kErrorFieldNumber = 4;
void clear_error() { proto::clear(error_); }
bool has_error() const { return error_.has(); }
const Error& error() const { return *error_; }
Error* mutable_error() { return error_.make(); }
static constexpr int kJobsFieldNumber = 5;
void clear_jobs() { proto::clear(jobs_); }
bool has_jobs() const { return jobs_.has(); }
const JobFigures& jobs() const { return *jobs_; }
JobFigures* mutable_jobs() { return jobs_.make(); }
static constexpr int kNextOffsetFieldNumber = 6;
void clear_next_offset() { proto::clear(next_offset_); }
std::int64_t next_offset() const { return next_offset_; }
void set_next_offset(std::int64_t value) { next_offset_ = value; }
static constexpr int kHeldBytesFieldNumber = 7;
void clear_held_bytes() { proto::clear(held_bytes_); }
std::uint64_t held_bytes() const { return held_bytes_; }
void set_held_bytes(std::uint64_t value) { held_bytes_ = value; }
static constexpr int kSpoolBytesFieldNumber = 8;
void clear_spool_bytes() { proto::clear(spool_bytes_); }
std::uint64_t spool_bytes() const { return spool_bytes_; }
void set_spool_bytes(std::uint64_t value) { spool_bytes_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string topic_{};
std::int32_t partition_{};
std::int32_t leader_node_{};
proto::Nested<Error> error_{};
proto::Nested<JobFigures> jobs_{};
std::int64_t next_offset_{};
std::uint64_t held_bytes_{};
std::uint64_t spool_bytes_{};
};
class Worker final : public ProtoMessage {
 public:
static constexpr int kIdFieldNumber = 1;
void clear_id() { proto::clear(id_); }
std::uint64_t id() const { return id_; }
void set_id(std::uint64_t value) { id_ = value; }
static constexpr int kNameFieldNumber = 2;
void clear_name() { proto::clear(name_); }
const std::string& name() const { return name_; }
std::string* mutable_name() { return &name_; }
template <class... Value> void set_name(Value&&... value) { proto::assign(name_, std::forward<Value>(value)...); }
static constexpr int kKafkaFieldNumber = 3;
void clear_kafka() { proto::clear(kafka_); }
bool kafka() const { return kafka_; }
void set_kafka(bool value) { kafka_ = value; }
static constexpr int kAddressFieldNumber = 4;
void clear_address() { proto::clear(address_); }
const std::string& address() const { return address_; }
std::string* mutable_address() { return &address_; }
template <class... Value> void set_address(Value&&... value) { proto::assign(address_, std::forward<Value>(value)...); }
static constexpr int kPrincipalFieldNumber = 5;
void clear_principal() { proto::clear(principal_); }
const std::string& principal() const { return principal_; }
std::string* mutable_principal() { return &principal_; }
template <class... Value> void set_principal(Value&&... value) { proto::assign(principal_, std::forward<Value>(value)...); }
static constexpr int kRunningFieldNumber = 6;
void clear_running() { proto::clear(running_); }
std::uint64_t running() const { return running_; }
void set_running(std::uint64_t value) { running_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint64_t id_{};
std::string name_{};
bool kafka_{};
std::string address_{};
std::string principal_{};
std::uint64_t running_{};
};
class Cause final : public ProtoMessage {
 public:
static constexpr int kCodeFieldNumber = 1;
void clear_code() { proto::clear(code_); }
const std::string& code() const { return code_; }
std::string* mutable_code() { return &code_; }
template <class... Value> void set_code(Value&&... value) { proto::assign(code_, std::forward<Value>(value)...); }
static constexpr int kIsWarningFieldNumber = 2;
void clear_is_warning() { proto::clear(is_warning_); }
bool is_warning() const { return is_warning_; }
void set_is_warning(bool value) { is_warning_ = value; }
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
static constexpr int kJobFieldNumber = 5;
void clear_job() { proto::clear(job_); }
const std::string& job() const { return job_; }
std::string* mutable_job() { return &job_; }
template <class... Value> void set_job(Value&&... value) { proto::assign(job_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string code_{};
bool is_warning_{};
std::string text_{};
std::string advice_{};
std::string job_{};
};
static constexpr int kQueueFieldNumber = 1;
void clear_queue() { proto::clear(queue_); }
bool has_queue() const { return queue_.has(); }
const QueueEntry& queue() const { return *queue_; }
QueueEntry* mutable_queue() { return queue_.make(); }
static constexpr int kSettingsFieldNumber = 2;
void clear_settings() { proto::clear(settings_); }
int settings_size() const { return static_cast<int>(settings_.size()); }
const proto::Repeated<Value>& settings() const { return settings_; }
proto::Repeated<Value>* mutable_settings() { return &settings_; }
const Value& settings(int index) const { return settings_[index]; }
Value* mutable_settings(int index) { return &settings_[index]; }
Value* add_settings() { return settings_.Add(); }
static constexpr int kPartitionsFieldNumber = 3;
void clear_partitions() { proto::clear(partitions_); }
int partitions_size() const { return static_cast<int>(partitions_.size()); }
const proto::Repeated<Partition>& partitions() const { return partitions_; }
proto::Repeated<Partition>* mutable_partitions() { return &partitions_; }
const Partition& partitions(int index) const { return partitions_[index]; }
Partition* mutable_partitions(int index) { return &partitions_[index]; }
Partition* add_partitions() { return partitions_.Add(); }
static constexpr int kWorkersFieldNumber = 4;
void clear_workers() { proto::clear(workers_); }
int workers_size() const { return static_cast<int>(workers_.size()); }
const proto::Repeated<Worker>& workers() const { return workers_; }
proto::Repeated<Worker>* mutable_workers() { return &workers_; }
const Worker& workers(int index) const { return workers_[index]; }
Worker* mutable_workers(int index) { return &workers_[index]; }
Worker* add_workers() { return workers_.Add(); }
static constexpr int kCausesFieldNumber = 5;
void clear_causes() { proto::clear(causes_); }
int causes_size() const { return static_cast<int>(causes_.size()); }
const proto::Repeated<Cause>& causes() const { return causes_; }
proto::Repeated<Cause>* mutable_causes() { return &causes_; }
const Cause& causes(int index) const { return causes_[index]; }
Cause* mutable_causes(int index) { return &causes_[index]; }
Cause* add_causes() { return causes_.Add(); }
static constexpr int kDoneFieldNumber = 6;
void clear_done() { proto::clear(done_); }
std::uint64_t done() const { return done_; }
void set_done(std::uint64_t value) { done_ = value; }
static constexpr int kRetriedFieldNumber = 7;
void clear_retried() { proto::clear(retried_); }
std::uint64_t retried() const { return retried_; }
void set_retried(std::uint64_t value) { retried_ = value; }
static constexpr int kPurgedFieldNumber = 8;
void clear_purged() { proto::clear(purged_); }
std::uint64_t purged() const { return purged_; }
void set_purged(std::uint64_t value) { purged_ = value; }
static constexpr int kExpiredFieldNumber = 9;
void clear_expired() { proto::clear(expired_); }
std::uint64_t expired() const { return expired_; }
void set_expired(std::uint64_t value) { expired_ = value; }
static constexpr int kRedrivenMsFieldNumber = 10;
void clear_redriven_ms() { proto::clear(redriven_ms_); }
std::int64_t redriven_ms() const { return redriven_ms_; }
void set_redriven_ms(std::int64_t value) { redriven_ms_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Nested<QueueEntry> queue_{};
proto::Repeated<Value> settings_{};
proto::Repeated<Partition> partitions_{};
proto::Repeated<Worker> workers_{};
proto::Repeated<Cause> causes_{};
std::uint64_t done_{};
std::uint64_t retried_{};
std::uint64_t purged_{};
std::uint64_t expired_{};
std::int64_t redriven_ms_{};
};
class JobPlace final : public ProtoMessage {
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
static constexpr int kOffsetFieldNumber = 3;
void clear_offset() { proto::clear(offset_); }
std::int64_t offset() const { return offset_; }
void set_offset(std::int64_t value) { offset_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string topic_{};
std::int32_t partition_{};
std::int64_t offset_{};
};
class PeekJobs final : public ProtoMessage {
 public:
static constexpr int kQueueFieldNumber = 1;
void clear_queue() { proto::clear(queue_); }
const std::string& queue() const { return queue_; }
std::string* mutable_queue() { return &queue_; }
template <class... Value> void set_queue(Value&&... value) { proto::assign(queue_, std::forward<Value>(value)...); }
static constexpr int kStateFieldNumber = 2;
void clear_state() { proto::clear(state_); }
const std::string& state() const { return state_; }
std::string* mutable_state() { return &state_; }
template <class... Value> void set_state(Value&&... value) { proto::assign(state_, std::forward<Value>(value)...); }
static constexpr int kCursorFieldNumber = 3;
void clear_cursor() { proto::clear(cursor_); }
const std::string& cursor() const { return cursor_; }
std::string* mutable_cursor() { return &cursor_; }
template <class... Value> void set_cursor(Value&&... value) { proto::assign(cursor_, std::forward<Value>(value)...); }
static constexpr int kLimitFieldNumber = 4;
void clear_limit() { proto::clear(limit_); }
std::uint32_t limit() const { return limit_; }
void set_limit(std::uint32_t value) { limit_ = value; }
static constexpr int kWithoutUnreadFieldNumber = 5;
void clear_without_unread() { proto::clear(without_unread_); }
bool without_unread() const { return without_unread_; }
void set_without_unread(bool value) { without_unread_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string queue_{};
std::string state_{};
std::string cursor_{};
std::uint32_t limit_{};
bool without_unread_{};
};
class FindJob final : public ProtoMessage {
 public:
static constexpr int kQueueFieldNumber = 1;
void clear_queue() { proto::clear(queue_); }
const std::string& queue() const { return queue_; }
std::string* mutable_queue() { return &queue_; }
template <class... Value> void set_queue(Value&&... value) { proto::assign(queue_, std::forward<Value>(value)...); }
static constexpr int kJobFieldNumber = 2;
void clear_job() { proto::clear(job_); }
bool has_job() const { return job_.has(); }
const JobPlace& job() const { return *job_; }
JobPlace* mutable_job() { return job_.make(); }
static constexpr int kWithRecordFieldNumber = 3;
void clear_with_record() { proto::clear(with_record_); }
bool with_record() const { return with_record_; }
void set_with_record(bool value) { with_record_ = value; }
static constexpr int kSearchesOnFieldNumber = 4;
void clear_searches_on() { proto::clear(searches_on_); }
bool searches_on() const { return searches_on_; }
void set_searches_on(bool value) { searches_on_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string queue_{};
proto::Nested<JobPlace> job_{};
bool with_record_{};
bool searches_on_{};
};
class JobList final : public ProtoMessage {
 public:
class Entry final : public ProtoMessage {
 public:
static constexpr int kJobFieldNumber = 1;
void clear_job() { proto::clear(job_); }
bool has_job() const { return job_.has(); }
const JobPlace& job() const { return *job_; }
JobPlace* mutable_job() { return job_.make(); }
static constexpr int kStateFieldNumber = 2;
void clear_state() { proto::clear(state_); }
const std::string& state() const { return state_; }
std::string* mutable_state() { return &state_; }
template <class... Value> void set_state(Value&&... value) { proto::assign(state_, std::forward<Value>(value)...); }
static constexpr int kAttemptsFieldNumber = 3;
void clear_attempts() { proto::clear(attempts_); }
std::uint32_t attempts() const { return attempts_; }
void set_attempts(std::uint32_t value) { attempts_ = value; }
static constexpr int kTimeMsFieldNumber = 4;
void clear_time_ms() { proto::clear(time_ms_); }
std::int64_t time_ms() const { return time_ms_; }
void set_time_ms(std::int64_t value) { time_ms_ = value; }
static constexpr int kReasonFieldNumber = 5;
void clear_reason() { proto::clear(reason_); }
const std::string& reason() const { return reason_; }
std::string* mutable_reason() { return &reason_; }
template <class... Value> void set_reason(Value&&... value) { proto::assign(reason_, std::forward<Value>(value)...); }
static constexpr int kWorkerFieldNumber = 6;
void clear_worker() { proto::clear(worker_); }
std::uint64_t worker() const { return worker_; }
void set_worker(std::uint64_t value) { worker_ = value; }
static constexpr int kRecordFieldNumber = 7;
void clear_record() { proto::clear(record_); }
const std::string& record() const { return record_; }
std::string* mutable_record() { return &record_; }
template <class... Value> void set_record(Value&&... value) { proto::assign(record_, std::forward<Value>(value)...); }
static constexpr int kShortenedFieldNumber = 8;
void clear_shortened() { proto::clear(shortened_); }
bool shortened() const { return shortened_; }
void set_shortened(bool value) { shortened_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Nested<JobPlace> job_{};
std::string state_{};
std::uint32_t attempts_{};
std::int64_t time_ms_{};
std::string reason_{};
std::uint64_t worker_{};
std::string record_{};
bool shortened_{};
};
static constexpr int kJobsFieldNumber = 1;
void clear_jobs() { proto::clear(jobs_); }
int jobs_size() const { return static_cast<int>(jobs_.size()); }
const proto::Repeated<Entry>& jobs() const { return jobs_; }
proto::Repeated<Entry>* mutable_jobs() { return &jobs_; }
const Entry& jobs(int index) const { return jobs_[index]; }
Entry* mutable_jobs(int index) { return &jobs_[index]; }
Entry* add_jobs() { return jobs_.Add(); }
static constexpr int kCursorFieldNumber = 2;
void clear_cursor() { proto::clear(cursor_); }
const std::string& cursor() const { return cursor_; }
std::string* mutable_cursor() { return &cursor_; }
template <class... Value> void set_cursor(Value&&... value) { proto::assign(cursor_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<Entry> jobs_{};
std::string cursor_{};
};
class RedriveJobs final : public ProtoMessage {
 public:
static constexpr int kQueueFieldNumber = 1;
void clear_queue() { proto::clear(queue_); }
const std::string& queue() const { return queue_; }
std::string* mutable_queue() { return &queue_; }
template <class... Value> void set_queue(Value&&... value) { proto::assign(queue_, std::forward<Value>(value)...); }
static constexpr int kWaitingFieldNumber = 2;
void clear_waiting() { proto::clear(waiting_); }
bool waiting() const { return waiting_; }
void set_waiting(bool value) { waiting_ = value; }
static constexpr int kJobFieldNumber = 3;
void clear_job() { proto::clear(job_); }
bool has_job() const { return job_.has(); }
const JobPlace& job() const { return *job_; }
JobPlace* mutable_job() { return job_.make(); }
static constexpr int kRetriesFieldNumber = 4;
void clear_retries() { proto::clear(retries_); }
bool retries() const { return retries_; }
void set_retries(bool value) { retries_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string queue_{};
bool waiting_{};
proto::Nested<JobPlace> job_{};
bool retries_{};
};
class PurgeJobs final : public ProtoMessage {
 public:
static constexpr int kQueueFieldNumber = 1;
void clear_queue() { proto::clear(queue_); }
const std::string& queue() const { return queue_; }
std::string* mutable_queue() { return &queue_; }
template <class... Value> void set_queue(Value&&... value) { proto::assign(queue_, std::forward<Value>(value)...); }
static constexpr int kDeadFieldNumber = 2;
void clear_dead() { proto::clear(dead_); }
bool dead() const { return dead_; }
void set_dead(bool value) { dead_ = value; }
static constexpr int kJobFieldNumber = 3;
void clear_job() { proto::clear(job_); }
bool has_job() const { return job_.has(); }
const JobPlace& job() const { return *job_; }
JobPlace* mutable_job() { return job_.make(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string queue_{};
bool dead_{};
proto::Nested<JobPlace> job_{};
};
class JobsChanged final : public ProtoMessage {
 public:
static constexpr int kCountFieldNumber = 1;
void clear_count() { proto::clear(count_); }
std::uint64_t count() const { return count_; }
void set_count(std::uint64_t value) { count_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint64_t count_{};
};
}
