// Made of protocol/native/live_settings.proto by scripts/proto_messages.
#pragma once
#include "protocol/base/proto_fields.h"
namespace sluice::native::pb {
class LiveSettings final : public ProtoMessage {
 public:
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
};
class LiveSettingsReply final : public ProtoMessage {
 public:
class TopicDefault final : public ProtoMessage {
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
static constexpr int kBuiltInFieldNumber = 3;
void clear_built_in() { proto::clear(built_in_); }
bool has_built_in() const { return built_in_.has_value(); }
const std::string& built_in() const { static const std::string kAbsent; return built_in_ ? *built_in_ : kAbsent; }
std::string* mutable_built_in() { return built_in_ ? &*built_in_ : &built_in_.emplace(); }
template <class... Value> void set_built_in(Value&&... value) { proto::assign(*mutable_built_in(), std::forward<Value>(value)...); }
static constexpr int kHelpFieldNumber = 4;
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
std::optional<std::string> built_in_{};
std::string help_{};
};
class NodeLog final : public ProtoMessage {
 public:
static constexpr int kNodeFieldNumber = 1;
void clear_node() { proto::clear(node_); }
std::int32_t node() const { return node_; }
void set_node(std::int32_t value) { node_ = value; }
static constexpr int kLevelFieldNumber = 2;
void clear_level() { proto::clear(level_); }
const std::string& level() const { return level_; }
std::string* mutable_level() { return &level_; }
template <class... Value> void set_level(Value&&... value) { proto::assign(level_, std::forward<Value>(value)...); }
static constexpr int kUntilMsFieldNumber = 3;
void clear_until_ms() { proto::clear(until_ms_); }
std::int64_t until_ms() const { return until_ms_; }
void set_until_ms(std::int64_t value) { until_ms_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::int32_t node_{};
std::string level_{};
std::int64_t until_ms_{};
};
static constexpr int kDefaultsFieldNumber = 1;
void clear_defaults() { proto::clear(defaults_); }
int defaults_size() const { return static_cast<int>(defaults_.size()); }
const proto::Repeated<TopicDefault>& defaults() const { return defaults_; }
proto::Repeated<TopicDefault>* mutable_defaults() { return &defaults_; }
const TopicDefault& defaults(int index) const { return defaults_[index]; }
TopicDefault* mutable_defaults(int index) { return &defaults_[index]; }
TopicDefault* add_defaults() { return defaults_.Add(); }
static constexpr int kLogsFieldNumber = 2;
void clear_logs() { proto::clear(logs_); }
int logs_size() const { return static_cast<int>(logs_.size()); }
const proto::Repeated<NodeLog>& logs() const { return logs_; }
proto::Repeated<NodeLog>* mutable_logs() { return &logs_; }
const NodeLog& logs(int index) const { return logs_[index]; }
NodeLog* mutable_logs(int index) { return &logs_[index]; }
NodeLog* add_logs() { return logs_.Add(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<TopicDefault> defaults_{};
proto::Repeated<NodeLog> logs_{};
};
class AlterDefaults final : public ProtoMessage {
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
static constexpr int kChangesFieldNumber = 1;
void clear_changes() { proto::clear(changes_); }
int changes_size() const { return static_cast<int>(changes_.size()); }
const proto::Repeated<Change>& changes() const { return changes_; }
proto::Repeated<Change>* mutable_changes() { return &changes_; }
const Change& changes(int index) const { return changes_[index]; }
Change* mutable_changes(int index) { return &changes_[index]; }
Change* add_changes() { return changes_.Add(); }
static constexpr int kValidateOnlyFieldNumber = 2;
void clear_validate_only() { proto::clear(validate_only_); }
bool validate_only() const { return validate_only_; }
void set_validate_only(bool value) { validate_only_ = value; }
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
proto::Repeated<Change> changes_{};
bool validate_only_{};
std::uint32_t timeout_ms_{};
};
class SetLogLevel final : public ProtoMessage {
 public:
static constexpr int kNodeFieldNumber = 1;
void clear_node() { proto::clear(node_); }
std::int32_t node() const { return node_; }
void set_node(std::int32_t value) { node_ = value; }
static constexpr int kLevelFieldNumber = 2;
void clear_level() { proto::clear(level_); }
const std::string& level() const { return level_; }
std::string* mutable_level() { return &level_; }
template <class... Value> void set_level(Value&&... value) { proto::assign(level_, std::forward<Value>(value)...); }
static constexpr int kForMsFieldNumber = 3;
void clear_for_ms() { proto::clear(for_ms_); }
std::int64_t for_ms() const { return for_ms_; }
void set_for_ms(std::int64_t value) { for_ms_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::int32_t node_{};
std::string level_{};
std::int64_t for_ms_{};
};
}
