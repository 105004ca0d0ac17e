// Made of protocol/native/work.proto by scripts/proto_messages.
#include "protocol/native/work.pb.h"
namespace sluice::native::pb {
void Enlist::Clear() {
  proto::clear(queue_);
  proto::clear(queue_id_);
  proto::clear(topics_);
  proto::clear(create_);
}
std::size_t Enlist::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(queue_);
  size += proto::Field<proto::Fixed64, 2>::size(queue_id_);
  size += proto::Field<proto::Text, 3>::size(topics_);
  size += proto::Field<proto::Plain, 4>::size(create_);
  return remember(size);
}
std::uint8_t* Enlist::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(queue_, at);
  at = proto::Field<proto::Fixed64, 2>::write(queue_id_, at);
  at = proto::Field<proto::Text, 3>::write(topics_, at);
  at = proto::Field<proto::Plain, 4>::write(create_, at);
  return at;
}
bool Enlist::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, queue_);
    case 2: return proto::Field<proto::Fixed64, 2>::read(tag, in, queue_id_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, topics_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, create_);
    default: return in.skip(tag);
  }
}
void Enlisted::Clear() {
  proto::clear(queue_id_);
  proto::clear(created_);
  proto::clear(hint_);
  proto::clear(refused_);
}
std::size_t Enlisted::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Fixed64, 1>::size(queue_id_);
  size += proto::Field<proto::Plain, 2>::size(created_);
  size += proto::Field<proto::Text, 3>::size(hint_);
  size += proto::Field<proto::Message, 4>::size(refused_);
  return remember(size);
}
std::uint8_t* Enlisted::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Fixed64, 1>::write(queue_id_, at);
  at = proto::Field<proto::Plain, 2>::write(created_, at);
  at = proto::Field<proto::Text, 3>::write(hint_, at);
  at = proto::Field<proto::Message, 4>::write(refused_, at);
  return at;
}
bool Enlisted::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Fixed64, 1>::read(tag, in, queue_id_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, created_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, hint_);
    case 4: return proto::Field<proto::Message, 4>::read(tag, in, refused_);
    default: return in.skip(tag);
  }
}
void Lease::Clear() {
  proto::clear(topic_id_);
  proto::clear(partition_);
  proto::clear(offset_);
  proto::clear(term_);
  proto::clear(serial_);
}
std::size_t Lease::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(topic_id_);
  size += proto::Field<proto::Plain, 2>::size(partition_);
  size += proto::Field<proto::Plain, 3>::size(offset_);
  size += proto::Field<proto::Plain, 4>::size(term_);
  size += proto::Field<proto::Plain, 5>::size(serial_);
  return remember(size);
}
std::uint8_t* Lease::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(topic_id_, at);
  at = proto::Field<proto::Plain, 2>::write(partition_, at);
  at = proto::Field<proto::Plain, 3>::write(offset_, at);
  at = proto::Field<proto::Plain, 4>::write(term_, at);
  at = proto::Field<proto::Plain, 5>::write(serial_, at);
  return at;
}
bool Lease::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, topic_id_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, partition_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, offset_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, term_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, serial_);
    default: return in.skip(tag);
  }
}
void HeldLeases::Clear() {
  proto::clear(leases_);
}
std::size_t HeldLeases::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(leases_);
  return remember(size);
}
std::uint8_t* HeldLeases::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(leases_, at);
  return at;
}
bool HeldLeases::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, leases_);
    default: return in.skip(tag);
  }
}
void Work::Topic::Clear() {
  proto::clear(topic_id_);
  proto::clear(partitions_);
}
std::size_t Work::Topic::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(topic_id_);
  size += proto::Field<proto::Plain, 2>::size(partitions_);
  return remember(size);
}
std::uint8_t* Work::Topic::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(topic_id_, at);
  at = proto::Field<proto::Plain, 2>::write(partitions_, at);
  return at;
}
bool Work::Topic::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, topic_id_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, partitions_);
    default: return in.skip(tag);
  }
}
void Work::Clear() {
  proto::clear(queue_);
  proto::clear(queue_id_);
  proto::clear(worker_);
  proto::clear(generation_);
  proto::clear(name_);
  proto::clear(topics_);
}
std::size_t Work::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(queue_);
  size += proto::Field<proto::Fixed64, 2>::size(queue_id_);
  size += proto::Field<proto::Fixed64, 3>::size(worker_);
  size += proto::Field<proto::Plain, 4>::size(generation_);
  size += proto::Field<proto::Text, 5>::size(name_);
  size += proto::Field<proto::Message, 6>::size(topics_);
  return remember(size);
}
std::uint8_t* Work::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(queue_, at);
  at = proto::Field<proto::Fixed64, 2>::write(queue_id_, at);
  at = proto::Field<proto::Fixed64, 3>::write(worker_, at);
  at = proto::Field<proto::Plain, 4>::write(generation_, at);
  at = proto::Field<proto::Text, 5>::write(name_, at);
  at = proto::Field<proto::Message, 6>::write(topics_, at);
  return at;
}
bool Work::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, queue_);
    case 2: return proto::Field<proto::Fixed64, 2>::read(tag, in, queue_id_);
    case 3: return proto::Field<proto::Fixed64, 3>::read(tag, in, worker_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, generation_);
    case 5: return proto::Field<proto::Text, 5>::read(tag, in, name_);
    case 6: return proto::Field<proto::Message, 6>::read(tag, in, topics_);
    default: return in.skip(tag);
  }
}
void Working::Clear() {
}
std::size_t Working::ByteSizeLong() const {
  std::size_t size = 0;
  return remember(size);
}
std::uint8_t* Working::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  return at;
}
bool Working::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    default: return in.skip(tag);
  }
}
void Ready::Clear() {
}
std::size_t Ready::ByteSizeLong() const {
  std::size_t size = 0;
  return remember(size);
}
std::uint8_t* Ready::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  return at;
}
bool Ready::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    default: return in.skip(tag);
  }
}
void JobOutcome::Clear() {
  proto::clear(job_);
  proto::clear(kind_);
  proto::clear(reason_);
  proto::clear(after_ms_);
}
std::size_t JobOutcome::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(job_);
  size += proto::Field<proto::Plain, 2>::size(kind_);
  size += proto::Field<proto::Bytes, 3>::size(reason_);
  size += proto::Field<proto::Plain, 4>::size(after_ms_);
  return remember(size);
}
std::uint8_t* JobOutcome::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(job_, at);
  at = proto::Field<proto::Plain, 2>::write(kind_, at);
  at = proto::Field<proto::Bytes, 3>::write(reason_, at);
  at = proto::Field<proto::Plain, 4>::write(after_ms_, at);
  return at;
}
bool JobOutcome::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, job_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, kind_);
    case 3: return proto::Field<proto::Bytes, 3>::read(tag, in, reason_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, after_ms_);
    default: return in.skip(tag);
  }
}
void RefusedOutcome::Clear() {
  proto::clear(index_);
  proto::clear(error_);
}
std::size_t RefusedOutcome::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(index_);
  size += proto::Field<proto::Message, 2>::size(error_);
  return remember(size);
}
std::uint8_t* RefusedOutcome::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(index_, at);
  at = proto::Field<proto::Message, 2>::write(error_, at);
  return at;
}
bool RefusedOutcome::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, index_);
    case 2: return proto::Field<proto::Message, 2>::read(tag, in, error_);
    default: return in.skip(tag);
  }
}
void Settle::Clear() {
  proto::clear(session_);
  proto::clear(outcomes_);
}
std::size_t Settle::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(session_);
  size += proto::Field<proto::Message, 2>::size(outcomes_);
  return remember(size);
}
std::uint8_t* Settle::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(session_, at);
  at = proto::Field<proto::Message, 2>::write(outcomes_, at);
  return at;
}
bool Settle::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, session_);
    case 2: return proto::Field<proto::Message, 2>::read(tag, in, outcomes_);
    default: return in.skip(tag);
  }
}
void Settled::Clear() {
  proto::clear(refused_);
}
std::size_t Settled::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(refused_);
  return remember(size);
}
std::uint8_t* Settled::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(refused_, at);
  return at;
}
bool Settled::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, refused_);
    default: return in.skip(tag);
  }
}
void Take::Clear() {
  proto::clear(session_);
  proto::clear(outcomes_);
  proto::clear(most_jobs_);
}
std::size_t Take::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(session_);
  size += proto::Field<proto::Message, 2>::size(outcomes_);
  size += proto::Field<proto::Plain, 3>::size(most_jobs_);
  return remember(size);
}
std::uint8_t* Take::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(session_, at);
  at = proto::Field<proto::Message, 2>::write(outcomes_, at);
  at = proto::Field<proto::Plain, 3>::write(most_jobs_, at);
  return at;
}
bool Take::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, session_);
    case 2: return proto::Field<proto::Message, 2>::read(tag, in, outcomes_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, most_jobs_);
    default: return in.skip(tag);
  }
}
void Jobs::Range::Clear() {
  proto::clear(from_);
  proto::clear(to_);
  proto::clear(term_);
  proto::clear(serial_);
  proto::clear(attempt_);
}
std::size_t Jobs::Range::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(from_);
  size += proto::Field<proto::Plain, 2>::size(to_);
  size += proto::Field<proto::Plain, 3>::size(term_);
  size += proto::Field<proto::Plain, 4>::size(serial_);
  size += proto::Field<proto::Plain, 5>::size(attempt_);
  return remember(size);
}
std::uint8_t* Jobs::Range::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(from_, at);
  at = proto::Field<proto::Plain, 2>::write(to_, at);
  at = proto::Field<proto::Plain, 3>::write(term_, at);
  at = proto::Field<proto::Plain, 4>::write(serial_, at);
  at = proto::Field<proto::Plain, 5>::write(attempt_, at);
  return at;
}
bool Jobs::Range::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, from_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, to_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, term_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, serial_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, attempt_);
    default: return in.skip(tag);
  }
}
void Jobs::Part::Clear() {
  proto::clear(topic_id_);
  proto::clear(partition_);
  proto::clear(bytes_);
  proto::clear(ranges_);
  proto::clear(lease_ms_);
  proto::clear(by_key_);
  proto::clear(error_);
}
std::size_t Jobs::Part::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(topic_id_);
  size += proto::Field<proto::Plain, 2>::size(partition_);
  size += proto::Field<proto::Plain, 3>::size(bytes_);
  size += proto::Field<proto::Message, 4>::size(ranges_);
  size += proto::Field<proto::Plain, 5>::size(lease_ms_);
  size += proto::Field<proto::Plain, 6>::size(by_key_);
  size += proto::Field<proto::Message, 7>::size(error_);
  return remember(size);
}
std::uint8_t* Jobs::Part::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(topic_id_, at);
  at = proto::Field<proto::Plain, 2>::write(partition_, at);
  at = proto::Field<proto::Plain, 3>::write(bytes_, at);
  at = proto::Field<proto::Message, 4>::write(ranges_, at);
  at = proto::Field<proto::Plain, 5>::write(lease_ms_, at);
  at = proto::Field<proto::Plain, 6>::write(by_key_, at);
  at = proto::Field<proto::Message, 7>::write(error_, at);
  return at;
}
bool Jobs::Part::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, topic_id_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, partition_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, bytes_);
    case 4: return proto::Field<proto::Message, 4>::read(tag, in, ranges_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, lease_ms_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, by_key_);
    case 7: return proto::Field<proto::Message, 7>::read(tag, in, error_);
    default: return in.skip(tag);
  }
}
void Jobs::Clear() {
  proto::clear(refused_);
  proto::clear(parts_);
  proto::clear(more_);
}
std::size_t Jobs::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(refused_);
  size += proto::Field<proto::Message, 2>::size(parts_);
  size += proto::Field<proto::Plain, 3>::size(more_);
  return remember(size);
}
std::uint8_t* Jobs::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(refused_, at);
  at = proto::Field<proto::Message, 2>::write(parts_, at);
  at = proto::Field<proto::Plain, 3>::write(more_, at);
  return at;
}
bool Jobs::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, refused_);
    case 2: return proto::Field<proto::Message, 2>::read(tag, in, parts_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, more_);
    default: return in.skip(tag);
  }
}
void EndWork::Clear() {
  proto::clear(session_);
  proto::clear(comes_back_);
}
std::size_t EndWork::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(session_);
  size += proto::Field<proto::Plain, 2>::size(comes_back_);
  return remember(size);
}
std::uint8_t* EndWork::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(session_, at);
  at = proto::Field<proto::Plain, 2>::write(comes_back_, at);
  return at;
}
bool EndWork::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, session_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, comes_back_);
    default: return in.skip(tag);
  }
}
}
