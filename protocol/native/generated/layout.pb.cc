// Made of protocol/native/layout.proto by scripts/proto_messages.
#include "protocol/native/layout.pb.h"
namespace sluice::native::pb {
void Layout::Clear() {
  proto::clear(names_);
  proto::clear(patterns_);
  proto::clear(all_);
  proto::clear(with_settings_);
  proto::clear(create_missing_);
}
std::size_t Layout::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(names_);
  size += proto::Field<proto::Text, 2>::size(patterns_);
  size += proto::Field<proto::Plain, 3>::size(all_);
  size += proto::Field<proto::Plain, 4>::size(with_settings_);
  size += proto::Field<proto::Plain, 5>::size(create_missing_);
  return remember(size);
}
std::uint8_t* Layout::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(names_, at);
  at = proto::Field<proto::Text, 2>::write(patterns_, at);
  at = proto::Field<proto::Plain, 3>::write(all_, at);
  at = proto::Field<proto::Plain, 4>::write(with_settings_, at);
  at = proto::Field<proto::Plain, 5>::write(create_missing_, at);
  return at;
}
bool Layout::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, names_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, patterns_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, all_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, with_settings_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, create_missing_);
    default: return in.skip(tag);
  }
}
void Setting::Clear() {
  proto::clear(name_);
  proto::clear(value_);
}
std::size_t Setting::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(name_);
  size += proto::Field<proto::Text, 2>::size(value_);
  return remember(size);
}
std::uint8_t* Setting::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(name_, at);
  at = proto::Field<proto::Text, 2>::write(value_, at);
  return at;
}
bool Setting::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, name_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, value_);
    default: return in.skip(tag);
  }
}
void PartitionLayout::Clear() {
  proto::clear(leader_node_);
  proto::clear(leader_epoch_);
}
std::size_t PartitionLayout::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(leader_node_);
  size += proto::Field<proto::ZigZag, 2>::size(leader_epoch_);
  return remember(size);
}
std::uint8_t* PartitionLayout::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(leader_node_, at);
  at = proto::Field<proto::ZigZag, 2>::write(leader_epoch_, at);
  return at;
}
bool PartitionLayout::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, leader_node_);
    case 2: return proto::Field<proto::ZigZag, 2>::read(tag, in, leader_epoch_);
    default: return in.skip(tag);
  }
}
void TopicLayout::Clear() {
  proto::clear(name_);
  proto::clear(topic_id_);
  proto::clear(storage_);
  proto::clear(partitions_);
  proto::clear(settings_);
}
std::size_t TopicLayout::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(name_);
  size += proto::Field<proto::Bytes, 2>::size(topic_id_);
  size += proto::Field<proto::Plain, 3>::size(storage_);
  size += proto::Field<proto::Message, 4>::size(partitions_);
  size += proto::Field<proto::Message, 5>::size(settings_);
  return remember(size);
}
std::uint8_t* TopicLayout::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(name_, at);
  at = proto::Field<proto::Bytes, 2>::write(topic_id_, at);
  at = proto::Field<proto::Plain, 3>::write(storage_, at);
  at = proto::Field<proto::Message, 4>::write(partitions_, at);
  at = proto::Field<proto::Message, 5>::write(settings_, at);
  return at;
}
bool TopicLayout::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, name_);
    case 2: return proto::Field<proto::Bytes, 2>::read(tag, in, topic_id_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, storage_);
    case 4: return proto::Field<proto::Message, 4>::read(tag, in, partitions_);
    case 5: return proto::Field<proto::Message, 5>::read(tag, in, settings_);
    default: return in.skip(tag);
  }
}
void LayoutReply::Clear() {
  proto::clear(revision_);
  proto::clear(nodes_);
  proto::clear(topics_);
  proto::clear(errors_);
  proto::clear(group_leaders_);
  proto::clear(coordinators_ready_);
}
std::size_t LayoutReply::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(revision_);
  size += proto::Field<proto::Message, 2>::size(nodes_);
  size += proto::Field<proto::Message, 3>::size(topics_);
  size += proto::Field<proto::Message, 4>::size(errors_);
  size += proto::Field<proto::Plain, 5>::size(group_leaders_);
  size += proto::Field<proto::Plain, 6>::size(coordinators_ready_);
  return remember(size);
}
std::uint8_t* LayoutReply::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(revision_, at);
  at = proto::Field<proto::Message, 2>::write(nodes_, at);
  at = proto::Field<proto::Message, 3>::write(topics_, at);
  at = proto::Field<proto::Message, 4>::write(errors_, at);
  at = proto::Field<proto::Plain, 5>::write(group_leaders_, at);
  at = proto::Field<proto::Plain, 6>::write(coordinators_ready_, at);
  return at;
}
bool LayoutReply::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, revision_);
    case 2: return proto::Field<proto::Message, 2>::read(tag, in, nodes_);
    case 3: return proto::Field<proto::Message, 3>::read(tag, in, topics_);
    case 4: return proto::Field<proto::Message, 4>::read(tag, in, errors_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, group_leaders_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, coordinators_ready_);
    default: return in.skip(tag);
  }
}
void WatchLayout::Clear() {
  proto::clear(known_revision_);
}
std::size_t WatchLayout::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(known_revision_);
  return remember(size);
}
std::uint8_t* WatchLayout::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(known_revision_, at);
  return at;
}
bool WatchLayout::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, known_revision_);
    default: return in.skip(tag);
  }
}
void LayoutChanged::Clear() {
  proto::clear(revision_);
}
std::size_t LayoutChanged::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(revision_);
  return remember(size);
}
std::uint8_t* LayoutChanged::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(revision_, at);
  return at;
}
bool LayoutChanged::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, revision_);
    default: return in.skip(tag);
  }
}
}
