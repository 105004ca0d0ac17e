// Joins the payloads of PIECE frames to the long frames that they carry.
//
// A frame gets its whole buffer as soon as its length is known. A buffer that grows would copy a frame of several
// megabytes twice, which would be most of a follower's work. Only nodes with the cluster's key send pieces.
// Thread safety: the shard's thread. Owner: Channel.
#pragma once

#include <array>
#include <memory>
#include <optional>

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/base/frame_reader.h"

namespace sluice::broker {

class LongFrames {
 public:
  /// Uses bytes from the front of `piece`, up to the end of a frame. Returns that frame without its length field, or
  /// nothing if all bytes are used. Errors: malformed, too_large.
  Result<std::optional<SharedBytes>> take(ByteSpan& piece, std::size_t most_bytes);

 private:
  std::array<std::byte, FrameReader::kLengthBytes> length_{};
  std::shared_ptr<std::byte[]> frame_;  ///< null while the length is read
  std::size_t size_ = 0, filled_ = 0;
};

}  // namespace sluice::broker
