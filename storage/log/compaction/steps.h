// The parts of a pass work in short steps, which their owner calls. A callback of the disk only stores its result and
// wakes the owner. So the owner decides when the work takes time, and may destroy a part between any two steps.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "protocol/base/error.h"
#include "storage/log/compaction/options.h"
#include "storage/log/partition_log.h"

namespace sluice::storage {

enum class Progress : std::uint8_t {
  worked,  ///< the next step can follow at once
  waits,   ///< for the disk
  done,
};

/// All parts of a pass share this. Only steps use the log, so it may be destroyed before them.
struct PassContext {
  PartitionLog& log;
  Disk& disk;
  CompactionOptions options;
  std::function<void()> wake;
  /// Whether a new file may grow to this size.
  std::function<bool(std::uint64_t bytes)> has_room;
};

/// The result of one operation at a time.
template <class T>
class Awaited {
 public:
  /// Returns the operation's callback. That keeps `keep` alive, and does nothing once this object is gone.
  auto begin(const PassContext& context, std::shared_ptr<const void> keep = nullptr) {
    slot_ = std::make_shared<std::optional<Result<T>>>();
    return [weak = std::weak_ptr(slot_), wake = context.wake, keep = std::move(keep)](Result<T> result) {
      const auto slot = weak.lock();
      if (!slot) return;
      slot->emplace(std::move(result));
      wake();
    };
  }
  bool begun() const { return slot_ != nullptr; }
  bool waits() const { return slot_ && !slot_->has_value(); }
  Result<T> take() { return std::move(**std::exchange(slot_, nullptr)); }

 private:
  std::shared_ptr<std::optional<Result<T>>> slot_;
};

}  // namespace sluice::storage
