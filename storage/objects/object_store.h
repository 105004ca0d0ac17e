// The ObjectStore seam: the place of the archive. It is a folder, a bucket of S3, or a simulation.
//
// An object is written once, and is then there whole. A name has only letters, digits, `-` and `/`, because some
// servers fail at other characters. A call that fails may still take effect, even much later.
// Thread safety: all calls block, and several threads may make them at once. So no event loop may call a store.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"

namespace sluice::storage {

struct ListedObject {
  std::string name;  ///< the whole name, with the folder that was listed
  std::uint64_t size_bytes = 0;
};

/// A longer listing fails with limit_reached.
constexpr std::size_t max_listed_objects = 4'000'000;

/// `not_found` says that the store works, and lacks the object. `config` needs an operator, as for a missing bucket or wrong
/// credentials. All other errors may pass by themselves.
class ObjectStore {
 public:
  virtual ~ObjectStore() = default;

  /// The object is durable when this returns.
  virtual Result<void> put(const std::string& name, ByteSpan content) = 0;
  /// Fills `into` with the bytes from `position` on, and returns their number. It is less only at the object's end, and 0 behind it.
  virtual Result<std::size_t> get(const std::string& name, std::uint64_t position, MutableByteSpan into) = 0;
  /// Returns all objects below `folder`, in the order of their names. `folder` ends with `/`, and need not exist.
  virtual Result<std::vector<ListedObject>> list(const std::string& folder) = 0;
  /// Returns the names of the topmost folders in their order, without the `/`.
  virtual Result<std::vector<std::string>> folders() = 0;
  /// Also succeeds if there is no such object.
  virtual Result<void> remove(const std::string& name) = 0;
  /// Makes present and later calls fail soon with shutting_down, as far as they can be interrupted. It does not block.
  virtual void close() = 0;
};

}  // namespace sluice::storage
