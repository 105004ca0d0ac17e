// The delivery reports of `sluice produce`, summed up.
#pragma once

#include <sluice/producer.h>

#include <atomic>
#include <cstdint>
#include <mutex>
#include <optional>
#include <utility>

namespace sluice::cli {

/// The outcomes of the records. The library's thread writes them, and the verb's thread reads them.
class Outcomes {
 public:
  void tell(const DeliveryReport& report) {
    if (report.memory) memory_ = true;
    const std::lock_guard lock(mutex_);
    place_ = {report.partition, report.first_offset};
    if (!report.error) return;
    failed_ += report.count;
    if (report.error->code == ErrorCode::outcome_unknown) unknown_ += report.count;
    const std::uint64_t line = report.tags.empty() ? 0 : report.tags.front();
    if (!first_ || line < first_line_) {
      first_ = *report.error;
      first_line_ = line;
    }
    any_ = true;
  }
  bool any() const { return any_; }
  bool memory() const { return memory_; }
  std::uint64_t failed() const { return locked(failed_); }
  std::uint64_t unknown() const { return locked(unknown_); }
  std::optional<Error> first() const { return locked(first_); }
  std::uint64_t first_line() const { return locked(first_line_); }
  /// The partition and the first offset of the latest report.
  std::pair<std::int32_t, std::int64_t> place() const { return locked(place_); }

 private:
  template <class T>
  T locked(const T& value) const {
    const std::lock_guard lock(mutex_);
    return value;
  }
  mutable std::mutex mutex_;
  std::uint64_t failed_ = 0, unknown_ = 0, first_line_ = 0;
  std::optional<Error> first_;
  std::pair<std::int32_t, std::int64_t> place_{0, -1};
  std::atomic<bool> any_{false}, memory_{false};
};

}  // namespace sluice::cli
