// See partitioner.h.
#include "protocol/base/partitioner.h"

#include "protocol/base/bytes.h"

namespace sluice {

std::uint32_t murmur2(std::string_view text) {
  constexpr std::uint32_t kSeed = 0x9747b28c;
  constexpr std::uint32_t kMix = 0x5bd1e995;
  const ByteSpan bytes = as_bytes(text);
  std::uint32_t hash = kSeed ^ static_cast<std::uint32_t>(bytes.size());
  std::size_t at = 0;
  for (; at + 4 <= bytes.size(); at += 4) {
    std::uint32_t word = load_le<std::uint32_t>(bytes.data() + at) * kMix;
    word ^= word >> 24;
    hash = (hash * kMix) ^ (word * kMix);
  }
  const std::size_t left = bytes.size() - at;
  if (left == 3) hash ^= static_cast<std::uint32_t>(bytes[at + 2]) << 16;
  if (left >= 2) hash ^= static_cast<std::uint32_t>(bytes[at + 1]) << 8;
  if (left >= 1) {
    hash ^= static_cast<std::uint32_t>(bytes[at]);
    hash *= kMix;
  }
  hash ^= hash >> 13;
  hash *= kMix;
  return hash ^ (hash >> 15);
}

}  // namespace sluice
