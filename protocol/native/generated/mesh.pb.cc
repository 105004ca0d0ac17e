// Made of protocol/native/mesh.proto by scripts/proto_messages.
#include "protocol/native/mesh.pb.h"
namespace sluice::native::pb {
void Certify::Clear() {
  proto::clear(public_key_);
  proto::clear(services_);
}
std::size_t Certify::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(public_key_);
  size += proto::Field<proto::Text, 2>::size(services_);
  return remember(size);
}
std::uint8_t* Certify::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(public_key_, at);
  at = proto::Field<proto::Text, 2>::write(services_, at);
  return at;
}
bool Certify::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, public_key_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, services_);
    default: return in.skip(tag);
  }
}
void Certified::Clear() {
  proto::clear(certificate_pem_);
  proto::clear(authority_id_);
  proto::clear(user_);
  proto::clear(lifetime_ms_);
  proto::clear(expiry_time_ms_);
}
std::size_t Certified::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(certificate_pem_);
  size += proto::Field<proto::Text, 2>::size(authority_id_);
  size += proto::Field<proto::Text, 3>::size(user_);
  size += proto::Field<proto::Plain, 4>::size(lifetime_ms_);
  size += proto::Field<proto::Plain, 5>::size(expiry_time_ms_);
  return remember(size);
}
std::uint8_t* Certified::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(certificate_pem_, at);
  at = proto::Field<proto::Text, 2>::write(authority_id_, at);
  at = proto::Field<proto::Text, 3>::write(user_, at);
  at = proto::Field<proto::Plain, 4>::write(lifetime_ms_, at);
  at = proto::Field<proto::Plain, 5>::write(expiry_time_ms_, at);
  return at;
}
bool Certified::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, certificate_pem_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, authority_id_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, user_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, lifetime_ms_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, expiry_time_ms_);
    default: return in.skip(tag);
  }
}
void DescribeMesh::Clear() {
  proto::clear(services_);
}
std::size_t DescribeMesh::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(services_);
  return remember(size);
}
std::uint8_t* DescribeMesh::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(services_, at);
  return at;
}
bool DescribeMesh::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, services_);
    default: return in.skip(tag);
  }
}
void MeshDescription::Authority::Clear() {
  proto::clear(id_);
  proto::clear(stage_);
  proto::clear(certificate_pem_);
  proto::clear(created_time_ms_);
  proto::clear(expiry_time_ms_);
  proto::clear(until_time_ms_);
}
std::size_t MeshDescription::Authority::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(id_);
  size += proto::Field<proto::Plain, 2>::size(stage_);
  size += proto::Field<proto::Text, 3>::size(certificate_pem_);
  size += proto::Field<proto::Plain, 4>::size(created_time_ms_);
  size += proto::Field<proto::Plain, 5>::size(expiry_time_ms_);
  size += proto::Field<proto::Plain, 6>::size(until_time_ms_);
  return remember(size);
}
std::uint8_t* MeshDescription::Authority::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(id_, at);
  at = proto::Field<proto::Plain, 2>::write(stage_, at);
  at = proto::Field<proto::Text, 3>::write(certificate_pem_, at);
  at = proto::Field<proto::Plain, 4>::write(created_time_ms_, at);
  at = proto::Field<proto::Plain, 5>::write(expiry_time_ms_, at);
  at = proto::Field<proto::Plain, 6>::write(until_time_ms_, at);
  return at;
}
bool MeshDescription::Authority::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, id_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, stage_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, certificate_pem_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, created_time_ms_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, expiry_time_ms_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, until_time_ms_);
    default: return in.skip(tag);
  }
}
void MeshDescription::Callers::Clear() {
  proto::clear(service_);
  proto::clear(users_);
  proto::clear(refusal_);
}
std::size_t MeshDescription::Callers::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(service_);
  size += proto::Field<proto::Text, 2>::size(users_);
  size += proto::Field<proto::Text, 3>::size(refusal_);
  return remember(size);
}
std::uint8_t* MeshDescription::Callers::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(service_, at);
  at = proto::Field<proto::Text, 2>::write(users_, at);
  at = proto::Field<proto::Text, 3>::write(refusal_, at);
  return at;
}
bool MeshDescription::Callers::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, service_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, users_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, refusal_);
    default: return in.skip(tag);
  }
}
void MeshDescription::Clear() {
  proto::clear(domain_);
  proto::clear(authorities_);
  proto::clear(callers_);
  proto::clear(certificate_lifetime_ms_);
}
std::size_t MeshDescription::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(domain_);
  size += proto::Field<proto::Message, 2>::size(authorities_);
  size += proto::Field<proto::Message, 3>::size(callers_);
  size += proto::Field<proto::Plain, 4>::size(certificate_lifetime_ms_);
  return remember(size);
}
std::uint8_t* MeshDescription::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(domain_, at);
  at = proto::Field<proto::Message, 2>::write(authorities_, at);
  at = proto::Field<proto::Message, 3>::write(callers_, at);
  at = proto::Field<proto::Plain, 4>::write(certificate_lifetime_ms_, at);
  return at;
}
bool MeshDescription::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, domain_);
    case 2: return proto::Field<proto::Message, 2>::read(tag, in, authorities_);
    case 3: return proto::Field<proto::Message, 3>::read(tag, in, callers_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, certificate_lifetime_ms_);
    default: return in.skip(tag);
  }
}
void FollowMesh::Clear() {
  proto::clear(services_);
}
std::size_t FollowMesh::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(services_);
  return remember(size);
}
std::uint8_t* FollowMesh::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(services_, at);
  return at;
}
bool FollowMesh::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, services_);
    default: return in.skip(tag);
  }
}
void MeshNews::Clear() {
  proto::clear(mesh_);
}
std::size_t MeshNews::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(mesh_);
  return remember(size);
}
std::uint8_t* MeshNews::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(mesh_, at);
  return at;
}
bool MeshNews::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, mesh_);
    default: return in.skip(tag);
  }
}
void RotateMeshCa::Clear() {
  proto::clear(now_);
}
std::size_t RotateMeshCa::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(now_);
  return remember(size);
}
std::uint8_t* RotateMeshCa::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(now_, at);
  return at;
}
bool RotateMeshCa::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, now_);
    default: return in.skip(tag);
  }
}
}
