// Made of protocol/native/request.proto by scripts/proto_messages.
#include "protocol/native/request.pb.h"
namespace sluice::native::pb {
void Header::Clear() {
  proto::clear(key_);
  proto::clear(value_);
}
std::size_t Header::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(key_);
  size += proto::Field<proto::Bytes, 2>::size(value_);
  return remember(size);
}
std::uint8_t* Header::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(key_, at);
  at = proto::Field<proto::Bytes, 2>::write(value_, at);
  return at;
}
bool Header::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, key_);
    case 2: return proto::Field<proto::Bytes, 2>::read(tag, in, value_);
    default: return in.skip(tag);
  }
}
void Serve::Clear() {
  proto::clear(subject_);
  proto::clear(max_in_flight_);
}
std::size_t Serve::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(subject_);
  size += proto::Field<proto::Plain, 2>::size(max_in_flight_);
  return remember(size);
}
std::uint8_t* Serve::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(subject_, at);
  at = proto::Field<proto::Plain, 2>::write(max_in_flight_, at);
  return at;
}
bool Serve::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, subject_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, max_in_flight_);
    default: return in.skip(tag);
  }
}
void Serving::Clear() {
}
std::size_t Serving::ByteSizeLong() const {
  std::size_t size = 0;
  return remember(size);
}
std::uint8_t* Serving::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  return at;
}
bool Serving::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    default: return in.skip(tag);
  }
}
void Invoke::Clear() {
  proto::clear(token_);
  proto::clear(timeout_ms_);
  proto::clear(headers_);
  proto::clear(caller_);
}
std::size_t Invoke::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(token_);
  size += proto::Field<proto::Plain, 2>::size(timeout_ms_);
  size += proto::Field<proto::Message, 3>::size(headers_);
  size += proto::Field<proto::Text, 4>::size(caller_);
  return remember(size);
}
std::uint8_t* Invoke::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(token_, at);
  at = proto::Field<proto::Plain, 2>::write(timeout_ms_, at);
  at = proto::Field<proto::Message, 3>::write(headers_, at);
  at = proto::Field<proto::Text, 4>::write(caller_, at);
  return at;
}
bool Invoke::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, token_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, timeout_ms_);
    case 3: return proto::Field<proto::Message, 3>::read(tag, in, headers_);
    case 4: return proto::Field<proto::Text, 4>::read(tag, in, caller_);
    default: return in.skip(tag);
  }
}
void ServiceError::Clear() {
  proto::clear(code_);
  proto::clear(message_);
}
std::size_t ServiceError::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(code_);
  size += proto::Field<proto::Text, 2>::size(message_);
  return remember(size);
}
std::uint8_t* ServiceError::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(code_, at);
  at = proto::Field<proto::Text, 2>::write(message_, at);
  return at;
}
bool ServiceError::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, code_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, message_);
    default: return in.skip(tag);
  }
}
void Reply::Clear() {
  proto::clear(token_);
  proto::clear(error_);
  proto::clear(headers_);
}
std::size_t Reply::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(token_);
  size += proto::Field<proto::Message, 2>::size(error_);
  size += proto::Field<proto::Message, 3>::size(headers_);
  return remember(size);
}
std::uint8_t* Reply::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(token_, at);
  at = proto::Field<proto::Message, 2>::write(error_, at);
  at = proto::Field<proto::Message, 3>::write(headers_, at);
  return at;
}
bool Reply::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, token_);
    case 2: return proto::Field<proto::Message, 2>::read(tag, in, error_);
    case 3: return proto::Field<proto::Message, 3>::read(tag, in, headers_);
    default: return in.skip(tag);
  }
}
void Unserve::Clear() {
}
std::size_t Unserve::ByteSizeLong() const {
  std::size_t size = 0;
  return remember(size);
}
std::uint8_t* Unserve::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  return at;
}
bool Unserve::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    default: return in.skip(tag);
  }
}
void Unserved::Clear() {
}
std::size_t Unserved::ByteSizeLong() const {
  std::size_t size = 0;
  return remember(size);
}
std::uint8_t* Unserved::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  return at;
}
bool Unserved::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    default: return in.skip(tag);
  }
}
void Request::Clear() {
  proto::clear(subject_);
  proto::clear(timeout_ms_);
  proto::clear(headers_);
  proto::clear(versions_);
  proto::clear(key_);
}
std::size_t Request::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(subject_);
  size += proto::Field<proto::Plain, 2>::size(timeout_ms_);
  size += proto::Field<proto::Message, 3>::size(headers_);
  size += proto::Field<proto::Text, 4>::size(versions_);
  size += proto::Field<proto::Bytes, 5>::size(key_);
  return remember(size);
}
std::uint8_t* Request::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(subject_, at);
  at = proto::Field<proto::Plain, 2>::write(timeout_ms_, at);
  at = proto::Field<proto::Message, 3>::write(headers_, at);
  at = proto::Field<proto::Text, 4>::write(versions_, at);
  at = proto::Field<proto::Bytes, 5>::write(key_, at);
  return at;
}
bool Request::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, subject_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, timeout_ms_);
    case 3: return proto::Field<proto::Message, 3>::read(tag, in, headers_);
    case 4: return proto::Field<proto::Text, 4>::read(tag, in, versions_);
    case 5: return proto::Field<proto::Bytes, 5>::read(tag, in, key_);
    default: return in.skip(tag);
  }
}
void Response::Clear() {
  proto::clear(error_);
  proto::clear(headers_);
}
std::size_t Response::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(error_);
  size += proto::Field<proto::Message, 2>::size(headers_);
  return remember(size);
}
std::uint8_t* Response::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(error_, at);
  at = proto::Field<proto::Message, 2>::write(headers_, at);
  return at;
}
bool Response::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, error_);
    case 2: return proto::Field<proto::Message, 2>::read(tag, in, headers_);
    default: return in.skip(tag);
  }
}
}
