// Made of protocol/native/publish.proto by scripts/proto_messages.
#pragma once
#include "protocol/base/proto_fields.h"
#include "protocol/native/session.pb.h"
namespace sluice::native::pb {
enum Acks : int { ACKS_ALL = 0, ACKS_LEADER = 1, ACKS_NONE = 2 };
class PublishPart final : public ProtoMessage {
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
static constexpr int kBatchBytesFieldNumber = 4;
void clear_batch_bytes() { proto::clear(batch_bytes_); }
std::uint32_t batch_bytes() const { return batch_bytes_; }
void set_batch_bytes(std::uint32_t value) { batch_bytes_ = value; }
static constexpr int kUnchangedSinceFieldNumber = 5;
void clear_unchanged_since() { proto::clear(unchanged_since_); }
bool has_unchanged_since() const { return unchanged_since_.has_value(); }
std::int64_t unchanged_since() const { return unchanged_since_.value_or(std::int64_t{}); }
void set_unchanged_since(std::int64_t value) { unchanged_since_ = value; }
static constexpr int kMostPartitionsFieldNumber = 6;
void clear_most_partitions() { proto::clear(most_partitions_); }
std::uint32_t most_partitions() const { return most_partitions_; }
void set_most_partitions(std::uint32_t value) { most_partitions_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string topic_{};
std::string topic_id_{};
std::int32_t partition_{};
std::uint32_t batch_bytes_{};
std::optional<std::int64_t> unchanged_since_{};
std::uint32_t most_partitions_{};
};
class Publish final : public ProtoMessage {
 public:
static constexpr int kAcksFieldNumber = 1;
void clear_acks() { proto::clear(acks_); }
Acks acks() const { return acks_; }
void set_acks(Acks value) { acks_ = value; }
static constexpr int kTimeoutMsFieldNumber = 2;
void clear_timeout_ms() { proto::clear(timeout_ms_); }
std::uint32_t timeout_ms() const { return timeout_ms_; }
void set_timeout_ms(std::uint32_t value) { timeout_ms_ = value; }
static constexpr int kPartsFieldNumber = 3;
void clear_parts() { proto::clear(parts_); }
int parts_size() const { return static_cast<int>(parts_.size()); }
const proto::Repeated<PublishPart>& parts() const { return parts_; }
proto::Repeated<PublishPart>* mutable_parts() { return &parts_; }
const PublishPart& parts(int index) const { return parts_[index]; }
PublishPart* mutable_parts(int index) { return &parts_[index]; }
PublishPart* add_parts() { return parts_.Add(); }
static constexpr int kRestoresFieldNumber = 100;
void clear_restores() { proto::clear(restores_); }
bool restores() const { return restores_; }
void set_restores(bool value) { restores_ = value; }
static constexpr int kTransactionalIdFieldNumber = 110;
void clear_transactional_id() { proto::clear(transactional_id_); }
const std::string& transactional_id() const { return transactional_id_; }
std::string* mutable_transactional_id() { return &transactional_id_; }
template <class... Value> void set_transactional_id(Value&&... value) { proto::assign(transactional_id_, std::forward<Value>(value)...); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
Acks acks_{};
std::uint32_t timeout_ms_{};
proto::Repeated<PublishPart> parts_{};
bool restores_{};
std::string transactional_id_{};
};
class PublishedPart final : public ProtoMessage {
 public:
static constexpr int kBaseOffsetFieldNumber = 1;
void clear_base_offset() { proto::clear(base_offset_); }
std::int64_t base_offset() const { return base_offset_; }
void set_base_offset(std::int64_t value) { base_offset_ = value; }
static constexpr int kAppendTimeMsFieldNumber = 2;
void clear_append_time_ms() { proto::clear(append_time_ms_); }
std::int64_t append_time_ms() const { return append_time_ms_; }
void set_append_time_ms(std::int64_t value) { append_time_ms_ = value; }
static constexpr int kLeaderEpochFieldNumber = 3;
void clear_leader_epoch() { proto::clear(leader_epoch_); }
std::int32_t leader_epoch() const { return leader_epoch_; }
void set_leader_epoch(std::int32_t value) { leader_epoch_ = value; }
static constexpr int kMemoryFieldNumber = 4;
void clear_memory() { proto::clear(memory_); }
bool memory() const { return memory_; }
void set_memory(bool value) { memory_ = value; }
static constexpr int kErrorFieldNumber = 5;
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
std::int64_t base_offset_{};
std::int64_t append_time_ms_{};
std::int32_t leader_epoch_{};
bool memory_{};
proto::Nested<Error> error_{};
};
class Published final : public ProtoMessage {
 public:
static constexpr int kPartsFieldNumber = 1;
void clear_parts() { proto::clear(parts_); }
int parts_size() const { return static_cast<int>(parts_.size()); }
const proto::Repeated<PublishedPart>& parts() const { return parts_; }
proto::Repeated<PublishedPart>* mutable_parts() { return &parts_; }
const PublishedPart& parts(int index) const { return parts_[index]; }
PublishedPart* mutable_parts(int index) { return &parts_[index]; }
PublishedPart* add_parts() { return parts_.Add(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<PublishedPart> parts_{};
};
class InitProducer final : public ProtoMessage {
 public:
static constexpr int kProducerIdFieldNumber = 1;
void clear_producer_id() { proto::clear(producer_id_); }
bool has_producer_id() const { return producer_id_.has_value(); }
std::int64_t producer_id() const { return producer_id_.value_or(std::int64_t{}); }
void set_producer_id(std::int64_t value) { producer_id_ = value; }
static constexpr int kProducerEpochFieldNumber = 2;
void clear_producer_epoch() { proto::clear(producer_epoch_); }
bool has_producer_epoch() const { return producer_epoch_.has_value(); }
std::int32_t producer_epoch() const { return producer_epoch_.value_or(std::int32_t{}); }
void set_producer_epoch(std::int32_t value) { producer_epoch_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::optional<std::int64_t> producer_id_{};
std::optional<std::int32_t> producer_epoch_{};
};
class Producer final : public ProtoMessage {
 public:
static constexpr int kProducerIdFieldNumber = 1;
void clear_producer_id() { proto::clear(producer_id_); }
std::int64_t producer_id() const { return producer_id_; }
void set_producer_id(std::int64_t value) { producer_id_ = value; }
static constexpr int kProducerEpochFieldNumber = 2;
void clear_producer_epoch() { proto::clear(producer_epoch_); }
std::int32_t producer_epoch() const { return producer_epoch_; }
void set_producer_epoch(std::int32_t value) { producer_epoch_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::int64_t producer_id_{};
std::int32_t producer_epoch_{};
};
class EndProducer final : public ProtoMessage {
 public:
static constexpr int kProducerIdFieldNumber = 1;
void clear_producer_id() { proto::clear(producer_id_); }
std::int64_t producer_id() const { return producer_id_; }
void set_producer_id(std::int64_t value) { producer_id_ = value; }
static constexpr int kProducerEpochFieldNumber = 2;
void clear_producer_epoch() { proto::clear(producer_epoch_); }
std::int32_t producer_epoch() const { return producer_epoch_; }
void set_producer_epoch(std::int32_t value) { producer_epoch_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::int64_t producer_id_{};
std::int32_t producer_epoch_{};
};
}
