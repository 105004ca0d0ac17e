// The members of generated messages (proto_message.h), and how each kind of field is measured, written and read.
// `Nested` and `Repeated` keep their memory when they are cleared, so that a reused message allocates little.
#pragma once

#include <algorithm>
#include <bit>
#include <concepts>
#include <iterator>
#include <memory>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

#include "protocol/base/proto_message.h"
#include "protocol/base/utf8.h"

namespace sluice::proto {

template <class T>
void clear(T& value) {
  if constexpr (requires { value.Clear(); })
    value.Clear();
  else if constexpr (requires { value.reset(); })
    value.reset();
  else if constexpr (requires { value.clear(); })
    value.clear();
  else
    value = T{};
}

/// The owner of a text or a message. All messages share one type, which saves the compiler a pointer and a vector for each.
template <class T>
using Owner = std::unique_ptr<std::conditional_t<std::is_same_v<T, std::string>, std::string, ProtoMessage>>;

/// A field that has a message, or none.
template <class T>
class Nested {
 public:
  Nested() = default;
  Nested(const Nested& other) : value_(other.has() ? new T(*other) : nullptr), has_(other.has_) {}
  Nested(Nested&& other) noexcept : value_(std::move(other.value_)), has_(std::exchange(other.has_, false)) {}
  Nested& operator=(Nested other) noexcept {
    std::swap(value_, other.value_);
    std::swap(has_, other.has_);
    return *this;
  }
  ~Nested() = default;

  bool has() const { return has_; }
  const T& operator*() const {
    static const T kAbsent;
    return has_ ? held() : kAbsent;
  }
  T* make() {
    if (!has_) {
      if (value_)
        held().Clear();
      else
        value_.reset(new T());
      has_ = true;
    }
    return &held();
  }
  void reset() { has_ = false; }

 private:
  T& held() const { return static_cast<T&>(*value_); }

  Owner<T> value_;
  bool has_ = false;
};

/// A list of messages or texts. Their addresses do not change while it grows.
template <class T>
class Repeated {
  template <class Item>
  class Iterator {
   public:
    using difference_type = std::ptrdiff_t;
    using value_type = std::remove_const_t<Item>;
    Iterator() = default;
    explicit Iterator(const Owner<T>* at) : at_(at) {}
    Item& operator*() const { return static_cast<Item&>(**at_); }
    Item* operator->() const { return &**this; }
    Iterator& operator++() { return ++at_, *this; }
    Iterator operator++(int) { return Iterator(at_++); }
    difference_type operator-(const Iterator& other) const { return at_ - other.at_; }
    bool operator==(const Iterator&) const = default;

   private:
    const Owner<T>* at_ = nullptr;
  };

 public:
  using value_type = T;

  Repeated() = default;
  Repeated(const Repeated& other) {
    for (const T& item : other) *Add() = item;
  }
  Repeated(Repeated&& other) noexcept : items_(std::move(other.items_)), size_(std::exchange(other.size_, 0)) {}
  Repeated& operator=(Repeated other) noexcept {
    std::swap(items_, other.items_);
    std::swap(size_, other.size_);
    return *this;
  }
  ~Repeated() = default;

  int size() const { return static_cast<int>(size_); }
  bool empty() const { return size_ == 0; }
  const T& operator[](int index) const { return held(static_cast<std::size_t>(index)); }
  T& operator[](int index) { return held(static_cast<std::size_t>(index)); }
  auto begin() const { return Iterator<const T>(items_.data()); }
  auto end() const { return Iterator<const T>(items_.data() + size_); }
  auto begin() { return Iterator<T>(items_.data()); }
  auto end() { return Iterator<T>(items_.data() + size_); }
  T* Add() {
    if (size_ == items_.size())
      items_.push_back(Owner<T>(new T()));
    else
      clear(held(size_));
    return &held(size_++);
  }
  void Clear() { size_ = 0; }

 private:
  T& held(std::size_t index) const { return static_cast<T&>(*items_[index]); }

  std::vector<Owner<T>> items_;  // items behind size_ are kept for reuse
  std::size_t size_ = 0;
};

template <class Text>
void assign(std::string& to, Text&& text) {
  to = std::forward<Text>(text);
}
inline void assign(std::string& to, const void* data, std::size_t size) {
  to.assign(static_cast<const char*>(data), size);
}

inline std::size_t varint_size(std::uint64_t value) {
  return static_cast<std::size_t>(std::bit_width(value | 1) * 9 + 64) / 64;
}
inline std::uint8_t* put_varint(std::uint64_t value, std::uint8_t* at) {
  for (; value >= 0x80; value >>= 7) *at++ = static_cast<std::uint8_t>(value | 0x80);
  *at++ = static_cast<std::uint8_t>(value);
  return at;
}

/// The encoding of a single value behind its tag: int32 and similar types, bool and enumerations.
struct Plain {
  static constexpr std::uint32_t kWire = 0;
  template <class T>
  static std::uint64_t to_wire(T value) {
    return static_cast<std::uint64_t>(static_cast<std::int64_t>(value));  // negative values take ten bytes
  }
  template <class T>
  static T from_wire(std::uint64_t wire) {
    if constexpr (std::same_as<T, bool>)
      return wire != 0;
    else if constexpr (std::is_enum_v<T>)
      return static_cast<T>(static_cast<std::int32_t>(wire));
    else
      return static_cast<T>(wire);
  }
  template <class T>
  static std::size_t size(T value) {
    return varint_size(to_wire(value));
  }
  template <class T>
  static std::uint8_t* write(T value, std::uint8_t* at) {
    return put_varint(to_wire(value), at);
  }
  template <class T>
  static bool read(Input& in, T& value) {
    std::uint64_t wire = 0;
    if (!in.varint(wire)) return false;
    value = from_wire<T>(wire);
    return true;
  }
};

/// sint32 and sint64, which have short encodings for small negative numbers too.
struct ZigZag {
  static constexpr std::uint32_t kWire = 0;
  static std::uint64_t to_wire(std::int64_t value) {
    return (static_cast<std::uint64_t>(value) << 1) ^ static_cast<std::uint64_t>(value >> 63);
  }
  static std::size_t size(std::int64_t value) { return varint_size(to_wire(value)); }
  static std::uint8_t* write(std::int64_t value, std::uint8_t* at) { return put_varint(to_wire(value), at); }
  template <class T>
  static bool read(Input& in, T& value) {
    std::uint64_t wire = 0;
    if (!in.varint(wire)) return false;
    if constexpr (sizeof(T) == 4) wire &= 0xffffffff;
    value = static_cast<T>((wire >> 1) ^ (~(wire & 1) + 1));
    return true;
  }
};

/// fixed64: eight bytes, for numbers that are mostly large.
struct Fixed64 {
  static constexpr std::uint32_t kWire = 1;
  static std::size_t size(std::uint64_t) { return 8; }
  static std::uint8_t* write(std::uint64_t value, std::uint8_t* at) {
    for (int shift = 0; shift < 64; shift += 8) *at++ = static_cast<std::uint8_t>(value >> shift);
    return at;
  }
  static bool read(Input& in, std::uint64_t& value) { return in.fixed64(value); }
};

struct Bytes {
  static constexpr std::uint32_t kWire = 2;
  static std::size_t size(const std::string& value) { return varint_size(value.size()) + value.size(); }
  static std::uint8_t* write(const std::string& value, std::uint8_t* at) {
    at = put_varint(value.size(), at);
    return std::copy_n(reinterpret_cast<const std::uint8_t*>(value.data()), value.size(), at);
  }
  static bool read(Input& in, std::string& value) {
    std::string_view bytes;
    if (!in.bytes(bytes)) return false;
    value.assign(bytes);
    return true;
  }
};

struct Text : Bytes {
  static bool read(Input& in, std::string& value) { return Bytes::read(in, value) && is_utf8(value); }
};

struct Message {
  static constexpr std::uint32_t kWire = 2;
  static std::size_t size(const ProtoMessage& value) {
    const std::size_t size = value.ByteSizeLong();
    return varint_size(size) + size;
  }
  static std::uint8_t* write(const ProtoMessage& value, std::uint8_t* at) {
    return value.SerializeWithCachedSizesToArray(put_varint(value.GetCachedSize(), at));
  }
  static bool read(Input& in, ProtoMessage& value) {
    std::string_view bytes;
    return in.bytes(bytes) && value.merge(Input(bytes));
  }
};

/// The field with `number`, whose values have the encoding `Kind`. The member's type
/// decides the rest. A plain value is left out if it is zero. The other types are
/// std::optional, Nested, Repeated, and std::vector for repeated numbers, which are packed.
template <class Kind, std::uint32_t number>
struct Field {
  static constexpr std::uint32_t kTag = number << 3 | Kind::kWire;
  static constexpr std::size_t kTagSize = kTag < 0x80 ? 1 : 2;
  static_assert(kTag < 0x4000, "a field's number is below 2048");

  static std::uint8_t* put_tag(std::uint32_t tag, std::uint8_t* at) { return put_varint(tag, at); }

  template <class T>
  static std::size_t size(const T& value) {
    return value == T{} ? 0 : kTagSize + Kind::size(value);
  }
  static std::size_t size(const std::string& value) { return value.empty() ? 0 : kTagSize + Kind::size(value); }
  template <class T>
  static std::size_t size(const std::optional<T>& value) {
    return value ? kTagSize + Kind::size(*value) : 0;
  }
  template <class T>
  static std::size_t size(const Nested<T>& value) {
    return value.has() ? kTagSize + Kind::size(*value) : 0;
  }
  template <class T>
  static std::size_t size(const Repeated<T>& values) {
    std::size_t all = 0;
    for (const T& value : values) all += kTagSize + Kind::size(value);
    return all;
  }
  template <class T>
  static std::size_t size(const std::vector<T>& values) {
    const std::size_t all = packed_size(values);
    return values.empty() ? 0 : kTagSize + varint_size(all) + all;
  }

  template <class T>
  static std::uint8_t* write(const T& value, std::uint8_t* at) {
    return value == T{} ? at : Kind::write(value, put_tag(kTag, at));
  }
  static std::uint8_t* write(const std::string& value, std::uint8_t* at) {
    return value.empty() ? at : Kind::write(value, put_tag(kTag, at));
  }
  template <class T>
  static std::uint8_t* write(const std::optional<T>& value, std::uint8_t* at) {
    return value ? Kind::write(*value, put_tag(kTag, at)) : at;
  }
  template <class T>
  static std::uint8_t* write(const Nested<T>& value, std::uint8_t* at) {
    return value.has() ? Kind::write(*value, put_tag(kTag, at)) : at;
  }
  template <class T>
  static std::uint8_t* write(const Repeated<T>& values, std::uint8_t* at) {
    for (const T& value : values) at = Kind::write(value, put_tag(kTag, at));
    return at;
  }
  template <class T>
  static std::uint8_t* write(const std::vector<T>& values, std::uint8_t* at) {
    if (values.empty()) return at;
    at = put_varint(packed_size(values), put_tag(number << 3 | 2, at));
    for (const T value : values) at = Kind::write(value, at);
    return at;
  }

  /// A value with another wire type is skipped like an unknown field.
  template <class T>
  static bool read(std::uint32_t tag, Input& in, T& value) {
    return tag == kTag ? Kind::read(in, value) : in.skip(tag);
  }
  template <class T>
  static bool read(std::uint32_t tag, Input& in, std::optional<T>& value) {
    return tag == kTag ? Kind::read(in, value.emplace()) : in.skip(tag);
  }
  template <class T>
  static bool read(std::uint32_t tag, Input& in, Nested<T>& value) {
    return tag == kTag ? Kind::read(in, *value.make()) : in.skip(tag);
  }
  template <class T>
  static bool read(std::uint32_t tag, Input& in, Repeated<T>& values) {
    return tag == kTag ? Kind::read(in, *values.Add()) : in.skip(tag);
  }
  template <class T>
  static bool read(std::uint32_t tag, Input& in, std::vector<T>& values) {
    if (tag == kTag) return Kind::read(in, values.emplace_back());
    std::string_view packed;
    if ((tag & 7) != 2) return in.skip(tag);
    if (!in.bytes(packed)) return false;
    for (Input each(packed); !each.at_end();) {
      if (!Kind::read(each, values.emplace_back())) return false;
    }
    return true;
  }

 private:
  template <class T>
  static std::size_t packed_size(const std::vector<T>& values) {
    std::size_t all = 0;
    for (const T value : values) all += Kind::size(value);
    return all;
  }
};

}  // namespace sluice::proto
