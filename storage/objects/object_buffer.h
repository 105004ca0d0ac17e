// Memory for one object at a time. It is kept for the next one, because new pages cost more than their encryption.
#pragma once

#include <algorithm>
#include <cstring>

#include "storage/io/disk.h"

namespace sluice::storage {

class ObjectBuffer {
 public:
  std::size_t size() const { return size_; }
  /// It is aligned for direct writes, and valid until the buffer grows.
  MutableByteSpan span() const { return memory_.span().first(size_); }

  /// Keeps the content. New bytes may have any value.
  MutableByteSpan resize(std::size_t size) {
    if (size > memory_.size()) {
      AlignedBuffer larger((std::max(size, 2 * memory_.size()) / kDiskBlock + 1) * kDiskBlock);
      if (size_ > 0) std::memcpy(larger.data(), memory_.data(), size_);
      memory_ = std::move(larger);
    }
    size_ = size;
    return span();
  }
  /// The same without the content.
  MutableByteSpan renew(std::size_t size) {
    size_ = 0;
    return resize(size);
  }
  void append(ByteSpan bytes) {
    if (!bytes.empty()) std::memcpy(resize(size_ + bytes.size()).last(bytes.size()).data(), bytes.data(), bytes.size());
  }

 private:
  AlignedBuffer memory_;
  std::size_t size_ = 0;
};

}  // namespace sluice::storage
