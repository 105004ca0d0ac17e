// The frame around each message of gRPC. Pure. Owner: protocol/transport/web.
//
//   | compressed: 1 byte | size: 4 bytes, big-endian | message |
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "protocol/base/bytes.h"

namespace sluice::web {

inline constexpr std::size_t kGrpcPrefixBytes = 5;

/// The bytes before a message that is not compressed.
inline std::string grpc_prefix(std::string_view message) {
  std::string prefix(kGrpcPrefixBytes, '\0');
  store_be(reinterpret_cast<std::byte*>(prefix.data()) + 1, static_cast<std::uint32_t>(message.size()));
  return prefix;
}

/// `frame` must have a whole prefix.
inline std::size_t grpc_message_bytes(std::string_view frame) {
  return load_be<std::uint32_t>(as_bytes(frame).data() + 1);
}

}  // namespace sluice::web
