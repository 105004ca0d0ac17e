// Made of protocol/native/groups.proto by scripts/proto_messages.
#include "protocol/native/groups.pb.h"
namespace sluice::native::pb {
void GroupPartitions::Clear() {
  proto::clear(topic_id_);
  proto::clear(partitions_);
}
std::size_t GroupPartitions::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(topic_id_);
  size += proto::Field<proto::Plain, 2>::size(partitions_);
  return remember(size);
}
std::uint8_t* GroupPartitions::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(topic_id_, at);
  at = proto::Field<proto::Plain, 2>::write(partitions_, at);
  return at;
}
bool GroupPartitions::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, topic_id_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, partitions_);
    default: return in.skip(tag);
  }
}
void GroupBeat::Clear() {
  proto::clear(group_);
  proto::clear(member_);
  proto::clear(epoch_);
  proto::clear(instance_);
  proto::clear(max_hold_ms_);
  proto::clear(topics_);
  proto::clear(owned_);
}
std::size_t GroupBeat::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(group_);
  size += proto::Field<proto::Text, 2>::size(member_);
  size += proto::Field<proto::ZigZag, 3>::size(epoch_);
  size += proto::Field<proto::Text, 4>::size(instance_);
  size += proto::Field<proto::Plain, 5>::size(max_hold_ms_);
  size += proto::Field<proto::Text, 6>::size(topics_);
  size += proto::Field<proto::Message, 7>::size(owned_);
  return remember(size);
}
std::uint8_t* GroupBeat::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(group_, at);
  at = proto::Field<proto::Text, 2>::write(member_, at);
  at = proto::Field<proto::ZigZag, 3>::write(epoch_, at);
  at = proto::Field<proto::Text, 4>::write(instance_, at);
  at = proto::Field<proto::Plain, 5>::write(max_hold_ms_, at);
  at = proto::Field<proto::Text, 6>::write(topics_, at);
  at = proto::Field<proto::Message, 7>::write(owned_, at);
  return at;
}
bool GroupBeat::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, group_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, member_);
    case 3: return proto::Field<proto::ZigZag, 3>::read(tag, in, epoch_);
    case 4: return proto::Field<proto::Text, 4>::read(tag, in, instance_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, max_hold_ms_);
    case 6: return proto::Field<proto::Text, 6>::read(tag, in, topics_);
    case 7: return proto::Field<proto::Message, 7>::read(tag, in, owned_);
    default: return in.skip(tag);
  }
}
void GroupBeaten::Partition::Clear() {
  proto::clear(topic_);
  proto::clear(topic_id_);
  proto::clear(partition_);
  proto::clear(position_);
  proto::clear(topic_known_);
  proto::clear(topic_revision_);
}
std::size_t GroupBeaten::Partition::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(topic_);
  size += proto::Field<proto::Bytes, 2>::size(topic_id_);
  size += proto::Field<proto::Plain, 3>::size(partition_);
  size += proto::Field<proto::Plain, 4>::size(position_);
  size += proto::Field<proto::Plain, 5>::size(topic_known_);
  size += proto::Field<proto::Plain, 6>::size(topic_revision_);
  return remember(size);
}
std::uint8_t* GroupBeaten::Partition::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(topic_, at);
  at = proto::Field<proto::Bytes, 2>::write(topic_id_, at);
  at = proto::Field<proto::Plain, 3>::write(partition_, at);
  at = proto::Field<proto::Plain, 4>::write(position_, at);
  at = proto::Field<proto::Plain, 5>::write(topic_known_, at);
  at = proto::Field<proto::Plain, 6>::write(topic_revision_, at);
  return at;
}
bool GroupBeaten::Partition::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, topic_);
    case 2: return proto::Field<proto::Bytes, 2>::read(tag, in, topic_id_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, partition_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, position_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, topic_known_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, topic_revision_);
    default: return in.skip(tag);
  }
}
void GroupBeaten::Clear() {
  proto::clear(epoch_);
  proto::clear(interval_ms_);
  proto::clear(assigned_);
  proto::clear(partitions_);
  proto::clear(established_);
  proto::clear(topics_revision_);
}
std::size_t GroupBeaten::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::ZigZag, 1>::size(epoch_);
  size += proto::Field<proto::Plain, 2>::size(interval_ms_);
  size += proto::Field<proto::Plain, 3>::size(assigned_);
  size += proto::Field<proto::Message, 4>::size(partitions_);
  size += proto::Field<proto::Plain, 5>::size(established_);
  size += proto::Field<proto::Plain, 6>::size(topics_revision_);
  return remember(size);
}
std::uint8_t* GroupBeaten::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::ZigZag, 1>::write(epoch_, at);
  at = proto::Field<proto::Plain, 2>::write(interval_ms_, at);
  at = proto::Field<proto::Plain, 3>::write(assigned_, at);
  at = proto::Field<proto::Message, 4>::write(partitions_, at);
  at = proto::Field<proto::Plain, 5>::write(established_, at);
  at = proto::Field<proto::Plain, 6>::write(topics_revision_, at);
  return at;
}
bool GroupBeaten::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::ZigZag, 1>::read(tag, in, epoch_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, interval_ms_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, assigned_);
    case 4: return proto::Field<proto::Message, 4>::read(tag, in, partitions_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, established_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, topics_revision_);
    default: return in.skip(tag);
  }
}
void GroupCommit::Part::Clear() {
  proto::clear(topic_);
  proto::clear(partition_);
  proto::clear(offset_);
  proto::clear(topic_id_);
  proto::clear(metadata_);
}
std::size_t GroupCommit::Part::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(topic_);
  size += proto::Field<proto::Plain, 2>::size(partition_);
  size += proto::Field<proto::Plain, 3>::size(offset_);
  size += proto::Field<proto::Bytes, 4>::size(topic_id_);
  size += proto::Field<proto::Bytes, 5>::size(metadata_);
  return remember(size);
}
std::uint8_t* GroupCommit::Part::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(topic_, at);
  at = proto::Field<proto::Plain, 2>::write(partition_, at);
  at = proto::Field<proto::Plain, 3>::write(offset_, at);
  at = proto::Field<proto::Bytes, 4>::write(topic_id_, at);
  at = proto::Field<proto::Bytes, 5>::write(metadata_, at);
  return at;
}
bool GroupCommit::Part::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, topic_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, partition_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, offset_);
    case 4: return proto::Field<proto::Bytes, 4>::read(tag, in, topic_id_);
    case 5: return proto::Field<proto::Bytes, 5>::read(tag, in, metadata_);
    default: return in.skip(tag);
  }
}
void GroupCommit::Clear() {
  proto::clear(group_);
  proto::clear(member_);
  proto::clear(epoch_);
  proto::clear(instance_);
  proto::clear(parts_);
  proto::clear(transaction_);
}
std::size_t GroupCommit::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(group_);
  size += proto::Field<proto::Text, 2>::size(member_);
  size += proto::Field<proto::ZigZag, 3>::size(epoch_);
  size += proto::Field<proto::Text, 4>::size(instance_);
  size += proto::Field<proto::Message, 5>::size(parts_);
  size += proto::Field<proto::Message, 110>::size(transaction_);
  return remember(size);
}
std::uint8_t* GroupCommit::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(group_, at);
  at = proto::Field<proto::Text, 2>::write(member_, at);
  at = proto::Field<proto::ZigZag, 3>::write(epoch_, at);
  at = proto::Field<proto::Text, 4>::write(instance_, at);
  at = proto::Field<proto::Message, 5>::write(parts_, at);
  at = proto::Field<proto::Message, 110>::write(transaction_, at);
  return at;
}
bool GroupCommit::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, group_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, member_);
    case 3: return proto::Field<proto::ZigZag, 3>::read(tag, in, epoch_);
    case 4: return proto::Field<proto::Text, 4>::read(tag, in, instance_);
    case 5: return proto::Field<proto::Message, 5>::read(tag, in, parts_);
    case 110: return proto::Field<proto::Message, 110>::read(tag, in, transaction_);
    default: return in.skip(tag);
  }
}
void GroupCommitted::Part::Clear() {
  proto::clear(error_);
}
std::size_t GroupCommitted::Part::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(error_);
  return remember(size);
}
std::uint8_t* GroupCommitted::Part::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(error_, at);
  return at;
}
bool GroupCommitted::Part::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, error_);
    default: return in.skip(tag);
  }
}
void GroupCommitted::Clear() {
  proto::clear(parts_);
}
std::size_t GroupCommitted::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(parts_);
  return remember(size);
}
std::uint8_t* GroupCommitted::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(parts_, at);
  return at;
}
bool GroupCommitted::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, parts_);
    default: return in.skip(tag);
  }
}
void ListGroups::Clear() {
}
std::size_t ListGroups::ByteSizeLong() const {
  std::size_t size = 0;
  return remember(size);
}
std::uint8_t* ListGroups::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  return at;
}
bool ListGroups::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    default: return in.skip(tag);
  }
}
void GroupList::Group::Clear() {
  proto::clear(name_);
  proto::clear(state_);
  proto::clear(members_);
}
std::size_t GroupList::Group::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(name_);
  size += proto::Field<proto::Text, 2>::size(state_);
  size += proto::Field<proto::Plain, 3>::size(members_);
  return remember(size);
}
std::uint8_t* GroupList::Group::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(name_, at);
  at = proto::Field<proto::Text, 2>::write(state_, at);
  at = proto::Field<proto::Plain, 3>::write(members_, at);
  return at;
}
bool GroupList::Group::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, name_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, state_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, members_);
    default: return in.skip(tag);
  }
}
void GroupList::Clear() {
  proto::clear(groups_);
}
std::size_t GroupList::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(groups_);
  return remember(size);
}
std::uint8_t* GroupList::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(groups_, at);
  return at;
}
bool GroupList::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, groups_);
    default: return in.skip(tag);
  }
}
void DescribeGroup::Clear() {
  proto::clear(name_);
}
std::size_t DescribeGroup::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(name_);
  return remember(size);
}
std::uint8_t* DescribeGroup::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(name_, at);
  return at;
}
bool DescribeGroup::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, name_);
    default: return in.skip(tag);
  }
}
void GroupDescription::Member::Clear() {
  proto::clear(id_);
  proto::clear(instance_);
  proto::clear(client_);
  proto::clear(host_);
  proto::clear(connection_);
}
std::size_t GroupDescription::Member::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(id_);
  size += proto::Field<proto::Text, 2>::size(instance_);
  size += proto::Field<proto::Text, 3>::size(client_);
  size += proto::Field<proto::Text, 4>::size(host_);
  size += proto::Field<proto::Text, 45>::size(connection_);
  return remember(size);
}
std::uint8_t* GroupDescription::Member::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(id_, at);
  at = proto::Field<proto::Text, 2>::write(instance_, at);
  at = proto::Field<proto::Text, 3>::write(client_, at);
  at = proto::Field<proto::Text, 4>::write(host_, at);
  at = proto::Field<proto::Text, 45>::write(connection_, at);
  return at;
}
bool GroupDescription::Member::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, id_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, instance_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, client_);
    case 4: return proto::Field<proto::Text, 4>::read(tag, in, host_);
    case 45: return proto::Field<proto::Text, 45>::read(tag, in, connection_);
    default: return in.skip(tag);
  }
}
void GroupDescription::Event::Clear() {
  proto::clear(time_ms_);
  proto::clear(event_);
  proto::clear(text_);
  proto::clear(member_);
  proto::clear(host_);
}
std::size_t GroupDescription::Event::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(time_ms_);
  size += proto::Field<proto::Text, 2>::size(event_);
  size += proto::Field<proto::Text, 3>::size(text_);
  size += proto::Field<proto::Text, 4>::size(member_);
  size += proto::Field<proto::Text, 5>::size(host_);
  return remember(size);
}
std::uint8_t* GroupDescription::Event::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(time_ms_, at);
  at = proto::Field<proto::Text, 2>::write(event_, at);
  at = proto::Field<proto::Text, 3>::write(text_, at);
  at = proto::Field<proto::Text, 4>::write(member_, at);
  at = proto::Field<proto::Text, 5>::write(host_, at);
  return at;
}
bool GroupDescription::Event::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, time_ms_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, event_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, text_);
    case 4: return proto::Field<proto::Text, 4>::read(tag, in, member_);
    case 5: return proto::Field<proto::Text, 5>::read(tag, in, host_);
    default: return in.skip(tag);
  }
}
void GroupDescription::Partition::Clear() {
  proto::clear(topic_);
  proto::clear(partition_);
  proto::clear(member_);
  proto::clear(position_);
  proto::clear(committed_ms_);
  proto::clear(since_ms_);
  proto::clear(start_offset_);
  proto::clear(end_offset_);
  proto::clear(committed_end_);
  proto::clear(aborted_before_start_);
  proto::clear(metadata_);
}
std::size_t GroupDescription::Partition::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(topic_);
  size += proto::Field<proto::Plain, 2>::size(partition_);
  size += proto::Field<proto::ZigZag, 3>::size(member_);
  size += proto::Field<proto::ZigZag, 4>::size(position_);
  size += proto::Field<proto::ZigZag, 5>::size(committed_ms_);
  size += proto::Field<proto::ZigZag, 6>::size(since_ms_);
  size += proto::Field<proto::ZigZag, 7>::size(start_offset_);
  size += proto::Field<proto::ZigZag, 8>::size(end_offset_);
  size += proto::Field<proto::Plain, 115>::size(committed_end_);
  size += proto::Field<proto::Plain, 116>::size(aborted_before_start_);
  size += proto::Field<proto::Bytes, 117>::size(metadata_);
  return remember(size);
}
std::uint8_t* GroupDescription::Partition::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(topic_, at);
  at = proto::Field<proto::Plain, 2>::write(partition_, at);
  at = proto::Field<proto::ZigZag, 3>::write(member_, at);
  at = proto::Field<proto::ZigZag, 4>::write(position_, at);
  at = proto::Field<proto::ZigZag, 5>::write(committed_ms_, at);
  at = proto::Field<proto::ZigZag, 6>::write(since_ms_, at);
  at = proto::Field<proto::ZigZag, 7>::write(start_offset_, at);
  at = proto::Field<proto::ZigZag, 8>::write(end_offset_, at);
  at = proto::Field<proto::Plain, 115>::write(committed_end_, at);
  at = proto::Field<proto::Plain, 116>::write(aborted_before_start_, at);
  at = proto::Field<proto::Bytes, 117>::write(metadata_, at);
  return at;
}
bool GroupDescription::Partition::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, topic_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, partition_);
    case 3: return proto::Field<proto::ZigZag, 3>::read(tag, in, member_);
    case 4: return proto::Field<proto::ZigZag, 4>::read(tag, in, position_);
    case 5: return proto::Field<proto::ZigZag, 5>::read(tag, in, committed_ms_);
    case 6: return proto::Field<proto::ZigZag, 6>::read(tag, in, since_ms_);
    case 7: return proto::Field<proto::ZigZag, 7>::read(tag, in, start_offset_);
    case 8: return proto::Field<proto::ZigZag, 8>::read(tag, in, end_offset_);
    case 115: return proto::Field<proto::Plain, 115>::read(tag, in, committed_end_);
    case 116: return proto::Field<proto::Plain, 116>::read(tag, in, aborted_before_start_);
    case 117: return proto::Field<proto::Bytes, 117>::read(tag, in, metadata_);
    default: return in.skip(tag);
  }
}
void GroupDescription::Wait::Clear() {
  proto::clear(id_);
  proto::clear(owner_);
  proto::clear(age_ms_);
}
std::size_t GroupDescription::Wait::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(id_);
  size += proto::Field<proto::Bytes, 2>::size(owner_);
  size += proto::Field<proto::Plain, 3>::size(age_ms_);
  return remember(size);
}
std::uint8_t* GroupDescription::Wait::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(id_, at);
  at = proto::Field<proto::Bytes, 2>::write(owner_, at);
  at = proto::Field<proto::Plain, 3>::write(age_ms_, at);
  return at;
}
bool GroupDescription::Wait::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, id_);
    case 2: return proto::Field<proto::Bytes, 2>::read(tag, in, owner_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, age_ms_);
    default: return in.skip(tag);
  }
}
void GroupDescription::Clear() {
  proto::clear(state_);
  proto::clear(members_);
  proto::clear(partitions_);
  proto::clear(muted_);
  proto::clear(missing_topics_);
  proto::clear(history_);
  proto::clear(joins_);
  proto::clear(leaves_);
  proto::clear(restarts_);
  proto::clear(transactions_);
}
std::size_t GroupDescription::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(state_);
  size += proto::Field<proto::Message, 2>::size(members_);
  size += proto::Field<proto::Message, 3>::size(partitions_);
  size += proto::Field<proto::Plain, 45>::size(muted_);
  size += proto::Field<proto::Text, 46>::size(missing_topics_);
  size += proto::Field<proto::Message, 47>::size(history_);
  size += proto::Field<proto::Plain, 48>::size(joins_);
  size += proto::Field<proto::Plain, 49>::size(leaves_);
  size += proto::Field<proto::Plain, 50>::size(restarts_);
  size += proto::Field<proto::Message, 115>::size(transactions_);
  return remember(size);
}
std::uint8_t* GroupDescription::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(state_, at);
  at = proto::Field<proto::Message, 2>::write(members_, at);
  at = proto::Field<proto::Message, 3>::write(partitions_, at);
  at = proto::Field<proto::Plain, 45>::write(muted_, at);
  at = proto::Field<proto::Text, 46>::write(missing_topics_, at);
  at = proto::Field<proto::Message, 47>::write(history_, at);
  at = proto::Field<proto::Plain, 48>::write(joins_, at);
  at = proto::Field<proto::Plain, 49>::write(leaves_, at);
  at = proto::Field<proto::Plain, 50>::write(restarts_, at);
  at = proto::Field<proto::Message, 115>::write(transactions_, at);
  return at;
}
bool GroupDescription::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, state_);
    case 2: return proto::Field<proto::Message, 2>::read(tag, in, members_);
    case 3: return proto::Field<proto::Message, 3>::read(tag, in, partitions_);
    case 45: return proto::Field<proto::Plain, 45>::read(tag, in, muted_);
    case 46: return proto::Field<proto::Text, 46>::read(tag, in, missing_topics_);
    case 47: return proto::Field<proto::Message, 47>::read(tag, in, history_);
    case 48: return proto::Field<proto::Plain, 48>::read(tag, in, joins_);
    case 49: return proto::Field<proto::Plain, 49>::read(tag, in, leaves_);
    case 50: return proto::Field<proto::Plain, 50>::read(tag, in, restarts_);
    case 115: return proto::Field<proto::Message, 115>::read(tag, in, transactions_);
    default: return in.skip(tag);
  }
}
void DeleteGroup::Clear() {
  proto::clear(name_);
  proto::clear(topics_);
}
std::size_t DeleteGroup::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(name_);
  size += proto::Field<proto::Text, 2>::size(topics_);
  return remember(size);
}
std::uint8_t* DeleteGroup::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(name_, at);
  at = proto::Field<proto::Text, 2>::write(topics_, at);
  return at;
}
bool DeleteGroup::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, name_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, topics_);
    default: return in.skip(tag);
  }
}
void ChangeGroup::Clear() {
  proto::clear(name_);
  proto::clear(positions_);
  proto::clear(remove_member_);
  proto::clear(muted_);
  proto::clear(check_rights_);
}
std::size_t ChangeGroup::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(name_);
  size += proto::Field<proto::Message, 2>::size(positions_);
  size += proto::Field<proto::Text, 3>::size(remove_member_);
  size += proto::Field<proto::Plain, 4>::size(muted_);
  size += proto::Field<proto::Plain, 80>::size(check_rights_);
  return remember(size);
}
std::uint8_t* ChangeGroup::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(name_, at);
  at = proto::Field<proto::Message, 2>::write(positions_, at);
  at = proto::Field<proto::Text, 3>::write(remove_member_, at);
  at = proto::Field<proto::Plain, 4>::write(muted_, at);
  at = proto::Field<proto::Plain, 80>::write(check_rights_, at);
  return at;
}
bool ChangeGroup::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, name_);
    case 2: return proto::Field<proto::Message, 2>::read(tag, in, positions_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, remove_member_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, muted_);
    case 80: return proto::Field<proto::Plain, 80>::read(tag, in, check_rights_);
    default: return in.skip(tag);
  }
}
}
