// Reads all that a damaged log still has. An ordinary read comes first, because memory may have a sound copy. But that
// also fails for the neighbours of a damaged header, so a SegmentWalk follows.
// Invariant: a read that continues the last one continues its walk. Owner: its user, on one shard's thread.
#pragma once

#include <optional>
#include <vector>

#include "storage/log/repair/segment_walk.h"

namespace sluice::storage {

/// Either batches or a hole. The first batch, or the hole, has the requested offset. Fillers may reach beyond the request.
struct Salvaged {
  std::vector<SharedBytes> batches;
  Hole hole = {};
};

class Salvage {
 public:
  /// Begins a read of [from, limit), which the log must have. The last read must have ended.
  void begin(Offset from, Offset limit, std::size_t max_bytes);
  /// Errors: offset_out_of_range, not_ready, unknown_topic, io_error. None of them means that batches are lost.
  Result<Progress> step(const PassContext& context);
  /// Of a read that is done.
  Salvaged take() { return std::exchange(found_, {}); }

 private:
  Result<Progress> read_log(const PassContext& context);
  Result<Progress> walk_on(SegmentWalk& walk);

  Offset from_, limit_;
  std::size_t room_bytes_ = 0;
  Awaited<LogRead> read_;
  std::optional<SegmentWalk> walk_;
  bool walks_ = false, wants_batch_ = false;
  Salvaged found_;
};

}  // namespace sluice::storage
