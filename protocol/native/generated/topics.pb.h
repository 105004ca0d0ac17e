// Made of protocol/native/topics.proto by scripts/proto_messages.
#pragma once
#include "protocol/base/proto_fields.h"
#include "protocol/native/layout.pb.h"
#include "protocol/native/session.pb.h"
#include "protocol/native/subscribe.pb.h"
namespace sluice::native::pb {
class Offsets final : public ProtoMessage {
 public:
class Part final : public ProtoMessage {
 public:
static constexpr int kTopicFieldNumber = 1;
void clear_topic() { proto::clear(topic_); }
const std::string& topic() const { return topic_; }
std::string* mutable_topic() { return &topic_; }
template <class... Value> void set_topic(Value&&... value) { proto::assign(topic_, std::forward<Value>(value)...); }
static constexpr int kTopicIdFieldNumber = 2;
void clear_topic_id() { proto::clear(topic_id_); }
const std::string& topic_id() const { return topic_id_; }
std::string* mutable_topic_id() { return &topic_id_; }
template <class... Value> void set_topic_id(Value&&... value) { proto::assign(topic_id_, std::forward<Value>(value)...); }
static constexpr int kPartitionFieldNumber = 3;
void clear_partition() { proto::clear(partition_); }
std::int32_t partition() const { return partition_; }
void set_partition(std::int32_t value) { partition_ = value; }
static constexpr int kPositionFieldNumber = 4;
void clear_position() { proto::clear(position_); }
bool has_position() const { return position_.has(); }
const Position& position() const { return *position_; }
Position* mutable_position() { return position_.make(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string topic_{};
std::string topic_id_{};
std::int32_t partition_{};
proto::Nested<Position> position_{};
};
static constexpr int kPartsFieldNumber = 1;
void clear_parts() { proto::clear(parts_); }
int parts_size() const { return static_cast<int>(parts_.size()); }
const proto::Repeated<Part>& parts() const { return parts_; }
proto::Repeated<Part>* mutable_parts() { return &parts_; }
const Part& parts(int index) const { return parts_[index]; }
Part* mutable_parts(int index) { return &parts_[index]; }
Part* add_parts() { return parts_.Add(); }
static constexpr int kUncommittedFieldNumber = 100;
void clear_uncommitted() { proto::clear(uncommitted_); }
bool uncommitted() const { return uncommitted_; }
void set_uncommitted(bool value) { uncommitted_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<Part> parts_{};
bool uncommitted_{};
};
class OffsetsReply final : public ProtoMessage {
 public:
class Part final : public ProtoMessage {
 public:
static constexpr int kOffsetFieldNumber = 1;
void clear_offset() { proto::clear(offset_); }
std::int64_t offset() const { return offset_; }
void set_offset(std::int64_t value) { offset_ = value; }
static constexpr int kTimestampMsFieldNumber = 2;
void clear_timestamp_ms() { proto::clear(timestamp_ms_); }
std::int64_t timestamp_ms() const { return timestamp_ms_; }
void set_timestamp_ms(std::int64_t value) { timestamp_ms_ = value; }
static constexpr int kLeaderEpochFieldNumber = 3;
void clear_leader_epoch() { proto::clear(leader_epoch_); }
std::int32_t leader_epoch() const { return leader_epoch_; }
void set_leader_epoch(std::int32_t value) { leader_epoch_ = value; }
static constexpr int kErrorFieldNumber = 4;
void clear_error() { proto::clear(error_); }
bool has_error() const { return error_.has(); }
const Error& error() const { return *error_; }
Error* mutable_error() { return error_.make(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::int64_t offset_{};
std::int64_t timestamp_ms_{};
std::int32_t leader_epoch_{};
proto::Nested<Error> error_{};
};
static constexpr int kPartsFieldNumber = 1;
void clear_parts() { proto::clear(parts_); }
int parts_size() const { return static_cast<int>(parts_.size()); }
const proto::Repeated<Part>& parts() const { return parts_; }
proto::Repeated<Part>* mutable_parts() { return &parts_; }
const Part& parts(int index) const { return parts_[index]; }
Part* mutable_parts(int index) { return &parts_[index]; }
Part* add_parts() { return parts_.Add(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<Part> parts_{};
};
class CreateTopic final : public ProtoMessage {
 public:
static constexpr int kNameFieldNumber = 1;
void clear_name() { proto::clear(name_); }
const std::string& name() const { return name_; }
std::string* mutable_name() { return &name_; }
template <class... Value> void set_name(Value&&... value) { proto::assign(name_, std::forward<Value>(value)...); }
static constexpr int kPartitionsFieldNumber = 2;
void clear_partitions() { proto::clear(partitions_); }
std::uint32_t partitions() const { return partitions_; }
void set_partitions(std::uint32_t value) { partitions_ = value; }
static constexpr int kReplicationFactorFieldNumber = 3;
void clear_replication_factor() { proto::clear(replication_factor_); }
std::uint32_t replication_factor() const { return replication_factor_; }
void set_replication_factor(std::uint32_t value) { replication_factor_ = value; }
static constexpr int kSettingsFieldNumber = 4;
void clear_settings() { proto::clear(settings_); }
int settings_size() const { return static_cast<int>(settings_.size()); }
const proto::Repeated<Setting>& settings() const { return settings_; }
proto::Repeated<Setting>* mutable_settings() { return &settings_; }
const Setting& settings(int index) const { return settings_[index]; }
Setting* mutable_settings(int index) { return &settings_[index]; }
Setting* add_settings() { return settings_.Add(); }
static constexpr int kValidateOnlyFieldNumber = 5;
void clear_validate_only() { proto::clear(validate_only_); }
bool validate_only() const { return validate_only_; }
void set_validate_only(bool value) { validate_only_ = value; }
static constexpr int kTimeoutMsFieldNumber = 6;
void clear_timeout_ms() { proto::clear(timeout_ms_); }
std::uint32_t timeout_ms() const { return timeout_ms_; }
void set_timeout_ms(std::uint32_t value) { timeout_ms_ = value; }
static constexpr int kFirstOffsetsFieldNumber = 7;
void clear_first_offsets() { proto::clear(first_offsets_); }
int first_offsets_size() const { return static_cast<int>(first_offsets_.size()); }
const std::vector<std::int64_t>& first_offsets() const { return first_offsets_; }
std::vector<std::int64_t>* mutable_first_offsets() { return &first_offsets_; }
std::int64_t first_offsets(int index) const { return first_offsets_[static_cast<std::size_t>(index)]; }
void add_first_offsets(std::int64_t value) { first_offsets_.push_back(value); }
static constexpr int kMostLogTopicsFieldNumber = 8;
void clear_most_log_topics() { proto::clear(most_log_topics_); }
std::uint32_t most_log_topics() const { return most_log_topics_; }
void set_most_log_topics(std::uint32_t value) { most_log_topics_ = value; }
static constexpr int kRestoresFieldNumber = 9;
void clear_restores() { proto::clear(restores_); }
bool restores() const { return restores_; }
void set_restores(bool value) { restores_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string name_{};
std::uint32_t partitions_{};
std::uint32_t replication_factor_{};
proto::Repeated<Setting> settings_{};
bool validate_only_{};
std::uint32_t timeout_ms_{};
std::vector<std::int64_t> first_offsets_{};
std::uint32_t most_log_topics_{};
bool restores_{};
};
class TopicCreated final : public ProtoMessage {
 public:
static constexpr int kTopicFieldNumber = 1;
void clear_topic() { proto::clear(topic_); }
bool has_topic() const { return topic_.has(); }
const TopicLayout& topic() const { return *topic_; }
TopicLayout* mutable_topic() { return topic_.make(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Nested<TopicLayout> topic_{};
};
class DeleteTopic final : public ProtoMessage {
 public:
static constexpr int kNameFieldNumber = 1;
void clear_name() { proto::clear(name_); }
const std::string& name() const { return name_; }
std::string* mutable_name() { return &name_; }
template <class... Value> void set_name(Value&&... value) { proto::assign(name_, std::forward<Value>(value)...); }
static constexpr int kTopicIdFieldNumber = 2;
void clear_topic_id() { proto::clear(topic_id_); }
const std::string& topic_id() const { return topic_id_; }
std::string* mutable_topic_id() { return &topic_id_; }
template <class... Value> void set_topic_id(Value&&... value) { proto::assign(topic_id_, std::forward<Value>(value)...); }
static constexpr int kTimeoutMsFieldNumber = 3;
void clear_timeout_ms() { proto::clear(timeout_ms_); }
std::uint32_t timeout_ms() const { return timeout_ms_; }
void set_timeout_ms(std::uint32_t value) { timeout_ms_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string name_{};
std::string topic_id_{};
std::uint32_t timeout_ms_{};
};
class AlterTopic final : public ProtoMessage {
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
static constexpr int kNameFieldNumber = 1;
void clear_name() { proto::clear(name_); }
const std::string& name() const { return name_; }
std::string* mutable_name() { return &name_; }
template <class... Value> void set_name(Value&&... value) { proto::assign(name_, std::forward<Value>(value)...); }
static constexpr int kChangesFieldNumber = 2;
void clear_changes() { proto::clear(changes_); }
int changes_size() const { return static_cast<int>(changes_.size()); }
const proto::Repeated<Change>& changes() const { return changes_; }
proto::Repeated<Change>* mutable_changes() { return &changes_; }
const Change& changes(int index) const { return changes_[index]; }
Change* mutable_changes(int index) { return &changes_[index]; }
Change* add_changes() { return changes_.Add(); }
static constexpr int kValidateOnlyFieldNumber = 3;
void clear_validate_only() { proto::clear(validate_only_); }
bool validate_only() const { return validate_only_; }
void set_validate_only(bool value) { validate_only_ = value; }
static constexpr int kTimeoutMsFieldNumber = 4;
void clear_timeout_ms() { proto::clear(timeout_ms_); }
std::uint32_t timeout_ms() const { return timeout_ms_; }
void set_timeout_ms(std::uint32_t value) { timeout_ms_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string name_{};
proto::Repeated<Change> changes_{};
bool validate_only_{};
std::uint32_t timeout_ms_{};
};
class GrowTopic final : public ProtoMessage {
 public:
static constexpr int kNameFieldNumber = 1;
void clear_name() { proto::clear(name_); }
const std::string& name() const { return name_; }
std::string* mutable_name() { return &name_; }
template <class... Value> void set_name(Value&&... value) { proto::assign(name_, std::forward<Value>(value)...); }
static constexpr int kPartitionsFieldNumber = 2;
void clear_partitions() { proto::clear(partitions_); }
std::uint32_t partitions() const { return partitions_; }
void set_partitions(std::uint32_t value) { partitions_ = value; }
static constexpr int kValidateOnlyFieldNumber = 3;
void clear_validate_only() { proto::clear(validate_only_); }
bool validate_only() const { return validate_only_; }
void set_validate_only(bool value) { validate_only_ = value; }
static constexpr int kTimeoutMsFieldNumber = 4;
void clear_timeout_ms() { proto::clear(timeout_ms_); }
std::uint32_t timeout_ms() const { return timeout_ms_; }
void set_timeout_ms(std::uint32_t value) { timeout_ms_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string name_{};
std::uint32_t partitions_{};
bool validate_only_{};
std::uint32_t timeout_ms_{};
};
class DescribeTopic final : public ProtoMessage {
 public:
static constexpr int kNameFieldNumber = 1;
void clear_name() { proto::clear(name_); }
const std::string& name() const { return name_; }
std::string* mutable_name() { return &name_; }
template <class... Value> void set_name(Value&&... value) { proto::assign(name_, std::forward<Value>(value)...); }
static constexpr int kTopicIdFieldNumber = 2;
void clear_topic_id() { proto::clear(topic_id_); }
const std::string& topic_id() const { return topic_id_; }
std::string* mutable_topic_id() { return &topic_id_; }
template <class... Value> void set_topic_id(Value&&... value) { proto::assign(topic_id_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string name_{};
std::string topic_id_{};
};
class TopicDescription final : public ProtoMessage {
 public:
class SettingInfo final : public ProtoMessage {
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
static constexpr int kIsDefaultFieldNumber = 4;
void clear_is_default() { proto::clear(is_default_); }
bool is_default() const { return is_default_; }
void set_is_default(bool value) { is_default_ = value; }
static constexpr int kHelpFieldNumber = 5;
void clear_help() { proto::clear(help_); }
const std::string& help() const { return help_; }
std::string* mutable_help() { return &help_; }
template <class... Value> void set_help(Value&&... value) { proto::assign(help_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string name_{};
std::string value_{};
std::string default_value_{};
bool is_default_{};
std::string help_{};
};
class PartitionInfo final : public ProtoMessage {
 public:
static constexpr int kStartOffsetFieldNumber = 1;
void clear_start_offset() { proto::clear(start_offset_); }
std::int64_t start_offset() const { return start_offset_; }
void set_start_offset(std::int64_t value) { start_offset_ = value; }
static constexpr int kEndOffsetFieldNumber = 2;
void clear_end_offset() { proto::clear(end_offset_); }
std::int64_t end_offset() const { return end_offset_; }
void set_end_offset(std::int64_t value) { end_offset_ = value; }
static constexpr int kSizeBytesFieldNumber = 3;
void clear_size_bytes() { proto::clear(size_bytes_); }
std::uint64_t size_bytes() const { return size_bytes_; }
void set_size_bytes(std::uint64_t value) { size_bytes_ = value; }
static constexpr int kErrorFieldNumber = 4;
void clear_error() { proto::clear(error_); }
bool has_error() const { return error_.has(); }
const Error& error() const { return *error_; }
Error* mutable_error() { return error_.make(); }
static constexpr int kHasGapsFieldNumber = 5;
void clear_has_gaps() { proto::clear(has_gaps_); }
bool has_gaps() const { return has_gaps_; }
void set_has_gaps(bool value) { has_gaps_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::int64_t start_offset_{};
std::int64_t end_offset_{};
std::uint64_t size_bytes_{};
proto::Nested<Error> error_{};
bool has_gaps_{};
};
static constexpr int kTopicFieldNumber = 1;
void clear_topic() { proto::clear(topic_); }
bool has_topic() const { return topic_.has(); }
const TopicLayout& topic() const { return *topic_; }
TopicLayout* mutable_topic() { return topic_.make(); }
static constexpr int kReplicationFactorFieldNumber = 2;
void clear_replication_factor() { proto::clear(replication_factor_); }
std::uint32_t replication_factor() const { return replication_factor_; }
void set_replication_factor(std::uint32_t value) { replication_factor_ = value; }
static constexpr int kSettingsFieldNumber = 3;
void clear_settings() { proto::clear(settings_); }
int settings_size() const { return static_cast<int>(settings_.size()); }
const proto::Repeated<SettingInfo>& settings() const { return settings_; }
proto::Repeated<SettingInfo>* mutable_settings() { return &settings_; }
const SettingInfo& settings(int index) const { return settings_[index]; }
SettingInfo* mutable_settings(int index) { return &settings_[index]; }
SettingInfo* add_settings() { return settings_.Add(); }
static constexpr int kPartitionsFieldNumber = 4;
void clear_partitions() { proto::clear(partitions_); }
int partitions_size() const { return static_cast<int>(partitions_.size()); }
const proto::Repeated<PartitionInfo>& partitions() const { return partitions_; }
proto::Repeated<PartitionInfo>* mutable_partitions() { return &partitions_; }
const PartitionInfo& partitions(int index) const { return partitions_[index]; }
PartitionInfo* mutable_partitions(int index) { return &partitions_[index]; }
PartitionInfo* add_partitions() { return partitions_.Add(); }
static constexpr int kKeysMovedFieldNumber = 5;
void clear_keys_moved() { proto::clear(keys_moved_); }
bool keys_moved() const { return keys_moved_; }
void set_keys_moved(bool value) { keys_moved_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Nested<TopicLayout> topic_{};
std::uint32_t replication_factor_{};
proto::Repeated<SettingInfo> settings_{};
proto::Repeated<PartitionInfo> partitions_{};
bool keys_moved_{};
};
class DeleteRecords final : public ProtoMessage {
 public:
class Part final : public ProtoMessage {
 public:
static constexpr int kTopicFieldNumber = 1;
void clear_topic() { proto::clear(topic_); }
const std::string& topic() const { return topic_; }
std::string* mutable_topic() { return &topic_; }
template <class... Value> void set_topic(Value&&... value) { proto::assign(topic_, std::forward<Value>(value)...); }
static constexpr int kTopicIdFieldNumber = 2;
void clear_topic_id() { proto::clear(topic_id_); }
const std::string& topic_id() const { return topic_id_; }
std::string* mutable_topic_id() { return &topic_id_; }
template <class... Value> void set_topic_id(Value&&... value) { proto::assign(topic_id_, std::forward<Value>(value)...); }
static constexpr int kPartitionFieldNumber = 3;
void clear_partition() { proto::clear(partition_); }
std::int32_t partition() const { return partition_; }
void set_partition(std::int32_t value) { partition_ = value; }
static constexpr int kBeforeFieldNumber = 4;
void clear_before() { proto::clear(before_); }
bool has_before() const { return before_.has_value(); }
std::int64_t before() const { return before_.value_or(std::int64_t{}); }
void set_before(std::int64_t value) { before_ = value; }
static constexpr int kDamagedFieldNumber = 5;
void clear_damaged() { proto::clear(damaged_); }
std::uint32_t damaged() const { return damaged_; }
void set_damaged(std::uint32_t value) { damaged_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string topic_{};
std::string topic_id_{};
std::int32_t partition_{};
std::optional<std::int64_t> before_{};
std::uint32_t damaged_{};
};
static constexpr int kPartsFieldNumber = 1;
void clear_parts() { proto::clear(parts_); }
int parts_size() const { return static_cast<int>(parts_.size()); }
const proto::Repeated<Part>& parts() const { return parts_; }
proto::Repeated<Part>* mutable_parts() { return &parts_; }
const Part& parts(int index) const { return parts_[index]; }
Part* mutable_parts(int index) { return &parts_[index]; }
Part* add_parts() { return parts_.Add(); }
static constexpr int kTimeoutMsFieldNumber = 2;
void clear_timeout_ms() { proto::clear(timeout_ms_); }
std::uint32_t timeout_ms() const { return timeout_ms_; }
void set_timeout_ms(std::uint32_t value) { timeout_ms_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<Part> parts_{};
std::uint32_t timeout_ms_{};
};
class RecordsDeleted final : public ProtoMessage {
 public:
class Lost final : public ProtoMessage {
 public:
static constexpr int kFirstFieldNumber = 1;
void clear_first() { proto::clear(first_); }
std::int64_t first() const { return first_; }
void set_first(std::int64_t value) { first_ = value; }
static constexpr int kLastFieldNumber = 2;
void clear_last() { proto::clear(last_); }
std::int64_t last() const { return last_; }
void set_last(std::int64_t value) { last_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::int64_t first_{};
std::int64_t last_{};
};
class Part final : public ProtoMessage {
 public:
static constexpr int kStartOffsetFieldNumber = 1;
void clear_start_offset() { proto::clear(start_offset_); }
std::int64_t start_offset() const { return start_offset_; }
void set_start_offset(std::int64_t value) { start_offset_ = value; }
static constexpr int kErrorFieldNumber = 2;
void clear_error() { proto::clear(error_); }
bool has_error() const { return error_.has(); }
const Error& error() const { return *error_; }
Error* mutable_error() { return error_.make(); }
static constexpr int kDamageFieldNumber = 3;
void clear_damage() { proto::clear(damage_); }
std::uint32_t damage() const { return damage_; }
void set_damage(std::uint32_t value) { damage_ = value; }
static constexpr int kLostFieldNumber = 4;
void clear_lost() { proto::clear(lost_); }
int lost_size() const { return static_cast<int>(lost_.size()); }
const proto::Repeated<Lost>& lost() const { return lost_; }
proto::Repeated<Lost>* mutable_lost() { return &lost_; }
const Lost& lost(int index) const { return lost_[index]; }
Lost* mutable_lost(int index) { return &lost_[index]; }
Lost* add_lost() { return lost_.Add(); }
static constexpr int kSpooledJobsFieldNumber = 5;
void clear_spooled_jobs() { proto::clear(spooled_jobs_); }
std::uint64_t spooled_jobs() const { return spooled_jobs_; }
void set_spooled_jobs(std::uint64_t value) { spooled_jobs_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::int64_t start_offset_{};
proto::Nested<Error> error_{};
std::uint32_t damage_{};
proto::Repeated<Lost> lost_{};
std::uint64_t spooled_jobs_{};
};
static constexpr int kPartsFieldNumber = 1;
void clear_parts() { proto::clear(parts_); }
int parts_size() const { return static_cast<int>(parts_.size()); }
const proto::Repeated<Part>& parts() const { return parts_; }
proto::Repeated<Part>* mutable_parts() { return &parts_; }
const Part& parts(int index) const { return parts_[index]; }
Part* mutable_parts(int index) { return &parts_[index]; }
Part* add_parts() { return parts_.Add(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<Part> parts_{};
};
class TopicUsage final : public ProtoMessage {
 public:
static constexpr int kTopicsFieldNumber = 1;
void clear_topics() { proto::clear(topics_); }
int topics_size() const { return static_cast<int>(topics_.size()); }
const proto::Repeated<std::string>& topics() const { return topics_; }
proto::Repeated<std::string>* mutable_topics() { return &topics_; }
const std::string& topics(int index) const { return topics_[index]; }
std::string* mutable_topics(int index) { return &topics_[index]; }
std::string* add_topics() { return topics_.Add(); }
template <class... Value> void add_topics(Value&&... value) { proto::assign(*topics_.Add(), std::forward<Value>(value)...); }
static constexpr int kAfterFieldNumber = 2;
void clear_after() { proto::clear(after_); }
const std::string& after() const { return after_; }
std::string* mutable_after() { return &after_; }
template <class... Value> void set_after(Value&&... value) { proto::assign(after_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<std::string> topics_{};
std::string after_{};
};
class TopicUsageReply final : public ProtoMessage {
 public:
class Topic final : public ProtoMessage {
 public:
static constexpr int kNameFieldNumber = 1;
void clear_name() { proto::clear(name_); }
const std::string& name() const { return name_; }
std::string* mutable_name() { return &name_; }
template <class... Value> void set_name(Value&&... value) { proto::assign(name_, std::forward<Value>(value)...); }
static constexpr int kRecordsFieldNumber = 2;
void clear_records() { proto::clear(records_); }
std::uint64_t records() const { return records_; }
void set_records(std::uint64_t value) { records_ = value; }
static constexpr int kSizeBytesFieldNumber = 3;
void clear_size_bytes() { proto::clear(size_bytes_); }
std::uint64_t size_bytes() const { return size_bytes_; }
void set_size_bytes(std::uint64_t value) { size_bytes_ = value; }
static constexpr int kNewestMsFieldNumber = 4;
void clear_newest_ms() { proto::clear(newest_ms_); }
std::int64_t newest_ms() const { return newest_ms_; }
void set_newest_ms(std::int64_t value) { newest_ms_ = value; }
static constexpr int kErrorFieldNumber = 5;
void clear_error() { proto::clear(error_); }
bool has_error() const { return error_.has(); }
const Error& error() const { return *error_; }
Error* mutable_error() { return error_.make(); }
static constexpr int kHasGapsFieldNumber = 6;
void clear_has_gaps() { proto::clear(has_gaps_); }
bool has_gaps() const { return has_gaps_; }
void set_has_gaps(bool value) { has_gaps_ = value; }
static constexpr int kMissingPartitionsFieldNumber = 7;
void clear_missing_partitions() { proto::clear(missing_partitions_); }
std::uint32_t missing_partitions() const { return missing_partitions_; }
void set_missing_partitions(std::uint32_t value) { missing_partitions_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string name_{};
std::uint64_t records_{};
std::uint64_t size_bytes_{};
std::int64_t newest_ms_{};
proto::Nested<Error> error_{};
bool has_gaps_{};
std::uint32_t missing_partitions_{};
};
static constexpr int kTopicsFieldNumber = 1;
void clear_topics() { proto::clear(topics_); }
int topics_size() const { return static_cast<int>(topics_.size()); }
const proto::Repeated<Topic>& topics() const { return topics_; }
proto::Repeated<Topic>* mutable_topics() { return &topics_; }
const Topic& topics(int index) const { return topics_[index]; }
Topic* mutable_topics(int index) { return &topics_[index]; }
Topic* add_topics() { return topics_.Add(); }
static constexpr int kMoreFieldNumber = 2;
void clear_more() { proto::clear(more_); }
bool more() const { return more_; }
void set_more(bool value) { more_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<Topic> topics_{};
bool more_{};
};
}
