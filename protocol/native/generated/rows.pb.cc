// Made of protocol/native/rows.proto by scripts/proto_messages.
#include "protocol/native/rows.pb.h"
namespace sluice::native::pb {
void Row::Clear() {
  proto::clear(key_);
  proto::clear(value_);
  proto::clear(removed_);
  proto::clear(revision_);
  proto::clear(created_);
  proto::clear(changed_time_ms_);
  proto::clear(flags_);
  proto::clear(by_);
  proto::clear(from_);
  proto::clear(comment_);
  proto::clear(instance_);
  proto::clear(route_);
  proto::clear(policy_);
  proto::clear(ephemeral_);
}
std::size_t Row::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(key_);
  size += proto::Field<proto::Bytes, 2>::size(value_);
  size += proto::Field<proto::Plain, 3>::size(removed_);
  size += proto::Field<proto::Plain, 4>::size(revision_);
  size += proto::Field<proto::Plain, 5>::size(created_);
  size += proto::Field<proto::Plain, 6>::size(changed_time_ms_);
  size += proto::Field<proto::Plain, 7>::size(flags_);
  size += proto::Field<proto::Text, 8>::size(by_);
  size += proto::Field<proto::Text, 9>::size(from_);
  size += proto::Field<proto::Text, 10>::size(comment_);
  size += proto::Field<proto::Message, 11>::size(instance_);
  size += proto::Field<proto::Message, 12>::size(route_);
  size += proto::Field<proto::Message, 13>::size(policy_);
  size += proto::Field<proto::Plain, 70>::size(ephemeral_);
  return remember(size);
}
std::uint8_t* Row::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(key_, at);
  at = proto::Field<proto::Bytes, 2>::write(value_, at);
  at = proto::Field<proto::Plain, 3>::write(removed_, at);
  at = proto::Field<proto::Plain, 4>::write(revision_, at);
  at = proto::Field<proto::Plain, 5>::write(created_, at);
  at = proto::Field<proto::Plain, 6>::write(changed_time_ms_, at);
  at = proto::Field<proto::Plain, 7>::write(flags_, at);
  at = proto::Field<proto::Text, 8>::write(by_, at);
  at = proto::Field<proto::Text, 9>::write(from_, at);
  at = proto::Field<proto::Text, 10>::write(comment_, at);
  at = proto::Field<proto::Message, 11>::write(instance_, at);
  at = proto::Field<proto::Message, 12>::write(route_, at);
  at = proto::Field<proto::Message, 13>::write(policy_, at);
  at = proto::Field<proto::Plain, 70>::write(ephemeral_, at);
  return at;
}
bool Row::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, key_);
    case 2: return proto::Field<proto::Bytes, 2>::read(tag, in, value_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, removed_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, revision_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, created_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, changed_time_ms_);
    case 7: return proto::Field<proto::Plain, 7>::read(tag, in, flags_);
    case 8: return proto::Field<proto::Text, 8>::read(tag, in, by_);
    case 9: return proto::Field<proto::Text, 9>::read(tag, in, from_);
    case 10: return proto::Field<proto::Text, 10>::read(tag, in, comment_);
    case 11: return proto::Field<proto::Message, 11>::read(tag, in, instance_);
    case 12: return proto::Field<proto::Message, 12>::read(tag, in, route_);
    case 13: return proto::Field<proto::Message, 13>::read(tag, in, policy_);
    case 70: return proto::Field<proto::Plain, 70>::read(tag, in, ephemeral_);
    default: return in.skip(tag);
  }
}
void ReadRows::Clear() {
  proto::clear(table_);
  proto::clear(prefixes_);
  proto::clear(revision_);
  proto::clear(follow_);
  proto::clear(with_verifiers_);
  proto::clear(names_);
  proto::clear(with_hashes_);
  proto::clear(only_current_);
  proto::clear(only_versions_);
}
std::size_t ReadRows::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(table_);
  size += proto::Field<proto::Text, 2>::size(prefixes_);
  size += proto::Field<proto::Plain, 3>::size(revision_);
  size += proto::Field<proto::Plain, 4>::size(follow_);
  size += proto::Field<proto::Plain, 5>::size(with_verifiers_);
  size += proto::Field<proto::Text, 6>::size(names_);
  size += proto::Field<proto::Plain, 7>::size(with_hashes_);
  size += proto::Field<proto::Plain, 8>::size(only_current_);
  size += proto::Field<proto::Plain, 9>::size(only_versions_);
  return remember(size);
}
std::uint8_t* ReadRows::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(table_, at);
  at = proto::Field<proto::Text, 2>::write(prefixes_, at);
  at = proto::Field<proto::Plain, 3>::write(revision_, at);
  at = proto::Field<proto::Plain, 4>::write(follow_, at);
  at = proto::Field<proto::Plain, 5>::write(with_verifiers_, at);
  at = proto::Field<proto::Text, 6>::write(names_, at);
  at = proto::Field<proto::Plain, 7>::write(with_hashes_, at);
  at = proto::Field<proto::Plain, 8>::write(only_current_, at);
  at = proto::Field<proto::Plain, 9>::write(only_versions_, at);
  return at;
}
bool ReadRows::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, table_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, prefixes_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, revision_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, follow_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, with_verifiers_);
    case 6: return proto::Field<proto::Text, 6>::read(tag, in, names_);
    case 7: return proto::Field<proto::Plain, 7>::read(tag, in, with_hashes_);
    case 8: return proto::Field<proto::Plain, 8>::read(tag, in, only_current_);
    case 9: return proto::Field<proto::Plain, 9>::read(tag, in, only_versions_);
    default: return in.skip(tag);
  }
}
void Rows::Clear() {
  proto::clear(rows_);
  proto::clear(whole_);
  proto::clear(synced_);
  proto::clear(revision_);
}
std::size_t Rows::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(rows_);
  size += proto::Field<proto::Plain, 2>::size(whole_);
  size += proto::Field<proto::Plain, 3>::size(synced_);
  size += proto::Field<proto::Plain, 4>::size(revision_);
  return remember(size);
}
std::uint8_t* Rows::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(rows_, at);
  at = proto::Field<proto::Plain, 2>::write(whole_, at);
  at = proto::Field<proto::Plain, 3>::write(synced_, at);
  at = proto::Field<proto::Plain, 4>::write(revision_, at);
  return at;
}
bool Rows::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, rows_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, whole_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, synced_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, revision_);
    default: return in.skip(tag);
  }
}
void ReadConfig::Clear() {
  proto::clear(service_);
  proto::clear(profile_);
  proto::clear(revision_);
  proto::clear(follow_);
}
std::size_t ReadConfig::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(service_);
  size += proto::Field<proto::Text, 2>::size(profile_);
  size += proto::Field<proto::Plain, 3>::size(revision_);
  size += proto::Field<proto::Plain, 4>::size(follow_);
  return remember(size);
}
std::uint8_t* ReadConfig::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(service_, at);
  at = proto::Field<proto::Text, 2>::write(profile_, at);
  at = proto::Field<proto::Plain, 3>::write(revision_, at);
  at = proto::Field<proto::Plain, 4>::write(follow_, at);
  return at;
}
bool ReadConfig::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, service_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, profile_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, revision_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, follow_);
    default: return in.skip(tag);
  }
}
void Config::Entry::Clear() {
  proto::clear(name_);
  proto::clear(layer_);
  proto::clear(row_);
}
std::size_t Config::Entry::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(name_);
  size += proto::Field<proto::Plain, 2>::size(layer_);
  size += proto::Field<proto::Message, 3>::size(row_);
  return remember(size);
}
std::uint8_t* Config::Entry::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(name_, at);
  at = proto::Field<proto::Plain, 2>::write(layer_, at);
  at = proto::Field<proto::Message, 3>::write(row_, at);
  return at;
}
bool Config::Entry::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, name_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, layer_);
    case 3: return proto::Field<proto::Message, 3>::read(tag, in, row_);
    default: return in.skip(tag);
  }
}
void Config::Clear() {
  proto::clear(entries_);
  proto::clear(whole_);
  proto::clear(synced_);
  proto::clear(revision_);
  proto::clear(profile_);
}
std::size_t Config::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(entries_);
  size += proto::Field<proto::Plain, 2>::size(whole_);
  size += proto::Field<proto::Plain, 3>::size(synced_);
  size += proto::Field<proto::Plain, 4>::size(revision_);
  size += proto::Field<proto::Text, 5>::size(profile_);
  return remember(size);
}
std::uint8_t* Config::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(entries_, at);
  at = proto::Field<proto::Plain, 2>::write(whole_, at);
  at = proto::Field<proto::Plain, 3>::write(synced_, at);
  at = proto::Field<proto::Plain, 4>::write(revision_, at);
  at = proto::Field<proto::Text, 5>::write(profile_, at);
  return at;
}
bool Config::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, entries_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, whole_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, synced_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, revision_);
    case 5: return proto::Field<proto::Text, 5>::read(tag, in, profile_);
    default: return in.skip(tag);
  }
}
void Unfollow::Clear() {
}
std::size_t Unfollow::ByteSizeLong() const {
  std::size_t size = 0;
  return remember(size);
}
std::uint8_t* Unfollow::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  return at;
}
bool Unfollow::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    default: return in.skip(tag);
  }
}
void CatchUp::Clear() {
}
std::size_t CatchUp::ByteSizeLong() const {
  std::size_t size = 0;
  return remember(size);
}
std::uint8_t* CatchUp::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  return at;
}
bool CatchUp::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    default: return in.skip(tag);
  }
}
void WriteRows::Part::Clear() {
  proto::clear(key_);
  proto::clear(value_bytes_);
  proto::clear(expected_revision_);
  proto::clear(flags_);
}
std::size_t WriteRows::Part::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(key_);
  size += proto::Field<proto::Plain, 2>::size(value_bytes_);
  size += proto::Field<proto::Plain, 3>::size(expected_revision_);
  size += proto::Field<proto::Plain, 4>::size(flags_);
  return remember(size);
}
std::uint8_t* WriteRows::Part::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(key_, at);
  at = proto::Field<proto::Plain, 2>::write(value_bytes_, at);
  at = proto::Field<proto::Plain, 3>::write(expected_revision_, at);
  at = proto::Field<proto::Plain, 4>::write(flags_, at);
  return at;
}
bool WriteRows::Part::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, key_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, value_bytes_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, expected_revision_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, flags_);
    default: return in.skip(tag);
  }
}
void WriteRows::Clear() {
  proto::clear(table_);
  proto::clear(parts_);
  proto::clear(comment_);
  proto::clear(validate_only_);
}
std::size_t WriteRows::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(table_);
  size += proto::Field<proto::Message, 2>::size(parts_);
  size += proto::Field<proto::Text, 3>::size(comment_);
  size += proto::Field<proto::Plain, 4>::size(validate_only_);
  return remember(size);
}
std::uint8_t* WriteRows::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(table_, at);
  at = proto::Field<proto::Message, 2>::write(parts_, at);
  at = proto::Field<proto::Text, 3>::write(comment_, at);
  at = proto::Field<proto::Plain, 4>::write(validate_only_, at);
  return at;
}
bool WriteRows::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, table_);
    case 2: return proto::Field<proto::Message, 2>::read(tag, in, parts_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, comment_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, validate_only_);
    default: return in.skip(tag);
  }
}
void RowsWritten::Clear() {
  proto::clear(revision_);
}
std::size_t RowsWritten::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(revision_);
  return remember(size);
}
std::uint8_t* RowsWritten::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(revision_, at);
  return at;
}
bool RowsWritten::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, revision_);
    default: return in.skip(tag);
  }
}
}
