// Made of protocol/native/locks.proto by scripts/proto_messages.
#include "protocol/native/locks.pb.h"
namespace sluice::native::pb {
void Lock::Clear() {
  proto::clear(key_);
  proto::clear(session_high_);
  proto::clear(session_low_);
  proto::clear(fence_);
  proto::clear(value_);
  proto::clear(ttl_ms_);
  proto::clear(delay_ms_);
  proto::clear(wait_ms_);
}
std::size_t Lock::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(key_);
  size += proto::Field<proto::Fixed64, 2>::size(session_high_);
  size += proto::Field<proto::Fixed64, 3>::size(session_low_);
  size += proto::Field<proto::Plain, 4>::size(fence_);
  size += proto::Field<proto::Bytes, 5>::size(value_);
  size += proto::Field<proto::Plain, 6>::size(ttl_ms_);
  size += proto::Field<proto::Plain, 7>::size(delay_ms_);
  size += proto::Field<proto::Plain, 8>::size(wait_ms_);
  return remember(size);
}
std::uint8_t* Lock::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(key_, at);
  at = proto::Field<proto::Fixed64, 2>::write(session_high_, at);
  at = proto::Field<proto::Fixed64, 3>::write(session_low_, at);
  at = proto::Field<proto::Plain, 4>::write(fence_, at);
  at = proto::Field<proto::Bytes, 5>::write(value_, at);
  at = proto::Field<proto::Plain, 6>::write(ttl_ms_, at);
  at = proto::Field<proto::Plain, 7>::write(delay_ms_, at);
  at = proto::Field<proto::Plain, 8>::write(wait_ms_, at);
  return at;
}
bool Lock::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, key_);
    case 2: return proto::Field<proto::Fixed64, 2>::read(tag, in, session_high_);
    case 3: return proto::Field<proto::Fixed64, 3>::read(tag, in, session_low_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, fence_);
    case 5: return proto::Field<proto::Bytes, 5>::read(tag, in, value_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, ttl_ms_);
    case 7: return proto::Field<proto::Plain, 7>::read(tag, in, delay_ms_);
    case 8: return proto::Field<proto::Plain, 8>::read(tag, in, wait_ms_);
    default: return in.skip(tag);
  }
}
void Locked::Clear() {
  proto::clear(fence_);
  proto::clear(session_);
}
std::size_t Locked::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(fence_);
  size += proto::Field<proto::Text, 2>::size(session_);
  return remember(size);
}
std::uint8_t* Locked::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(fence_, at);
  at = proto::Field<proto::Text, 2>::write(session_, at);
  return at;
}
bool Locked::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, fence_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, session_);
    default: return in.skip(tag);
  }
}
void Unlock::Clear() {
  proto::clear(key_);
  proto::clear(session_high_);
  proto::clear(session_low_);
}
std::size_t Unlock::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(key_);
  size += proto::Field<proto::Fixed64, 2>::size(session_high_);
  size += proto::Field<proto::Fixed64, 3>::size(session_low_);
  return remember(size);
}
std::uint8_t* Unlock::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(key_, at);
  at = proto::Field<proto::Fixed64, 2>::write(session_high_, at);
  at = proto::Field<proto::Fixed64, 3>::write(session_low_, at);
  return at;
}
bool Unlock::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, key_);
    case 2: return proto::Field<proto::Fixed64, 2>::read(tag, in, session_high_);
    case 3: return proto::Field<proto::Fixed64, 3>::read(tag, in, session_low_);
    default: return in.skip(tag);
  }
}
void ListSessions::Clear() {
  proto::clear(after_);
}
std::size_t ListSessions::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(after_);
  return remember(size);
}
std::uint8_t* ListSessions::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(after_, at);
  return at;
}
bool ListSessions::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, after_);
    default: return in.skip(tag);
  }
}
void Sessions::Held::Clear() {
  proto::clear(key_);
  proto::clear(fence_);
}
std::size_t Sessions::Held::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(key_);
  size += proto::Field<proto::Plain, 2>::size(fence_);
  return remember(size);
}
std::uint8_t* Sessions::Held::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(key_, at);
  at = proto::Field<proto::Plain, 2>::write(fence_, at);
  return at;
}
bool Sessions::Held::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, key_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, fence_);
    default: return in.skip(tag);
  }
}
void Sessions::Session::Clear() {
  proto::clear(id_);
  proto::clear(name_);
  proto::clear(node_);
  proto::clear(user_);
  proto::clear(ttl_ms_);
  proto::clear(delay_ms_);
  proto::clear(created_ms_);
  proto::clear(checks_);
  proto::clear(locks_);
  proto::clear(lock_count_);
}
std::size_t Sessions::Session::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(id_);
  size += proto::Field<proto::Text, 2>::size(name_);
  size += proto::Field<proto::Text, 3>::size(node_);
  size += proto::Field<proto::Text, 4>::size(user_);
  size += proto::Field<proto::Plain, 5>::size(ttl_ms_);
  size += proto::Field<proto::Plain, 6>::size(delay_ms_);
  size += proto::Field<proto::Plain, 7>::size(created_ms_);
  size += proto::Field<proto::Text, 8>::size(checks_);
  size += proto::Field<proto::Message, 9>::size(locks_);
  size += proto::Field<proto::Plain, 10>::size(lock_count_);
  return remember(size);
}
std::uint8_t* Sessions::Session::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(id_, at);
  at = proto::Field<proto::Text, 2>::write(name_, at);
  at = proto::Field<proto::Text, 3>::write(node_, at);
  at = proto::Field<proto::Text, 4>::write(user_, at);
  at = proto::Field<proto::Plain, 5>::write(ttl_ms_, at);
  at = proto::Field<proto::Plain, 6>::write(delay_ms_, at);
  at = proto::Field<proto::Plain, 7>::write(created_ms_, at);
  at = proto::Field<proto::Text, 8>::write(checks_, at);
  at = proto::Field<proto::Message, 9>::write(locks_, at);
  at = proto::Field<proto::Plain, 10>::write(lock_count_, at);
  return at;
}
bool Sessions::Session::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, id_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, name_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, node_);
    case 4: return proto::Field<proto::Text, 4>::read(tag, in, user_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, ttl_ms_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, delay_ms_);
    case 7: return proto::Field<proto::Plain, 7>::read(tag, in, created_ms_);
    case 8: return proto::Field<proto::Text, 8>::read(tag, in, checks_);
    case 9: return proto::Field<proto::Message, 9>::read(tag, in, locks_);
    case 10: return proto::Field<proto::Plain, 10>::read(tag, in, lock_count_);
    default: return in.skip(tag);
  }
}
void Sessions::Clear() {
  proto::clear(sessions_);
  proto::clear(more_);
}
std::size_t Sessions::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(sessions_);
  size += proto::Field<proto::Plain, 2>::size(more_);
  return remember(size);
}
std::uint8_t* Sessions::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(sessions_, at);
  at = proto::Field<proto::Plain, 2>::write(more_, at);
  return at;
}
bool Sessions::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, sessions_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, more_);
    default: return in.skip(tag);
  }
}
void EndSession::Clear() {
  proto::clear(id_);
}
std::size_t EndSession::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(id_);
  return remember(size);
}
std::uint8_t* EndSession::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(id_, at);
  return at;
}
bool EndSession::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, id_);
    default: return in.skip(tag);
  }
}
}
