// Made of protocol/native/queues.proto by scripts/proto_messages.
#include "protocol/native/queues.pb.h"
namespace sluice::native::pb {
void SavedJobs::Job::Clear() {
  proto::clear(offset_);
  proto::clear(state_);
  proto::clear(attempts_);
  proto::clear(time_ms_);
  proto::clear(key_hash_);
  proto::clear(reason_);
}
std::size_t SavedJobs::Job::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(offset_);
  size += proto::Field<proto::Bytes, 2>::size(state_);
  size += proto::Field<proto::Plain, 3>::size(attempts_);
  size += proto::Field<proto::Plain, 4>::size(time_ms_);
  size += proto::Field<proto::Fixed64, 5>::size(key_hash_);
  size += proto::Field<proto::Bytes, 6>::size(reason_);
  return remember(size);
}
std::uint8_t* SavedJobs::Job::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(offset_, at);
  at = proto::Field<proto::Bytes, 2>::write(state_, at);
  at = proto::Field<proto::Plain, 3>::write(attempts_, at);
  at = proto::Field<proto::Plain, 4>::write(time_ms_, at);
  at = proto::Field<proto::Fixed64, 5>::write(key_hash_, at);
  at = proto::Field<proto::Bytes, 6>::write(reason_, at);
  return at;
}
bool SavedJobs::Job::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, offset_);
    case 2: return proto::Field<proto::Bytes, 2>::read(tag, in, state_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, attempts_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, time_ms_);
    case 5: return proto::Field<proto::Fixed64, 5>::read(tag, in, key_hash_);
    case 6: return proto::Field<proto::Bytes, 6>::read(tag, in, reason_);
    default: return in.skip(tag);
  }
}
void SavedJobs::Clear() {
  proto::clear(topic_);
  proto::clear(partition_);
  proto::clear(next_offset_);
  proto::clear(jobs_);
}
std::size_t SavedJobs::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(topic_);
  size += proto::Field<proto::Plain, 2>::size(partition_);
  size += proto::Field<proto::Plain, 3>::size(next_offset_);
  size += proto::Field<proto::Message, 4>::size(jobs_);
  return remember(size);
}
std::uint8_t* SavedJobs::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(topic_, at);
  at = proto::Field<proto::Plain, 2>::write(partition_, at);
  at = proto::Field<proto::Plain, 3>::write(next_offset_, at);
  at = proto::Field<proto::Message, 4>::write(jobs_, at);
  return at;
}
bool SavedJobs::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, topic_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, partition_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, next_offset_);
    case 4: return proto::Field<proto::Message, 4>::read(tag, in, jobs_);
    default: return in.skip(tag);
  }
}
void EditQueue::Change::Clear() {
  proto::clear(name_);
  proto::clear(value_);
}
std::size_t EditQueue::Change::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(name_);
  size += proto::Field<proto::Bytes, 2>::size(value_);
  return remember(size);
}
std::uint8_t* EditQueue::Change::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(name_, at);
  at = proto::Field<proto::Bytes, 2>::write(value_, at);
  return at;
}
bool EditQueue::Change::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, name_);
    case 2: return proto::Field<proto::Bytes, 2>::read(tag, in, value_);
    default: return in.skip(tag);
  }
}
void EditQueue::Clear() {
  proto::clear(queue_);
  proto::clear(create_);
  proto::clear(changes_);
  proto::clear(attach_);
  proto::clear(detach_);
  proto::clear(validate_only_);
  proto::clear(restore_);
}
std::size_t EditQueue::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(queue_);
  size += proto::Field<proto::Plain, 2>::size(create_);
  size += proto::Field<proto::Message, 3>::size(changes_);
  size += proto::Field<proto::Bytes, 4>::size(attach_);
  size += proto::Field<proto::Bytes, 5>::size(detach_);
  size += proto::Field<proto::Plain, 6>::size(validate_only_);
  size += proto::Field<proto::Message, 7>::size(restore_);
  return remember(size);
}
std::uint8_t* EditQueue::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(queue_, at);
  at = proto::Field<proto::Plain, 2>::write(create_, at);
  at = proto::Field<proto::Message, 3>::write(changes_, at);
  at = proto::Field<proto::Bytes, 4>::write(attach_, at);
  at = proto::Field<proto::Bytes, 5>::write(detach_, at);
  at = proto::Field<proto::Plain, 6>::write(validate_only_, at);
  at = proto::Field<proto::Message, 7>::write(restore_, at);
  return at;
}
bool EditQueue::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, queue_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, create_);
    case 3: return proto::Field<proto::Message, 3>::read(tag, in, changes_);
    case 4: return proto::Field<proto::Bytes, 4>::read(tag, in, attach_);
    case 5: return proto::Field<proto::Bytes, 5>::read(tag, in, detach_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, validate_only_);
    case 7: return proto::Field<proto::Message, 7>::read(tag, in, restore_);
    default: return in.skip(tag);
  }
}
void QueueEdited::Clear() {
  proto::clear(note_);
}
std::size_t QueueEdited::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(note_);
  return remember(size);
}
std::uint8_t* QueueEdited::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(note_, at);
  return at;
}
bool QueueEdited::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, note_);
    default: return in.skip(tag);
  }
}
void DeleteQueue::Clear() {
  proto::clear(queue_);
}
std::size_t DeleteQueue::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(queue_);
  return remember(size);
}
std::uint8_t* DeleteQueue::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(queue_, at);
  return at;
}
bool DeleteQueue::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, queue_);
    default: return in.skip(tag);
  }
}
void JobFigures::Clear() {
  proto::clear(ready_);
  proto::clear(running_);
  proto::clear(waiting_);
  proto::clear(blocked_);
  proto::clear(dead_);
  proto::clear(lost_);
  proto::clear(oldest_ms_);
}
std::size_t JobFigures::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(ready_);
  size += proto::Field<proto::Plain, 2>::size(running_);
  size += proto::Field<proto::Plain, 3>::size(waiting_);
  size += proto::Field<proto::Plain, 4>::size(blocked_);
  size += proto::Field<proto::Plain, 5>::size(dead_);
  size += proto::Field<proto::Plain, 6>::size(lost_);
  size += proto::Field<proto::Plain, 7>::size(oldest_ms_);
  return remember(size);
}
std::uint8_t* JobFigures::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(ready_, at);
  at = proto::Field<proto::Plain, 2>::write(running_, at);
  at = proto::Field<proto::Plain, 3>::write(waiting_, at);
  at = proto::Field<proto::Plain, 4>::write(blocked_, at);
  at = proto::Field<proto::Plain, 5>::write(dead_, at);
  at = proto::Field<proto::Plain, 6>::write(lost_, at);
  at = proto::Field<proto::Plain, 7>::write(oldest_ms_, at);
  return at;
}
bool JobFigures::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, ready_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, running_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, waiting_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, blocked_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, dead_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, lost_);
    case 7: return proto::Field<proto::Plain, 7>::read(tag, in, oldest_ms_);
    default: return in.skip(tag);
  }
}
void QueueEntry::Clear() {
  proto::clear(name_);
  proto::clear(topics_);
  proto::clear(jobs_);
  proto::clear(workers_);
  proto::clear(paused_);
  proto::clear(incomplete_);
  proto::clear(has_gaps_);
}
std::size_t QueueEntry::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(name_);
  size += proto::Field<proto::Text, 2>::size(topics_);
  size += proto::Field<proto::Message, 3>::size(jobs_);
  size += proto::Field<proto::Plain, 4>::size(workers_);
  size += proto::Field<proto::Plain, 5>::size(paused_);
  size += proto::Field<proto::Plain, 6>::size(incomplete_);
  size += proto::Field<proto::Plain, 7>::size(has_gaps_);
  return remember(size);
}
std::uint8_t* QueueEntry::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(name_, at);
  at = proto::Field<proto::Text, 2>::write(topics_, at);
  at = proto::Field<proto::Message, 3>::write(jobs_, at);
  at = proto::Field<proto::Plain, 4>::write(workers_, at);
  at = proto::Field<proto::Plain, 5>::write(paused_, at);
  at = proto::Field<proto::Plain, 6>::write(incomplete_, at);
  at = proto::Field<proto::Plain, 7>::write(has_gaps_, at);
  return at;
}
bool QueueEntry::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, name_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, topics_);
    case 3: return proto::Field<proto::Message, 3>::read(tag, in, jobs_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, workers_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, paused_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, incomplete_);
    case 7: return proto::Field<proto::Plain, 7>::read(tag, in, has_gaps_);
    default: return in.skip(tag);
  }
}
void ListQueues::Clear() {
  proto::clear(topic_);
}
std::size_t ListQueues::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(topic_);
  return remember(size);
}
std::uint8_t* ListQueues::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(topic_, at);
  return at;
}
bool ListQueues::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, topic_);
    default: return in.skip(tag);
  }
}
void QueueList::Clear() {
  proto::clear(queues_);
}
std::size_t QueueList::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(queues_);
  return remember(size);
}
std::uint8_t* QueueList::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(queues_, at);
  return at;
}
bool QueueList::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, queues_);
    default: return in.skip(tag);
  }
}
void DescribeQueue::Clear() {
  proto::clear(queue_);
}
std::size_t DescribeQueue::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(queue_);
  return remember(size);
}
std::uint8_t* DescribeQueue::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(queue_, at);
  return at;
}
bool DescribeQueue::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, queue_);
    default: return in.skip(tag);
  }
}
void QueueDescription::Value::Clear() {
  proto::clear(name_);
  proto::clear(value_);
  proto::clear(default_value_);
  proto::clear(help_);
  proto::clear(is_default_);
}
std::size_t QueueDescription::Value::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(name_);
  size += proto::Field<proto::Bytes, 2>::size(value_);
  size += proto::Field<proto::Text, 3>::size(default_value_);
  size += proto::Field<proto::Text, 4>::size(help_);
  size += proto::Field<proto::Plain, 5>::size(is_default_);
  return remember(size);
}
std::uint8_t* QueueDescription::Value::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(name_, at);
  at = proto::Field<proto::Bytes, 2>::write(value_, at);
  at = proto::Field<proto::Text, 3>::write(default_value_, at);
  at = proto::Field<proto::Text, 4>::write(help_, at);
  at = proto::Field<proto::Plain, 5>::write(is_default_, at);
  return at;
}
bool QueueDescription::Value::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, name_);
    case 2: return proto::Field<proto::Bytes, 2>::read(tag, in, value_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, default_value_);
    case 4: return proto::Field<proto::Text, 4>::read(tag, in, help_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, is_default_);
    default: return in.skip(tag);
  }
}
void QueueDescription::Partition::Clear() {
  proto::clear(topic_);
  proto::clear(partition_);
  proto::clear(leader_node_);
  proto::clear(error_);
  proto::clear(jobs_);
  proto::clear(next_offset_);
  proto::clear(held_bytes_);
  proto::clear(spool_bytes_);
}
std::size_t QueueDescription::Partition::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(topic_);
  size += proto::Field<proto::Plain, 2>::size(partition_);
  size += proto::Field<proto::Plain, 3>::size(leader_node_);
  size += proto::Field<proto::Message, 4>::size(error_);
  size += proto::Field<proto::Message, 5>::size(jobs_);
  size += proto::Field<proto::Plain, 6>::size(next_offset_);
  size += proto::Field<proto::Plain, 7>::size(held_bytes_);
  size += proto::Field<proto::Plain, 8>::size(spool_bytes_);
  return remember(size);
}
std::uint8_t* QueueDescription::Partition::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(topic_, at);
  at = proto::Field<proto::Plain, 2>::write(partition_, at);
  at = proto::Field<proto::Plain, 3>::write(leader_node_, at);
  at = proto::Field<proto::Message, 4>::write(error_, at);
  at = proto::Field<proto::Message, 5>::write(jobs_, at);
  at = proto::Field<proto::Plain, 6>::write(next_offset_, at);
  at = proto::Field<proto::Plain, 7>::write(held_bytes_, at);
  at = proto::Field<proto::Plain, 8>::write(spool_bytes_, at);
  return at;
}
bool QueueDescription::Partition::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, topic_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, partition_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, leader_node_);
    case 4: return proto::Field<proto::Message, 4>::read(tag, in, error_);
    case 5: return proto::Field<proto::Message, 5>::read(tag, in, jobs_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, next_offset_);
    case 7: return proto::Field<proto::Plain, 7>::read(tag, in, held_bytes_);
    case 8: return proto::Field<proto::Plain, 8>::read(tag, in, spool_bytes_);
    default: return in.skip(tag);
  }
}
void QueueDescription::Worker::Clear() {
  proto::clear(id_);
  proto::clear(name_);
  proto::clear(kafka_);
  proto::clear(address_);
  proto::clear(principal_);
  proto::clear(running_);
}
std::size_t QueueDescription::Worker::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Fixed64, 1>::size(id_);
  size += proto::Field<proto::Bytes, 2>::size(name_);
  size += proto::Field<proto::Plain, 3>::size(kafka_);
  size += proto::Field<proto::Bytes, 4>::size(address_);
  size += proto::Field<proto::Bytes, 5>::size(principal_);
  size += proto::Field<proto::Plain, 6>::size(running_);
  return remember(size);
}
std::uint8_t* QueueDescription::Worker::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Fixed64, 1>::write(id_, at);
  at = proto::Field<proto::Bytes, 2>::write(name_, at);
  at = proto::Field<proto::Plain, 3>::write(kafka_, at);
  at = proto::Field<proto::Bytes, 4>::write(address_, at);
  at = proto::Field<proto::Bytes, 5>::write(principal_, at);
  at = proto::Field<proto::Plain, 6>::write(running_, at);
  return at;
}
bool QueueDescription::Worker::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Fixed64, 1>::read(tag, in, id_);
    case 2: return proto::Field<proto::Bytes, 2>::read(tag, in, name_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, kafka_);
    case 4: return proto::Field<proto::Bytes, 4>::read(tag, in, address_);
    case 5: return proto::Field<proto::Bytes, 5>::read(tag, in, principal_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, running_);
    default: return in.skip(tag);
  }
}
void QueueDescription::Cause::Clear() {
  proto::clear(code_);
  proto::clear(is_warning_);
  proto::clear(text_);
  proto::clear(advice_);
  proto::clear(job_);
}
std::size_t QueueDescription::Cause::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(code_);
  size += proto::Field<proto::Plain, 2>::size(is_warning_);
  size += proto::Field<proto::Bytes, 3>::size(text_);
  size += proto::Field<proto::Bytes, 4>::size(advice_);
  size += proto::Field<proto::Text, 5>::size(job_);
  return remember(size);
}
std::uint8_t* QueueDescription::Cause::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(code_, at);
  at = proto::Field<proto::Plain, 2>::write(is_warning_, at);
  at = proto::Field<proto::Bytes, 3>::write(text_, at);
  at = proto::Field<proto::Bytes, 4>::write(advice_, at);
  at = proto::Field<proto::Text, 5>::write(job_, at);
  return at;
}
bool QueueDescription::Cause::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, code_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, is_warning_);
    case 3: return proto::Field<proto::Bytes, 3>::read(tag, in, text_);
    case 4: return proto::Field<proto::Bytes, 4>::read(tag, in, advice_);
    case 5: return proto::Field<proto::Text, 5>::read(tag, in, job_);
    default: return in.skip(tag);
  }
}
void QueueDescription::Clear() {
  proto::clear(queue_);
  proto::clear(settings_);
  proto::clear(partitions_);
  proto::clear(workers_);
  proto::clear(causes_);
  proto::clear(done_);
  proto::clear(retried_);
  proto::clear(purged_);
  proto::clear(expired_);
  proto::clear(redriven_ms_);
}
std::size_t QueueDescription::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(queue_);
  size += proto::Field<proto::Message, 2>::size(settings_);
  size += proto::Field<proto::Message, 3>::size(partitions_);
  size += proto::Field<proto::Message, 4>::size(workers_);
  size += proto::Field<proto::Message, 5>::size(causes_);
  size += proto::Field<proto::Plain, 6>::size(done_);
  size += proto::Field<proto::Plain, 7>::size(retried_);
  size += proto::Field<proto::Plain, 8>::size(purged_);
  size += proto::Field<proto::Plain, 9>::size(expired_);
  size += proto::Field<proto::Plain, 10>::size(redriven_ms_);
  return remember(size);
}
std::uint8_t* QueueDescription::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(queue_, at);
  at = proto::Field<proto::Message, 2>::write(settings_, at);
  at = proto::Field<proto::Message, 3>::write(partitions_, at);
  at = proto::Field<proto::Message, 4>::write(workers_, at);
  at = proto::Field<proto::Message, 5>::write(causes_, at);
  at = proto::Field<proto::Plain, 6>::write(done_, at);
  at = proto::Field<proto::Plain, 7>::write(retried_, at);
  at = proto::Field<proto::Plain, 8>::write(purged_, at);
  at = proto::Field<proto::Plain, 9>::write(expired_, at);
  at = proto::Field<proto::Plain, 10>::write(redriven_ms_, at);
  return at;
}
bool QueueDescription::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, queue_);
    case 2: return proto::Field<proto::Message, 2>::read(tag, in, settings_);
    case 3: return proto::Field<proto::Message, 3>::read(tag, in, partitions_);
    case 4: return proto::Field<proto::Message, 4>::read(tag, in, workers_);
    case 5: return proto::Field<proto::Message, 5>::read(tag, in, causes_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, done_);
    case 7: return proto::Field<proto::Plain, 7>::read(tag, in, retried_);
    case 8: return proto::Field<proto::Plain, 8>::read(tag, in, purged_);
    case 9: return proto::Field<proto::Plain, 9>::read(tag, in, expired_);
    case 10: return proto::Field<proto::Plain, 10>::read(tag, in, redriven_ms_);
    default: return in.skip(tag);
  }
}
void JobPlace::Clear() {
  proto::clear(topic_);
  proto::clear(partition_);
  proto::clear(offset_);
}
std::size_t JobPlace::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(topic_);
  size += proto::Field<proto::Plain, 2>::size(partition_);
  size += proto::Field<proto::Plain, 3>::size(offset_);
  return remember(size);
}
std::uint8_t* JobPlace::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(topic_, at);
  at = proto::Field<proto::Plain, 2>::write(partition_, at);
  at = proto::Field<proto::Plain, 3>::write(offset_, at);
  return at;
}
bool JobPlace::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, topic_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, partition_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, offset_);
    default: return in.skip(tag);
  }
}
void PeekJobs::Clear() {
  proto::clear(queue_);
  proto::clear(state_);
  proto::clear(cursor_);
  proto::clear(limit_);
  proto::clear(without_unread_);
}
std::size_t PeekJobs::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(queue_);
  size += proto::Field<proto::Bytes, 2>::size(state_);
  size += proto::Field<proto::Bytes, 3>::size(cursor_);
  size += proto::Field<proto::Plain, 4>::size(limit_);
  size += proto::Field<proto::Plain, 5>::size(without_unread_);
  return remember(size);
}
std::uint8_t* PeekJobs::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(queue_, at);
  at = proto::Field<proto::Bytes, 2>::write(state_, at);
  at = proto::Field<proto::Bytes, 3>::write(cursor_, at);
  at = proto::Field<proto::Plain, 4>::write(limit_, at);
  at = proto::Field<proto::Plain, 5>::write(without_unread_, at);
  return at;
}
bool PeekJobs::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, queue_);
    case 2: return proto::Field<proto::Bytes, 2>::read(tag, in, state_);
    case 3: return proto::Field<proto::Bytes, 3>::read(tag, in, cursor_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, limit_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, without_unread_);
    default: return in.skip(tag);
  }
}
void FindJob::Clear() {
  proto::clear(queue_);
  proto::clear(job_);
  proto::clear(with_record_);
  proto::clear(searches_on_);
}
std::size_t FindJob::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(queue_);
  size += proto::Field<proto::Message, 2>::size(job_);
  size += proto::Field<proto::Plain, 3>::size(with_record_);
  size += proto::Field<proto::Plain, 4>::size(searches_on_);
  return remember(size);
}
std::uint8_t* FindJob::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(queue_, at);
  at = proto::Field<proto::Message, 2>::write(job_, at);
  at = proto::Field<proto::Plain, 3>::write(with_record_, at);
  at = proto::Field<proto::Plain, 4>::write(searches_on_, at);
  return at;
}
bool FindJob::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, queue_);
    case 2: return proto::Field<proto::Message, 2>::read(tag, in, job_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, with_record_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, searches_on_);
    default: return in.skip(tag);
  }
}
void JobList::Entry::Clear() {
  proto::clear(job_);
  proto::clear(state_);
  proto::clear(attempts_);
  proto::clear(time_ms_);
  proto::clear(reason_);
  proto::clear(worker_);
  proto::clear(record_);
  proto::clear(shortened_);
}
std::size_t JobList::Entry::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(job_);
  size += proto::Field<proto::Text, 2>::size(state_);
  size += proto::Field<proto::Plain, 3>::size(attempts_);
  size += proto::Field<proto::Plain, 4>::size(time_ms_);
  size += proto::Field<proto::Bytes, 5>::size(reason_);
  size += proto::Field<proto::Fixed64, 6>::size(worker_);
  size += proto::Field<proto::Bytes, 7>::size(record_);
  size += proto::Field<proto::Plain, 8>::size(shortened_);
  return remember(size);
}
std::uint8_t* JobList::Entry::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(job_, at);
  at = proto::Field<proto::Text, 2>::write(state_, at);
  at = proto::Field<proto::Plain, 3>::write(attempts_, at);
  at = proto::Field<proto::Plain, 4>::write(time_ms_, at);
  at = proto::Field<proto::Bytes, 5>::write(reason_, at);
  at = proto::Field<proto::Fixed64, 6>::write(worker_, at);
  at = proto::Field<proto::Bytes, 7>::write(record_, at);
  at = proto::Field<proto::Plain, 8>::write(shortened_, at);
  return at;
}
bool JobList::Entry::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, job_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, state_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, attempts_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, time_ms_);
    case 5: return proto::Field<proto::Bytes, 5>::read(tag, in, reason_);
    case 6: return proto::Field<proto::Fixed64, 6>::read(tag, in, worker_);
    case 7: return proto::Field<proto::Bytes, 7>::read(tag, in, record_);
    case 8: return proto::Field<proto::Plain, 8>::read(tag, in, shortened_);
    default: return in.skip(tag);
  }
}
void JobList::Clear() {
  proto::clear(jobs_);
  proto::clear(cursor_);
}
std::size_t JobList::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(jobs_);
  size += proto::Field<proto::Bytes, 2>::size(cursor_);
  return remember(size);
}
std::uint8_t* JobList::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(jobs_, at);
  at = proto::Field<proto::Bytes, 2>::write(cursor_, at);
  return at;
}
bool JobList::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, jobs_);
    case 2: return proto::Field<proto::Bytes, 2>::read(tag, in, cursor_);
    default: return in.skip(tag);
  }
}
void RedriveJobs::Clear() {
  proto::clear(queue_);
  proto::clear(waiting_);
  proto::clear(job_);
  proto::clear(retries_);
}
std::size_t RedriveJobs::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(queue_);
  size += proto::Field<proto::Plain, 2>::size(waiting_);
  size += proto::Field<proto::Message, 3>::size(job_);
  size += proto::Field<proto::Plain, 4>::size(retries_);
  return remember(size);
}
std::uint8_t* RedriveJobs::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(queue_, at);
  at = proto::Field<proto::Plain, 2>::write(waiting_, at);
  at = proto::Field<proto::Message, 3>::write(job_, at);
  at = proto::Field<proto::Plain, 4>::write(retries_, at);
  return at;
}
bool RedriveJobs::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, queue_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, waiting_);
    case 3: return proto::Field<proto::Message, 3>::read(tag, in, job_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, retries_);
    default: return in.skip(tag);
  }
}
void PurgeJobs::Clear() {
  proto::clear(queue_);
  proto::clear(dead_);
  proto::clear(job_);
}
std::size_t PurgeJobs::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(queue_);
  size += proto::Field<proto::Plain, 2>::size(dead_);
  size += proto::Field<proto::Message, 3>::size(job_);
  return remember(size);
}
std::uint8_t* PurgeJobs::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(queue_, at);
  at = proto::Field<proto::Plain, 2>::write(dead_, at);
  at = proto::Field<proto::Message, 3>::write(job_, at);
  return at;
}
bool PurgeJobs::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, queue_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, dead_);
    case 3: return proto::Field<proto::Message, 3>::read(tag, in, job_);
    default: return in.skip(tag);
  }
}
void JobsChanged::Clear() {
  proto::clear(count_);
}
std::size_t JobsChanged::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(count_);
  return remember(size);
}
std::uint8_t* JobsChanged::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(count_, at);
  return at;
}
bool JobsChanged::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, count_);
    default: return in.skip(tag);
  }
}
}
