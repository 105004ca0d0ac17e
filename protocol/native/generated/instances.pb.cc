// Made of protocol/native/instances.proto by scripts/proto_messages.
#include "protocol/native/instances.pb.h"
namespace sluice::native::pb {
void Instance::Endpoint::Clear() {
  proto::clear(name_);
  proto::clear(host_);
  proto::clear(port_);
}
std::size_t Instance::Endpoint::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(name_);
  size += proto::Field<proto::Text, 2>::size(host_);
  size += proto::Field<proto::Plain, 3>::size(port_);
  return remember(size);
}
std::uint8_t* Instance::Endpoint::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(name_, at);
  at = proto::Field<proto::Text, 2>::write(host_, at);
  at = proto::Field<proto::Plain, 3>::write(port_, at);
  return at;
}
bool Instance::Endpoint::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, name_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, host_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, port_);
    default: return in.skip(tag);
  }
}
void Instance::Meta::Clear() {
  proto::clear(key_);
  proto::clear(value_);
}
std::size_t Instance::Meta::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(key_);
  size += proto::Field<proto::Text, 2>::size(value_);
  return remember(size);
}
std::uint8_t* Instance::Meta::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(key_, at);
  at = proto::Field<proto::Text, 2>::write(value_, at);
  return at;
}
bool Instance::Meta::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, key_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, value_);
    default: return in.skip(tag);
  }
}
void Instance::Check::Clear() {
  proto::clear(id_);
  proto::clear(by_);
  proto::clear(status_);
  proto::clear(target_);
  proto::clear(interval_ms_);
}
std::size_t Instance::Check::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(id_);
  size += proto::Field<proto::Text, 2>::size(by_);
  size += proto::Field<proto::Text, 3>::size(status_);
  size += proto::Field<proto::Text, 4>::size(target_);
  size += proto::Field<proto::Plain, 5>::size(interval_ms_);
  return remember(size);
}
std::uint8_t* Instance::Check::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(id_, at);
  at = proto::Field<proto::Text, 2>::write(by_, at);
  at = proto::Field<proto::Text, 3>::write(status_, at);
  at = proto::Field<proto::Text, 4>::write(target_, at);
  at = proto::Field<proto::Plain, 5>::write(interval_ms_, at);
  return at;
}
bool Instance::Check::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, id_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, by_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, status_);
    case 4: return proto::Field<proto::Text, 4>::read(tag, in, target_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, interval_ms_);
    default: return in.skip(tag);
  }
}
void Instance::Clear() {
  proto::clear(service_);
  proto::clear(id_);
  proto::clear(node_);
  proto::clear(version_);
  proto::clear(state_);
  proto::clear(weight_);
  proto::clear(tags_);
  proto::clear(meta_);
  proto::clear(endpoints_);
  proto::clear(checks_);
  proto::clear(drain_reason_);
  proto::clear(external_);
}
std::size_t Instance::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(service_);
  size += proto::Field<proto::Text, 2>::size(id_);
  size += proto::Field<proto::Text, 3>::size(node_);
  size += proto::Field<proto::Text, 4>::size(version_);
  size += proto::Field<proto::Plain, 5>::size(state_);
  size += proto::Field<proto::Plain, 6>::size(weight_);
  size += proto::Field<proto::Text, 7>::size(tags_);
  size += proto::Field<proto::Message, 8>::size(meta_);
  size += proto::Field<proto::Message, 9>::size(endpoints_);
  size += proto::Field<proto::Message, 10>::size(checks_);
  size += proto::Field<proto::Text, 11>::size(drain_reason_);
  size += proto::Field<proto::Plain, 12>::size(external_);
  return remember(size);
}
std::uint8_t* Instance::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(service_, at);
  at = proto::Field<proto::Text, 2>::write(id_, at);
  at = proto::Field<proto::Text, 3>::write(node_, at);
  at = proto::Field<proto::Text, 4>::write(version_, at);
  at = proto::Field<proto::Plain, 5>::write(state_, at);
  at = proto::Field<proto::Plain, 6>::write(weight_, at);
  at = proto::Field<proto::Text, 7>::write(tags_, at);
  at = proto::Field<proto::Message, 8>::write(meta_, at);
  at = proto::Field<proto::Message, 9>::write(endpoints_, at);
  at = proto::Field<proto::Message, 10>::write(checks_, at);
  at = proto::Field<proto::Text, 11>::write(drain_reason_, at);
  at = proto::Field<proto::Plain, 12>::write(external_, at);
  return at;
}
bool Instance::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, service_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, id_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, node_);
    case 4: return proto::Field<proto::Text, 4>::read(tag, in, version_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, state_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, weight_);
    case 7: return proto::Field<proto::Text, 7>::read(tag, in, tags_);
    case 8: return proto::Field<proto::Message, 8>::read(tag, in, meta_);
    case 9: return proto::Field<proto::Message, 9>::read(tag, in, endpoints_);
    case 10: return proto::Field<proto::Message, 10>::read(tag, in, checks_);
    case 11: return proto::Field<proto::Text, 11>::read(tag, in, drain_reason_);
    case 12: return proto::Field<proto::Plain, 12>::read(tag, in, external_);
    default: return in.skip(tag);
  }
}
void Route::Part::Clear() {
  proto::clear(versions_);
  proto::clear(weight_);
}
std::size_t Route::Part::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(versions_);
  size += proto::Field<proto::Plain, 2>::size(weight_);
  return remember(size);
}
std::uint8_t* Route::Part::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(versions_, at);
  at = proto::Field<proto::Plain, 2>::write(weight_, at);
  return at;
}
bool Route::Part::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, versions_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, weight_);
    default: return in.skip(tag);
  }
}
void Route::Rollout::Clear() {
  proto::clear(version_);
  proto::clear(percent_);
  proto::clear(run_);
  proto::clear(beat_);
  proto::clear(before_);
}
std::size_t Route::Rollout::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(version_);
  size += proto::Field<proto::Plain, 2>::size(percent_);
  size += proto::Field<proto::Plain, 3>::size(run_);
  size += proto::Field<proto::Plain, 4>::size(beat_);
  size += proto::Field<proto::Message, 5>::size(before_);
  return remember(size);
}
std::uint8_t* Route::Rollout::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(version_, at);
  at = proto::Field<proto::Plain, 2>::write(percent_, at);
  at = proto::Field<proto::Plain, 3>::write(run_, at);
  at = proto::Field<proto::Plain, 4>::write(beat_, at);
  at = proto::Field<proto::Message, 5>::write(before_, at);
  return at;
}
bool Route::Rollout::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, version_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, percent_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, run_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, beat_);
    case 5: return proto::Field<proto::Message, 5>::read(tag, in, before_);
    default: return in.skip(tag);
  }
}
void Route::Clear() {
  proto::clear(split_);
  proto::clear(rollout_);
}
std::size_t Route::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(split_);
  size += proto::Field<proto::Message, 2>::size(rollout_);
  return remember(size);
}
std::uint8_t* Route::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(split_, at);
  at = proto::Field<proto::Message, 2>::write(rollout_, at);
  return at;
}
bool Route::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, split_);
    case 2: return proto::Field<proto::Message, 2>::read(tag, in, rollout_);
    default: return in.skip(tag);
  }
}
void CallPolicy::Clear() {
  proto::clear(mesh_);
  proto::clear(deadline_ms_);
  proto::clear(retry_);
}
std::size_t CallPolicy::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(mesh_);
  size += proto::Field<proto::Plain, 2>::size(deadline_ms_);
  size += proto::Field<proto::Plain, 3>::size(retry_);
  return remember(size);
}
std::uint8_t* CallPolicy::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(mesh_, at);
  at = proto::Field<proto::Plain, 2>::write(deadline_ms_, at);
  at = proto::Field<proto::Plain, 3>::write(retry_, at);
  return at;
}
bool CallPolicy::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, mesh_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, deadline_ms_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, retry_);
    default: return in.skip(tag);
  }
}
void Register::Clear() {
  proto::clear(instance_);
  proto::clear(external_);
  proto::clear(token_);
  proto::clear(resumes_);
  proto::clear(check_path_);
  proto::clear(check_interval_ms_);
}
std::size_t Register::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(instance_);
  size += proto::Field<proto::Plain, 2>::size(external_);
  size += proto::Field<proto::Fixed64, 3>::size(token_);
  size += proto::Field<proto::Plain, 4>::size(resumes_);
  size += proto::Field<proto::Text, 5>::size(check_path_);
  size += proto::Field<proto::Plain, 6>::size(check_interval_ms_);
  return remember(size);
}
std::uint8_t* Register::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(instance_, at);
  at = proto::Field<proto::Plain, 2>::write(external_, at);
  at = proto::Field<proto::Fixed64, 3>::write(token_, at);
  at = proto::Field<proto::Plain, 4>::write(resumes_, at);
  at = proto::Field<proto::Text, 5>::write(check_path_, at);
  at = proto::Field<proto::Plain, 6>::write(check_interval_ms_, at);
  return at;
}
bool Register::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, instance_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, external_);
    case 3: return proto::Field<proto::Fixed64, 3>::read(tag, in, token_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, resumes_);
    case 5: return proto::Field<proto::Text, 5>::read(tag, in, check_path_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, check_interval_ms_);
    default: return in.skip(tag);
  }
}
void Registered::Clear() {
  proto::clear(key_);
  proto::clear(state_);
}
std::size_t Registered::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(key_);
  size += proto::Field<proto::Plain, 2>::size(state_);
  return remember(size);
}
std::uint8_t* Registered::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(key_, at);
  at = proto::Field<proto::Plain, 2>::write(state_, at);
  return at;
}
bool Registered::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, key_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, state_);
    default: return in.skip(tag);
  }
}
void UpdateInstance::Clear() {
  proto::clear(key_);
  proto::clear(token_);
  proto::clear(drain_);
  proto::clear(reason_);
}
std::size_t UpdateInstance::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(key_);
  size += proto::Field<proto::Fixed64, 2>::size(token_);
  size += proto::Field<proto::Plain, 3>::size(drain_);
  size += proto::Field<proto::Text, 4>::size(reason_);
  return remember(size);
}
std::uint8_t* UpdateInstance::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(key_, at);
  at = proto::Field<proto::Fixed64, 2>::write(token_, at);
  at = proto::Field<proto::Plain, 3>::write(drain_, at);
  at = proto::Field<proto::Text, 4>::write(reason_, at);
  return at;
}
bool UpdateInstance::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, key_);
    case 2: return proto::Field<proto::Fixed64, 2>::read(tag, in, token_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, drain_);
    case 4: return proto::Field<proto::Text, 4>::read(tag, in, reason_);
    default: return in.skip(tag);
  }
}
void Deregister::Clear() {
  proto::clear(key_);
  proto::clear(token_);
}
std::size_t Deregister::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(key_);
  size += proto::Field<proto::Fixed64, 2>::size(token_);
  return remember(size);
}
std::uint8_t* Deregister::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(key_, at);
  at = proto::Field<proto::Fixed64, 2>::write(token_, at);
  return at;
}
bool Deregister::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, key_);
    case 2: return proto::Field<proto::Fixed64, 2>::read(tag, in, token_);
    default: return in.skip(tag);
  }
}
void InstanceEvent::Clear() {
  proto::clear(what_);
  proto::clear(state_);
}
std::size_t InstanceEvent::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(what_);
  size += proto::Field<proto::Plain, 2>::size(state_);
  return remember(size);
}
std::uint8_t* InstanceEvent::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(what_, at);
  at = proto::Field<proto::Plain, 2>::write(state_, at);
  return at;
}
bool InstanceEvent::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, what_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, state_);
    default: return in.skip(tag);
  }
}
void Standing::Clear() {
  proto::clear(service_);
  proto::clear(available_);
  proto::clear(version_);
  proto::clear(renewed_);
}
std::size_t Standing::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(service_);
  size += proto::Field<proto::Plain, 2>::size(available_);
  size += proto::Field<proto::Text, 3>::size(version_);
  size += proto::Field<proto::Plain, 4>::size(renewed_);
  return remember(size);
}
std::uint8_t* Standing::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(service_, at);
  at = proto::Field<proto::Plain, 2>::write(available_, at);
  at = proto::Field<proto::Text, 3>::write(version_, at);
  at = proto::Field<proto::Plain, 4>::write(renewed_, at);
  return at;
}
bool Standing::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, service_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, available_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, version_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, renewed_);
    default: return in.skip(tag);
  }
}
void ListServers::Clear() {
  proto::clear(service_);
}
std::size_t ListServers::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(service_);
  return remember(size);
}
std::uint8_t* ListServers::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(service_, at);
  return at;
}
bool ListServers::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, service_);
    default: return in.skip(tag);
  }
}
void Servers::Server::Clear() {
  proto::clear(subject_);
  proto::clear(client_name_);
  proto::clear(address_);
  proto::clear(registered_);
}
std::size_t Servers::Server::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(subject_);
  size += proto::Field<proto::Text, 2>::size(client_name_);
  size += proto::Field<proto::Text, 3>::size(address_);
  size += proto::Field<proto::Plain, 4>::size(registered_);
  return remember(size);
}
std::uint8_t* Servers::Server::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(subject_, at);
  at = proto::Field<proto::Text, 2>::write(client_name_, at);
  at = proto::Field<proto::Text, 3>::write(address_, at);
  at = proto::Field<proto::Plain, 4>::write(registered_, at);
  return at;
}
bool Servers::Server::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, subject_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, client_name_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, address_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, registered_);
    default: return in.skip(tag);
  }
}
void Servers::Clear() {
  proto::clear(servers_);
}
std::size_t Servers::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(servers_);
  return remember(size);
}
std::uint8_t* Servers::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(servers_, at);
  return at;
}
bool Servers::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, servers_);
    default: return in.skip(tag);
  }
}
}
