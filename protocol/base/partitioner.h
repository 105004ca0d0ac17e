// Which partition a key goes to: the same as Java's client chooses, so that producers of both keep one order a key.
// Source: Kafka's documented default partitioner, murmur2 (Austin Appleby, public domain) with seed 0x9747b28c.
#pragma once

#include <cstdint>
#include <string_view>

namespace sluice {

std::uint32_t murmur2(std::string_view bytes);
/// `partitions` >= 1.
inline std::int32_t partition_of_key(std::string_view key, std::int32_t partitions) {
  return static_cast<std::int32_t>(murmur2(key) & 0x7fffffffU) % partitions;
}

}  // namespace sluice
