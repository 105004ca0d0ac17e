// Encrypts objects on their way to a store, and checks them on their way back.
//
//   0  magic   8 bytes  "SLARCH\0\1"; the last byte is the version
//   8  blocks, each as sasl::seal() makes it. The last one has less than 256 KiB of content, and all others have that much
//
// The key is an HMAC of the object's name. A block's number and whether it is the last one are its associated data. So a
// block can be read alone, and nobody can cut, reorder or exchange objects unnoticed.
// Thread safety: one thread. All calls block.
#pragma once

#include <optional>
#include <string>

#include "protocol/base/random.h"
#include "storage/objects/object_buffer.h"
#include "storage/objects/object_store.h"

namespace sluice::storage {

class SealedObjects {
 public:
  SealedObjects(ObjectStore& store, std::string secret, Random& random)
      : store_(store), secret_(std::move(secret)), random_(random) {}

  /// The size in the store.
  static std::uint64_t stored_bytes(std::uint64_t content_bytes);

  Result<void> put(const std::string& name, ByteSpan content);
  /// Replaces the content of `into`. Errors: those of the store; unsupported (of a later release); corrupt (also for
  /// another key, or for more than `most_bytes`).
  Result<void> get(const std::string& name, std::size_t most_bytes, ObjectBuffer& into);

 private:
  Result<void> get_once(const std::string& name, std::size_t most_bytes, ObjectBuffer& into);

  ObjectStore& store_;
  const std::string secret_;
  Random& random_;
  ObjectBuffer sealed_;
};

}  // namespace sluice::storage
