#include "broker/peer/long_frames.h"

#include <algorithm>
#include <utility>

#include "protocol/native/frame.h"

namespace sluice::broker {

Result<std::optional<SharedBytes>> LongFrames::take(ByteSpan& piece, std::size_t most_bytes) {
  const auto fills = [&](std::byte* into, std::size_t size) {
    const std::size_t taken = std::min(size - filled_, piece.size());
    std::copy_n(piece.data(), taken, into + filled_);
    piece = piece.subspan(taken);
    filled_ = (filled_ + taken) % size;
    return taken > 0 && filled_ == 0;
  };
  if (!frame_) {
    if (!fills(length_.data(), length_.size())) return std::nullopt;
    const auto size = native::frame_length(length_.data(), most_bytes);
    if (!size) return fail(size.error());
    size_ = *size;
    frame_ = std::make_shared_for_overwrite<std::byte[]>(size_);
  }
  if (!fills(frame_.get(), size_)) return std::nullopt;
  const ByteSpan bytes(frame_.get(), size_);
  return SharedBytes(std::exchange(frame_, nullptr), bytes, size_);
}

}  // namespace sluice::broker
