#include "protocol/base/frame_reader.h"

namespace sluice {
namespace {

constexpr std::size_t kStreamingSign = 4 << 10;

}  // namespace

std::size_t FrameReader::claimed_size() const {
  if (awaited_ != 0) return awaited_;
  if (pending() < kLengthBytes) return 0;
  const base::Result<std::size_t> size = rule_(buffer_.get() + begin_, max_frame_bytes_);
  return size ? kLengthBytes + *size : 0;
}

bool FrameReader::must_renew() const {
  // Replace a nearly full buffer early only if the frame at its end does not fit anyway.
  const std::size_t claimed = claimed_size();
  const bool frame_fits = claimed != 0 && claimed <= capacity_ - begin_ && end_ < capacity_;
  const std::size_t space = may_rewind() ? capacity_ : capacity_ - end_;
  // A frame of the last one's size would arrive in two parts, and would be copied in between.
  const bool next_is_split = pending() == 0 && space < last_size_ && last_size_ <= first_capacity();
  // The next frame may take any time to come. Wait for it with a small buffer, unless more data is already there.
  const bool too_large_to_wait = pending() == 0 && capacity_ > kMostFirstCapacity && !streaming_;
  return (space < kLeastSpace && !frame_fits) || next_is_split || too_large_to_wait;
}

std::size_t FrameReader::renewed_capacity() const {
  const std::size_t kept = pending();
  std::size_t capacity = first_capacity();
  if (const std::size_t claimed = claimed_size(); claimed != 0) {
    const std::size_t earned = std::max(2 * kept, std::min(last_size_, kMostEarned));
    // A little more room than the frame needs shows whether another frame follows at once.
    const std::size_t wanted = claimed + (bulk_allowed_ ? kStreamingSign : 0);
    capacity = std::max(capacity, claimed <= earned ? wanted : earned);
  }
  return std::max(capacity, kept + kLeastSpace);
}

std::size_t FrameReader::next_buffer() const { return must_renew() ? renewed_capacity() : 0; }

MutableByteSpan FrameReader::prepare() {
  if (must_renew()) {
    renew();
  } else if (may_rewind()) {
    static_cast<void>(std::shared_ptr(buffer_));  // synchronises with the threads that dropped the slices
    begin_ = end_ = 0;
  }
  return {buffer_.get() + end_, capacity_ - end_};
}

void FrameReader::renew() {
  const std::size_t capacity = renewed_capacity();
  const bool of_small_frames = capacity_ > 0 && capacity_ <= kMostFirstCapacity && claimed_size() <= kMostFirstCapacity;
  if (of_small_frames && first_capacity_ < kMostFirstCapacity) first_capacity_ *= 2;
  move_to(capacity);
}

void FrameReader::leave_large_buffer() {
  constexpr std::size_t kLittle = 8;
  if (pending() == 0)
    release_if_empty();
  else if (capacity_ > kMostFirstCapacity && pending() <= capacity_ / kLittle)
    move_to(pending() + kLeastSpace);
}

void FrameReader::move_to(std::size_t capacity) {
  const std::size_t kept = pending();
  auto fresh = std::make_shared_for_overwrite<std::byte[]>(capacity);
  if (kept > 0) std::memcpy(fresh.get(), buffer_.get() + begin_, kept);
  buffer_ = std::move(fresh);
  capacity_ = capacity;
  begin_ = 0;
  end_ = kept;
}

void FrameReader::commit(std::size_t n) {
  CHECK(n <= capacity_ - end_, "no more is received than there was space for");
  end_ += n;
  const std::size_t claimed = claimed_size();
  streaming_ = end_ == capacity_ && claimed != 0 && claimed < pending();
  if (streaming_)
    first_capacity_ = std::min(2 * first_capacity_, kMostBulkCapacity);
  else if (n < first_capacity_ / 4)
    first_capacity_ = std::max(first_capacity_ / 2, kLeastCapacity);
}

void FrameReader::feed(ByteSpan bytes) {
  while (!bytes.empty()) {
    const MutableByteSpan space = prepare();
    const std::size_t n = std::min(space.size(), bytes.size());
    std::memcpy(space.data(), bytes.data(), n);
    commit(n);
    bytes = bytes.subspan(n);
  }
}

base::Result<std::optional<SharedBytes>> FrameReader::next() {
  if (pending() < kLengthBytes) return std::nullopt;
  const base::Result<std::size_t> length = rule_(buffer_.get() + begin_, max_frame_bytes_);
  if (!length) return fail(length.error());
  const std::size_t size = *length;
  if (pending() - kLengthBytes < size) return std::nullopt;
  SharedBytes frame(buffer_, ByteSpan(buffer_.get() + begin_ + kLengthBytes, size), capacity_);
  begin_ += kLengthBytes + size;
  last_size_ = kLengthBytes + size;
  return frame;
}

const std::byte* FrameReader::pass_length() {
  CHECK(pending() >= kLengthBytes);
  begin_ += kLengthBytes;
  return buffer_.get() + begin_ - kLengthBytes;
}

SharedBytes FrameReader::take(std::size_t most) {
  const std::size_t size = std::min(most, pending());
  SharedBytes bytes(buffer_, ByteSpan(buffer_.get() + begin_, size), capacity_);
  begin_ += size;
  return bytes;
}

std::optional<SharedBytes> FrameReader::take_whole(std::size_t size) {
  awaited_ = pending() < size ? size : 0;
  if (awaited_ != 0) return std::nullopt;
  last_size_ = size;
  return take(size);
}

void FrameReader::release_if_empty() {
  if (pending() > 0) return;
  buffer_.reset();
  capacity_ = begin_ = end_ = 0;
}

}  // namespace sluice
