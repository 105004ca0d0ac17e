// Made of protocol/native/locks.proto by scripts/proto_messages.
#pragma once
#include "protocol/base/proto_fields.h"
namespace sluice::native::pb {
class Lock final : public ProtoMessage {
 public:
static constexpr int kKeyFieldNumber = 1;
void clear_key() { proto::clear(key_); }
const std::string& key() const { return key_; }
std::string* mutable_key() { return &key_; }
template <class... Value> void set_key(Value&&... value) { proto::assign(key_, std::forward<Value>(value)...); }
static constexpr int kSessionHighFieldNumber = 2;
void clear_session_high() { proto::clear(session_high_); }
std::uint64_t session_high() const { return session_high_; }
void set_session_high(std::uint64_t value) { session_high_ = value; }
static constexpr int kSessionLowFieldNumber = 3;
void clear_session_low() { proto::clear(session_low_); }
std::uint64_t session_low() const { return session_low_; }
void set_session_low(std::uint64_t value) { session_low_ = value; }
static constexpr int kFenceFieldNumber = 4;
void clear_fence() { proto::clear(fence_); }
std::uint64_t fence() const { return fence_; }
void set_fence(std::uint64_t value) { fence_ = value; }
static constexpr int kValueFieldNumber = 5;
void clear_value() { proto::clear(value_); }
const std::string& value() const { return value_; }
std::string* mutable_value() { return &value_; }
template <class... Value> void set_value(Value&&... value) { proto::assign(value_, std::forward<Value>(value)...); }
static constexpr int kTtlMsFieldNumber = 6;
void clear_ttl_ms() { proto::clear(ttl_ms_); }
std::uint32_t ttl_ms() const { return ttl_ms_; }
void set_ttl_ms(std::uint32_t value) { ttl_ms_ = value; }
static constexpr int kDelayMsFieldNumber = 7;
void clear_delay_ms() { proto::clear(delay_ms_); }
std::uint32_t delay_ms() const { return delay_ms_; }
void set_delay_ms(std::uint32_t value) { delay_ms_ = value; }
static constexpr int kWaitMsFieldNumber = 8;
void clear_wait_ms() { proto::clear(wait_ms_); }
std::uint32_t wait_ms() const { return wait_ms_; }
void set_wait_ms(std::uint32_t value) { wait_ms_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string key_{};
std::uint64_t session_high_{};
std::uint64_t session_low_{};
std::uint64_t fence_{};
std::string value_{};
std::uint32_t ttl_ms_{};
std::uint32_t delay_ms_{};
std::uint32_t wait_ms_{};
};
class Locked final : public ProtoMessage {
 public:
static constexpr int kFenceFieldNumber = 1;
void clear_fence() { proto::clear(fence_); }
std::uint64_t fence() const { return fence_; }
void set_fence(std::uint64_t value) { fence_ = value; }
static constexpr int kSessionFieldNumber = 2;
void clear_session() { proto::clear(session_); }
const std::string& session() const { return session_; }
std::string* mutable_session() { return &session_; }
template <class... Value> void set_session(Value&&... value) { proto::assign(session_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint64_t fence_{};
std::string session_{};
};
class Unlock final : public ProtoMessage {
 public:
static constexpr int kKeyFieldNumber = 1;
void clear_key() { proto::clear(key_); }
const std::string& key() const { return key_; }
std::string* mutable_key() { return &key_; }
template <class... Value> void set_key(Value&&... value) { proto::assign(key_, std::forward<Value>(value)...); }
static constexpr int kSessionHighFieldNumber = 2;
void clear_session_high() { proto::clear(session_high_); }
std::uint64_t session_high() const { return session_high_; }
void set_session_high(std::uint64_t value) { session_high_ = value; }
static constexpr int kSessionLowFieldNumber = 3;
void clear_session_low() { proto::clear(session_low_); }
std::uint64_t session_low() const { return session_low_; }
void set_session_low(std::uint64_t value) { session_low_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string key_{};
std::uint64_t session_high_{};
std::uint64_t session_low_{};
};
class ListSessions final : public ProtoMessage {
 public:
static constexpr int kAfterFieldNumber = 1;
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
std::string after_{};
};
class Sessions final : public ProtoMessage {
 public:
class Held final : public ProtoMessage {
 public:
static constexpr int kKeyFieldNumber = 1;
void clear_key() { proto::clear(key_); }
const std::string& key() const { return key_; }
std::string* mutable_key() { return &key_; }
template <class... Value> void set_key(Value&&... value) { proto::assign(key_, std::forward<Value>(value)...); }
static constexpr int kFenceFieldNumber = 2;
void clear_fence() { proto::clear(fence_); }
std::uint64_t fence() const { return fence_; }
void set_fence(std::uint64_t value) { fence_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string key_{};
std::uint64_t fence_{};
};
class Session final : public ProtoMessage {
 public:
static constexpr int kIdFieldNumber = 1;
void clear_id() { proto::clear(id_); }
const std::string& id() const { return id_; }
std::string* mutable_id() { return &id_; }
template <class... Value> void set_id(Value&&... value) { proto::assign(id_, std::forward<Value>(value)...); }
static constexpr int kNameFieldNumber = 2;
void clear_name() { proto::clear(name_); }
const std::string& name() const { return name_; }
std::string* mutable_name() { return &name_; }
template <class... Value> void set_name(Value&&... value) { proto::assign(name_, std::forward<Value>(value)...); }
static constexpr int kNodeFieldNumber = 3;
void clear_node() { proto::clear(node_); }
const std::string& node() const { return node_; }
std::string* mutable_node() { return &node_; }
template <class... Value> void set_node(Value&&... value) { proto::assign(node_, std::forward<Value>(value)...); }
static constexpr int kUserFieldNumber = 4;
void clear_user() { proto::clear(user_); }
const std::string& user() const { return user_; }
std::string* mutable_user() { return &user_; }
template <class... Value> void set_user(Value&&... value) { proto::assign(user_, std::forward<Value>(value)...); }
static constexpr int kTtlMsFieldNumber = 5;
void clear_ttl_ms() { proto::clear(ttl_ms_); }
std::uint32_t ttl_ms() const { return ttl_ms_; }
void set_ttl_ms(std::uint32_t value) { ttl_ms_ = value; }
static constexpr int kDelayMsFieldNumber = 6;
void clear_delay_ms() { proto::clear(delay_ms_); }
std::uint32_t delay_ms() const { return delay_ms_; }
void set_delay_ms(std::uint32_t value) { delay_ms_ = value; }
static constexpr int kCreatedMsFieldNumber = 7;
void clear_created_ms() { proto::clear(created_ms_); }
std::int64_t created_ms() const { return created_ms_; }
void set_created_ms(std::int64_t value) { created_ms_ = value; }
static constexpr int kChecksFieldNumber = 8;
void clear_checks() { proto::clear(checks_); }
int checks_size() const { return static_cast<int>(checks_.size()); }
const proto::Repeated<std::string>& checks() const { return checks_; }
proto::Repeated<std::string>* mutable_checks() { return &checks_; }
const std::string& checks(int index) const { return checks_[index]; }
std::string* mutable_checks(int index) { return &checks_[index]; }
std::string* add_checks() { return checks_.Add(); }
template <class... Value> void add_checks(Value&&... value) { proto::assign(*checks_.Add(), std::forward<Value>(value)...); }
static constexpr int kLocksFieldNumber = 9;
void clear_locks() { proto::clear(locks_); }
int locks_size() const { return static_cast<int>(locks_.size()); }
const proto::Repeated<Held>& locks() const { return locks_; }
proto::Repeated<Held>* mutable_locks() { return &locks_; }
const Held& locks(int index) const { return locks_[index]; }
Held* mutable_locks(int index) { return &locks_[index]; }
Held* add_locks() { return locks_.Add(); }
static constexpr int kLockCountFieldNumber = 10;
void clear_lock_count() { proto::clear(lock_count_); }
std::uint32_t lock_count() const { return lock_count_; }
void set_lock_count(std::uint32_t value) { lock_count_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string id_{};
std::string name_{};
std::string node_{};
std::string user_{};
std::uint32_t ttl_ms_{};
std::uint32_t delay_ms_{};
std::int64_t created_ms_{};
proto::Repeated<std::string> checks_{};
proto::Repeated<Held> locks_{};
std::uint32_t lock_count_{};
};
static constexpr int kSessionsFieldNumber = 1;
void clear_sessions() { proto::clear(sessions_); }
int sessions_size() const { return static_cast<int>(sessions_.size()); }
const proto::Repeated<Session>& sessions() const { return sessions_; }
proto::Repeated<Session>* mutable_sessions() { return &sessions_; }
const Session& sessions(int index) const { return sessions_[index]; }
Session* mutable_sessions(int index) { return &sessions_[index]; }
Session* add_sessions() { return sessions_.Add(); }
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
proto::Repeated<Session> sessions_{};
bool more_{};
};
class EndSession final : public ProtoMessage {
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
}
