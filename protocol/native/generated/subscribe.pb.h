// Made of protocol/native/subscribe.proto by scripts/proto_messages.
#pragma once
#include "protocol/base/proto_fields.h"
#include "protocol/native/layout.pb.h"
#include "protocol/native/session.pb.h"
namespace sluice::native::pb {
class Position final : public ProtoMessage {
 public:
enum At : int { AT_UNSPECIFIED = 0, AT_START = 1, AT_END = 2, AT_OFFSET = 3, AT_TIME = 4, AT_MAX_TIME = 5 };
static constexpr int kAtFieldNumber = 1;
void clear_at() { proto::clear(at_); }
At at() const { return at_; }
void set_at(At value) { at_ = value; }
static constexpr int kValueFieldNumber = 2;
void clear_value() { proto::clear(value_); }
std::int64_t value() const { return value_; }
void set_value(std::int64_t value) { value_ = value; }
static constexpr int kReadInEpochFieldNumber = 3;
void clear_read_in_epoch() { proto::clear(read_in_epoch_); }
bool has_read_in_epoch() const { return read_in_epoch_.has_value(); }
std::int32_t read_in_epoch() const { return read_in_epoch_.value_or(std::int32_t{}); }
void set_read_in_epoch(std::int32_t value) { read_in_epoch_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
At at_{};
std::int64_t value_{};
std::optional<std::int32_t> read_in_epoch_{};
};
class PartitionStart final : public ProtoMessage {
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
static constexpr int kFromFieldNumber = 4;
void clear_from() { proto::clear(from_); }
bool has_from() const { return from_.has(); }
const Position& from() const { return *from_; }
Position* mutable_from() { return from_.make(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string topic_{};
std::string topic_id_{};
std::int32_t partition_{};
proto::Nested<Position> from_{};
};
class OffsetRange final : public ProtoMessage {
 public:
static constexpr int kFromFieldNumber = 1;
void clear_from() { proto::clear(from_); }
std::int64_t from() const { return from_; }
void set_from(std::int64_t value) { from_ = value; }
static constexpr int kToFieldNumber = 2;
void clear_to() { proto::clear(to_); }
std::int64_t to() const { return to_; }
void set_to(std::int64_t value) { to_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::int64_t from_{};
std::int64_t to_{};
};
class GroupPosition final : public ProtoMessage {
 public:
static constexpr int kTopicIdFieldNumber = 1;
void clear_topic_id() { proto::clear(topic_id_); }
const std::string& topic_id() const { return topic_id_; }
std::string* mutable_topic_id() { return &topic_id_; }
template <class... Value> void set_topic_id(Value&&... value) { proto::assign(topic_id_, std::forward<Value>(value)...); }
static constexpr int kPartitionFieldNumber = 2;
void clear_partition() { proto::clear(partition_); }
std::int32_t partition() const { return partition_; }
void set_partition(std::int32_t value) { partition_ = value; }
static constexpr int kOffsetFieldNumber = 3;
void clear_offset() { proto::clear(offset_); }
std::int64_t offset() const { return offset_; }
void set_offset(std::int64_t value) { offset_ = value; }
static constexpr int kUnclaimedFieldNumber = 4;
void clear_unclaimed() { proto::clear(unclaimed_); }
int unclaimed_size() const { return static_cast<int>(unclaimed_.size()); }
const proto::Repeated<OffsetRange>& unclaimed() const { return unclaimed_; }
proto::Repeated<OffsetRange>* mutable_unclaimed() { return &unclaimed_; }
const OffsetRange& unclaimed(int index) const { return unclaimed_[index]; }
OffsetRange* mutable_unclaimed(int index) { return &unclaimed_[index]; }
OffsetRange* add_unclaimed() { return unclaimed_.Add(); }
static constexpr int kReadInEpochFieldNumber = 5;
void clear_read_in_epoch() { proto::clear(read_in_epoch_); }
bool has_read_in_epoch() const { return read_in_epoch_.has_value(); }
std::int32_t read_in_epoch() const { return read_in_epoch_.value_or(std::int32_t{}); }
void set_read_in_epoch(std::int32_t value) { read_in_epoch_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::string topic_id_{};
std::int32_t partition_{};
std::int64_t offset_{};
proto::Repeated<OffsetRange> unclaimed_{};
std::optional<std::int32_t> read_in_epoch_{};
};
class Subscribe final : public ProtoMessage {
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
static constexpr int kPartitionsFieldNumber = 3;
void clear_partitions() { proto::clear(partitions_); }
int partitions_size() const { return static_cast<int>(partitions_.size()); }
const proto::Repeated<PartitionStart>& partitions() const { return partitions_; }
proto::Repeated<PartitionStart>* mutable_partitions() { return &partitions_; }
const PartitionStart& partitions(int index) const { return partitions_[index]; }
PartitionStart* mutable_partitions(int index) { return &partitions_[index]; }
PartitionStart* add_partitions() { return partitions_.Add(); }
static constexpr int kFromFieldNumber = 4;
void clear_from() { proto::clear(from_); }
bool has_from() const { return from_.has(); }
const Position& from() const { return *from_; }
Position* mutable_from() { return from_.make(); }
static constexpr int kQueueGroupFieldNumber = 5;
void clear_queue_group() { proto::clear(queue_group_); }
const std::string& queue_group() const { return queue_group_; }
std::string* mutable_queue_group() { return &queue_group_; }
template <class... Value> void set_queue_group(Value&&... value) { proto::assign(queue_group_, std::forward<Value>(value)...); }
static constexpr int kCreditRecordsFieldNumber = 6;
void clear_credit_records() { proto::clear(credit_records_); }
std::uint64_t credit_records() const { return credit_records_; }
void set_credit_records(std::uint64_t value) { credit_records_ = value; }
static constexpr int kCreditBytesFieldNumber = 7;
void clear_credit_bytes() { proto::clear(credit_bytes_); }
std::uint64_t credit_bytes() const { return credit_bytes_; }
void set_credit_bytes(std::uint64_t value) { credit_bytes_ = value; }
static constexpr int kMaxDeliverBytesFieldNumber = 8;
void clear_max_deliver_bytes() { proto::clear(max_deliver_bytes_); }
std::uint32_t max_deliver_bytes() const { return max_deliver_bytes_; }
void set_max_deliver_bytes(std::uint32_t value) { max_deliver_bytes_ = value; }
static constexpr int kMemberFieldNumber = 9;
void clear_member() { proto::clear(member_); }
std::uint64_t member() const { return member_; }
void set_member(std::uint64_t value) { member_ = value; }
static constexpr int kKnownFieldNumber = 10;
void clear_known() { proto::clear(known_); }
int known_size() const { return static_cast<int>(known_.size()); }
const proto::Repeated<GroupPosition>& known() const { return known_; }
proto::Repeated<GroupPosition>* mutable_known() { return &known_; }
const GroupPosition& known(int index) const { return known_[index]; }
GroupPosition* mutable_known(int index) { return &known_[index]; }
GroupPosition* add_known() { return known_.Add(); }
static constexpr int kRaftGroupsFieldNumber = 11;
void clear_raft_groups() { proto::clear(raft_groups_); }
int raft_groups_size() const { return static_cast<int>(raft_groups_.size()); }
const std::vector<std::uint32_t>& raft_groups() const { return raft_groups_; }
std::vector<std::uint32_t>* mutable_raft_groups() { return &raft_groups_; }
std::uint32_t raft_groups(int index) const { return raft_groups_[static_cast<std::size_t>(index)]; }
void add_raft_groups(std::uint32_t value) { raft_groups_.push_back(value); }
static constexpr int kWatchesGroupsFieldNumber = 12;
void clear_watches_groups() { proto::clear(watches_groups_); }
bool watches_groups() const { return watches_groups_; }
void set_watches_groups(bool value) { watches_groups_ = value; }
static constexpr int kWatchesStartsFieldNumber = 13;
void clear_watches_starts() { proto::clear(watches_starts_); }
bool watches_starts() const { return watches_starts_; }
void set_watches_starts(bool value) { watches_starts_ = value; }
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
proto::Repeated<std::string> names_{};
proto::Repeated<std::string> patterns_{};
proto::Repeated<PartitionStart> partitions_{};
proto::Nested<Position> from_{};
std::string queue_group_{};
std::uint64_t credit_records_{};
std::uint64_t credit_bytes_{};
std::uint32_t max_deliver_bytes_{};
std::uint64_t member_{};
proto::Repeated<GroupPosition> known_{};
std::vector<std::uint32_t> raft_groups_{};
bool watches_groups_{};
bool watches_starts_{};
bool uncommitted_{};
};
class Subscribed final : public ProtoMessage {
 public:
class Partition final : public ProtoMessage {
 public:
static constexpr int kHandleFieldNumber = 1;
void clear_handle() { proto::clear(handle_); }
std::uint32_t handle() const { return handle_; }
void set_handle(std::uint32_t value) { handle_ = value; }
static constexpr int kTopicFieldNumber = 2;
void clear_topic() { proto::clear(topic_); }
const std::string& topic() const { return topic_; }
std::string* mutable_topic() { return &topic_; }
template <class... Value> void set_topic(Value&&... value) { proto::assign(topic_, std::forward<Value>(value)...); }
static constexpr int kTopicIdFieldNumber = 3;
void clear_topic_id() { proto::clear(topic_id_); }
const std::string& topic_id() const { return topic_id_; }
std::string* mutable_topic_id() { return &topic_id_; }
template <class... Value> void set_topic_id(Value&&... value) { proto::assign(topic_id_, std::forward<Value>(value)...); }
static constexpr int kPartitionFieldNumber = 4;
void clear_partition() { proto::clear(partition_); }
std::int32_t partition() const { return partition_; }
void set_partition(std::int32_t value) { partition_ = value; }
static constexpr int kOffsetFieldNumber = 5;
void clear_offset() { proto::clear(offset_); }
std::int64_t offset() const { return offset_; }
void set_offset(std::int64_t value) { offset_ = value; }
static constexpr int kLeaderEpochFieldNumber = 6;
void clear_leader_epoch() { proto::clear(leader_epoch_); }
std::int32_t leader_epoch() const { return leader_epoch_; }
void set_leader_epoch(std::int32_t value) { leader_epoch_ = value; }
static constexpr int kHighWatermarkFieldNumber = 7;
void clear_high_watermark() { proto::clear(high_watermark_); }
std::int64_t high_watermark() const { return high_watermark_; }
void set_high_watermark(std::int64_t value) { high_watermark_ = value; }
static constexpr int kStorageFieldNumber = 8;
void clear_storage() { proto::clear(storage_); }
Storage storage() const { return storage_; }
void set_storage(Storage value) { storage_ = value; }
static constexpr int kAwaitsSeekFieldNumber = 9;
void clear_awaits_seek() { proto::clear(awaits_seek_); }
bool awaits_seek() const { return awaits_seek_; }
void set_awaits_seek(bool value) { awaits_seek_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint32_t handle_{};
std::string topic_{};
std::string topic_id_{};
std::int32_t partition_{};
std::int64_t offset_{};
std::int32_t leader_epoch_{};
std::int64_t high_watermark_{};
Storage storage_{};
bool awaits_seek_{};
};
static constexpr int kPartitionsFieldNumber = 1;
void clear_partitions() { proto::clear(partitions_); }
int partitions_size() const { return static_cast<int>(partitions_.size()); }
const proto::Repeated<Partition>& partitions() const { return partitions_; }
proto::Repeated<Partition>* mutable_partitions() { return &partitions_; }
const Partition& partitions(int index) const { return partitions_[index]; }
Partition* mutable_partitions(int index) { return &partitions_[index]; }
Partition* add_partitions() { return partitions_.Add(); }
static constexpr int kClaimsFieldNumber = 2;
void clear_claims() { proto::clear(claims_); }
bool claims() const { return claims_; }
void set_claims(bool value) { claims_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<Partition> partitions_{};
bool claims_{};
};
class Deliver final : public ProtoMessage {
 public:
class Part final : public ProtoMessage {
 public:
static constexpr int kHandleFieldNumber = 1;
void clear_handle() { proto::clear(handle_); }
std::uint32_t handle() const { return handle_; }
void set_handle(std::uint32_t value) { handle_ = value; }
static constexpr int kBytesFieldNumber = 2;
void clear_bytes() { proto::clear(bytes_); }
std::uint32_t bytes() const { return bytes_; }
void set_bytes(std::uint32_t value) { bytes_ = value; }
static constexpr int kBaseOffsetFieldNumber = 3;
void clear_base_offset() { proto::clear(base_offset_); }
std::int64_t base_offset() const { return base_offset_; }
void set_base_offset(std::int64_t value) { base_offset_ = value; }
static constexpr int kGenerationFieldNumber = 4;
void clear_generation() { proto::clear(generation_); }
std::uint32_t generation() const { return generation_; }
void set_generation(std::uint32_t value) { generation_ = value; }
static constexpr int kHighWatermarkFieldNumber = 5;
void clear_high_watermark() { proto::clear(high_watermark_); }
std::int64_t high_watermark() const { return high_watermark_; }
void set_high_watermark(std::int64_t value) { high_watermark_ = value; }
static constexpr int kLeaderEpochFieldNumber = 6;
void clear_leader_epoch() { proto::clear(leader_epoch_); }
std::int32_t leader_epoch() const { return leader_epoch_; }
void set_leader_epoch(std::int32_t value) { leader_epoch_ = value; }
static constexpr int kPurgedBelowFieldNumber = 7;
void clear_purged_below() { proto::clear(purged_below_); }
std::int64_t purged_below() const { return purged_below_; }
void set_purged_below(std::int64_t value) { purged_below_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint32_t handle_{};
std::uint32_t bytes_{};
std::int64_t base_offset_{};
std::uint32_t generation_{};
std::int64_t high_watermark_{};
std::int32_t leader_epoch_{};
std::int64_t purged_below_{};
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
class Credit final : public ProtoMessage {
 public:
static constexpr int kRecordsFieldNumber = 1;
void clear_records() { proto::clear(records_); }
std::uint64_t records() const { return records_; }
void set_records(std::uint64_t value) { records_ = value; }
static constexpr int kBytesFieldNumber = 2;
void clear_bytes() { proto::clear(bytes_); }
std::uint64_t bytes() const { return bytes_; }
void set_bytes(std::uint64_t value) { bytes_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint64_t records_{};
std::uint64_t bytes_{};
};
class SubscriptionEvent final : public ProtoMessage {
 public:
class Gone final : public ProtoMessage {
 public:
static constexpr int kHandleFieldNumber = 1;
void clear_handle() { proto::clear(handle_); }
std::uint32_t handle() const { return handle_; }
void set_handle(std::uint32_t value) { handle_ = value; }
static constexpr int kWhyFieldNumber = 2;
void clear_why() { proto::clear(why_); }
bool has_why() const { return why_.has(); }
const Error& why() const { return *why_; }
Error* mutable_why() { return why_.make(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint32_t handle_{};
proto::Nested<Error> why_{};
};
class Reset final : public ProtoMessage {
 public:
static constexpr int kHandleFieldNumber = 1;
void clear_handle() { proto::clear(handle_); }
std::uint32_t handle() const { return handle_; }
void set_handle(std::uint32_t value) { handle_ = value; }
static constexpr int kFromFieldNumber = 2;
void clear_from() { proto::clear(from_); }
std::int64_t from() const { return from_; }
void set_from(std::int64_t value) { from_ = value; }
static constexpr int kToFieldNumber = 3;
void clear_to() { proto::clear(to_); }
std::int64_t to() const { return to_; }
void set_to(std::int64_t value) { to_ = value; }
static constexpr int kWhyFieldNumber = 4;
void clear_why() { proto::clear(why_); }
bool has_why() const { return why_.has(); }
const Error& why() const { return *why_; }
Error* mutable_why() { return why_.make(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint32_t handle_{};
std::int64_t from_{};
std::int64_t to_{};
proto::Nested<Error> why_{};
};
class Start final : public ProtoMessage {
 public:
static constexpr int kHandleFieldNumber = 1;
void clear_handle() { proto::clear(handle_); }
std::uint32_t handle() const { return handle_; }
void set_handle(std::uint32_t value) { handle_ = value; }
static constexpr int kOffsetFieldNumber = 2;
void clear_offset() { proto::clear(offset_); }
std::int64_t offset() const { return offset_; }
void set_offset(std::int64_t value) { offset_ = value; }
static constexpr int kHighWatermarkFieldNumber = 3;
void clear_high_watermark() { proto::clear(high_watermark_); }
std::int64_t high_watermark() const { return high_watermark_; }
void set_high_watermark(std::int64_t value) { high_watermark_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint32_t handle_{};
std::int64_t offset_{};
std::int64_t high_watermark_{};
};
static constexpr int kJoinedFieldNumber = 1;
void clear_joined() { proto::clear(joined_); }
int joined_size() const { return static_cast<int>(joined_.size()); }
const proto::Repeated<Subscribed::Partition>& joined() const { return joined_; }
proto::Repeated<Subscribed::Partition>* mutable_joined() { return &joined_; }
const Subscribed::Partition& joined(int index) const { return joined_[index]; }
Subscribed::Partition* mutable_joined(int index) { return &joined_[index]; }
Subscribed::Partition* add_joined() { return joined_.Add(); }
static constexpr int kGoneFieldNumber = 2;
void clear_gone() { proto::clear(gone_); }
int gone_size() const { return static_cast<int>(gone_.size()); }
const proto::Repeated<Gone>& gone() const { return gone_; }
proto::Repeated<Gone>* mutable_gone() { return &gone_; }
const Gone& gone(int index) const { return gone_[index]; }
Gone* mutable_gone(int index) { return &gone_[index]; }
Gone* add_gone() { return gone_.Add(); }
static constexpr int kResetFieldNumber = 3;
void clear_reset() { proto::clear(reset_); }
int reset_size() const { return static_cast<int>(reset_.size()); }
const proto::Repeated<Reset>& reset() const { return reset_; }
proto::Repeated<Reset>* mutable_reset() { return &reset_; }
const Reset& reset(int index) const { return reset_[index]; }
Reset* mutable_reset(int index) { return &reset_[index]; }
Reset* add_reset() { return reset_.Add(); }
static constexpr int kRaftGroupsFieldNumber = 4;
void clear_raft_groups() { proto::clear(raft_groups_); }
int raft_groups_size() const { return static_cast<int>(raft_groups_.size()); }
const std::vector<std::uint32_t>& raft_groups() const { return raft_groups_; }
std::vector<std::uint32_t>* mutable_raft_groups() { return &raft_groups_; }
std::uint32_t raft_groups(int index) const { return raft_groups_[static_cast<std::size_t>(index)]; }
void add_raft_groups(std::uint32_t value) { raft_groups_.push_back(value); }
static constexpr int kStartsFieldNumber = 5;
void clear_starts() { proto::clear(starts_); }
int starts_size() const { return static_cast<int>(starts_.size()); }
const proto::Repeated<Start>& starts() const { return starts_; }
proto::Repeated<Start>* mutable_starts() { return &starts_; }
const Start& starts(int index) const { return starts_[index]; }
Start* mutable_starts(int index) { return &starts_[index]; }
Start* add_starts() { return starts_.Add(); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<Subscribed::Partition> joined_{};
proto::Repeated<Gone> gone_{};
proto::Repeated<Reset> reset_{};
std::vector<std::uint32_t> raft_groups_{};
proto::Repeated<Start> starts_{};
};
class Seek final : public ProtoMessage {
 public:
class Part final : public ProtoMessage {
 public:
static constexpr int kHandleFieldNumber = 1;
void clear_handle() { proto::clear(handle_); }
std::uint32_t handle() const { return handle_; }
void set_handle(std::uint32_t value) { handle_ = value; }
static constexpr int kToFieldNumber = 2;
void clear_to() { proto::clear(to_); }
bool has_to() const { return to_.has(); }
const Position& to() const { return *to_; }
Position* mutable_to() { return to_.make(); }
static constexpr int kGenerationFieldNumber = 3;
void clear_generation() { proto::clear(generation_); }
std::uint32_t generation() const { return generation_; }
void set_generation(std::uint32_t value) { generation_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint32_t handle_{};
proto::Nested<Position> to_{};
std::uint32_t generation_{};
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
class Sought final : public ProtoMessage {
 public:
class Part final : public ProtoMessage {
 public:
static constexpr int kHandleFieldNumber = 1;
void clear_handle() { proto::clear(handle_); }
std::uint32_t handle() const { return handle_; }
void set_handle(std::uint32_t value) { handle_ = value; }
static constexpr int kGenerationFieldNumber = 2;
void clear_generation() { proto::clear(generation_); }
std::uint32_t generation() const { return generation_; }
void set_generation(std::uint32_t value) { generation_ = value; }
static constexpr int kOffsetFieldNumber = 3;
void clear_offset() { proto::clear(offset_); }
std::int64_t offset() const { return offset_; }
void set_offset(std::int64_t value) { offset_ = value; }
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
std::uint32_t handle_{};
std::uint32_t generation_{};
std::int64_t offset_{};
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
class Pause final : public ProtoMessage {
 public:
static constexpr int kHandlesFieldNumber = 1;
void clear_handles() { proto::clear(handles_); }
int handles_size() const { return static_cast<int>(handles_.size()); }
const std::vector<std::uint32_t>& handles() const { return handles_; }
std::vector<std::uint32_t>* mutable_handles() { return &handles_; }
std::uint32_t handles(int index) const { return handles_[static_cast<std::size_t>(index)]; }
void add_handles(std::uint32_t value) { handles_.push_back(value); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::vector<std::uint32_t> handles_{};
};
class Resume final : public ProtoMessage {
 public:
static constexpr int kHandlesFieldNumber = 1;
void clear_handles() { proto::clear(handles_); }
int handles_size() const { return static_cast<int>(handles_.size()); }
const std::vector<std::uint32_t>& handles() const { return handles_; }
std::vector<std::uint32_t>* mutable_handles() { return &handles_; }
std::uint32_t handles(int index) const { return handles_[static_cast<std::size_t>(index)]; }
void add_handles(std::uint32_t value) { handles_.push_back(value); }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::vector<std::uint32_t> handles_{};
};
class Claim final : public ProtoMessage {
 public:
class Part final : public ProtoMessage {
 public:
static constexpr int kHandleFieldNumber = 1;
void clear_handle() { proto::clear(handle_); }
std::uint32_t handle() const { return handle_; }
void set_handle(std::uint32_t value) { handle_ = value; }
static constexpr int kFromFieldNumber = 2;
void clear_from() { proto::clear(from_); }
std::int64_t from() const { return from_; }
void set_from(std::int64_t value) { from_ = value; }
static constexpr int kToFieldNumber = 3;
void clear_to() { proto::clear(to_); }
std::int64_t to() const { return to_; }
void set_to(std::int64_t value) { to_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
std::uint32_t handle_{};
std::int64_t from_{};
std::int64_t to_{};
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
class Claimed final : public ProtoMessage {
 public:
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
};
class Unsubscribe final : public ProtoMessage {
 public:
static constexpr int kUnclaimedFieldNumber = 1;
void clear_unclaimed() { proto::clear(unclaimed_); }
int unclaimed_size() const { return static_cast<int>(unclaimed_.size()); }
const proto::Repeated<Claim::Part>& unclaimed() const { return unclaimed_; }
proto::Repeated<Claim::Part>* mutable_unclaimed() { return &unclaimed_; }
const Claim::Part& unclaimed(int index) const { return unclaimed_[index]; }
Claim::Part* mutable_unclaimed(int index) { return &unclaimed_[index]; }
Claim::Part* add_unclaimed() { return unclaimed_.Add(); }
static constexpr int kComesBackFieldNumber = 2;
void clear_comes_back() { proto::clear(comes_back_); }
bool comes_back() const { return comes_back_; }
void set_comes_back(bool value) { comes_back_ = value; }
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
proto::Repeated<Claim::Part> unclaimed_{};
bool comes_back_{};
};
class Unsubscribed final : public ProtoMessage {
 public:
void Clear() override;
std::size_t ByteSizeLong() const override;
std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const override;
 protected:
bool read_field(std::uint32_t tag, proto::Input& in) override;
 private:
};
}
