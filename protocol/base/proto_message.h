// Protobuf messages without Google's runtime. scripts/proto_messages, a plugin of protoc,
// generates classes from *.proto files, which use this header.
//
// One program cannot contain two versions of Google's runtime, and libsluice must not choose the
// version for the programs that use it. The functions have the names of Google's own. The wire format
// is that of Protobuf (https://protobuf.dev/programming-guides/encoding) with proto3's rules: fields
// with the value zero are left out, `string` fields must be UTF-8, and unknown fields are skipped.
// Supported types: the varints (int, uint, sint, bool, enum), fixed64, string, bytes, messages.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace sluice {

namespace proto {

/// The rest of a buffer that is being read. If a function returns false, the input is malformed.
class Input {
 public:
  explicit Input(std::string_view bytes)
      : at_(reinterpret_cast<const std::uint8_t*>(bytes.data())), end_(at_ + bytes.size()) {}

  bool at_end() const { return at_ == end_; }
  bool varint(std::uint64_t& value) {
    if (at_ != end_ && *at_ < 0x80) {
      value = *at_++;
      return true;
    }
    return long_varint(value);
  }
  bool fixed64(std::uint64_t& value);
  bool bytes(std::string_view& value);
  /// Reads a field's number and wire type.
  bool tag(std::uint32_t& value);
  /// Skips the value of an unknown field.
  bool skip(std::uint32_t tag, int depth = 0);

 private:
  bool long_varint(std::uint64_t& value);
  bool advance(std::uint64_t size);

  const std::uint8_t* at_;
  const std::uint8_t* end_;
};

}  // namespace proto

/// A message. Not thread-safe: encoding also changes a const message, which remembers its sizes.
class ProtoMessage {
 public:
  virtual ~ProtoMessage() = default;

  /// Resets the message to its initial state, but keeps its memory for reuse.
  virtual void Clear() = 0;
  /// Returns the size of the encoded message. Encode it before the message changes.
  virtual std::size_t ByteSizeLong() const = 0;
  std::size_t GetCachedSize() const { return cached_size_; }
  /// Writes the encoded message and returns the end of its bytes. Call ByteSizeLong() first.
  virtual std::uint8_t* SerializeWithCachedSizesToArray(std::uint8_t* at) const = 0;

  std::string SerializeAsString() const;
  /// Replaces the message with the encoded one in `bytes`. Returns false if the
  /// bytes are not such a message; the message's content is then undefined.
  bool ParseFromString(std::string_view bytes);
  bool ParseFromArray(const void* data, int size) {
    return ParseFromString({static_cast<const char*>(data), static_cast<std::size_t>(size)});
  }
  /// Reads the input into the message, without clearing it first.
  bool merge(proto::Input in);

 protected:
  ProtoMessage() = default;
  ProtoMessage(const ProtoMessage&) = default;
  ProtoMessage(ProtoMessage&&) = default;
  ProtoMessage& operator=(const ProtoMessage&) = default;
  ProtoMessage& operator=(ProtoMessage&&) = default;

  virtual bool read_field(std::uint32_t tag, proto::Input& in) = 0;
  std::size_t remember(std::size_t size) const {
    cached_size_ = static_cast<std::uint32_t>(size);
    return size;
  }

 private:
  mutable std::uint32_t cached_size_ = 0;
};

}  // namespace sluice
