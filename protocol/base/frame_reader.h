// Cuts a connection's byte stream into frames that begin with a length.
// Each frame is a slice of the receive buffer and is not copied.
//
//   FrameReader frames(length_rule, max_frame_bytes);
//   loop: space = frames.prepare(); n = receive into space; frames.commit(n);
//         while (auto frame = frames.next(); frame && *frame) handle(**frame);
//
// Invariants:
//  - memory follows the bytes that arrived, never a claimed length.
//    The claim is checked as soon as its four bytes are there;
//  - a buffer starts small and doubles. Up to kMostEarned it may
//    at once get the size of the connection's last whole frame;
//  - at the beginning of a frame, the buffer has the size of the
//    data that usually arrives at once, up to kMostFirstCapacity;
//  - bulk transfers may use up to kMostBulkCapacity, if that is allowed and the sender's next frame
//    follows at once. If none follows, the buffer that waits for the next frame is small again;
//  - bytes that were handed out are not overwritten before the last
//    slice of the buffer is gone, so other threads may read them.
//
// Owner: protocol/base; each protocol has its length rule, and each connection has a reader. Pure: no I/O, no clock.
#pragma once

#include <memory>
#include <optional>

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"

namespace sluice {

class FrameReader {
 public:
  static constexpr std::size_t kLeastCapacity = 1 << 10;
  static constexpr std::size_t kMostFirstCapacity = 16 << 10;  ///< of a buffer in which a frame begins
  static constexpr std::size_t kMostBulkCapacity = 512 << 10;  ///< the same for bulk transfers
  static constexpr std::size_t kLeastSpace = 512;              ///< the least space that `prepare` returns

  static constexpr std::size_t kMostEarned = 1 << 20;

  static constexpr std::size_t kLengthBytes = 4;

  /// Returns the number of bytes behind a length field of kLengthBytes.
  /// Errors: malformed; too_large (more than `max_frame_bytes`).
  using LengthRule = base::Result<std::size_t> (*)(const std::byte* field, std::size_t max_frame_bytes);

  /// `max_frame_bytes` limits the size of a frame without its length field.
  FrameReader(LengthRule rule, std::size_t max_frame_bytes) : rule_(rule), max_frame_bytes_(max_frame_bytes) {}
  /// Sets whether memory may be used to receive much data at once. The default is no.
  void allow_bulk(bool allowed) { bulk_allowed_ = allowed; }
  /// Sets whether an empty buffer has to have only kLeastCapacity, however much data usually arrives at once.
  void hold_least(bool least) { hold_least_ = least; }

  /// Sets another limit from the next frame on, for example once the client is known.
  void set_max_frame_bytes(std::size_t max_frame_bytes) { max_frame_bytes_ = max_frame_bytes; }

  /// Returns the space for the next bytes; never empty. Valid until the next call of any other function.
  MutableByteSpan prepare();
  /// The size of the new buffer that prepare() will allocate; 0 if it continues with the present one.
  std::size_t next_buffer() const;
  /// The size of the next frame, with its length field; 0 while that is not known or not allowed.
  std::size_t claimed_size() const;
  /// Says that `n` bytes were received into the space that `prepare` returned.
  void commit(std::size_t n);
  /// Does `prepare`, copy and `commit`, for bytes that are already in memory.
  void feed(ByteSpan bytes);

  /// Returns the next whole frame, without its length field; none if more bytes are needed.
  /// After an error the frame boundaries are lost: close the stream. Errors: those of the rule.
  base::Result<std::optional<SharedBytes>> next();

  /// Skips the length field of a frame that next() refuses as too
  /// large, and returns it. Read the frame's bytes with take().
  const std::byte* pass_length();
  /// Returns those of the next `most` bytes that have arrived, whatever frames they belong to.
  SharedBytes take(std::size_t most);
  /// Returns the next `size` bytes in one piece. Until all have arrived, it returns none, and they count as the next frame.
  std::optional<SharedBytes> take_whole(std::size_t size);

  /// The number of bytes received and not yet handed out.
  std::size_t pending() const { return end_ - begin_; }
  /// The size of the receive buffer that this connection holds.
  std::size_t capacity() const { return capacity_; }
  /// Copies a few pending bytes out of a large buffer. Then only
  /// the frames that are slices of that buffer keep it alive.
  void leave_large_buffer();
  /// Releases the buffer of an idle connection. Does nothing while bytes are pending.
  void release_if_empty();

 private:
  bool must_renew() const;
  /// Whether the buffer can be reused from its start: all of it was handed out, and no slice of it is left.
  bool may_rewind() const {
    return pending() == 0 && buffer_.use_count() == 1 && (!hold_least_ || capacity_ <= kLeastCapacity);
  }
  std::size_t renewed_capacity() const;
  /// The size of a buffer in which a frame begins.
  std::size_t first_capacity() const {
    if (hold_least_) return kLeastCapacity;
    return std::min(first_capacity_, bulk_allowed_ && streaming_ ? kMostBulkCapacity : kMostFirstCapacity);
  }
  /// Moves the pending bytes into a buffer with room for more.
  void renew();
  void move_to(std::size_t capacity);

  LengthRule rule_;
  std::size_t max_frame_bytes_;
  std::shared_ptr<std::byte[]> buffer_;
  std::size_t capacity_ = 0;
  std::size_t begin_ = 0;  ///< of the bytes not yet handed out
  std::size_t end_ = 0;    ///< of the bytes received
  std::size_t first_capacity_ = kLeastCapacity;
  std::size_t last_size_ = 0;  ///< of the last whole frame, with its length field
  std::size_t awaited_ = 0;    ///< by take_whole()
  bool bulk_allowed_ = false;
  bool hold_least_ = false;
  bool streaming_ = false;  ///< the last bytes filled the buffer and continued beyond its first frame
};

}  // namespace sluice
