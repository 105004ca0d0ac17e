// Made of protocol/native/inspection.proto by scripts/proto_messages.
#include "protocol/native/inspection.pb.h"
namespace sluice::native::pb {
void ListSubjects::Clear() {
  proto::clear(service_);
}
std::size_t ListSubjects::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(service_);
  return remember(size);
}
std::uint8_t* ListSubjects::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(service_, at);
  return at;
}
bool ListSubjects::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, service_);
    default: return in.skip(tag);
  }
}
void SubjectList::Failure::Clear() {
  proto::clear(outcome_);
  proto::clear(count_);
}
std::size_t SubjectList::Failure::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(outcome_);
  size += proto::Field<proto::Plain, 2>::size(count_);
  return remember(size);
}
std::uint8_t* SubjectList::Failure::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(outcome_, at);
  at = proto::Field<proto::Plain, 2>::write(count_, at);
  return at;
}
bool SubjectList::Failure::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, outcome_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, count_);
    default: return in.skip(tag);
  }
}
void SubjectList::Subject::Clear() {
  proto::clear(subject_);
  proto::clear(version_);
  proto::clear(servers_);
  proto::clear(requests_);
  proto::clear(requests_an_hour_);
  proto::clear(failures_);
  proto::clear(p50_us_);
  proto::clear(p99_us_);
  proto::clear(total_requests_);
  proto::clear(total_errors_);
  proto::clear(only_figures_);
}
std::size_t SubjectList::Subject::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(subject_);
  size += proto::Field<proto::Text, 2>::size(version_);
  size += proto::Field<proto::Plain, 3>::size(servers_);
  size += proto::Field<proto::Plain, 4>::size(requests_);
  size += proto::Field<proto::Plain, 5>::size(requests_an_hour_);
  size += proto::Field<proto::Message, 6>::size(failures_);
  size += proto::Field<proto::Plain, 7>::size(p50_us_);
  size += proto::Field<proto::Plain, 8>::size(p99_us_);
  size += proto::Field<proto::Plain, 9>::size(total_requests_);
  size += proto::Field<proto::Plain, 10>::size(total_errors_);
  size += proto::Field<proto::Plain, 80>::size(only_figures_);
  return remember(size);
}
std::uint8_t* SubjectList::Subject::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(subject_, at);
  at = proto::Field<proto::Text, 2>::write(version_, at);
  at = proto::Field<proto::Plain, 3>::write(servers_, at);
  at = proto::Field<proto::Plain, 4>::write(requests_, at);
  at = proto::Field<proto::Plain, 5>::write(requests_an_hour_, at);
  at = proto::Field<proto::Message, 6>::write(failures_, at);
  at = proto::Field<proto::Plain, 7>::write(p50_us_, at);
  at = proto::Field<proto::Plain, 8>::write(p99_us_, at);
  at = proto::Field<proto::Plain, 9>::write(total_requests_, at);
  at = proto::Field<proto::Plain, 10>::write(total_errors_, at);
  at = proto::Field<proto::Plain, 80>::write(only_figures_, at);
  return at;
}
bool SubjectList::Subject::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, subject_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, version_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, servers_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, requests_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, requests_an_hour_);
    case 6: return proto::Field<proto::Message, 6>::read(tag, in, failures_);
    case 7: return proto::Field<proto::Plain, 7>::read(tag, in, p50_us_);
    case 8: return proto::Field<proto::Plain, 8>::read(tag, in, p99_us_);
    case 9: return proto::Field<proto::Plain, 9>::read(tag, in, total_requests_);
    case 10: return proto::Field<proto::Plain, 10>::read(tag, in, total_errors_);
    case 80: return proto::Field<proto::Plain, 80>::read(tag, in, only_figures_);
    default: return in.skip(tag);
  }
}
void SubjectList::Clear() {
  proto::clear(subjects_);
  proto::clear(missing_nodes_);
}
std::size_t SubjectList::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(subjects_);
  size += proto::Field<proto::Plain, 2>::size(missing_nodes_);
  return remember(size);
}
std::uint8_t* SubjectList::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(subjects_, at);
  at = proto::Field<proto::Plain, 2>::write(missing_nodes_, at);
  return at;
}
bool SubjectList::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, subjects_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, missing_nodes_);
    default: return in.skip(tag);
  }
}
void ListConnections::Clear() {
  proto::clear(find_);
  proto::clear(after_);
  proto::clear(order_);
  proto::clear(limit_);
}
std::size_t ListConnections::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(find_);
  size += proto::Field<proto::Bytes, 2>::size(after_);
  size += proto::Field<proto::Plain, 3>::size(order_);
  size += proto::Field<proto::Plain, 4>::size(limit_);
  return remember(size);
}
std::uint8_t* ListConnections::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(find_, at);
  at = proto::Field<proto::Bytes, 2>::write(after_, at);
  at = proto::Field<proto::Plain, 3>::write(order_, at);
  at = proto::Field<proto::Plain, 4>::write(limit_, at);
  return at;
}
bool ListConnections::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, find_);
    case 2: return proto::Field<proto::Bytes, 2>::read(tag, in, after_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, order_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, limit_);
    default: return in.skip(tag);
  }
}
void ConnectionList::Entry::Clear() {
  proto::clear(id_);
  proto::clear(node_);
  proto::clear(protocol_);
  proto::clear(name_);
  proto::clear(principal_);
  proto::clear(software_);
  proto::clear(address_);
  proto::clear(tls_);
  proto::clear(age_ms_);
  proto::clear(idle_ms_);
  proto::clear(received_bytes_);
  proto::clear(sent_bytes_);
  proto::clear(received_bytes_a_second_);
  proto::clear(sent_bytes_a_second_);
  proto::clear(requests_an_hour_);
}
std::size_t ConnectionList::Entry::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(id_);
  size += proto::Field<proto::Plain, 2>::size(node_);
  size += proto::Field<proto::Text, 3>::size(protocol_);
  size += proto::Field<proto::Text, 4>::size(name_);
  size += proto::Field<proto::Text, 5>::size(principal_);
  size += proto::Field<proto::Text, 6>::size(software_);
  size += proto::Field<proto::Text, 7>::size(address_);
  size += proto::Field<proto::Plain, 8>::size(tls_);
  size += proto::Field<proto::Plain, 9>::size(age_ms_);
  size += proto::Field<proto::Plain, 10>::size(idle_ms_);
  size += proto::Field<proto::Plain, 11>::size(received_bytes_);
  size += proto::Field<proto::Plain, 12>::size(sent_bytes_);
  size += proto::Field<proto::Plain, 13>::size(received_bytes_a_second_);
  size += proto::Field<proto::Plain, 14>::size(sent_bytes_a_second_);
  size += proto::Field<proto::Plain, 15>::size(requests_an_hour_);
  return remember(size);
}
std::uint8_t* ConnectionList::Entry::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(id_, at);
  at = proto::Field<proto::Plain, 2>::write(node_, at);
  at = proto::Field<proto::Text, 3>::write(protocol_, at);
  at = proto::Field<proto::Text, 4>::write(name_, at);
  at = proto::Field<proto::Text, 5>::write(principal_, at);
  at = proto::Field<proto::Text, 6>::write(software_, at);
  at = proto::Field<proto::Text, 7>::write(address_, at);
  at = proto::Field<proto::Plain, 8>::write(tls_, at);
  at = proto::Field<proto::Plain, 9>::write(age_ms_, at);
  at = proto::Field<proto::Plain, 10>::write(idle_ms_, at);
  at = proto::Field<proto::Plain, 11>::write(received_bytes_, at);
  at = proto::Field<proto::Plain, 12>::write(sent_bytes_, at);
  at = proto::Field<proto::Plain, 13>::write(received_bytes_a_second_, at);
  at = proto::Field<proto::Plain, 14>::write(sent_bytes_a_second_, at);
  at = proto::Field<proto::Plain, 15>::write(requests_an_hour_, at);
  return at;
}
bool ConnectionList::Entry::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, id_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, node_);
    case 3: return proto::Field<proto::Text, 3>::read(tag, in, protocol_);
    case 4: return proto::Field<proto::Text, 4>::read(tag, in, name_);
    case 5: return proto::Field<proto::Text, 5>::read(tag, in, principal_);
    case 6: return proto::Field<proto::Text, 6>::read(tag, in, software_);
    case 7: return proto::Field<proto::Text, 7>::read(tag, in, address_);
    case 8: return proto::Field<proto::Plain, 8>::read(tag, in, tls_);
    case 9: return proto::Field<proto::Plain, 9>::read(tag, in, age_ms_);
    case 10: return proto::Field<proto::Plain, 10>::read(tag, in, idle_ms_);
    case 11: return proto::Field<proto::Plain, 11>::read(tag, in, received_bytes_);
    case 12: return proto::Field<proto::Plain, 12>::read(tag, in, sent_bytes_);
    case 13: return proto::Field<proto::Plain, 13>::read(tag, in, received_bytes_a_second_);
    case 14: return proto::Field<proto::Plain, 14>::read(tag, in, sent_bytes_a_second_);
    case 15: return proto::Field<proto::Plain, 15>::read(tag, in, requests_an_hour_);
    default: return in.skip(tag);
  }
}
void ConnectionList::Clear() {
  proto::clear(connections_);
  proto::clear(total_);
  proto::clear(missing_nodes_);
}
std::size_t ConnectionList::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(connections_);
  size += proto::Field<proto::Plain, 2>::size(total_);
  size += proto::Field<proto::Plain, 3>::size(missing_nodes_);
  return remember(size);
}
std::uint8_t* ConnectionList::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(connections_, at);
  at = proto::Field<proto::Plain, 2>::write(total_, at);
  at = proto::Field<proto::Plain, 3>::write(missing_nodes_, at);
  return at;
}
bool ConnectionList::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, connections_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, total_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, missing_nodes_);
    default: return in.skip(tag);
  }
}
void CloseConnection::Clear() {
  proto::clear(id_);
}
std::size_t CloseConnection::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(id_);
  return remember(size);
}
std::uint8_t* CloseConnection::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(id_, at);
  return at;
}
bool CloseConnection::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, id_);
    default: return in.skip(tag);
  }
}
void TopicSchema::Clear() {
  proto::clear(topic_);
  proto::clear(of_key_);
  proto::clear(name_);
  proto::clear(texts_);
  proto::clear(message_type_);
}
std::size_t TopicSchema::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(topic_);
  size += proto::Field<proto::Plain, 2>::size(of_key_);
  size += proto::Field<proto::Bytes, 3>::size(name_);
  size += proto::Field<proto::Bytes, 4>::size(texts_);
  size += proto::Field<proto::Bytes, 5>::size(message_type_);
  return remember(size);
}
std::uint8_t* TopicSchema::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(topic_, at);
  at = proto::Field<proto::Plain, 2>::write(of_key_, at);
  at = proto::Field<proto::Bytes, 3>::write(name_, at);
  at = proto::Field<proto::Bytes, 4>::write(texts_, at);
  at = proto::Field<proto::Bytes, 5>::write(message_type_, at);
  return at;
}
bool TopicSchema::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, topic_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, of_key_);
    case 3: return proto::Field<proto::Bytes, 3>::read(tag, in, name_);
    case 4: return proto::Field<proto::Bytes, 4>::read(tag, in, texts_);
    case 5: return proto::Field<proto::Bytes, 5>::read(tag, in, message_type_);
    default: return in.skip(tag);
  }
}
void ReadSchemas::Clear() {
  proto::clear(topic_);
}
std::size_t ReadSchemas::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(topic_);
  return remember(size);
}
std::uint8_t* ReadSchemas::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(topic_, at);
  return at;
}
bool ReadSchemas::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, topic_);
    default: return in.skip(tag);
  }
}
void Schemas::Clear() {
  proto::clear(schemas_);
}
std::size_t Schemas::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(schemas_);
  return remember(size);
}
std::uint8_t* Schemas::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(schemas_, at);
  return at;
}
bool Schemas::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, schemas_);
    default: return in.skip(tag);
  }
}
void SetSchema::Clear() {
  proto::clear(schema_);
}
std::size_t SetSchema::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(schema_);
  return remember(size);
}
std::uint8_t* SetSchema::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(schema_, at);
  return at;
}
bool SetSchema::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, schema_);
    default: return in.skip(tag);
  }
}
void ListTransactions::Clear() {
  proto::clear(find_);
}
std::size_t ListTransactions::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(find_);
  return remember(size);
}
std::uint8_t* ListTransactions::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(find_, at);
  return at;
}
bool ListTransactions::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, find_);
    default: return in.skip(tag);
  }
}
void TransactionDescription::Partition::Clear() {
  proto::clear(topic_);
  proto::clear(partition_);
  proto::clear(first_offset_);
  proto::clear(held_back_);
  proto::clear(unknown_);
}
std::size_t TransactionDescription::Partition::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(topic_);
  size += proto::Field<proto::Plain, 2>::size(partition_);
  size += proto::Field<proto::ZigZag, 3>::size(first_offset_);
  size += proto::Field<proto::Plain, 4>::size(held_back_);
  size += proto::Field<proto::Plain, 5>::size(unknown_);
  return remember(size);
}
std::uint8_t* TransactionDescription::Partition::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(topic_, at);
  at = proto::Field<proto::Plain, 2>::write(partition_, at);
  at = proto::Field<proto::ZigZag, 3>::write(first_offset_, at);
  at = proto::Field<proto::Plain, 4>::write(held_back_, at);
  at = proto::Field<proto::Plain, 5>::write(unknown_, at);
  return at;
}
bool TransactionDescription::Partition::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, topic_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, partition_);
    case 3: return proto::Field<proto::ZigZag, 3>::read(tag, in, first_offset_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, held_back_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, unknown_);
    default: return in.skip(tag);
  }
}
void TransactionDescription::Clear() {
  proto::clear(id_);
  proto::clear(state_);
  proto::clear(owner_);
  proto::clear(producer_id_);
  proto::clear(producer_epoch_);
  proto::clear(start_ms_);
  proto::clear(age_ms_);
  proto::clear(timeout_ms_);
  proto::clear(partition_count_);
  proto::clear(held_back_);
  proto::clear(partitions_);
  proto::clear(incomplete_);
}
std::size_t TransactionDescription::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(id_);
  size += proto::Field<proto::Text, 2>::size(state_);
  size += proto::Field<proto::Bytes, 3>::size(owner_);
  size += proto::Field<proto::Plain, 4>::size(producer_id_);
  size += proto::Field<proto::Plain, 5>::size(producer_epoch_);
  size += proto::Field<proto::ZigZag, 6>::size(start_ms_);
  size += proto::Field<proto::ZigZag, 7>::size(age_ms_);
  size += proto::Field<proto::Plain, 8>::size(timeout_ms_);
  size += proto::Field<proto::Plain, 9>::size(partition_count_);
  size += proto::Field<proto::Plain, 10>::size(held_back_);
  size += proto::Field<proto::Message, 11>::size(partitions_);
  size += proto::Field<proto::Plain, 12>::size(incomplete_);
  return remember(size);
}
std::uint8_t* TransactionDescription::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(id_, at);
  at = proto::Field<proto::Text, 2>::write(state_, at);
  at = proto::Field<proto::Bytes, 3>::write(owner_, at);
  at = proto::Field<proto::Plain, 4>::write(producer_id_, at);
  at = proto::Field<proto::Plain, 5>::write(producer_epoch_, at);
  at = proto::Field<proto::ZigZag, 6>::write(start_ms_, at);
  at = proto::Field<proto::ZigZag, 7>::write(age_ms_, at);
  at = proto::Field<proto::Plain, 8>::write(timeout_ms_, at);
  at = proto::Field<proto::Plain, 9>::write(partition_count_, at);
  at = proto::Field<proto::Plain, 10>::write(held_back_, at);
  at = proto::Field<proto::Message, 11>::write(partitions_, at);
  at = proto::Field<proto::Plain, 12>::write(incomplete_, at);
  return at;
}
bool TransactionDescription::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, id_);
    case 2: return proto::Field<proto::Text, 2>::read(tag, in, state_);
    case 3: return proto::Field<proto::Bytes, 3>::read(tag, in, owner_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, producer_id_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, producer_epoch_);
    case 6: return proto::Field<proto::ZigZag, 6>::read(tag, in, start_ms_);
    case 7: return proto::Field<proto::ZigZag, 7>::read(tag, in, age_ms_);
    case 8: return proto::Field<proto::Plain, 8>::read(tag, in, timeout_ms_);
    case 9: return proto::Field<proto::Plain, 9>::read(tag, in, partition_count_);
    case 10: return proto::Field<proto::Plain, 10>::read(tag, in, held_back_);
    case 11: return proto::Field<proto::Message, 11>::read(tag, in, partitions_);
    case 12: return proto::Field<proto::Plain, 12>::read(tag, in, incomplete_);
    default: return in.skip(tag);
  }
}
void TransactionList::Clear() {
  proto::clear(transactions_);
  proto::clear(total_);
  proto::clear(incomplete_);
}
std::size_t TransactionList::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(transactions_);
  size += proto::Field<proto::Plain, 2>::size(total_);
  size += proto::Field<proto::Plain, 3>::size(incomplete_);
  return remember(size);
}
std::uint8_t* TransactionList::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(transactions_, at);
  at = proto::Field<proto::Plain, 2>::write(total_, at);
  at = proto::Field<proto::Plain, 3>::write(incomplete_, at);
  return at;
}
bool TransactionList::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, transactions_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, total_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, incomplete_);
    default: return in.skip(tag);
  }
}
void DescribeTransaction::Clear() {
  proto::clear(id_);
}
std::size_t DescribeTransaction::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(id_);
  return remember(size);
}
std::uint8_t* DescribeTransaction::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(id_, at);
  return at;
}
bool DescribeTransaction::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, id_);
    default: return in.skip(tag);
  }
}
void AbortTransaction::Clear() {
  proto::clear(id_);
}
std::size_t AbortTransaction::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(id_);
  return remember(size);
}
std::uint8_t* AbortTransaction::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(id_, at);
  return at;
}
bool AbortTransaction::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, id_);
    default: return in.skip(tag);
  }
}
void ReadBacklog::Clear() {
  proto::clear(name_);
}
std::size_t ReadBacklog::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Bytes, 1>::size(name_);
  return remember(size);
}
std::uint8_t* ReadBacklog::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Bytes, 1>::write(name_, at);
  return at;
}
bool ReadBacklog::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Bytes, 1>::read(tag, in, name_);
    default: return in.skip(tag);
  }
}
void Backlog::Clear() {
  proto::clear(is_queue_);
  proto::clear(backlog_);
  proto::clear(partitions_);
  proto::clear(members_);
  proto::clear(uncommitted_);
  proto::clear(finished_);
  proto::clear(lag_);
  proto::clear(stuck_partitions_);
  proto::clear(partitions_without_position_);
  proto::clear(rebalancing_);
  proto::clear(paused_);
  proto::clear(ready_);
  proto::clear(running_);
  proto::clear(waiting_);
  proto::clear(blocked_);
  proto::clear(dead_);
  proto::clear(done_);
  proto::clear(next_due_in_ms_);
}
std::size_t Backlog::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Plain, 1>::size(is_queue_);
  size += proto::Field<proto::Plain, 2>::size(backlog_);
  size += proto::Field<proto::Plain, 3>::size(partitions_);
  size += proto::Field<proto::Plain, 4>::size(members_);
  size += proto::Field<proto::Plain, 5>::size(uncommitted_);
  size += proto::Field<proto::Plain, 6>::size(finished_);
  size += proto::Field<proto::Plain, 10>::size(lag_);
  size += proto::Field<proto::Plain, 11>::size(stuck_partitions_);
  size += proto::Field<proto::Plain, 12>::size(partitions_without_position_);
  size += proto::Field<proto::Plain, 13>::size(rebalancing_);
  size += proto::Field<proto::Plain, 20>::size(paused_);
  size += proto::Field<proto::Plain, 21>::size(ready_);
  size += proto::Field<proto::Plain, 22>::size(running_);
  size += proto::Field<proto::Plain, 23>::size(waiting_);
  size += proto::Field<proto::Plain, 24>::size(blocked_);
  size += proto::Field<proto::Plain, 25>::size(dead_);
  size += proto::Field<proto::Plain, 26>::size(done_);
  size += proto::Field<proto::Plain, 27>::size(next_due_in_ms_);
  return remember(size);
}
std::uint8_t* Backlog::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Plain, 1>::write(is_queue_, at);
  at = proto::Field<proto::Plain, 2>::write(backlog_, at);
  at = proto::Field<proto::Plain, 3>::write(partitions_, at);
  at = proto::Field<proto::Plain, 4>::write(members_, at);
  at = proto::Field<proto::Plain, 5>::write(uncommitted_, at);
  at = proto::Field<proto::Plain, 6>::write(finished_, at);
  at = proto::Field<proto::Plain, 10>::write(lag_, at);
  at = proto::Field<proto::Plain, 11>::write(stuck_partitions_, at);
  at = proto::Field<proto::Plain, 12>::write(partitions_without_position_, at);
  at = proto::Field<proto::Plain, 13>::write(rebalancing_, at);
  at = proto::Field<proto::Plain, 20>::write(paused_, at);
  at = proto::Field<proto::Plain, 21>::write(ready_, at);
  at = proto::Field<proto::Plain, 22>::write(running_, at);
  at = proto::Field<proto::Plain, 23>::write(waiting_, at);
  at = proto::Field<proto::Plain, 24>::write(blocked_, at);
  at = proto::Field<proto::Plain, 25>::write(dead_, at);
  at = proto::Field<proto::Plain, 26>::write(done_, at);
  at = proto::Field<proto::Plain, 27>::write(next_due_in_ms_, at);
  return at;
}
bool Backlog::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Plain, 1>::read(tag, in, is_queue_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, backlog_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, partitions_);
    case 4: return proto::Field<proto::Plain, 4>::read(tag, in, members_);
    case 5: return proto::Field<proto::Plain, 5>::read(tag, in, uncommitted_);
    case 6: return proto::Field<proto::Plain, 6>::read(tag, in, finished_);
    case 10: return proto::Field<proto::Plain, 10>::read(tag, in, lag_);
    case 11: return proto::Field<proto::Plain, 11>::read(tag, in, stuck_partitions_);
    case 12: return proto::Field<proto::Plain, 12>::read(tag, in, partitions_without_position_);
    case 13: return proto::Field<proto::Plain, 13>::read(tag, in, rebalancing_);
    case 20: return proto::Field<proto::Plain, 20>::read(tag, in, paused_);
    case 21: return proto::Field<proto::Plain, 21>::read(tag, in, ready_);
    case 22: return proto::Field<proto::Plain, 22>::read(tag, in, running_);
    case 23: return proto::Field<proto::Plain, 23>::read(tag, in, waiting_);
    case 24: return proto::Field<proto::Plain, 24>::read(tag, in, blocked_);
    case 25: return proto::Field<proto::Plain, 25>::read(tag, in, dead_);
    case 26: return proto::Field<proto::Plain, 26>::read(tag, in, done_);
    case 27: return proto::Field<proto::Plain, 27>::read(tag, in, next_due_in_ms_);
    default: return in.skip(tag);
  }
}
}
