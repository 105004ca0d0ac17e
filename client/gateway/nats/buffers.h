// The unsent and the unused bytes of a connection. They grow while much passes, and a quiet connection has 512 bytes.
// Thread safety: the loop's thread. Owner: Connection.
#pragma once

#include <list>
#include <memory>
#include <utility>

#include "protocol/base/bytes.h"

namespace sluice::gateway::nats {

inline constexpr std::size_t kQuietBufferBytes = 512, kBusyBufferBytes = 64U << 10;

/// Counts the blocks of all connections for as long as they exist. So a body that many of them share counts once.
class CountedMemory {
 public:
  using Block = std::shared_ptr<char[]>;
  Block allocate(std::size_t bytes);
  SharedBytes copy_of(std::string_view text);
  std::size_t used_bytes() const { return *used_bytes_; }

 private:
  const std::shared_ptr<std::size_t> used_bytes_ = std::make_shared<std::size_t>();
};

class Output {
 public:
  /// Returns the place for so many further bytes.
  char* extend(CountedMemory& memory, std::size_t bytes) {
    if (bytes > block_bytes_ - end_) begin_block(memory, bytes);
    size_bytes_ += bytes;
    return block_.get() + std::exchange(end_, end_ + bytes);
  }
  void append(SharedBytes piece);
  /// Takes the first pieces, until they have `enough_bytes`.
  std::vector<SharedBytes> take(std::size_t enough_bytes);
  std::size_t size_bytes() const { return size_bytes_; }

 private:
  void begin_block(CountedMemory& memory, std::size_t least_bytes);
  void end_piece();

  std::list<SharedBytes> pieces_;
  CountedMemory::Block block_;
  std::size_t block_bytes_ = 0, begin_ = 0, end_ = 0;  ///< the bytes from `begin_` to `end_` follow the pieces
  std::size_t size_bytes_ = 0, last_taken_bytes_ = 0;
};

class Input {
 public:
  /// The owner removes the bytes that it has used.
  std::string_view& unused() { return unused_; }
  /// Returns the place for the next read, if the next command has at least `wanted_bytes`. Only commands above
  /// kBusyBufferBytes count in `memory`. The result is empty if such a one has to wait for `most_bytes`.
  MutableByteSpan room(std::size_t wanted_bytes, CountedMemory& memory, std::size_t most_bytes);
  void received(std::size_t bytes);
  /// A client gets a large block only after it has sent some of the bytes that it announces.
  bool is_large() const { return unused_.size() >= kBusyBufferBytes; }

 private:
  CountedMemory::Block block_;
  std::size_t block_bytes_ = 0, usual_bytes_ = kQuietBufferBytes;
  std::string_view unused_;
};

}  // namespace sluice::gateway::nats
