// Made of protocol/native/transaction_writer.proto by scripts/proto_messages.
#pragma once
#include "protocol/base/proto_fields.h"
namespace sluice::native::pb {
class WriterIdentity final : public ProtoMessage {
 public:
static constexpr int kIdFieldNumber = 1;
void clear_id() { proto::clear(id_); }
const std::string& id() const { return id_; }
std::string* mutable_id() { return &id_; }
template <class... Value> void set_id(Value&&... value) { proto::assign(id_, std::forward<Value>(value)...); }
static constexpr int kProducerIdFieldNumber = 2;
void clear_producer_id() { proto::clear(producer_id_); }
std::int64_t producer_id() const { return producer_id_; }
void set_producer_id(std::int64_t value) { producer_id_ = value; }
static constexpr int kProducerEpochFieldNumber = 3;
void clear_producer_epoch() { proto::clear(producer_epoch_); }
std::int32_t producer_epoch() const { return producer_epoch_; }
void set_producer_epoch(std::int32_t value) { producer_epoch_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string id_{};
std::int64_t producer_id_{};
std::int32_t producer_epoch_{};
};
class InitTransactions final : public ProtoMessage {
 public:
static constexpr int kWriterFieldNumber = 1;
void clear_writer() { proto::clear(writer_); }
bool has_writer() const { return writer_.has(); }
const WriterIdentity& writer() const { return *writer_; }
WriterIdentity* mutable_writer() { return writer_.make(); }
static constexpr int kTimeoutMsFieldNumber = 2;
void clear_timeout_ms() { proto::clear(timeout_ms_); }
std::uint32_t timeout_ms() const { return timeout_ms_; }
void set_timeout_ms(std::uint32_t value) { timeout_ms_ = value; }
static constexpr int kContinuesFieldNumber = 3;
void clear_continues() { proto::clear(continues_); }
bool continues() const { return continues_; }
void set_continues(bool value) { continues_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Nested<WriterIdentity> writer_{};
std::uint32_t timeout_ms_{};
bool continues_{};
};
class KeepTransactions final : public ProtoMessage {
 public:
static constexpr int kWriterFieldNumber = 1;
void clear_writer() { proto::clear(writer_); }
bool has_writer() const { return writer_.has(); }
const WriterIdentity& writer() const { return *writer_; }
WriterIdentity* mutable_writer() { return writer_.make(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Nested<WriterIdentity> writer_{};
};
class EndTransaction final : public ProtoMessage {
 public:
static constexpr int kWriterFieldNumber = 1;
void clear_writer() { proto::clear(writer_); }
bool has_writer() const { return writer_.has(); }
const WriterIdentity& writer() const { return *writer_; }
WriterIdentity* mutable_writer() { return writer_.make(); }
static constexpr int kCommitFieldNumber = 2;
void clear_commit() { proto::clear(commit_); }
bool commit() const { return commit_; }
void set_commit(bool value) { commit_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Nested<WriterIdentity> writer_{};
bool commit_{};
};
}
