// SipHash with 128 bits, from OpenSSL. Each object has a secret key of its own. Otherwise a client could find a key
// with the hash of another one, and so delete that one's records. Owner: KeyTable.
#pragma once

#include <openssl/types.h>

#include <array>
#include <cstdint>
#include <memory>

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"

namespace sluice::storage {

class KeyHash {
 public:
  using Digest = std::array<std::uint32_t, 4>;

  /// Errors: unsupported (OpenSSL is configured without SipHash).
  static Result<KeyHash> make();
  Digest operator()(ByteSpan key);

 private:
  explicit KeyHash(EVP_MAC_CTX* mac);

  std::unique_ptr<EVP_MAC_CTX, void (*)(EVP_MAC_CTX*)> mac_;
  std::array<std::uint64_t, 2> secret_;
};

}  // namespace sluice::storage
