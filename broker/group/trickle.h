// Keeps the memory of a shard small while it writes little. A batch waits for its spill as a slice of a flush buffer,
// and so keeps that whole buffer in use. Small writes of the journal are mostly padding, so a trickle of records would
// hold many times its size. Its batches are therefore copied. A busy shard copies nothing.
// Pure. Owner: ReplicaContext.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>

#include "protocol/base/bytes.h"

namespace sluice::broker {

class Trickle {
 public:
  /// Call it once a second. `written_bytes` counts the shard's writes. A second with fewer than `most_bytes` of them
  /// allows copies of that size in the next one.
  void look(std::uint64_t written_bytes, std::size_t most_bytes) {
    room_bytes_ = written_bytes - std::exchange(written_bytes_, written_bytes) < most_bytes ? most_bytes : 0;
  }

  /// Returns the batch as its log should keep it.
  SharedBytes for_log(SharedBytes batch) {
    if (batch.size() > room_bytes_) return batch;
    room_bytes_ -= batch.size();
    return SharedBytes::copy_of(batch);
  }

 private:
  std::uint64_t written_bytes_ = 0;
  std::size_t room_bytes_ = 0;
};

}  // namespace sluice::broker
