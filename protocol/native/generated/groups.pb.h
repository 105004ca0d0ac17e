// Made of protocol/native/groups.proto by scripts/proto_messages.
#pragma once
#include "protocol/base/proto_fields.h"
#include "protocol/native/session.pb.h"
#include "protocol/native/transaction_writer.pb.h"
namespace sluice::native::pb {
class GroupPartitions final : public ProtoMessage {
 public:
static constexpr int kTopicIdFieldNumber = 1;
void clear_topic_id() { proto::clear(topic_id_); }
const std::string& topic_id() const { return topic_id_; }
std::string* mutable_topic_id() { return &topic_id_; }
template <class... Value> void set_topic_id(Value&&... value) { proto::assign(topic_id_, std::forward<Value>(value)...); }
static constexpr int kPartitionsFieldNumber = 2;
void clear_partitions() { proto::clear(partitions_); }
int partitions_size() const { return static_cast<int>(partitions_.size()); }
const std::vector<std::int32_t>& partitions() const { return partitions_; }
std::vector<std::int32_t>* mutable_partitions() { return &partitions_; }
std::int32_t partitions(int index) const { return partitions_[static_cast<std::size_t>(index)]; }
void add_partitions(std::int32_t value) { partitions_.push_back(value); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string topic_id_{};
std::vector<std::int32_t> partitions_{};
};
class GroupBeat final : public ProtoMessage {
 public:
static constexpr int kGroupFieldNumber = 1;
void clear_group() { proto::clear(group_); }
const std::string& group() const { return group_; }
std::string* mutable_group() { return &group_; }
template <class... Value> void set_group(Value&&... value) { proto::assign(group_, std::forward<Value>(value)...); }
static constexpr int kMemberFieldNumber = 2;
void clear_member() { proto::clear(member_); }
const std::string& member() const { return member_; }
std::string* mutable_member() { return &member_; }
template <class... Value> void set_member(Value&&... value) { proto::assign(member_, std::forward<Value>(value)...); }
static constexpr int kEpochFieldNumber = 3;
void clear_epoch() { proto::clear(epoch_); }
std::int32_t epoch() const { return epoch_; }
void set_epoch(std::int32_t value) { epoch_ = value; }
static constexpr int kInstanceFieldNumber = 4;
void clear_instance() { proto::clear(instance_); }
const std::string& instance() const { return instance_; }
std::string* mutable_instance() { return &instance_; }
template <class... Value> void set_instance(Value&&... value) { proto::assign(instance_, std::forward<Value>(value)...); }
static constexpr int kMaxHoldMsFieldNumber = 5;
void clear_max_hold_ms() { proto::clear(max_hold_ms_); }
std::uint32_t max_hold_ms() const { return max_hold_ms_; }
void set_max_hold_ms(std::uint32_t value) { max_hold_ms_ = value; }
static constexpr int kTopicsFieldNumber = 6;
void clear_topics() { proto::clear(topics_); }
int topics_size() const { return static_cast<int>(topics_.size()); }
const proto::Repeated<std::string>& topics() const { return topics_; }
proto::Repeated<std::string>* mutable_topics() { return &topics_; }
const std::string& topics(int index) const { return topics_[index]; }
std::string* mutable_topics(int index) { return &topics_[index]; }
std::string* add_topics() { return topics_.Add(); }
template <class... Value> void add_topics(Value&&... value) { proto::assign(*topics_.Add(), std::forward<Value>(value)...); }
static constexpr int kOwnedFieldNumber = 7;
void clear_owned() { proto::clear(owned_); }
int owned_size() const { return static_cast<int>(owned_.size()); }
const proto::Repeated<GroupPartitions>& owned() const { return owned_; }
proto::Repeated<GroupPartitions>* mutable_owned() { return &owned_; }
const GroupPartitions& owned(int index) const { return owned_[index]; }
GroupPartitions* mutable_owned(int index) { return &owned_[index]; }
GroupPartitions* add_owned() { return owned_.Add(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string group_{};
std::string member_{};
std::int32_t epoch_{};
std::string instance_{};
std::uint32_t max_hold_ms_{};
proto::Repeated<std::string> topics_{};
proto::Repeated<GroupPartitions> owned_{};
};
class GroupBeaten final : public ProtoMessage {
 public:
class Partition final : public ProtoMessage {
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
bool has_position() const { return position_.has_value(); }
std::int64_t position() const { return position_.value_or(std::int64_t{}); }
void set_position(std::int64_t value) { position_ = value; }
static constexpr int kTopicKnownFieldNumber = 5;
void clear_topic_known() { proto::clear(topic_known_); }
bool topic_known() const { return topic_known_; }
void set_topic_known(bool value) { topic_known_ = value; }
static constexpr int kTopicRevisionFieldNumber = 6;
void clear_topic_revision() { proto::clear(topic_revision_); }
std::uint64_t topic_revision() const { return topic_revision_; }
void set_topic_revision(std::uint64_t value) { topic_revision_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string topic_{};
std::string topic_id_{};
std::int32_t partition_{};
std::optional<std::int64_t> position_{};
bool topic_known_{};
std::uint64_t topic_revision_{};
};
static constexpr int kEpochFieldNumber = 1;
void clear_epoch() { proto::clear(epoch_); }
std::int32_t epoch() const { return epoch_; }
void set_epoch(std::int32_t value) { epoch_ = value; }
static constexpr int kIntervalMsFieldNumber = 2;
void clear_interval_ms() { proto::clear(interval_ms_); }
std::uint32_t interval_ms() const { return interval_ms_; }
void set_interval_ms(std::uint32_t value) { interval_ms_ = value; }
static constexpr int kAssignedFieldNumber = 3;
void clear_assigned() { proto::clear(assigned_); }
bool assigned() const { return assigned_; }
void set_assigned(bool value) { assigned_ = value; }
static constexpr int kPartitionsFieldNumber = 4;
void clear_partitions() { proto::clear(partitions_); }
int partitions_size() const { return static_cast<int>(partitions_.size()); }
const proto::Repeated<Partition>& partitions() const { return partitions_; }
proto::Repeated<Partition>* mutable_partitions() { return &partitions_; }
const Partition& partitions(int index) const { return partitions_[index]; }
Partition* mutable_partitions(int index) { return &partitions_[index]; }
Partition* add_partitions() { return partitions_.Add(); }
static constexpr int kEstablishedFieldNumber = 5;
void clear_established() { proto::clear(established_); }
bool established() const { return established_; }
void set_established(bool value) { established_ = value; }
static constexpr int kTopicsRevisionFieldNumber = 6;
void clear_topics_revision() { proto::clear(topics_revision_); }
std::uint64_t topics_revision() const { return topics_revision_; }
void set_topics_revision(std::uint64_t value) { topics_revision_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::int32_t epoch_{};
std::uint32_t interval_ms_{};
bool assigned_{};
proto::Repeated<Partition> partitions_{};
bool established_{};
std::uint64_t topics_revision_{};
};
class GroupCommit final : public ProtoMessage {
 public:
class Part final : public ProtoMessage {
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
static constexpr int kTopicIdFieldNumber = 4;
void clear_topic_id() { proto::clear(topic_id_); }
const std::string& topic_id() const { return topic_id_; }
std::string* mutable_topic_id() { return &topic_id_; }
template <class... Value> void set_topic_id(Value&&... value) { proto::assign(topic_id_, std::forward<Value>(value)...); }
static constexpr int kMetadataFieldNumber = 5;
void clear_metadata() { proto::clear(metadata_); }
const std::string& metadata() const { return metadata_; }
std::string* mutable_metadata() { return &metadata_; }
template <class... Value> void set_metadata(Value&&... value) { proto::assign(metadata_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string topic_{};
std::int32_t partition_{};
std::int64_t offset_{};
std::string topic_id_{};
std::string metadata_{};
};
static constexpr int kGroupFieldNumber = 1;
void clear_group() { proto::clear(group_); }
const std::string& group() const { return group_; }
std::string* mutable_group() { return &group_; }
template <class... Value> void set_group(Value&&... value) { proto::assign(group_, std::forward<Value>(value)...); }
static constexpr int kMemberFieldNumber = 2;
void clear_member() { proto::clear(member_); }
const std::string& member() const { return member_; }
std::string* mutable_member() { return &member_; }
template <class... Value> void set_member(Value&&... value) { proto::assign(member_, std::forward<Value>(value)...); }
static constexpr int kEpochFieldNumber = 3;
void clear_epoch() { proto::clear(epoch_); }
std::int32_t epoch() const { return epoch_; }
void set_epoch(std::int32_t value) { epoch_ = value; }
static constexpr int kInstanceFieldNumber = 4;
void clear_instance() { proto::clear(instance_); }
const std::string& instance() const { return instance_; }
std::string* mutable_instance() { return &instance_; }
template <class... Value> void set_instance(Value&&... value) { proto::assign(instance_, std::forward<Value>(value)...); }
static constexpr int kPartsFieldNumber = 5;
void clear_parts() { proto::clear(parts_); }
int parts_size() const { return static_cast<int>(parts_.size()); }
const proto::Repeated<Part>& parts() const { return parts_; }
proto::Repeated<Part>* mutable_parts() { return &parts_; }
const Part& parts(int index) const { return parts_[index]; }
Part* mutable_parts(int index) { return &parts_[index]; }
Part* add_parts() { return parts_.Add(); }
static constexpr int kTransactionFieldNumber = 110;
void clear_transaction() { proto::clear(transaction_); }
bool has_transaction() const { return transaction_.has(); }
const WriterIdentity& transaction() const { return *transaction_; }
WriterIdentity* mutable_transaction() { return transaction_.make(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string group_{};
std::string member_{};
std::int32_t epoch_{};
std::string instance_{};
proto::Repeated<Part> parts_{};
proto::Nested<WriterIdentity> transaction_{};
};
class GroupCommitted final : public ProtoMessage {
 public:
class Part final : public ProtoMessage {
 public:
static constexpr int kErrorFieldNumber = 1;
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
class ListGroups final : public ProtoMessage {
 public:
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
};
class GroupList final : public ProtoMessage {
 public:
class Group final : public ProtoMessage {
 public:
static constexpr int kNameFieldNumber = 1;
void clear_name() { proto::clear(name_); }
const std::string& name() const { return name_; }
std::string* mutable_name() { return &name_; }
template <class... Value> void set_name(Value&&... value) { proto::assign(name_, std::forward<Value>(value)...); }
static constexpr int kStateFieldNumber = 2;
void clear_state() { proto::clear(state_); }
const std::string& state() const { return state_; }
std::string* mutable_state() { return &state_; }
template <class... Value> void set_state(Value&&... value) { proto::assign(state_, std::forward<Value>(value)...); }
static constexpr int kMembersFieldNumber = 3;
void clear_members() { proto::clear(members_); }
std::uint32_t members() const { return members_; }
void set_members(std::uint32_t value) { members_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string name_{};
std::string state_{};
std::uint32_t members_{};
};
static constexpr int kGroupsFieldNumber = 1;
void clear_groups() { proto::clear(groups_); }
int groups_size() const { return static_cast<int>(groups_.size()); }
const proto::Repeated<Group>& groups() const { return groups_; }
proto::Repeated<Group>* mutable_groups() { return &groups_; }
const Group& groups(int index) const { return groups_[index]; }
Group* mutable_groups(int index) { return &groups_[index]; }
Group* add_groups() { return groups_.Add(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<Group> groups_{};
};
class DescribeGroup final : public ProtoMessage {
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
class GroupDescription final : public ProtoMessage {
 public:
class Member final : public ProtoMessage {
 public:
static constexpr int kIdFieldNumber = 1;
void clear_id() { proto::clear(id_); }
const std::string& id() const { return id_; }
std::string* mutable_id() { return &id_; }
template <class... Value> void set_id(Value&&... value) { proto::assign(id_, std::forward<Value>(value)...); }
static constexpr int kInstanceFieldNumber = 2;
void clear_instance() { proto::clear(instance_); }
const std::string& instance() const { return instance_; }
std::string* mutable_instance() { return &instance_; }
template <class... Value> void set_instance(Value&&... value) { proto::assign(instance_, std::forward<Value>(value)...); }
static constexpr int kClientFieldNumber = 3;
void clear_client() { proto::clear(client_); }
const std::string& client() const { return client_; }
std::string* mutable_client() { return &client_; }
template <class... Value> void set_client(Value&&... value) { proto::assign(client_, std::forward<Value>(value)...); }
static constexpr int kHostFieldNumber = 4;
void clear_host() { proto::clear(host_); }
const std::string& host() const { return host_; }
std::string* mutable_host() { return &host_; }
template <class... Value> void set_host(Value&&... value) { proto::assign(host_, std::forward<Value>(value)...); }
static constexpr int kConnectionFieldNumber = 45;
void clear_connection() { proto::clear(connection_); }
const std::string& connection() const { return connection_; }
std::string* mutable_connection() { return &connection_; }
template <class... Value> void set_connection(Value&&... value) { proto::assign(connection_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string id_{};
std::string instance_{};
std::string client_{};
std::string host_{};
std::string connection_{};
};
class Event final : public ProtoMessage {
 public:
static constexpr int kTimeMsFieldNumber = 1;
void clear_time_ms() { proto::clear(time_ms_); }
std::int64_t time_ms() const { return time_ms_; }
void set_time_ms(std::int64_t value) { time_ms_ = value; }
static constexpr int kEventFieldNumber = 2;
void clear_event() { proto::clear(event_); }
const std::string& event() const { return event_; }
std::string* mutable_event() { return &event_; }
template <class... Value> void set_event(Value&&... value) { proto::assign(event_, std::forward<Value>(value)...); }
static constexpr int kTextFieldNumber = 3;
void clear_text() { proto::clear(text_); }
const std::string& text() const { return text_; }
std::string* mutable_text() { return &text_; }
template <class... Value> void set_text(Value&&... value) { proto::assign(text_, std::forward<Value>(value)...); }
static constexpr int kMemberFieldNumber = 4;
void clear_member() { proto::clear(member_); }
const std::string& member() const { return member_; }
std::string* mutable_member() { return &member_; }
template <class... Value> void set_member(Value&&... value) { proto::assign(member_, std::forward<Value>(value)...); }
static constexpr int kHostFieldNumber = 5;
void clear_host() { proto::clear(host_); }
const std::string& host() const { return host_; }
std::string* mutable_host() { return &host_; }
template <class... Value> void set_host(Value&&... value) { proto::assign(host_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::int64_t time_ms_{};
std::string event_{};
std::string text_{};
std::string member_{};
std::string host_{};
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
static constexpr int kMemberFieldNumber = 3;
void clear_member() { proto::clear(member_); }
std::int32_t member() const { return member_; }
void set_member(std::int32_t value) { member_ = value; }
static constexpr int kPositionFieldNumber = 4;
void clear_position() { proto::clear(position_); }
std::int64_t position() const { return position_; }
void set_position(std::int64_t value) { position_ = value; }
static constexpr int kCommittedMsFieldNumber = 5;
void clear_committed_ms() { proto::clear(committed_ms_); }
std::int64_t committed_ms() const { return committed_ms_; }
void set_committed_ms(std::int64_t value) { committed_ms_ = value; }
static constexpr int kSinceMsFieldNumber = 6;
void clear_since_ms() { proto::clear(since_ms_); }
std::int64_t since_ms() const { return since_ms_; }
void set_since_ms(std::int64_t value) { since_ms_ = value; }
static constexpr int kStartOffsetFieldNumber = 7;
void clear_start_offset() { proto::clear(start_offset_); }
std::int64_t start_offset() const { return start_offset_; }
void set_start_offset(std::int64_t value) { start_offset_ = value; }
static constexpr int kEndOffsetFieldNumber = 8;
void clear_end_offset() { proto::clear(end_offset_); }
std::int64_t end_offset() const { return end_offset_; }
void set_end_offset(std::int64_t value) { end_offset_ = value; }
static constexpr int kCommittedEndFieldNumber = 115;
void clear_committed_end() { proto::clear(committed_end_); }
bool has_committed_end() const { return committed_end_.has_value(); }
std::int64_t committed_end() const { return committed_end_.value_or(std::int64_t{}); }
void set_committed_end(std::int64_t value) { committed_end_ = value; }
static constexpr int kAbortedBeforeStartFieldNumber = 116;
void clear_aborted_before_start() { proto::clear(aborted_before_start_); }
std::int64_t aborted_before_start() const { return aborted_before_start_; }
void set_aborted_before_start(std::int64_t value) { aborted_before_start_ = value; }
static constexpr int kMetadataFieldNumber = 117;
void clear_metadata() { proto::clear(metadata_); }
const std::string& metadata() const { return metadata_; }
std::string* mutable_metadata() { return &metadata_; }
template <class... Value> void set_metadata(Value&&... value) { proto::assign(metadata_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string topic_{};
std::int32_t partition_{};
std::int32_t member_{};
std::int64_t position_{};
std::int64_t committed_ms_{};
std::int64_t since_ms_{};
std::int64_t start_offset_{};
std::int64_t end_offset_{};
std::optional<std::int64_t> committed_end_{};
std::int64_t aborted_before_start_{};
std::string metadata_{};
};
class Wait final : public ProtoMessage {
 public:
static constexpr int kIdFieldNumber = 1;
void clear_id() { proto::clear(id_); }
const std::string& id() const { return id_; }
std::string* mutable_id() { return &id_; }
template <class... Value> void set_id(Value&&... value) { proto::assign(id_, std::forward<Value>(value)...); }
static constexpr int kOwnerFieldNumber = 2;
void clear_owner() { proto::clear(owner_); }
const std::string& owner() const { return owner_; }
std::string* mutable_owner() { return &owner_; }
template <class... Value> void set_owner(Value&&... value) { proto::assign(owner_, std::forward<Value>(value)...); }
static constexpr int kAgeMsFieldNumber = 3;
void clear_age_ms() { proto::clear(age_ms_); }
std::int64_t age_ms() const { return age_ms_; }
void set_age_ms(std::int64_t value) { age_ms_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string id_{};
std::string owner_{};
std::int64_t age_ms_{};
};
static constexpr int kStateFieldNumber = 1;
void clear_state() { proto::clear(state_); }
const std::string& state() const { return state_; }
std::string* mutable_state() { return &state_; }
template <class... Value> void set_state(Value&&... value) { proto::assign(state_, std::forward<Value>(value)...); }
static constexpr int kMembersFieldNumber = 2;
void clear_members() { proto::clear(members_); }
int members_size() const { return static_cast<int>(members_.size()); }
const proto::Repeated<Member>& members() const { return members_; }
proto::Repeated<Member>* mutable_members() { return &members_; }
const Member& members(int index) const { return members_[index]; }
Member* mutable_members(int index) { return &members_[index]; }
Member* add_members() { return members_.Add(); }
static constexpr int kPartitionsFieldNumber = 3;
void clear_partitions() { proto::clear(partitions_); }
int partitions_size() const { return static_cast<int>(partitions_.size()); }
const proto::Repeated<Partition>& partitions() const { return partitions_; }
proto::Repeated<Partition>* mutable_partitions() { return &partitions_; }
const Partition& partitions(int index) const { return partitions_[index]; }
Partition* mutable_partitions(int index) { return &partitions_[index]; }
Partition* add_partitions() { return partitions_.Add(); }
static constexpr int kMutedFieldNumber = 45;
void clear_muted() { proto::clear(muted_); }
bool muted() const { return muted_; }
void set_muted(bool value) { muted_ = value; }
static constexpr int kMissingTopicsFieldNumber = 46;
void clear_missing_topics() { proto::clear(missing_topics_); }
int missing_topics_size() const { return static_cast<int>(missing_topics_.size()); }
const proto::Repeated<std::string>& missing_topics() const { return missing_topics_; }
proto::Repeated<std::string>* mutable_missing_topics() { return &missing_topics_; }
const std::string& missing_topics(int index) const { return missing_topics_[index]; }
std::string* mutable_missing_topics(int index) { return &missing_topics_[index]; }
std::string* add_missing_topics() { return missing_topics_.Add(); }
template <class... Value> void add_missing_topics(Value&&... value) { proto::assign(*missing_topics_.Add(), std::forward<Value>(value)...); }
static constexpr int kHistoryFieldNumber = 47;
void clear_history() { proto::clear(history_); }
int history_size() const { return static_cast<int>(history_.size()); }
const proto::Repeated<Event>& history() const { return history_; }
proto::Repeated<Event>* mutable_history() { return &history_; }
const Event& history(int index) const { return history_[index]; }
Event* mutable_history(int index) { return &history_[index]; }
Event* add_history() { return history_.Add(); }
static constexpr int kJoinsFieldNumber = 48;
void clear_joins() { proto::clear(joins_); }
std::uint32_t joins() const { return joins_; }
void set_joins(std::uint32_t value) { joins_ = value; }
static constexpr int kLeavesFieldNumber = 49;
void clear_leaves() { proto::clear(leaves_); }
std::uint32_t leaves() const { return leaves_; }
void set_leaves(std::uint32_t value) { leaves_ = value; }
static constexpr int kRestartsFieldNumber = 50;
void clear_restarts() { proto::clear(restarts_); }
std::uint32_t restarts() const { return restarts_; }
void set_restarts(std::uint32_t value) { restarts_ = value; }
static constexpr int kTransactionsFieldNumber = 115;
void clear_transactions() { proto::clear(transactions_); }
int transactions_size() const { return static_cast<int>(transactions_.size()); }
const proto::Repeated<Wait>& transactions() const { return transactions_; }
proto::Repeated<Wait>* mutable_transactions() { return &transactions_; }
const Wait& transactions(int index) const { return transactions_[index]; }
Wait* mutable_transactions(int index) { return &transactions_[index]; }
Wait* add_transactions() { return transactions_.Add(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string state_{};
proto::Repeated<Member> members_{};
proto::Repeated<Partition> partitions_{};
bool muted_{};
proto::Repeated<std::string> missing_topics_{};
proto::Repeated<Event> history_{};
std::uint32_t joins_{};
std::uint32_t leaves_{};
std::uint32_t restarts_{};
proto::Repeated<Wait> transactions_{};
};
class DeleteGroup final : public ProtoMessage {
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
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string name_{};
proto::Repeated<std::string> topics_{};
};
class ChangeGroup final : public ProtoMessage {
 public:
static constexpr int kNameFieldNumber = 1;
void clear_name() { proto::clear(name_); }
const std::string& name() const { return name_; }
std::string* mutable_name() { return &name_; }
template <class... Value> void set_name(Value&&... value) { proto::assign(name_, std::forward<Value>(value)...); }
static constexpr int kPositionsFieldNumber = 2;
void clear_positions() { proto::clear(positions_); }
int positions_size() const { return static_cast<int>(positions_.size()); }
const proto::Repeated<GroupCommit::Part>& positions() const { return positions_; }
proto::Repeated<GroupCommit::Part>* mutable_positions() { return &positions_; }
const GroupCommit::Part& positions(int index) const { return positions_[index]; }
GroupCommit::Part* mutable_positions(int index) { return &positions_[index]; }
GroupCommit::Part* add_positions() { return positions_.Add(); }
static constexpr int kRemoveMemberFieldNumber = 3;
void clear_remove_member() { proto::clear(remove_member_); }
const std::string& remove_member() const { return remove_member_; }
std::string* mutable_remove_member() { return &remove_member_; }
template <class... Value> void set_remove_member(Value&&... value) { proto::assign(remove_member_, std::forward<Value>(value)...); }
static constexpr int kMutedFieldNumber = 4;
void clear_muted() { proto::clear(muted_); }
bool has_muted() const { return muted_.has_value(); }
bool muted() const { return muted_.value_or(bool{}); }
void set_muted(bool value) { muted_ = value; }
static constexpr int kCheckRightsFieldNumber = 80;
void clear_check_rights() { proto::clear(check_rights_); }
bool check_rights() const { return check_rights_; }
void set_check_rights(bool value) { check_rights_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string name_{};
proto::Repeated<GroupCommit::Part> positions_{};
std::string remove_member_{};
std::optional<bool> muted_{};
bool check_rights_{};
};
}
