// Made of protocol/native/session.proto by scripts/proto_messages.
#include "protocol/native/session.pb.h"
namespace sluice::native::pb {
void Node::Clear() {
  proto::clear(id_);
  proto::clear(host_);
  proto::clear(port_);
}
std::size_t Node::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(id_);
  size += proto::Field<proto::Text, 2>::size(host_);
  size += proto::Field<proto::Plain, 3>::size(port_);
  return remember(size);
}
std::uint8_t* Node::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(id_, at);
  at = proto::Field<proto::Text, 2>::write(host_, at);
  at = proto::Field<proto::Plain, 3>::write(port_, at);
  return at;
}
bool Node::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, id_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, host_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, port_);
    default: return in.skip(tag);
  }
}
void Error::Detail::Clear() {
  proto::clear(cause_);
  proto::clear(subject_);
  proto::clear(operation_);
  proto::clear(resource_);
  proto::clear(grant_);
}
std::size_t Error::Detail::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(cause_);
  size += proto::Field<proto::Text, 2>::size(subject_);
  size += proto::Field<proto::Text, 3>::size(operation_);
  size += proto::Field<proto::Text, 4>::size(resource_);
  size += proto::Field<proto::Text, 5>::size(grant_);
  return remember(size);
}
std::uint8_t* Error::Detail::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(cause_, at);
  at = proto::Field<proto::Text, 2>::write(subject_, at);
  at = proto::Field<proto::Text, 3>::write(operation_, at);
  at = proto::Field<proto::Text, 4>::write(resource_, at);
  at = proto::Field<proto::Text, 5>::write(grant_, at);
  return at;
}
bool Error::Detail::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, cause_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, subject_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, operation_);
    case 4: return proto::Field<proto::Text, 4>::read(tag, in, resource_);
    case 5: return proto::Field<proto::Text, 5>::read(tag, in, grant_);
    default: return in.skip(tag);
  }
}
void Error::Clear() {
  proto::clear(code_);
  proto::clear(message_);
  proto::clear(retriable_);
  proto::clear(retry_after_ms_);
  proto::clear(topic_);
  proto::clear(partition_);
  proto::clear(detail_);
}
std::size_t Error::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(code_);
  size += proto::Field<proto::Text, 2>::size(message_);
  size += proto::Field<proto::Plain, 3>::size(retriable_);
  size += proto::Field<proto::Plain, 4>::size(retry_after_ms_);
  size += proto::Field<proto::Text, 5>::size(topic_);
  size += proto::Field<proto::Plain, 6>::size(partition_);
  size += proto::Field<proto::Message, 7>::size(detail_);
  return remember(size);
}
std::uint8_t* Error::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(code_, at);
  at = proto::Field<proto::Text, 2>::write(message_, at);
  at = proto::Field<proto::Plain, 3>::write(retriable_, at);
  at = proto::Field<proto::Plain, 4>::write(retry_after_ms_, at);
  at = proto::Field<proto::Text, 5>::write(topic_, at);
  at = proto::Field<proto::Plain, 6>::write(partition_, at);
  at = proto::Field<proto::Message, 7>::write(detail_, at);
  return at;
}
bool Error::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, code_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, message_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, retriable_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, retry_after_ms_);
    case 5: return proto::Field<proto::Text, 5>::read(tag, in, topic_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, partition_);
    case 7: return proto::Field<proto::Message, 7>::read(tag, in, detail_);
    default: return in.skip(tag);
  }
}
void Hello::Clear() {
  proto::clear(min_version_);
  proto::clear(max_version_);
  proto::clear(client_name_);
  proto::clear(client_software_);
  proto::clear(features_);
  proto::clear(max_frame_bytes_);
  proto::clear(credential_);
  proto::clear(user_);
}
std::size_t Hello::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(min_version_);
  size += proto::Field<proto::Plain, 2>::size(max_version_);
  size += proto::Field<proto::Text, 3>::size(client_name_);
  size += proto::Field<proto::Text, 4>::size(client_software_);
  size += proto::Field<proto::Plain, 5>::size(features_);
  size += proto::Field<proto::Plain, 6>::size(max_frame_bytes_);
  size += proto::Field<proto::Text, 7>::size(credential_);
  size += proto::Field<proto::Text, 8>::size(user_);
  return remember(size);
}
std::uint8_t* Hello::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(min_version_, at);
  at = proto::Field<proto::Plain, 2>::write(max_version_, at);
  at = proto::Field<proto::Text, 3>::write(client_name_, at);
  at = proto::Field<proto::Text, 4>::write(client_software_, at);
  at = proto::Field<proto::Plain, 5>::write(features_, at);
  at = proto::Field<proto::Plain, 6>::write(max_frame_bytes_, at);
  at = proto::Field<proto::Text, 7>::write(credential_, at);
  at = proto::Field<proto::Text, 8>::write(user_, at);
  return at;
}
bool Hello::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, min_version_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, max_version_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, client_name_);
    case 4: return proto::Field<proto::Text, 4>::read(tag, in, client_software_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, features_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, max_frame_bytes_);
    case 7: return proto::Field<proto::Text, 7>::read(tag, in, credential_);
    case 8: return proto::Field<proto::Text, 8>::read(tag, in, user_);
    default: return in.skip(tag);
  }
}
void Welcome::Clear() {
  proto::clear(version_);
  proto::clear(cluster_id_);
  proto::clear(node_id_);
  proto::clear(nodes_);
  proto::clear(max_frame_bytes_);
  proto::clear(max_header_bytes_);
  proto::clear(max_requests_in_flight_);
  proto::clear(publish_window_bytes_);
  proto::clear(server_software_);
  proto::clear(features_);
  proto::clear(idle_timeout_ms_);
  proto::clear(principal_);
  proto::clear(in_cluster_);
  proto::clear(cut_off_);
  proto::clear(login_lifetime_ms_);
  proto::clear(time_ms_);
}
std::size_t Welcome::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(version_);
  size += proto::Field<proto::Text, 2>::size(cluster_id_);
  size += proto::Field<proto::Plain, 3>::size(node_id_);
  size += proto::Field<proto::Message, 4>::size(nodes_);
  size += proto::Field<proto::Plain, 5>::size(max_frame_bytes_);
  size += proto::Field<proto::Plain, 6>::size(max_header_bytes_);
  size += proto::Field<proto::Plain, 7>::size(max_requests_in_flight_);
  size += proto::Field<proto::Plain, 8>::size(publish_window_bytes_);
  size += proto::Field<proto::Text, 9>::size(server_software_);
  size += proto::Field<proto::Plain, 10>::size(features_);
  size += proto::Field<proto::Plain, 11>::size(idle_timeout_ms_);
  size += proto::Field<proto::Text, 12>::size(principal_);
  size += proto::Field<proto::Plain, 13>::size(in_cluster_);
  size += proto::Field<proto::Plain, 14>::size(cut_off_);
  size += proto::Field<proto::Plain, 15>::size(login_lifetime_ms_);
  size += proto::Field<proto::Plain, 16>::size(time_ms_);
  return remember(size);
}
std::uint8_t* Welcome::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(version_, at);
  at = proto::Field<proto::Text, 2>::write(cluster_id_, at);
  at = proto::Field<proto::Plain, 3>::write(node_id_, at);
  at = proto::Field<proto::Message, 4>::write(nodes_, at);
  at = proto::Field<proto::Plain, 5>::write(max_frame_bytes_, at);
  at = proto::Field<proto::Plain, 6>::write(max_header_bytes_, at);
  at = proto::Field<proto::Plain, 7>::write(max_requests_in_flight_, at);
  at = proto::Field<proto::Plain, 8>::write(publish_window_bytes_, at);
  at = proto::Field<proto::Text, 9>::write(server_software_, at);
  at = proto::Field<proto::Plain, 10>::write(features_, at);
  at = proto::Field<proto::Plain, 11>::write(idle_timeout_ms_, at);
  at = proto::Field<proto::Text, 12>::write(principal_, at);
  at = proto::Field<proto::Plain, 13>::write(in_cluster_, at);
  at = proto::Field<proto::Plain, 14>::write(cut_off_, at);
  at = proto::Field<proto::Plain, 15>::write(login_lifetime_ms_, at);
  at = proto::Field<proto::Plain, 16>::write(time_ms_, at);
  return at;
}
bool Welcome::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, version_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, cluster_id_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, node_id_);
    case 4: return proto::Field<proto::Message, 4>::read(tag, in, nodes_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, max_frame_bytes_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, max_header_bytes_);
    case 7: return proto::Field<proto::Plain, 7>::read(tag, in, max_requests_in_flight_);
    case 8: return proto::Field<proto::Plain, 8>::read(tag, in, publish_window_bytes_);
    case 9: return proto::Field<proto::Text, 9>::read(tag, in, server_software_);
    case 10: return proto::Field<proto::Plain, 10>::read(tag, in, features_);
    case 11: return proto::Field<proto::Plain, 11>::read(tag, in, idle_timeout_ms_);
    case 12: return proto::Field<proto::Text, 12>::read(tag, in, principal_);
    case 13: return proto::Field<proto::Plain, 13>::read(tag, in, in_cluster_);
    case 14: return proto::Field<proto::Plain, 14>::read(tag, in, cut_off_);
    case 15: return proto::Field<proto::Plain, 15>::read(tag, in, login_lifetime_ms_);
    case 16: return proto::Field<proto::Plain, 16>::read(tag, in, time_ms_);
    default: return in.skip(tag);
  }
}
void Notice::Clear() {
  proto::clear(error_);
  proto::clear(count_);
}
std::size_t Notice::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(error_);
  size += proto::Field<proto::Plain, 2>::size(count_);
  return remember(size);
}
std::uint8_t* Notice::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(error_, at);
  at = proto::Field<proto::Plain, 2>::write(count_, at);
  return at;
}
bool Notice::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, error_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, count_);
    default: return in.skip(tag);
  }
}
void Flow::Clear() {
  proto::clear(publish_window_bytes_);
}
std::size_t Flow::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(publish_window_bytes_);
  return remember(size);
}
std::uint8_t* Flow::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(publish_window_bytes_, at);
  return at;
}
bool Flow::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, publish_window_bytes_);
    default: return in.skip(tag);
  }
}
void Ping::Clear() {
}
std::size_t Ping::ByteSizeLong() const {
  std::size_t size = 0;
  return remember(size);
}
std::uint8_t* Ping::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  return at;
}
bool Ping::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    default: return in.skip(tag);
  }
}
void Pong::Clear() {
}
std::size_t Pong::ByteSizeLong() const {
  std::size_t size = 0;
  return remember(size);
}
std::uint8_t* Pong::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  return at;
}
bool Pong::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    default: return in.skip(tag);
  }
}
void GoAway::Clear() {
  proto::clear(why_);
  proto::clear(grace_ms_);
}
std::size_t GoAway::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(why_);
  size += proto::Field<proto::Plain, 2>::size(grace_ms_);
  return remember(size);
}
std::uint8_t* GoAway::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(why_, at);
  at = proto::Field<proto::Plain, 2>::write(grace_ms_, at);
  return at;
}
bool GoAway::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, why_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, grace_ms_);
    default: return in.skip(tag);
  }
}
void Done::Clear() {
}
std::size_t Done::ByteSizeLong() const {
  std::size_t size = 0;
  return remember(size);
}
std::uint8_t* Done::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  return at;
}
bool Done::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    default: return in.skip(tag);
  }
}
}
