// Reads the zigzag varints of Kafka's records, for the loops that see every record. Other code uses ByteReader. Pure.
#pragma once

#include <cstddef>
#include <limits>
#include <type_traits>

namespace sluice {

template <class Raw>
constexpr std::make_signed_t<Raw> from_zigzag(Raw raw) {
  return static_cast<std::make_signed_t<Raw>>((raw >> 1) ^ (~(raw & 1) + 1));
}

/// Reads a zigzag varint with T's bits at `at`. Returns the position
/// behind it, or nullptr if it does not end before `end` or is too long.
template <class T>
[[gnu::always_inline]] inline const std::byte* read_zigzag(const std::byte* at, const std::byte* end, T& value) {
  using Raw = std::make_unsigned_t<T>;
  constexpr int kBits = std::numeric_limits<Raw>::digits;
  constexpr int kLastShift = (kBits - 1) / 7 * 7;
  if (end - at >= 2) {  // most numbers have at most two bytes
    const auto first = static_cast<Raw>(at[0]), second = static_cast<Raw>(at[1]);
    if (first < 0x80) {
      value = from_zigzag(first);
      return at + 1;
    }
    if (second < 0x80) {
      value = from_zigzag<Raw>((first & 0x7f) | second << 7);
      return at + 2;
    }
  }
  Raw raw = 0;
  for (int shift = 0; shift <= kLastShift && at != end; shift += 7) {
    const auto byte = static_cast<Raw>(*at++);
    if (shift == kLastShift && byte >> (kBits - kLastShift) != 0) return nullptr;
    raw |= (byte & 0x7f) << shift;
    if ((byte & 0x80) == 0) {
      value = from_zigzag(raw);
      return at;
    }
  }
  return nullptr;
}

}  // namespace sluice
