// Made of protocol/native/transaction_writer.proto by scripts/proto_messages.
#include "protocol/native/transaction_writer.pb.h"
namespace sluice::native::pb {
void WriterIdentity::Clear() {
  proto::clear(id_);
  proto::clear(producer_id_);
  proto::clear(producer_epoch_);
}
std::size_t WriterIdentity::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Text, 1>::size(id_);
  size += proto::Field<proto::Plain, 2>::size(producer_id_);
  size += proto::Field<proto::Plain, 3>::size(producer_epoch_);
  return remember(size);
}
std::uint8_t* WriterIdentity::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Text, 1>::write(id_, at);
  at = proto::Field<proto::Plain, 2>::write(producer_id_, at);
  at = proto::Field<proto::Plain, 3>::write(producer_epoch_, at);
  return at;
}
bool WriterIdentity::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Text, 1>::read(tag, in, id_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, producer_id_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, producer_epoch_);
    default: return in.skip(tag);
  }
}
void InitTransactions::Clear() {
  proto::clear(writer_);
  proto::clear(timeout_ms_);
  proto::clear(continues_);
}
std::size_t InitTransactions::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(writer_);
  size += proto::Field<proto::Plain, 2>::size(timeout_ms_);
  size += proto::Field<proto::Plain, 3>::size(continues_);
  return remember(size);
}
std::uint8_t* InitTransactions::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(writer_, at);
  at = proto::Field<proto::Plain, 2>::write(timeout_ms_, at);
  at = proto::Field<proto::Plain, 3>::write(continues_, at);
  return at;
}
bool InitTransactions::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, writer_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, timeout_ms_);
    case 3: return proto::Field<proto::Plain, 3>::read(tag, in, continues_);
    default: return in.skip(tag);
  }
}
void KeepTransactions::Clear() {
  proto::clear(writer_);
}
std::size_t KeepTransactions::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(writer_);
  return remember(size);
}
std::uint8_t* KeepTransactions::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(writer_, at);
  return at;
}
bool KeepTransactions::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, writer_);
    default: return in.skip(tag);
  }
}
void EndTransaction::Clear() {
  proto::clear(writer_);
  proto::clear(commit_);
}
std::size_t EndTransaction::ByteSizeLong() const {
  std::size_t size = 0;
  size += proto::Field<proto::Message, 1>::size(writer_);
  size += proto::Field<proto::Plain, 2>::size(commit_);
  return remember(size);
}
std::uint8_t* EndTransaction::SerializeWithCachedSizesToArray(std::uint8_t* at) const {
  at = proto::Field<proto::Message, 1>::write(writer_, at);
  at = proto::Field<proto::Plain, 2>::write(commit_, at);
  return at;
}
bool EndTransaction::read_field(std::uint32_t tag, proto::Input& in) {
  switch (tag >> 3) {
    case 1: return proto::Field<proto::Message, 1>::read(tag, in, writer_);
    case 2: return proto::Field<proto::Plain, 2>::read(tag, in, commit_);
    default: return in.skip(tag);
  }
}
}
