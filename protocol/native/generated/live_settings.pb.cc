// Made of protocol/native/live_settings.proto by scripts/proto_messages.
#include "protocol/native/live_settings.pb.h"
namespace sluice::native::pb {
void LiveSettings::Clear() {
}
std::size_t LiveSettings::ByteSizeLong() const {
  std::size_t size = 0;
  return remember(size);
}
std::uint8_t* LiveSettings::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  return at;
}
bool LiveSettings::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    default: return in.skip(tag);
  }
}
void LiveSettingsReply::TopicDefault::Clear() {
  proto::clear(name_);
  proto::clear(value_);
  proto::clear(built_in_);
  proto::clear(help_);
}
std::size_t LiveSettingsReply::TopicDefault::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(name_);
  size += proto::Field<proto::Text, 2>::size(value_);
  size += proto::Field<proto::Text, 3>::size(built_in_);
  size += proto::Field<proto::Text, 4>::size(help_);
  return remember(size);
}
std::uint8_t* LiveSettingsReply::TopicDefault::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(name_, at);
  at = proto::Field<proto::Text, 2>::write(value_, at);
  at = proto::Field<proto::Text, 3>::write(built_in_, at);
  at = proto::Field<proto::Text, 4>::write(help_, at);
  return at;
}
bool LiveSettingsReply::TopicDefault::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, name_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, value_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, built_in_);
    case 4: return proto::Field<proto::Text, 4>::read(tag, in, help_);
    default: return in.skip(tag);
  }
}
void LiveSettingsReply::NodeLog::Clear() {
  proto::clear(node_);
  proto::clear(level_);
  proto::clear(until_ms_);
}
std::size_t LiveSettingsReply::NodeLog::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(node_);
  size += proto::Field<proto::Text, 2>::size(level_);
  size += proto::Field<proto::Plain, 3>::size(until_ms_);
  return remember(size);
}
std::uint8_t* LiveSettingsReply::NodeLog::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(node_, at);
  at = proto::Field<proto::Text, 2>::write(level_, at);
  at = proto::Field<proto::Plain, 3>::write(until_ms_, at);
  return at;
}
bool LiveSettingsReply::NodeLog::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, node_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, level_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, until_ms_);
    default: return in.skip(tag);
  }
}
void LiveSettingsReply::Clear() {
  proto::clear(defaults_);
  proto::clear(logs_);
}
std::size_t LiveSettingsReply::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(defaults_);
  size += proto::Field<proto::Message, 2>::size(logs_);
  return remember(size);
}
std::uint8_t* LiveSettingsReply::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(defaults_, at);
  at = proto::Field<proto::Message, 2>::write(logs_, at);
  return at;
}
bool LiveSettingsReply::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, defaults_);
    case 2: return proto::Field<proto::Message, 2>::read(tag, in, logs_);
    default: return in.skip(tag);
  }
}
void AlterDefaults::Change::Clear() {
  proto::clear(name_);
  proto::clear(value_);
}
std::size_t AlterDefaults::Change::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(name_);
  size += proto::Field<proto::Text, 2>::size(value_);
  return remember(size);
}
std::uint8_t* AlterDefaults::Change::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(name_, at);
  at = proto::Field<proto::Text, 2>::write(value_, at);
  return at;
}
bool AlterDefaults::Change::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, name_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, value_);
    default: return in.skip(tag);
  }
}
void AlterDefaults::Clear() {
  proto::clear(changes_);
  proto::clear(validate_only_);
  proto::clear(timeout_ms_);
}
std::size_t AlterDefaults::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(changes_);
  size += proto::Field<proto::Plain, 2>::size(validate_only_);
  size += proto::Field<proto::Plain, 3>::size(timeout_ms_);
  return remember(size);
}
std::uint8_t* AlterDefaults::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(changes_, at);
  at = proto::Field<proto::Plain, 2>::write(validate_only_, at);
  at = proto::Field<proto::Plain, 3>::write(timeout_ms_, at);
  return at;
}
bool AlterDefaults::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, changes_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, validate_only_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, timeout_ms_);
    default: return in.skip(tag);
  }
}
void SetLogLevel::Clear() {
  proto::clear(node_);
  proto::clear(level_);
  proto::clear(for_ms_);
}
std::size_t SetLogLevel::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(node_);
  size += proto::Field<proto::Text, 2>::size(level_);
  size += proto::Field<proto::Plain, 3>::size(for_ms_);
  return remember(size);
}
std::uint8_t* SetLogLevel::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(node_, at);
  at = proto::Field<proto::Text, 2>::write(level_, at);
  at = proto::Field<proto::Plain, 3>::write(for_ms_, at);
  return at;
}
bool SetLogLevel::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, node_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, level_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, for_ms_);
    default: return in.skip(tag);
  }
}
}
