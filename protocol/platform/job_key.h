// The hash by which a queue with `per_key` knows the key of a job. Brokers and backups store it, so it must never change. Pure.
#pragma once

#include <algorithm>
#include <cstdint>

#include "protocol/base/bytes.h"

namespace sluice {

/// job_key_of() looks at no more of a key, so a leader need not keep a huge one in memory.
inline constexpr std::size_t kMostHashedKeyBytes = 1U << 20;

/// FNV-1a, but never 0. Two keys with the same hash only share their line.
inline std::uint64_t job_key_of(ByteSpan key) {
  std::uint64_t hash = 0xcbf29ce484222325ULL;
  for (const std::byte byte : key.first(std::min(key.size(), kMostHashedKeyBytes)))
    hash = (hash ^ static_cast<std::uint64_t>(byte)) * 0x100000001b3ULL;
  return std::max<std::uint64_t>(hash, 1);
}

}  // namespace sluice
