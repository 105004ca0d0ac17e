// Made of protocol/native/topics.proto by scripts/proto_messages.
#include "protocol/native/topics.pb.h"
namespace sluice::native::pb {
void Offsets::Part::Clear() {
  proto::clear(topic_);
  proto::clear(topic_id_);
  proto::clear(partition_);
  proto::clear(position_);
}
std::size_t Offsets::Part::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(topic_);
  size += proto::Field<proto::Bytes, 2>::size(topic_id_);
  size += proto::Field<proto::Plain, 3>::size(partition_);
  size += proto::Field<proto::Message, 4>::size(position_);
  return remember(size);
}
std::uint8_t* Offsets::Part::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(topic_, at);
  at = proto::Field<proto::Bytes, 2>::write(topic_id_, at);
  at = proto::Field<proto::Plain, 3>::write(partition_, at);
  at = proto::Field<proto::Message, 4>::write(position_, at);
  return at;
}
bool Offsets::Part::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, topic_);
    case 2: return proto::Field<proto::Bytes, 2>::read(tag, in, topic_id_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, partition_);
    case 4: return proto::Field<proto::Message, 4>::read(tag, in, position_);
    default: return in.skip(tag);
  }
}
void Offsets::Clear() {
  proto::clear(parts_);
  proto::clear(uncommitted_);
}
std::size_t Offsets::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(parts_);
  size += proto::Field<proto::Plain, 100>::size(uncommitted_);
  return remember(size);
}
std::uint8_t* Offsets::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(parts_, at);
  at = proto::Field<proto::Plain, 100>::write(uncommitted_, at);
  return at;
}
bool Offsets::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, parts_);
    case 100: return proto::Field<proto::Plain, 100>::read(tag, in, uncommitted_);
    default: return in.skip(tag);
  }
}
void OffsetsReply::Part::Clear() {
  proto::clear(offset_);
  proto::clear(timestamp_ms_);
  proto::clear(leader_epoch_);
  proto::clear(error_);
}
std::size_t OffsetsReply::Part::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::ZigZag, 1>::size(offset_);
  size += proto::Field<proto::ZigZag, 2>::size(timestamp_ms_);
  size += proto::Field<proto::ZigZag, 3>::size(leader_epoch_);
  size += proto::Field<proto::Message, 4>::size(error_);
  return remember(size);
}
std::uint8_t* OffsetsReply::Part::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::ZigZag, 1>::write(offset_, at);
  at = proto::Field<proto::ZigZag, 2>::write(timestamp_ms_, at);
  at = proto::Field<proto::ZigZag, 3>::write(leader_epoch_, at);
  at = proto::Field<proto::Message, 4>::write(error_, at);
  return at;
}
bool OffsetsReply::Part::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::ZigZag, 1>::read(tag, in, offset_);
    case 2: return proto::Field<proto::ZigZag, 2>::read(tag, in, timestamp_ms_);
    case 3: return proto::Field<proto::ZigZag, 3>::read(tag, in, leader_epoch_);
    case 4: return proto::Field<proto::Message, 4>::read(tag, in, error_);
    default: return in.skip(tag);
  }
}
void OffsetsReply::Clear() {
  proto::clear(parts_);
}
std::size_t OffsetsReply::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(parts_);
  return remember(size);
}
std::uint8_t* OffsetsReply::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(parts_, at);
  return at;
}
bool OffsetsReply::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, parts_);
    default: return in.skip(tag);
  }
}
void CreateTopic::Clear() {
  proto::clear(name_);
  proto::clear(partitions_);
  proto::clear(replication_factor_);
  proto::clear(settings_);
  proto::clear(validate_only_);
  proto::clear(timeout_ms_);
  proto::clear(first_offsets_);
  proto::clear(most_log_topics_);
  proto::clear(restores_);
}
std::size_t CreateTopic::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(name_);
  size += proto::Field<proto::Plain, 2>::size(partitions_);
  size += proto::Field<proto::Plain, 3>::size(replication_factor_);
  size += proto::Field<proto::Message, 4>::size(settings_);
  size += proto::Field<proto::Plain, 5>::size(validate_only_);
  size += proto::Field<proto::Plain, 6>::size(timeout_ms_);
  size += proto::Field<proto::Plain, 7>::size(first_offsets_);
  size += proto::Field<proto::Plain, 8>::size(most_log_topics_);
  size += proto::Field<proto::Plain, 9>::size(restores_);
  return remember(size);
}
std::uint8_t* CreateTopic::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(name_, at);
  at = proto::Field<proto::Plain, 2>::write(partitions_, at);
  at = proto::Field<proto::Plain, 3>::write(replication_factor_, at);
  at = proto::Field<proto::Message, 4>::write(settings_, at);
  at = proto::Field<proto::Plain, 5>::write(validate_only_, at);
  at = proto::Field<proto::Plain, 6>::write(timeout_ms_, at);
  at = proto::Field<proto::Plain, 7>::write(first_offsets_, at);
  at = proto::Field<proto::Plain, 8>::write(most_log_topics_, at);
  at = proto::Field<proto::Plain, 9>::write(restores_, at);
  return at;
}
bool CreateTopic::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, name_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, partitions_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, replication_factor_);
    case 4: return proto::Field<proto::Message, 4>::read(tag, in, settings_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, validate_only_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, timeout_ms_);
    case 7: return proto::Field<proto::Plain, 7>::read(tag, in, first_offsets_);
    case 8: return proto::Field<proto::Plain, 8>::read(tag, in, most_log_topics_);
    case 9: return proto::Field<proto::Plain, 9>::read(tag, in, restores_);
    default: return in.skip(tag);
  }
}
void TopicCreated::Clear() {
  proto::clear(topic_);
}
std::size_t TopicCreated::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(topic_);
  return remember(size);
}
std::uint8_t* TopicCreated::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(topic_, at);
  return at;
}
bool TopicCreated::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, topic_);
    default: return in.skip(tag);
  }
}
void DeleteTopic::Clear() {
  proto::clear(name_);
  proto::clear(topic_id_);
  proto::clear(timeout_ms_);
}
std::size_t DeleteTopic::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(name_);
  size += proto::Field<proto::Bytes, 2>::size(topic_id_);
  size += proto::Field<proto::Plain, 3>::size(timeout_ms_);
  return remember(size);
}
std::uint8_t* DeleteTopic::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(name_, at);
  at = proto::Field<proto::Bytes, 2>::write(topic_id_, at);
  at = proto::Field<proto::Plain, 3>::write(timeout_ms_, at);
  return at;
}
bool DeleteTopic::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, name_);
    case 2: return proto::Field<proto::Bytes, 2>::read(tag, in, topic_id_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, timeout_ms_);
    default: return in.skip(tag);
  }
}
void AlterTopic::Change::Clear() {
  proto::clear(name_);
  proto::clear(value_);
}
std::size_t AlterTopic::Change::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(name_);
  size += proto::Field<proto::Text, 2>::size(value_);
  return remember(size);
}
std::uint8_t* AlterTopic::Change::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(name_, at);
  at = proto::Field<proto::Text, 2>::write(value_, at);
  return at;
}
bool AlterTopic::Change::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, name_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, value_);
    default: return in.skip(tag);
  }
}
void AlterTopic::Clear() {
  proto::clear(name_);
  proto::clear(changes_);
  proto::clear(validate_only_);
  proto::clear(timeout_ms_);
}
std::size_t AlterTopic::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(name_);
  size += proto::Field<proto::Message, 2>::size(changes_);
  size += proto::Field<proto::Plain, 3>::size(validate_only_);
  size += proto::Field<proto::Plain, 4>::size(timeout_ms_);
  return remember(size);
}
std::uint8_t* AlterTopic::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(name_, at);
  at = proto::Field<proto::Message, 2>::write(changes_, at);
  at = proto::Field<proto::Plain, 3>::write(validate_only_, at);
  at = proto::Field<proto::Plain, 4>::write(timeout_ms_, at);
  return at;
}
bool AlterTopic::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, name_);
    case 2: return proto::Field<proto::Message, 2>::read(tag, in, changes_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, validate_only_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, timeout_ms_);
    default: return in.skip(tag);
  }
}
void GrowTopic::Clear() {
  proto::clear(name_);
  proto::clear(partitions_);
  proto::clear(validate_only_);
  proto::clear(timeout_ms_);
}
std::size_t GrowTopic::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(name_);
  size += proto::Field<proto::Plain, 2>::size(partitions_);
  size += proto::Field<proto::Plain, 3>::size(validate_only_);
  size += proto::Field<proto::Plain, 4>::size(timeout_ms_);
  return remember(size);
}
std::uint8_t* GrowTopic::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(name_, at);
  at = proto::Field<proto::Plain, 2>::write(partitions_, at);
  at = proto::Field<proto::Plain, 3>::write(validate_only_, at);
  at = proto::Field<proto::Plain, 4>::write(timeout_ms_, at);
  return at;
}
bool GrowTopic::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, name_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, partitions_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, validate_only_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, timeout_ms_);
    default: return in.skip(tag);
  }
}
void DescribeTopic::Clear() {
  proto::clear(name_);
  proto::clear(topic_id_);
}
std::size_t DescribeTopic::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(name_);
  size += proto::Field<proto::Bytes, 2>::size(topic_id_);
  return remember(size);
}
std::uint8_t* DescribeTopic::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(name_, at);
  at = proto::Field<proto::Bytes, 2>::write(topic_id_, at);
  return at;
}
bool DescribeTopic::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, name_);
    case 2: return proto::Field<proto::Bytes, 2>::read(tag, in, topic_id_);
    default: return in.skip(tag);
  }
}
void TopicDescription::SettingInfo::Clear() {
  proto::clear(name_);
  proto::clear(value_);
  proto::clear(default_value_);
  proto::clear(is_default_);
  proto::clear(help_);
}
std::size_t TopicDescription::SettingInfo::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(name_);
  size += proto::Field<proto::Text, 2>::size(value_);
  size += proto::Field<proto::Text, 3>::size(default_value_);
  size += proto::Field<proto::Plain, 4>::size(is_default_);
  size += proto::Field<proto::Text, 5>::size(help_);
  return remember(size);
}
std::uint8_t* TopicDescription::SettingInfo::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(name_, at);
  at = proto::Field<proto::Text, 2>::write(value_, at);
  at = proto::Field<proto::Text, 3>::write(default_value_, at);
  at = proto::Field<proto::Plain, 4>::write(is_default_, at);
  at = proto::Field<proto::Text, 5>::write(help_, at);
  return at;
}
bool TopicDescription::SettingInfo::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, name_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, value_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, default_value_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, is_default_);
    case 5: return proto::Field<proto::Text, 5>::read(tag, in, help_);
    default: return in.skip(tag);
  }
}
void TopicDescription::PartitionInfo::Clear() {
  proto::clear(start_offset_);
  proto::clear(end_offset_);
  proto::clear(size_bytes_);
  proto::clear(error_);
  proto::clear(has_gaps_);
}
std::size_t TopicDescription::PartitionInfo::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(start_offset_);
  size += proto::Field<proto::Plain, 2>::size(end_offset_);
  size += proto::Field<proto::Plain, 3>::size(size_bytes_);
  size += proto::Field<proto::Message, 4>::size(error_);
  size += proto::Field<proto::Plain, 5>::size(has_gaps_);
  return remember(size);
}
std::uint8_t* TopicDescription::PartitionInfo::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(start_offset_, at);
  at = proto::Field<proto::Plain, 2>::write(end_offset_, at);
  at = proto::Field<proto::Plain, 3>::write(size_bytes_, at);
  at = proto::Field<proto::Message, 4>::write(error_, at);
  at = proto::Field<proto::Plain, 5>::write(has_gaps_, at);
  return at;
}
bool TopicDescription::PartitionInfo::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, start_offset_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, end_offset_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, size_bytes_);
    case 4: return proto::Field<proto::Message, 4>::read(tag, in, error_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, has_gaps_);
    default: return in.skip(tag);
  }
}
void TopicDescription::Clear() {
  proto::clear(topic_);
  proto::clear(replication_factor_);
  proto::clear(settings_);
  proto::clear(partitions_);
  proto::clear(keys_moved_);
}
std::size_t TopicDescription::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(topic_);
  size += proto::Field<proto::Plain, 2>::size(replication_factor_);
  size += proto::Field<proto::Message, 3>::size(settings_);
  size += proto::Field<proto::Message, 4>::size(partitions_);
  size += proto::Field<proto::Plain, 5>::size(keys_moved_);
  return remember(size);
}
std::uint8_t* TopicDescription::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(topic_, at);
  at = proto::Field<proto::Plain, 2>::write(replication_factor_, at);
  at = proto::Field<proto::Message, 3>::write(settings_, at);
  at = proto::Field<proto::Message, 4>::write(partitions_, at);
  at = proto::Field<proto::Plain, 5>::write(keys_moved_, at);
  return at;
}
bool TopicDescription::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, topic_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, replication_factor_);
    case 3: return proto::Field<proto::Message, 3>::read(tag, in, settings_);
    case 4: return proto::Field<proto::Message, 4>::read(tag, in, partitions_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, keys_moved_);
    default: return in.skip(tag);
  }
}
void DeleteRecords::Part::Clear() {
  proto::clear(topic_);
  proto::clear(topic_id_);
  proto::clear(partition_);
  proto::clear(before_);
  proto::clear(damaged_);
}
std::size_t DeleteRecords::Part::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(topic_);
  size += proto::Field<proto::Bytes, 2>::size(topic_id_);
  size += proto::Field<proto::Plain, 3>::size(partition_);
  size += proto::Field<proto::Plain, 4>::size(before_);
  size += proto::Field<proto::Plain, 5>::size(damaged_);
  return remember(size);
}
std::uint8_t* DeleteRecords::Part::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(topic_, at);
  at = proto::Field<proto::Bytes, 2>::write(topic_id_, at);
  at = proto::Field<proto::Plain, 3>::write(partition_, at);
  at = proto::Field<proto::Plain, 4>::write(before_, at);
  at = proto::Field<proto::Plain, 5>::write(damaged_, at);
  return at;
}
bool DeleteRecords::Part::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, topic_);
    case 2: return proto::Field<proto::Bytes, 2>::read(tag, in, topic_id_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, partition_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, before_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, damaged_);
    default: return in.skip(tag);
  }
}
void DeleteRecords::Clear() {
  proto::clear(parts_);
  proto::clear(timeout_ms_);
}
std::size_t DeleteRecords::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(parts_);
  size += proto::Field<proto::Plain, 2>::size(timeout_ms_);
  return remember(size);
}
std::uint8_t* DeleteRecords::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(parts_, at);
  at = proto::Field<proto::Plain, 2>::write(timeout_ms_, at);
  return at;
}
bool DeleteRecords::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, parts_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, timeout_ms_);
    default: return in.skip(tag);
  }
}
void RecordsDeleted::Part::Clear() {
  proto::clear(start_offset_);
  proto::clear(error_);
  proto::clear(damage_);
  proto::clear(lost_);
  proto::clear(spooled_jobs_);
}
std::size_t RecordsDeleted::Part::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(start_offset_);
  size += proto::Field<proto::Message, 2>::size(error_);
  size += proto::Field<proto::Plain, 3>::size(damage_);
  size += proto::Field<proto::Message, 4>::size(lost_);
  size += proto::Field<proto::Plain, 5>::size(spooled_jobs_);
  return remember(size);
}
std::uint8_t* RecordsDeleted::Part::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(start_offset_, at);
  at = proto::Field<proto::Message, 2>::write(error_, at);
  at = proto::Field<proto::Plain, 3>::write(damage_, at);
  at = proto::Field<proto::Message, 4>::write(lost_, at);
  at = proto::Field<proto::Plain, 5>::write(spooled_jobs_, at);
  return at;
}
bool RecordsDeleted::Part::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, start_offset_);
    case 2: return proto::Field<proto::Message, 2>::read(tag, in, error_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, damage_);
    case 4: return proto::Field<proto::Message, 4>::read(tag, in, lost_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, spooled_jobs_);
    default: return in.skip(tag);
  }
}
void RecordsDeleted::Lost::Clear() {
  proto::clear(first_);
  proto::clear(last_);
}
std::size_t RecordsDeleted::Lost::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(first_);
  size += proto::Field<proto::Plain, 2>::size(last_);
  return remember(size);
}
std::uint8_t* RecordsDeleted::Lost::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(first_, at);
  at = proto::Field<proto::Plain, 2>::write(last_, at);
  return at;
}
bool RecordsDeleted::Lost::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, first_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, last_);
    default: return in.skip(tag);
  }
}
void RecordsDeleted::Clear() {
  proto::clear(parts_);
}
std::size_t RecordsDeleted::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(parts_);
  return remember(size);
}
std::uint8_t* RecordsDeleted::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(parts_, at);
  return at;
}
bool RecordsDeleted::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, parts_);
    default: return in.skip(tag);
  }
}
void TopicUsage::Clear() {
  proto::clear(topics_);
  proto::clear(after_);
}
std::size_t TopicUsage::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(topics_);
  size += proto::Field<proto::Text, 2>::size(after_);
  return remember(size);
}
std::uint8_t* TopicUsage::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(topics_, at);
  at = proto::Field<proto::Text, 2>::write(after_, at);
  return at;
}
bool TopicUsage::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, topics_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, after_);
    default: return in.skip(tag);
  }
}
void TopicUsageReply::Topic::Clear() {
  proto::clear(name_);
  proto::clear(records_);
  proto::clear(size_bytes_);
  proto::clear(newest_ms_);
  proto::clear(error_);
  proto::clear(has_gaps_);
  proto::clear(missing_partitions_);
}
std::size_t TopicUsageReply::Topic::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(name_);
  size += proto::Field<proto::Plain, 2>::size(records_);
  size += proto::Field<proto::Plain, 3>::size(size_bytes_);
  size += proto::Field<proto::ZigZag, 4>::size(newest_ms_);
  size += proto::Field<proto::Message, 5>::size(error_);
  size += proto::Field<proto::Plain, 6>::size(has_gaps_);
  size += proto::Field<proto::Plain, 7>::size(missing_partitions_);
  return remember(size);
}
std::uint8_t* TopicUsageReply::Topic::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(name_, at);
  at = proto::Field<proto::Plain, 2>::write(records_, at);
  at = proto::Field<proto::Plain, 3>::write(size_bytes_, at);
  at = proto::Field<proto::ZigZag, 4>::write(newest_ms_, at);
  at = proto::Field<proto::Message, 5>::write(error_, at);
  at = proto::Field<proto::Plain, 6>::write(has_gaps_, at);
  at = proto::Field<proto::Plain, 7>::write(missing_partitions_, at);
  return at;
}
bool TopicUsageReply::Topic::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, name_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, records_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, size_bytes_);
    case 4: return proto::Field<proto::ZigZag, 4>::read(tag, in, newest_ms_);
    case 5: return proto::Field<proto::Message, 5>::read(tag, in, error_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, has_gaps_);
    case 7: return proto::Field<proto::Plain, 7>::read(tag, in, missing_partitions_);
    default: return in.skip(tag);
  }
}
void TopicUsageReply::Clear() {
  proto::clear(topics_);
  proto::clear(more_);
}
std::size_t TopicUsageReply::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(topics_);
  size += proto::Field<proto::Plain, 2>::size(more_);
  return remember(size);
}
std::uint8_t* TopicUsageReply::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(topics_, at);
  at = proto::Field<proto::Plain, 2>::write(more_, at);
  return at;
}
bool TopicUsageReply::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, topics_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, more_);
    default: return in.skip(tag);
  }
}
}
