// Builds a Protobuf message out of numbered fields. Equal calls give equal bytes. Pure. Owner: client/agent/xds.
#pragma once

#include <chrono>
#include <protozero/pbf_writer.hpp>
#include <string>
#include <string_view>

#include "client/agent/xds/fields.h"

namespace sluice::agent::xds {

inline constexpr std::string_view kTypeUrlPrefix = "type.googleapis.com/";

class Proto {
 public:
  /// Also for a bool and for an enumeration.
  Proto& number(Field field, std::uint64_t value) {
    protozero::pbf_writer(bytes_).add_uint64(field, value);
    return *this;
  }
  Proto& real(Field field, double value) {
    protozero::pbf_writer(bytes_).add_double(field, value);
    return *this;
  }
  Proto& text(Field field, std::string_view value) {
    protozero::pbf_writer(bytes_).add_bytes(field, value.data(), value.size());
    return *this;
  }
  Proto& message(Field field, const Proto& value) { return text(field, value.bytes_); }
  /// For a UInt32Value and for a BoolValue.
  Proto& wrapped(Field field, std::uint32_t value) {
    return message(field, Proto().number(uint32_value::kValue, value));
  }
  Proto& duration(Field field, std::chrono::milliseconds value) {
    const auto ms = static_cast<std::uint64_t>(value.count());
    return message(field,
                   Proto().number(duration::kSeconds, ms / 1000).number(duration::kNanos, ms % 1000 * 1'000'000));
  }
  Proto& any(Field field, std::string_view type, const Proto& value) {
    return message(field,
                   Proto().text(any::kTypeUrl, std::string(kTypeUrlPrefix).append(type)).message(any::kValue, value));
  }
  /// These two add an entry to a map.
  Proto& entry(Field field, std::string_view key, const Proto& value) {
    return message(field, Proto().text(kEntryKey, key).message(kEntryValue, value));
  }
  Proto& any_entry(Field field, std::string_view key, std::string_view type, const Proto& value) {
    return message(field, Proto().text(kEntryKey, key).any(kEntryValue, type, value));
  }

  const std::string& bytes() const { return bytes_; }
  friend bool operator==(const Proto&, const Proto&) = default;

 private:
  static constexpr Field kEntryKey = 1, kEntryValue = 2;
  std::string bytes_;
};

}  // namespace sluice::agent::xds
