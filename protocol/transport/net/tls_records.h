// The bytes between OpenSSL and a stream: a BIO on one buffer of received bytes and one of bytes to send.
// A memory BIO would copy all bytes once more in each direction.
//
// Invariants: while nothing arrives, only the small buffer is held. The output is bounded, whatever the peer provokes.
// Thread safety: one thread at a time. Owner: a TlsEngine. Only the .cc files of this folder include this.
#pragma once

#include <array>
#include <memory>

#include "protocol/base/bytes.h"
#include "protocol/transport/net/openssl.h"

namespace sluice::broker {

class TlsRecords {
 public:
  static constexpr std::size_t kSmallBytes = 2U << 10;
  static constexpr std::size_t kMostOutputBytes = 256U << 10;

  /// Lets `ssl` read and write here. This object must outlive it. Returns false if there is no memory.
  bool attach(SSL* ssl);

  /// The received bytes that OpenSSL has not taken.
  std::size_t unread() const { return input_.size(); }
  /// Returns space for `bytes` more, and for at least kSmallBytes. Nothing may be unread.
  MutableByteSpan prepare(std::size_t bytes);
  /// Says that `bytes` were received into that space.
  void commit(std::size_t bytes);
  /// Whether the last bytes filled their space, so that more may wait.
  bool filled() const { return filled_; }
  /// Frees the large buffer if nothing is unread. No read may be under way.
  void release_input();

  /// Makes room for `bytes` more of output at once.
  void reserve(std::size_t bytes);
  std::size_t output_bytes() const { return output_size_; }
  SharedBytes take_output();

 private:
  static int on_read(BIO* bio, char* into, std::size_t most, std::size_t* done);
  static int on_write(BIO* bio, const char* from, std::size_t size, std::size_t* done);

  ByteSpan input_;
  MutableByteSpan space_;
  bool filled_ = false;
  std::unique_ptr<std::byte[]> large_;
  std::size_t large_size_ = 0;
  std::shared_ptr<std::byte[]> output_;
  std::size_t output_size_ = 0, output_capacity_ = 0;
  std::array<std::byte, kSmallBytes> small_;
};

}  // namespace sluice::broker
