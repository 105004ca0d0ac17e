// Made of protocol/native/status.proto by scripts/proto_messages.
#include "protocol/native/status.pb.h"
namespace sluice::native::pb {
void Status::Clear() {
}
std::size_t Status::ByteSizeLong() const {
  std::size_t size = 0;
  return remember(size);
}
std::uint8_t* Status::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  return at;
}
bool Status::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    default: return in.skip(tag);
  }
}
void StatusReply::Problem::Clear() {
  proto::clear(code_);
  proto::clear(severity_);
  proto::clear(text_);
  proto::clear(advice_);
}
std::size_t StatusReply::Problem::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(code_);
  size += proto::Field<proto::Plain, 2>::size(severity_);
  size += proto::Field<proto::Text, 3>::size(text_);
  size += proto::Field<proto::Text, 4>::size(advice_);
  return remember(size);
}
std::uint8_t* StatusReply::Problem::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(code_, at);
  at = proto::Field<proto::Plain, 2>::write(severity_, at);
  at = proto::Field<proto::Text, 3>::write(text_, at);
  at = proto::Field<proto::Text, 4>::write(advice_, at);
  return at;
}
bool StatusReply::Problem::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, code_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, severity_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, text_);
    case 4: return proto::Field<proto::Text, 4>::read(tag, in, advice_);
    default: return in.skip(tag);
  }
}
void StatusReply::Disk::Clear() {
  proto::clear(free_bytes_);
  proto::clear(total_bytes_);
}
std::size_t StatusReply::Disk::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(free_bytes_);
  size += proto::Field<proto::Plain, 2>::size(total_bytes_);
  return remember(size);
}
std::uint8_t* StatusReply::Disk::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(free_bytes_, at);
  at = proto::Field<proto::Plain, 2>::write(total_bytes_, at);
  return at;
}
bool StatusReply::Disk::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, free_bytes_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, total_bytes_);
    default: return in.skip(tag);
  }
}
void StatusReply::Journal::Clear() {
  proto::clear(used_bytes_);
  proto::clear(capacity_bytes_);
}
std::size_t StatusReply::Journal::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(used_bytes_);
  size += proto::Field<proto::Plain, 2>::size(capacity_bytes_);
  return remember(size);
}
std::uint8_t* StatusReply::Journal::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(used_bytes_, at);
  at = proto::Field<proto::Plain, 2>::write(capacity_bytes_, at);
  return at;
}
bool StatusReply::Journal::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, used_bytes_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, capacity_bytes_);
    default: return in.skip(tag);
  }
}
void StatusReply::Connections::Clear() {
  proto::clear(kafka_);
  proto::clear(native_);
}
std::size_t StatusReply::Connections::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(kafka_);
  size += proto::Field<proto::Plain, 2>::size(native_);
  return remember(size);
}
std::uint8_t* StatusReply::Connections::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(kafka_, at);
  at = proto::Field<proto::Plain, 2>::write(native_, at);
  return at;
}
bool StatusReply::Connections::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, kafka_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, native_);
    default: return in.skip(tag);
  }
}
void StatusReply::Clear() {
  proto::clear(version_);
  proto::clear(uptime_ms_);
  proto::clear(shards_);
  proto::clear(topics_);
  proto::clear(partitions_);
  proto::clear(disk_);
  proto::clear(journal_disk_);
  proto::clear(journal_);
  proto::clear(connections_);
  proto::clear(max_connections_);
  proto::clear(memory_bytes_);
  proto::clear(memory_budget_bytes_);
  proto::clear(problems_);
  proto::clear(max_partitions_);
  proto::clear(environment_);
  proto::clear(http_address_);
  proto::clear(dns_address_);
  proto::clear(notices_);
  proto::clear(sessions_);
  proto::clear(locks_);
  proto::clear(telemetry_bytes_);
  proto::clear(telemetry_budget_bytes_);
  proto::clear(free_telemetry_shares_);
  proto::clear(free_log_shares_);
  proto::clear(console_is_off_);
}
std::size_t StatusReply::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(version_);
  size += proto::Field<proto::Plain, 2>::size(uptime_ms_);
  size += proto::Field<proto::Plain, 3>::size(shards_);
  size += proto::Field<proto::Plain, 4>::size(topics_);
  size += proto::Field<proto::Plain, 5>::size(partitions_);
  size += proto::Field<proto::Message, 6>::size(disk_);
  size += proto::Field<proto::Message, 7>::size(journal_disk_);
  size += proto::Field<proto::Message, 8>::size(journal_);
  size += proto::Field<proto::Message, 9>::size(connections_);
  size += proto::Field<proto::Plain, 10>::size(max_connections_);
  size += proto::Field<proto::Plain, 11>::size(memory_bytes_);
  size += proto::Field<proto::Plain, 12>::size(memory_budget_bytes_);
  size += proto::Field<proto::Message, 13>::size(problems_);
  size += proto::Field<proto::Plain, 14>::size(max_partitions_);
  size += proto::Field<proto::Text, 15>::size(environment_);
  size += proto::Field<proto::Text, 16>::size(http_address_);
  size += proto::Field<proto::Text, 17>::size(dns_address_);
  size += proto::Field<proto::Message, 18>::size(notices_);
  size += proto::Field<proto::Plain, 30>::size(sessions_);
  size += proto::Field<proto::Plain, 31>::size(locks_);
  size += proto::Field<proto::Plain, 40>::size(telemetry_bytes_);
  size += proto::Field<proto::Plain, 41>::size(telemetry_budget_bytes_);
  size += proto::Field<proto::Plain, 42>::size(free_telemetry_shares_);
  size += proto::Field<proto::Plain, 43>::size(free_log_shares_);
  size += proto::Field<proto::Plain, 65>::size(console_is_off_);
  return remember(size);
}
std::uint8_t* StatusReply::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(version_, at);
  at = proto::Field<proto::Plain, 2>::write(uptime_ms_, at);
  at = proto::Field<proto::Plain, 3>::write(shards_, at);
  at = proto::Field<proto::Plain, 4>::write(topics_, at);
  at = proto::Field<proto::Plain, 5>::write(partitions_, at);
  at = proto::Field<proto::Message, 6>::write(disk_, at);
  at = proto::Field<proto::Message, 7>::write(journal_disk_, at);
  at = proto::Field<proto::Message, 8>::write(journal_, at);
  at = proto::Field<proto::Message, 9>::write(connections_, at);
  at = proto::Field<proto::Plain, 10>::write(max_connections_, at);
  at = proto::Field<proto::Plain, 11>::write(memory_bytes_, at);
  at = proto::Field<proto::Plain, 12>::write(memory_budget_bytes_, at);
  at = proto::Field<proto::Message, 13>::write(problems_, at);
  at = proto::Field<proto::Plain, 14>::write(max_partitions_, at);
  at = proto::Field<proto::Text, 15>::write(environment_, at);
  at = proto::Field<proto::Text, 16>::write(http_address_, at);
  at = proto::Field<proto::Text, 17>::write(dns_address_, at);
  at = proto::Field<proto::Message, 18>::write(notices_, at);
  at = proto::Field<proto::Plain, 30>::write(sessions_, at);
  at = proto::Field<proto::Plain, 31>::write(locks_, at);
  at = proto::Field<proto::Plain, 40>::write(telemetry_bytes_, at);
  at = proto::Field<proto::Plain, 41>::write(telemetry_budget_bytes_, at);
  at = proto::Field<proto::Plain, 42>::write(free_telemetry_shares_, at);
  at = proto::Field<proto::Plain, 43>::write(free_log_shares_, at);
  at = proto::Field<proto::Plain, 65>::write(console_is_off_, at);
  return at;
}
bool StatusReply::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, version_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, uptime_ms_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, shards_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, topics_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, partitions_);
    case 6: return proto::Field<proto::Message, 6>::read(tag, in, disk_);
    case 7: return proto::Field<proto::Message, 7>::read(tag, in, journal_disk_);
    case 8: return proto::Field<proto::Message, 8>::read(tag, in, journal_);
    case 9: return proto::Field<proto::Message, 9>::read(tag, in, connections_);
    case 10: return proto::Field<proto::Plain, 10>::read(tag, in, max_connections_);
    case 11: return proto::Field<proto::Plain, 11>::read(tag, in, memory_bytes_);
    case 12: return proto::Field<proto::Plain, 12>::read(tag, in, memory_budget_bytes_);
    case 13: return proto::Field<proto::Message, 13>::read(tag, in, problems_);
    case 14: return proto::Field<proto::Plain, 14>::read(tag, in, max_partitions_);
    case 15: return proto::Field<proto::Text, 15>::read(tag, in, environment_);
    case 16: return proto::Field<proto::Text, 16>::read(tag, in, http_address_);
    case 17: return proto::Field<proto::Text, 17>::read(tag, in, dns_address_);
    case 18: return proto::Field<proto::Message, 18>::read(tag, in, notices_);
    case 30: return proto::Field<proto::Plain, 30>::read(tag, in, sessions_);
    case 31: return proto::Field<proto::Plain, 31>::read(tag, in, locks_);
    case 40: return proto::Field<proto::Plain, 40>::read(tag, in, telemetry_bytes_);
    case 41: return proto::Field<proto::Plain, 41>::read(tag, in, telemetry_budget_bytes_);
    case 42: return proto::Field<proto::Plain, 42>::read(tag, in, free_telemetry_shares_);
    case 43: return proto::Field<proto::Plain, 43>::read(tag, in, free_log_shares_);
    case 65: return proto::Field<proto::Plain, 65>::read(tag, in, console_is_off_);
    default: return in.skip(tag);
  }
}
void ListProblems::Clear() {
}
std::size_t ListProblems::ByteSizeLong() const {
  std::size_t size = 0;
  return remember(size);
}
std::uint8_t* ListProblems::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  return at;
}
bool ListProblems::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    default: return in.skip(tag);
  }
}
void ProblemList::Problem::Clear() {
  proto::clear(code_);
  proto::clear(subject_);
  proto::clear(severity_);
  proto::clear(text_);
  proto::clear(advice_);
  proto::clear(node_);
  proto::clear(planned_);
}
std::size_t ProblemList::Problem::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(code_);
  size += proto::Field<proto::Bytes, 2>::size(subject_);
  size += proto::Field<proto::Text, 3>::size(severity_);
  size += proto::Field<proto::Bytes, 4>::size(text_);
  size += proto::Field<proto::Bytes, 5>::size(advice_);
  size += proto::Field<proto::Plain, 6>::size(node_);
  size += proto::Field<proto::Plain, 7>::size(planned_);
  return remember(size);
}
std::uint8_t* ProblemList::Problem::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(code_, at);
  at = proto::Field<proto::Bytes, 2>::write(subject_, at);
  at = proto::Field<proto::Text, 3>::write(severity_, at);
  at = proto::Field<proto::Bytes, 4>::write(text_, at);
  at = proto::Field<proto::Bytes, 5>::write(advice_, at);
  at = proto::Field<proto::Plain, 6>::write(node_, at);
  at = proto::Field<proto::Plain, 7>::write(planned_, at);
  return at;
}
bool ProblemList::Problem::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, code_);
    case 2: return proto::Field<proto::Bytes, 2>::read(tag, in, subject_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, severity_);
    case 4: return proto::Field<proto::Bytes, 4>::read(tag, in, text_);
    case 5: return proto::Field<proto::Bytes, 5>::read(tag, in, advice_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, node_);
    case 7: return proto::Field<proto::Plain, 7>::read(tag, in, planned_);
    default: return in.skip(tag);
  }
}
void ProblemList::Clear() {
  proto::clear(problems_);
  proto::clear(complete_);
  proto::clear(missing_nodes_);
  proto::clear(node_);
}
std::size_t ProblemList::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(problems_);
  size += proto::Field<proto::Plain, 2>::size(complete_);
  size += proto::Field<proto::Plain, 3>::size(missing_nodes_);
  size += proto::Field<proto::Plain, 4>::size(node_);
  return remember(size);
}
std::uint8_t* ProblemList::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(problems_, at);
  at = proto::Field<proto::Plain, 2>::write(complete_, at);
  at = proto::Field<proto::Plain, 3>::write(missing_nodes_, at);
  at = proto::Field<proto::Plain, 4>::write(node_, at);
  return at;
}
bool ProblemList::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, problems_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, complete_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, missing_nodes_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, node_);
    default: return in.skip(tag);
  }
}
}
