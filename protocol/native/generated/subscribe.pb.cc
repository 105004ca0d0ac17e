// Made of protocol/native/subscribe.proto by scripts/proto_messages.
#include "protocol/native/subscribe.pb.h"
namespace sluice::native::pb {
void Position::Clear() {
  proto::clear(at_);
  proto::clear(value_);
  proto::clear(read_in_epoch_);
}
std::size_t Position::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(at_);
  size += proto::Field<proto::Plain, 2>::size(value_);
  size += proto::Field<proto::ZigZag, 3>::size(read_in_epoch_);
  return remember(size);
}
std::uint8_t* Position::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(at_, at);
  at = proto::Field<proto::Plain, 2>::write(value_, at);
  at = proto::Field<proto::ZigZag, 3>::write(read_in_epoch_, at);
  return at;
}
bool Position::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, at_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, value_);
    case 3: return proto::Field<proto::ZigZag, 3>::read(tag, in, read_in_epoch_);
    default: return in.skip(tag);
  }
}
void PartitionStart::Clear() {
  proto::clear(topic_);
  proto::clear(topic_id_);
  proto::clear(partition_);
  proto::clear(from_);
}
std::size_t PartitionStart::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(topic_);
  size += proto::Field<proto::Bytes, 2>::size(topic_id_);
  size += proto::Field<proto::Plain, 3>::size(partition_);
  size += proto::Field<proto::Message, 4>::size(from_);
  return remember(size);
}
std::uint8_t* PartitionStart::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(topic_, at);
  at = proto::Field<proto::Bytes, 2>::write(topic_id_, at);
  at = proto::Field<proto::Plain, 3>::write(partition_, at);
  at = proto::Field<proto::Message, 4>::write(from_, at);
  return at;
}
bool PartitionStart::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, topic_);
    case 2: return proto::Field<proto::Bytes, 2>::read(tag, in, topic_id_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, partition_);
    case 4: return proto::Field<proto::Message, 4>::read(tag, in, from_);
    default: return in.skip(tag);
  }
}
void OffsetRange::Clear() {
  proto::clear(from_);
  proto::clear(to_);
}
std::size_t OffsetRange::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(from_);
  size += proto::Field<proto::Plain, 2>::size(to_);
  return remember(size);
}
std::uint8_t* OffsetRange::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(from_, at);
  at = proto::Field<proto::Plain, 2>::write(to_, at);
  return at;
}
bool OffsetRange::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, from_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, to_);
    default: return in.skip(tag);
  }
}
void GroupPosition::Clear() {
  proto::clear(topic_id_);
  proto::clear(partition_);
  proto::clear(offset_);
  proto::clear(unclaimed_);
  proto::clear(read_in_epoch_);
}
std::size_t GroupPosition::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(topic_id_);
  size += proto::Field<proto::Plain, 2>::size(partition_);
  size += proto::Field<proto::Plain, 3>::size(offset_);
  size += proto::Field<proto::Message, 4>::size(unclaimed_);
  size += proto::Field<proto::ZigZag, 5>::size(read_in_epoch_);
  return remember(size);
}
std::uint8_t* GroupPosition::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(topic_id_, at);
  at = proto::Field<proto::Plain, 2>::write(partition_, at);
  at = proto::Field<proto::Plain, 3>::write(offset_, at);
  at = proto::Field<proto::Message, 4>::write(unclaimed_, at);
  at = proto::Field<proto::ZigZag, 5>::write(read_in_epoch_, at);
  return at;
}
bool GroupPosition::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, topic_id_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, partition_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, offset_);
    case 4: return proto::Field<proto::Message, 4>::read(tag, in, unclaimed_);
    case 5: return proto::Field<proto::ZigZag, 5>::read(tag, in, read_in_epoch_);
    default: return in.skip(tag);
  }
}
void Subscribe::Clear() {
  proto::clear(names_);
  proto::clear(patterns_);
  proto::clear(partitions_);
  proto::clear(from_);
  proto::clear(queue_group_);
  proto::clear(credit_records_);
  proto::clear(credit_bytes_);
  proto::clear(max_deliver_bytes_);
  proto::clear(member_);
  proto::clear(known_);
  proto::clear(raft_groups_);
  proto::clear(watches_groups_);
  proto::clear(watches_starts_);
  proto::clear(uncommitted_);
}
std::size_t Subscribe::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(names_);
  size += proto::Field<proto::Text, 2>::size(patterns_);
  size += proto::Field<proto::Message, 3>::size(partitions_);
  size += proto::Field<proto::Message, 4>::size(from_);
  size += proto::Field<proto::Text, 5>::size(queue_group_);
  size += proto::Field<proto::Plain, 6>::size(credit_records_);
  size += proto::Field<proto::Plain, 7>::size(credit_bytes_);
  size += proto::Field<proto::Plain, 8>::size(max_deliver_bytes_);
  size += proto::Field<proto::Fixed64, 9>::size(member_);
  size += proto::Field<proto::Message, 10>::size(known_);
  size += proto::Field<proto::Plain, 11>::size(raft_groups_);
  size += proto::Field<proto::Plain, 12>::size(watches_groups_);
  size += proto::Field<proto::Plain, 13>::size(watches_starts_);
  size += proto::Field<proto::Plain, 100>::size(uncommitted_);
  return remember(size);
}
std::uint8_t* Subscribe::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(names_, at);
  at = proto::Field<proto::Text, 2>::write(patterns_, at);
  at = proto::Field<proto::Message, 3>::write(partitions_, at);
  at = proto::Field<proto::Message, 4>::write(from_, at);
  at = proto::Field<proto::Text, 5>::write(queue_group_, at);
  at = proto::Field<proto::Plain, 6>::write(credit_records_, at);
  at = proto::Field<proto::Plain, 7>::write(credit_bytes_, at);
  at = proto::Field<proto::Plain, 8>::write(max_deliver_bytes_, at);
  at = proto::Field<proto::Fixed64, 9>::write(member_, at);
  at = proto::Field<proto::Message, 10>::write(known_, at);
  at = proto::Field<proto::Plain, 11>::write(raft_groups_, at);
  at = proto::Field<proto::Plain, 12>::write(watches_groups_, at);
  at = proto::Field<proto::Plain, 13>::write(watches_starts_, at);
  at = proto::Field<proto::Plain, 100>::write(uncommitted_, at);
  return at;
}
bool Subscribe::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, names_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, patterns_);
    case 3: return proto::Field<proto::Message, 3>::read(tag, in, partitions_);
    case 4: return proto::Field<proto::Message, 4>::read(tag, in, from_);
    case 5: return proto::Field<proto::Text, 5>::read(tag, in, queue_group_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, credit_records_);
    case 7: return proto::Field<proto::Plain, 7>::read(tag, in, credit_bytes_);
    case 8: return proto::Field<proto::Plain, 8>::read(tag, in, max_deliver_bytes_);
    case 9: return proto::Field<proto::Fixed64, 9>::read(tag, in, member_);
    case 10: return proto::Field<proto::Message, 10>::read(tag, in, known_);
    case 11: return proto::Field<proto::Plain, 11>::read(tag, in, raft_groups_);
    case 12: return proto::Field<proto::Plain, 12>::read(tag, in, watches_groups_);
    case 13: return proto::Field<proto::Plain, 13>::read(tag, in, watches_starts_);
    case 100: return proto::Field<proto::Plain, 100>::read(tag, in, uncommitted_);
    default: return in.skip(tag);
  }
}
void Subscribed::Partition::Clear() {
  proto::clear(handle_);
  proto::clear(topic_);
  proto::clear(topic_id_);
  proto::clear(partition_);
  proto::clear(offset_);
  proto::clear(leader_epoch_);
  proto::clear(high_watermark_);
  proto::clear(storage_);
  proto::clear(awaits_seek_);
}
std::size_t Subscribed::Partition::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(handle_);
  size += proto::Field<proto::Text, 2>::size(topic_);
  size += proto::Field<proto::Bytes, 3>::size(topic_id_);
  size += proto::Field<proto::Plain, 4>::size(partition_);
  size += proto::Field<proto::Plain, 5>::size(offset_);
  size += proto::Field<proto::ZigZag, 6>::size(leader_epoch_);
  size += proto::Field<proto::Plain, 7>::size(high_watermark_);
  size += proto::Field<proto::Plain, 8>::size(storage_);
  size += proto::Field<proto::Plain, 9>::size(awaits_seek_);
  return remember(size);
}
std::uint8_t* Subscribed::Partition::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(handle_, at);
  at = proto::Field<proto::Text, 2>::write(topic_, at);
  at = proto::Field<proto::Bytes, 3>::write(topic_id_, at);
  at = proto::Field<proto::Plain, 4>::write(partition_, at);
  at = proto::Field<proto::Plain, 5>::write(offset_, at);
  at = proto::Field<proto::ZigZag, 6>::write(leader_epoch_, at);
  at = proto::Field<proto::Plain, 7>::write(high_watermark_, at);
  at = proto::Field<proto::Plain, 8>::write(storage_, at);
  at = proto::Field<proto::Plain, 9>::write(awaits_seek_, at);
  return at;
}
bool Subscribed::Partition::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, handle_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, topic_);
    case 3: return proto::Field<proto::Bytes, 3>::read(tag, in, topic_id_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, partition_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, offset_);
    case 6: return proto::Field<proto::ZigZag, 6>::read(tag, in, leader_epoch_);
    case 7: return proto::Field<proto::Plain, 7>::read(tag, in, high_watermark_);
    case 8: return proto::Field<proto::Plain, 8>::read(tag, in, storage_);
    case 9: return proto::Field<proto::Plain, 9>::read(tag, in, awaits_seek_);
    default: return in.skip(tag);
  }
}
void Subscribed::Clear() {
  proto::clear(partitions_);
  proto::clear(claims_);
}
std::size_t Subscribed::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(partitions_);
  size += proto::Field<proto::Plain, 2>::size(claims_);
  return remember(size);
}
std::uint8_t* Subscribed::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(partitions_, at);
  at = proto::Field<proto::Plain, 2>::write(claims_, at);
  return at;
}
bool Subscribed::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, partitions_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, claims_);
    default: return in.skip(tag);
  }
}
void Deliver::Part::Clear() {
  proto::clear(handle_);
  proto::clear(bytes_);
  proto::clear(base_offset_);
  proto::clear(generation_);
  proto::clear(high_watermark_);
  proto::clear(leader_epoch_);
  proto::clear(purged_below_);
}
std::size_t Deliver::Part::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(handle_);
  size += proto::Field<proto::Plain, 2>::size(bytes_);
  size += proto::Field<proto::Plain, 3>::size(base_offset_);
  size += proto::Field<proto::Plain, 4>::size(generation_);
  size += proto::Field<proto::Plain, 5>::size(high_watermark_);
  size += proto::Field<proto::ZigZag, 6>::size(leader_epoch_);
  size += proto::Field<proto::Plain, 7>::size(purged_below_);
  return remember(size);
}
std::uint8_t* Deliver::Part::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(handle_, at);
  at = proto::Field<proto::Plain, 2>::write(bytes_, at);
  at = proto::Field<proto::Plain, 3>::write(base_offset_, at);
  at = proto::Field<proto::Plain, 4>::write(generation_, at);
  at = proto::Field<proto::Plain, 5>::write(high_watermark_, at);
  at = proto::Field<proto::ZigZag, 6>::write(leader_epoch_, at);
  at = proto::Field<proto::Plain, 7>::write(purged_below_, at);
  return at;
}
bool Deliver::Part::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, handle_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, bytes_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, base_offset_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, generation_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, high_watermark_);
    case 6: return proto::Field<proto::ZigZag, 6>::read(tag, in, leader_epoch_);
    case 7: return proto::Field<proto::Plain, 7>::read(tag, in, purged_below_);
    default: return in.skip(tag);
  }
}
void Deliver::Clear() {
  proto::clear(parts_);
}
std::size_t Deliver::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(parts_);
  return remember(size);
}
std::uint8_t* Deliver::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(parts_, at);
  return at;
}
bool Deliver::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, parts_);
    default: return in.skip(tag);
  }
}
void Credit::Clear() {
  proto::clear(records_);
  proto::clear(bytes_);
}
std::size_t Credit::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(records_);
  size += proto::Field<proto::Plain, 2>::size(bytes_);
  return remember(size);
}
std::uint8_t* Credit::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(records_, at);
  at = proto::Field<proto::Plain, 2>::write(bytes_, at);
  return at;
}
bool Credit::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, records_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, bytes_);
    default: return in.skip(tag);
  }
}
void SubscriptionEvent::Gone::Clear() {
  proto::clear(handle_);
  proto::clear(why_);
}
std::size_t SubscriptionEvent::Gone::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(handle_);
  size += proto::Field<proto::Message, 2>::size(why_);
  return remember(size);
}
std::uint8_t* SubscriptionEvent::Gone::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(handle_, at);
  at = proto::Field<proto::Message, 2>::write(why_, at);
  return at;
}
bool SubscriptionEvent::Gone::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, handle_);
    case 2: return proto::Field<proto::Message, 2>::read(tag, in, why_);
    default: return in.skip(tag);
  }
}
void SubscriptionEvent::Reset::Clear() {
  proto::clear(handle_);
  proto::clear(from_);
  proto::clear(to_);
  proto::clear(why_);
}
std::size_t SubscriptionEvent::Reset::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(handle_);
  size += proto::Field<proto::Plain, 2>::size(from_);
  size += proto::Field<proto::Plain, 3>::size(to_);
  size += proto::Field<proto::Message, 4>::size(why_);
  return remember(size);
}
std::uint8_t* SubscriptionEvent::Reset::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(handle_, at);
  at = proto::Field<proto::Plain, 2>::write(from_, at);
  at = proto::Field<proto::Plain, 3>::write(to_, at);
  at = proto::Field<proto::Message, 4>::write(why_, at);
  return at;
}
bool SubscriptionEvent::Reset::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, handle_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, from_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, to_);
    case 4: return proto::Field<proto::Message, 4>::read(tag, in, why_);
    default: return in.skip(tag);
  }
}
void SubscriptionEvent::Start::Clear() {
  proto::clear(handle_);
  proto::clear(offset_);
  proto::clear(high_watermark_);
}
std::size_t SubscriptionEvent::Start::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(handle_);
  size += proto::Field<proto::Plain, 2>::size(offset_);
  size += proto::Field<proto::Plain, 3>::size(high_watermark_);
  return remember(size);
}
std::uint8_t* SubscriptionEvent::Start::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(handle_, at);
  at = proto::Field<proto::Plain, 2>::write(offset_, at);
  at = proto::Field<proto::Plain, 3>::write(high_watermark_, at);
  return at;
}
bool SubscriptionEvent::Start::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, handle_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, offset_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, high_watermark_);
    default: return in.skip(tag);
  }
}
void SubscriptionEvent::Clear() {
  proto::clear(joined_);
  proto::clear(gone_);
  proto::clear(reset_);
  proto::clear(raft_groups_);
  proto::clear(starts_);
}
std::size_t SubscriptionEvent::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(joined_);
  size += proto::Field<proto::Message, 2>::size(gone_);
  size += proto::Field<proto::Message, 3>::size(reset_);
  size += proto::Field<proto::Plain, 4>::size(raft_groups_);
  size += proto::Field<proto::Message, 5>::size(starts_);
  return remember(size);
}
std::uint8_t* SubscriptionEvent::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(joined_, at);
  at = proto::Field<proto::Message, 2>::write(gone_, at);
  at = proto::Field<proto::Message, 3>::write(reset_, at);
  at = proto::Field<proto::Plain, 4>::write(raft_groups_, at);
  at = proto::Field<proto::Message, 5>::write(starts_, at);
  return at;
}
bool SubscriptionEvent::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, joined_);
    case 2: return proto::Field<proto::Message, 2>::read(tag, in, gone_);
    case 3: return proto::Field<proto::Message, 3>::read(tag, in, reset_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, raft_groups_);
    case 5: return proto::Field<proto::Message, 5>::read(tag, in, starts_);
    default: return in.skip(tag);
  }
}
void Seek::Part::Clear() {
  proto::clear(handle_);
  proto::clear(to_);
  proto::clear(generation_);
}
std::size_t Seek::Part::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(handle_);
  size += proto::Field<proto::Message, 2>::size(to_);
  size += proto::Field<proto::Plain, 3>::size(generation_);
  return remember(size);
}
std::uint8_t* Seek::Part::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(handle_, at);
  at = proto::Field<proto::Message, 2>::write(to_, at);
  at = proto::Field<proto::Plain, 3>::write(generation_, at);
  return at;
}
bool Seek::Part::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, handle_);
    case 2: return proto::Field<proto::Message, 2>::read(tag, in, to_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, generation_);
    default: return in.skip(tag);
  }
}
void Seek::Clear() {
  proto::clear(parts_);
}
std::size_t Seek::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(parts_);
  return remember(size);
}
std::uint8_t* Seek::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(parts_, at);
  return at;
}
bool Seek::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, parts_);
    default: return in.skip(tag);
  }
}
void Sought::Part::Clear() {
  proto::clear(handle_);
  proto::clear(generation_);
  proto::clear(offset_);
  proto::clear(error_);
}
std::size_t Sought::Part::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(handle_);
  size += proto::Field<proto::Plain, 2>::size(generation_);
  size += proto::Field<proto::Plain, 3>::size(offset_);
  size += proto::Field<proto::Message, 4>::size(error_);
  return remember(size);
}
std::uint8_t* Sought::Part::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(handle_, at);
  at = proto::Field<proto::Plain, 2>::write(generation_, at);
  at = proto::Field<proto::Plain, 3>::write(offset_, at);
  at = proto::Field<proto::Message, 4>::write(error_, at);
  return at;
}
bool Sought::Part::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, handle_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, generation_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, offset_);
    case 4: return proto::Field<proto::Message, 4>::read(tag, in, error_);
    default: return in.skip(tag);
  }
}
void Sought::Clear() {
  proto::clear(parts_);
}
std::size_t Sought::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(parts_);
  return remember(size);
}
std::uint8_t* Sought::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(parts_, at);
  return at;
}
bool Sought::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, parts_);
    default: return in.skip(tag);
  }
}
void Pause::Clear() {
  proto::clear(handles_);
}
std::size_t Pause::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(handles_);
  return remember(size);
}
std::uint8_t* Pause::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(handles_, at);
  return at;
}
bool Pause::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, handles_);
    default: return in.skip(tag);
  }
}
void Resume::Clear() {
  proto::clear(handles_);
}
std::size_t Resume::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(handles_);
  return remember(size);
}
std::uint8_t* Resume::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(handles_, at);
  return at;
}
bool Resume::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, handles_);
    default: return in.skip(tag);
  }
}
void Claim::Part::Clear() {
  proto::clear(handle_);
  proto::clear(from_);
  proto::clear(to_);
}
std::size_t Claim::Part::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(handle_);
  size += proto::Field<proto::Plain, 2>::size(from_);
  size += proto::Field<proto::Plain, 3>::size(to_);
  return remember(size);
}
std::uint8_t* Claim::Part::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(handle_, at);
  at = proto::Field<proto::Plain, 2>::write(from_, at);
  at = proto::Field<proto::Plain, 3>::write(to_, at);
  return at;
}
bool Claim::Part::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, handle_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, from_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, to_);
    default: return in.skip(tag);
  }
}
void Claim::Clear() {
  proto::clear(parts_);
}
std::size_t Claim::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(parts_);
  return remember(size);
}
std::uint8_t* Claim::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(parts_, at);
  return at;
}
bool Claim::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, parts_);
    default: return in.skip(tag);
  }
}
void Claimed::Clear() {
}
std::size_t Claimed::ByteSizeLong() const {
  std::size_t size = 0;
  return remember(size);
}
std::uint8_t* Claimed::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  return at;
}
bool Claimed::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    default: return in.skip(tag);
  }
}
void Unsubscribe::Clear() {
  proto::clear(unclaimed_);
  proto::clear(comes_back_);
}
std::size_t Unsubscribe::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(unclaimed_);
  size += proto::Field<proto::Plain, 2>::size(comes_back_);
  return remember(size);
}
std::uint8_t* Unsubscribe::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(unclaimed_, at);
  at = proto::Field<proto::Plain, 2>::write(comes_back_, at);
  return at;
}
bool Unsubscribe::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, unclaimed_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, comes_back_);
    default: return in.skip(tag);
  }
}
void Unsubscribed::Clear() {
}
std::size_t Unsubscribed::ByteSizeLong() const {
  std::size_t size = 0;
  return remember(size);
}
std::uint8_t* Unsubscribed::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  return at;
}
bool Unsubscribed::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    default: return in.skip(tag);
  }
}
}
