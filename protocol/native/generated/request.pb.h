// Made of protocol/native/request.proto by scripts/proto_messages.
#pragma once
#include "protocol/base/proto_fields.h"
namespace sluice::native::pb {
class Header final : public ProtoMessage {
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
class Serve final : public ProtoMessage {
 public:
static constexpr int kSubjectFieldNumber = 1;
void clear_subject() { proto::clear(subject_); }
const std::string& subject() const { return subject_; }
std::string* mutable_subject() { return &subject_; }
template <class... Value> void set_subject(Value&&... value) { proto::assign(subject_, std::forward<Value>(value)...); }
static constexpr int kMaxInFlightFieldNumber = 2;
void clear_max_in_flight() { proto::clear(max_in_flight_); }
std::uint32_t max_in_flight() const { return max_in_flight_; }
void set_max_in_flight(std::uint32_t value) { max_in_flight_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string subject_{};
std::uint32_t max_in_flight_{};
};
class Serving final : public ProtoMessage {
 public:
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
};
class Invoke final : public ProtoMessage {
 public:
static constexpr int kTokenFieldNumber = 1;
void clear_token() { proto::clear(token_); }
std::uint64_t token() const { return token_; }
void set_token(std::uint64_t value) { token_ = value; }
static constexpr int kTimeoutMsFieldNumber = 2;
void clear_timeout_ms() { proto::clear(timeout_ms_); }
std::uint32_t timeout_ms() const { return timeout_ms_; }
void set_timeout_ms(std::uint32_t value) { timeout_ms_ = value; }
static constexpr int kHeadersFieldNumber = 3;
void clear_headers() { proto::clear(headers_); }
int headers_size() const { return static_cast<int>(headers_.size()); }
const proto::Repeated<Header>& headers() const { return headers_; }
proto::Repeated<Header>* mutable_headers() { return &headers_; }
const Header& headers(int index) const { return headers_[index]; }
Header* mutable_headers(int index) { return &headers_[index]; }
Header* add_headers() { return headers_.Add(); }
static constexpr int kCallerFieldNumber = 4;
void clear_caller() { proto::clear(caller_); }
const std::string& caller() const { return caller_; }
std::string* mutable_caller() { return &caller_; }
template <class... Value> void set_caller(Value&&... value) { proto::assign(caller_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint64_t token_{};
std::uint32_t timeout_ms_{};
proto::Repeated<Header> headers_{};
std::string caller_{};
};
class ServiceError final : public ProtoMessage {
 public:
static constexpr int kCodeFieldNumber = 1;
void clear_code() { proto::clear(code_); }
std::int32_t code() const { return code_; }
void set_code(std::int32_t value) { code_ = value; }
static constexpr int kMessageFieldNumber = 2;
void clear_message() { proto::clear(message_); }
const std::string& message() const { return message_; }
std::string* mutable_message() { return &message_; }
template <class... Value> void set_message(Value&&... value) { proto::assign(message_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::int32_t code_{};
std::string message_{};
};
class Reply final : public ProtoMessage {
 public:
static constexpr int kTokenFieldNumber = 1;
void clear_token() { proto::clear(token_); }
std::uint64_t token() const { return token_; }
void set_token(std::uint64_t value) { token_ = value; }
static constexpr int kErrorFieldNumber = 2;
void clear_error() { proto::clear(error_); }
bool has_error() const { return error_.has(); }
const ServiceError& error() const { return *error_; }
ServiceError* mutable_error() { return error_.make(); }
static constexpr int kHeadersFieldNumber = 3;
void clear_headers() { proto::clear(headers_); }
int headers_size() const { return static_cast<int>(headers_.size()); }
const proto::Repeated<Header>& headers() const { return headers_; }
proto::Repeated<Header>* mutable_headers() { return &headers_; }
const Header& headers(int index) const { return headers_[index]; }
Header* mutable_headers(int index) { return &headers_[index]; }
Header* add_headers() { return headers_.Add(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint64_t token_{};
proto::Nested<ServiceError> error_{};
proto::Repeated<Header> headers_{};
};
class Unserve final : public ProtoMessage {
 public:
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
};
class Unserved final : public ProtoMessage {
 public:
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
};
class Request final : public ProtoMessage {
 public:
static constexpr int kSubjectFieldNumber = 1;
void clear_subject() { proto::clear(subject_); }
const std::string& subject() const { return subject_; }
std::string* mutable_subject() { return &subject_; }
template <class... Value> void set_subject(Value&&... value) { proto::assign(subject_, std::forward<Value>(value)...); }
static constexpr int kTimeoutMsFieldNumber = 2;
void clear_timeout_ms() { proto::clear(timeout_ms_); }
std::uint32_t timeout_ms() const { return timeout_ms_; }
void set_timeout_ms(std::uint32_t value) { timeout_ms_ = value; }
static constexpr int kHeadersFieldNumber = 3;
void clear_headers() { proto::clear(headers_); }
int headers_size() const { return static_cast<int>(headers_.size()); }
const proto::Repeated<Header>& headers() const { return headers_; }
proto::Repeated<Header>* mutable_headers() { return &headers_; }
const Header& headers(int index) const { return headers_[index]; }
Header* mutable_headers(int index) { return &headers_[index]; }
Header* add_headers() { return headers_.Add(); }
static constexpr int kVersionsFieldNumber = 4;
void clear_versions() { proto::clear(versions_); }
const std::string& versions() const { return versions_; }
std::string* mutable_versions() { return &versions_; }
template <class... Value> void set_versions(Value&&... value) { proto::assign(versions_, std::forward<Value>(value)...); }
static constexpr int kKeyFieldNumber = 5;
void clear_key() { proto::clear(key_); }
const std::string& key() const { return key_; }
std::string* mutable_key() { return &key_; }
template <class... Value> void set_key(Value&&... value) { proto::assign(key_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string subject_{};
std::uint32_t timeout_ms_{};
proto::Repeated<Header> headers_{};
std::string versions_{};
std::string key_{};
};
class Response final : public ProtoMessage {
 public:
static constexpr int kErrorFieldNumber = 1;
void clear_error() { proto::clear(error_); }
bool has_error() const { return error_.has(); }
const ServiceError& error() const { return *error_; }
ServiceError* mutable_error() { return error_.make(); }
static constexpr int kHeadersFieldNumber = 2;
void clear_headers() { proto::clear(headers_); }
int headers_size() const { return static_cast<int>(headers_.size()); }
const proto::Repeated<Header>& headers() const { return headers_; }
proto::Repeated<Header>* mutable_headers() { return &headers_; }
const Header& headers(int index) const { return headers_[index]; }
Header* mutable_headers(int index) { return &headers_[index]; }
Header* add_headers() { return headers_.Add(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Nested<ServiceError> error_{};
proto::Repeated<Header> headers_{};
};
}
