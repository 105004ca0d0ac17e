// Made of protocol/native/layout.proto by scripts/proto_messages.
#pragma once
#include "protocol/base/proto_fields.h"
#include "protocol/native/session.pb.h"
namespace sluice::native::pb {
enum Storage : int { STORAGE_UNSPECIFIED = 0, STORAGE_LOG = 1, STORAGE_MEMORY = 2 };
class Layout final : public ProtoMessage {
 public:
static constexpr int kNamesFieldNumber = 1;
void clear_names() { proto::clear(names_); }
int names_size() const { return static_cast<int>(names_.size()); }
const proto::Repeated<std::string>& names() const { return names_; }
proto::Repeated<std::string>* mutable_names() { return &names_; }
const std::string& names(int index) const { return names_[index]; }
std::string* mutable_names(int index) { return &names_[index]; }
std::string* add_names() { return names_.Add(); }
template <class... Value> void add_names(Value&&... value) { proto::assign(*names_.Add(), std::forward<Value>(value)...); }
static constexpr int kPatternsFieldNumber = 2;
void clear_patterns() { proto::clear(patterns_); }
int patterns_size() const { return static_cast<int>(patterns_.size()); }
const proto::Repeated<std::string>& patterns() const { return patterns_; }
proto::Repeated<std::string>* mutable_patterns() { return &patterns_; }
const std::string& patterns(int index) const { return patterns_[index]; }
std::string* mutable_patterns(int index) { return &patterns_[index]; }
std::string* add_patterns() { return patterns_.Add(); }
template <class... Value> void add_patterns(Value&&... value) { proto::assign(*patterns_.Add(), std::forward<Value>(value)...); }
static constexpr int kAllFieldNumber = 3;
void clear_all() { proto::clear(all_); }
bool all() const { return all_; }
void set_all(bool value) { all_ = value; }
static constexpr int kWithSettingsFieldNumber = 4;
void clear_with_settings() { proto::clear(with_settings_); }
bool with_settings() const { return with_settings_; }
void set_with_settings(bool value) { with_settings_ = value; }
static constexpr int kCreateMissingFieldNumber = 5;
void clear_create_missing() { proto::clear(create_missing_); }
bool create_missing() const { return create_missing_; }
void set_create_missing(bool value) { create_missing_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<std::string> names_{};
proto::Repeated<std::string> patterns_{};
bool all_{};
bool with_settings_{};
bool create_missing_{};
};
class Setting final : public ProtoMessage {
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
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string name_{};
std::string value_{};
};
class PartitionLayout final : public ProtoMessage {
 public:
static constexpr int kLeaderNodeFieldNumber = 1;
void clear_leader_node() { proto::clear(leader_node_); }
std::int32_t leader_node() const { return leader_node_; }
void set_leader_node(std::int32_t value) { leader_node_ = value; }
static constexpr int kLeaderEpochFieldNumber = 2;
void clear_leader_epoch() { proto::clear(leader_epoch_); }
std::int32_t leader_epoch() const { return leader_epoch_; }
void set_leader_epoch(std::int32_t value) { leader_epoch_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::int32_t leader_node_{};
std::int32_t leader_epoch_{};
};
class TopicLayout final : public ProtoMessage {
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
static constexpr int kStorageFieldNumber = 3;
void clear_storage() { proto::clear(storage_); }
Storage storage() const { return storage_; }
void set_storage(Storage value) { storage_ = value; }
static constexpr int kPartitionsFieldNumber = 4;
void clear_partitions() { proto::clear(partitions_); }
int partitions_size() const { return static_cast<int>(partitions_.size()); }
const proto::Repeated<PartitionLayout>& partitions() const { return partitions_; }
proto::Repeated<PartitionLayout>* mutable_partitions() { return &partitions_; }
const PartitionLayout& partitions(int index) const { return partitions_[index]; }
PartitionLayout* mutable_partitions(int index) { return &partitions_[index]; }
PartitionLayout* add_partitions() { return partitions_.Add(); }
static constexpr int kSettingsFieldNumber = 5;
void clear_settings() { proto::clear(settings_); }
int settings_size() const { return static_cast<int>(settings_.size()); }
const proto::Repeated<Setting>& settings() const { return settings_; }
proto::Repeated<Setting>* mutable_settings() { return &settings_; }
const Setting& settings(int index) const { return settings_[index]; }
Setting* mutable_settings(int index) { return &settings_[index]; }
Setting* add_settings() { return settings_.Add(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string name_{};
std::string topic_id_{};
Storage storage_{};
proto::Repeated<PartitionLayout> partitions_{};
proto::Repeated<Setting> settings_{};
};
class LayoutReply final : public ProtoMessage {
 public:
static constexpr int kRevisionFieldNumber = 1;
void clear_revision() { proto::clear(revision_); }
std::uint64_t revision() const { return revision_; }
void set_revision(std::uint64_t value) { revision_ = value; }
static constexpr int kNodesFieldNumber = 2;
void clear_nodes() { proto::clear(nodes_); }
int nodes_size() const { return static_cast<int>(nodes_.size()); }
const proto::Repeated<Node>& nodes() const { return nodes_; }
proto::Repeated<Node>* mutable_nodes() { return &nodes_; }
const Node& nodes(int index) const { return nodes_[index]; }
Node* mutable_nodes(int index) { return &nodes_[index]; }
Node* add_nodes() { return nodes_.Add(); }
static constexpr int kTopicsFieldNumber = 3;
void clear_topics() { proto::clear(topics_); }
int topics_size() const { return static_cast<int>(topics_.size()); }
const proto::Repeated<TopicLayout>& topics() const { return topics_; }
proto::Repeated<TopicLayout>* mutable_topics() { return &topics_; }
const TopicLayout& topics(int index) const { return topics_[index]; }
TopicLayout* mutable_topics(int index) { return &topics_[index]; }
TopicLayout* add_topics() { return topics_.Add(); }
static constexpr int kErrorsFieldNumber = 4;
void clear_errors() { proto::clear(errors_); }
int errors_size() const { return static_cast<int>(errors_.size()); }
const proto::Repeated<Error>& errors() const { return errors_; }
proto::Repeated<Error>* mutable_errors() { return &errors_; }
const Error& errors(int index) const { return errors_[index]; }
Error* mutable_errors(int index) { return &errors_[index]; }
Error* add_errors() { return errors_.Add(); }
static constexpr int kGroupLeadersFieldNumber = 5;
void clear_group_leaders() { proto::clear(group_leaders_); }
int group_leaders_size() const { return static_cast<int>(group_leaders_.size()); }
const std::vector<std::int32_t>& group_leaders() const { return group_leaders_; }
std::vector<std::int32_t>* mutable_group_leaders() { return &group_leaders_; }
std::int32_t group_leaders(int index) const { return group_leaders_[static_cast<std::size_t>(index)]; }
void add_group_leaders(std::int32_t value) { group_leaders_.push_back(value); }
static constexpr int kCoordinatorsReadyFieldNumber = 6;
void clear_coordinators_ready() { proto::clear(coordinators_ready_); }
bool coordinators_ready() const { return coordinators_ready_; }
void set_coordinators_ready(bool value) { coordinators_ready_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint64_t revision_{};
proto::Repeated<Node> nodes_{};
proto::Repeated<TopicLayout> topics_{};
proto::Repeated<Error> errors_{};
std::vector<std::int32_t> group_leaders_{};
bool coordinators_ready_{};
};
class WatchLayout final : public ProtoMessage {
 public:
static constexpr int kKnownRevisionFieldNumber = 1;
void clear_known_revision() { proto::clear(known_revision_); }
std::uint64_t known_revision() const { return known_revision_; }
void set_known_revision(std::uint64_t value) { known_revision_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint64_t known_revision_{};
};
class LayoutChanged final : public ProtoMessage {
 public:
static constexpr int kRevisionFieldNumber = 1;
void clear_revision() { proto::clear(revision_); }
std::uint64_t revision() const { return revision_; }
void set_revision(std::uint64_t value) { revision_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint64_t revision_{};
};
}
