// Made of protocol/native/publish.proto by scripts/proto_messages.
#include "protocol/native/publish.pb.h"
namespace sluice::native::pb {
void PublishPart::Clear() {
  proto::clear(topic_);
  proto::clear(topic_id_);
  proto::clear(partition_);
  proto::clear(batch_bytes_);
  proto::clear(unchanged_since_);
  proto::clear(most_partitions_);
}
std::size_t PublishPart::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(topic_);
  size += proto::Field<proto::Bytes, 2>::size(topic_id_);
  size += proto::Field<proto::Plain, 3>::size(partition_);
  size += proto::Field<proto::Plain, 4>::size(batch_bytes_);
  size += proto::Field<proto::Plain, 5>::size(unchanged_since_);
  size += proto::Field<proto::Plain, 6>::size(most_partitions_);
  return remember(size);
}
std::uint8_t* PublishPart::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(topic_, at);
  at = proto::Field<proto::Bytes, 2>::write(topic_id_, at);
  at = proto::Field<proto::Plain, 3>::write(partition_, at);
  at = proto::Field<proto::Plain, 4>::write(batch_bytes_, at);
  at = proto::Field<proto::Plain, 5>::write(unchanged_since_, at);
  at = proto::Field<proto::Plain, 6>::write(most_partitions_, at);
  return at;
}
bool PublishPart::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, topic_);
    case 2: return proto::Field<proto::Bytes, 2>::read(tag, in, topic_id_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, partition_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, batch_bytes_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, unchanged_since_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, most_partitions_);
    default: return in.skip(tag);
  }
}
void Publish::Clear() {
  proto::clear(acks_);
  proto::clear(timeout_ms_);
  proto::clear(parts_);
  proto::clear(restores_);
  proto::clear(transactional_id_);
}
std::size_t Publish::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(acks_);
  size += proto::Field<proto::Plain, 2>::size(timeout_ms_);
  size += proto::Field<proto::Message, 3>::size(parts_);
  size += proto::Field<proto::Plain, 100>::size(restores_);
  size += proto::Field<proto::Text, 110>::size(transactional_id_);
  return remember(size);
}
std::uint8_t* Publish::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(acks_, at);
  at = proto::Field<proto::Plain, 2>::write(timeout_ms_, at);
  at = proto::Field<proto::Message, 3>::write(parts_, at);
  at = proto::Field<proto::Plain, 100>::write(restores_, at);
  at = proto::Field<proto::Text, 110>::write(transactional_id_, at);
  return at;
}
bool Publish::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, acks_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, timeout_ms_);
    case 3: return proto::Field<proto::Message, 3>::read(tag, in, parts_);
    case 100: return proto::Field<proto::Plain, 100>::read(tag, in, restores_);
    case 110: return proto::Field<proto::Text, 110>::read(tag, in, transactional_id_);
    default: return in.skip(tag);
  }
}
void PublishedPart::Clear() {
  proto::clear(base_offset_);
  proto::clear(append_time_ms_);
  proto::clear(leader_epoch_);
  proto::clear(memory_);
  proto::clear(error_);
}
std::size_t PublishedPart::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(base_offset_);
  size += proto::Field<proto::Plain, 2>::size(append_time_ms_);
  size += proto::Field<proto::ZigZag, 3>::size(leader_epoch_);
  size += proto::Field<proto::Plain, 4>::size(memory_);
  size += proto::Field<proto::Message, 5>::size(error_);
  return remember(size);
}
std::uint8_t* PublishedPart::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(base_offset_, at);
  at = proto::Field<proto::Plain, 2>::write(append_time_ms_, at);
  at = proto::Field<proto::ZigZag, 3>::write(leader_epoch_, at);
  at = proto::Field<proto::Plain, 4>::write(memory_, at);
  at = proto::Field<proto::Message, 5>::write(error_, at);
  return at;
}
bool PublishedPart::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, base_offset_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, append_time_ms_);
    case 3: return proto::Field<proto::ZigZag, 3>::read(tag, in, leader_epoch_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, memory_);
    case 5: return proto::Field<proto::Message, 5>::read(tag, in, error_);
    default: return in.skip(tag);
  }
}
void Published::Clear() {
  proto::clear(parts_);
}
std::size_t Published::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(parts_);
  return remember(size);
}
std::uint8_t* Published::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(parts_, at);
  return at;
}
bool Published::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, parts_);
    default: return in.skip(tag);
  }
}
void InitProducer::Clear() {
  proto::clear(producer_id_);
  proto::clear(producer_epoch_);
}
std::size_t InitProducer::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(producer_id_);
  size += proto::Field<proto::Plain, 2>::size(producer_epoch_);
  return remember(size);
}
std::uint8_t* InitProducer::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(producer_id_, at);
  at = proto::Field<proto::Plain, 2>::write(producer_epoch_, at);
  return at;
}
bool InitProducer::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, producer_id_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, producer_epoch_);
    default: return in.skip(tag);
  }
}
void Producer::Clear() {
  proto::clear(producer_id_);
  proto::clear(producer_epoch_);
}
std::size_t Producer::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(producer_id_);
  size += proto::Field<proto::Plain, 2>::size(producer_epoch_);
  return remember(size);
}
std::uint8_t* Producer::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(producer_id_, at);
  at = proto::Field<proto::Plain, 2>::write(producer_epoch_, at);
  return at;
}
bool Producer::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, producer_id_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, producer_epoch_);
    default: return in.skip(tag);
  }
}
void EndProducer::Clear() {
  proto::clear(producer_id_);
  proto::clear(producer_epoch_);
}
std::size_t EndProducer::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(producer_id_);
  size += proto::Field<proto::Plain, 2>::size(producer_epoch_);
  return remember(size);
}
std::uint8_t* EndProducer::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(producer_id_, at);
  at = proto::Field<proto::Plain, 2>::write(producer_epoch_, at);
  return at;
}
bool EndProducer::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, producer_id_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, producer_epoch_);
    default: return in.skip(tag);
  }
}
}
