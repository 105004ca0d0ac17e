#include "storage/log/run_book.h"

#include <algorithm>
#include <utility>

#include "storage/log/segment.h"

namespace sluice::storage {

RunBook::Runs& RunBook::opened() {
  if (!runs_) runs_ = std::make_unique<Runs>();
  return *runs_;
}

void RunBook::close() {
  if (runs_ && runs_->allocated_bytes > 0) --pool_.logs_with_runs();
  runs_.reset();
}

bool RunBook::leave() {
  if (!runs_ || std::exchange(runs_->left, true)) return false;
  runs_->announced.clear();
  return !runs_->written.empty();
}

bool RunBook::more_to_come() const {
  return runs_ && !runs_->left && (runs_->allocated_bytes > 0 || !runs_->written.empty());
}

std::uint64_t RunBook::end_in(Offset segment) const {
  if (!runs_) return 0;
  const auto behind =
      std::ranges::partition_point(runs_->written, [&](const Run& run) { return run.place.segment <= segment; });
  if (behind == runs_->written.begin() || std::prev(behind)->place.segment != segment) return 0;
  return std::prev(behind)->end_position();
}

RunPlace RunBook::place_of(Offset base) const {
  return std::ranges::upper_bound(runs_->written, base, {}, &Run::next)->place;
}

std::vector<Run> RunBook::all() const {
  return runs_ ? std::vector(runs_->written.begin(), runs_->written.end()) : std::vector<Run>();
}

std::set<Offset> RunBook::cancel(LogIndex from) {
  if (!runs_) return {};
  while (!runs_->announced.empty() && runs_->announced.back().entry >= from) runs_->announced.pop_back();
  std::set<Offset> segments;
  for (; !runs_->written.empty() && runs_->written.back().entry >= from; runs_->written.pop_back())
    segments.insert(runs_->written.back().place.segment);
  return segments;
}

void RunBook::begin_writing() {
  if (runs_->allocated_bytes > 0) return;
  ++pool_.logs_with_runs();
  runs_->allocated_bytes = 1;
}

/// Writes that make a file longer take twice the time. The space ahead grows with the bytes that runs have written.
/// If there is none, the write reports it.
void RunBook::allocate(File& file, const RunPlace& place, std::size_t bytes, const LogOptions& options) {
  constexpr std::uint64_t kGrowth = 4, kMostAllocatedAhead = 32U << 20;
  const std::uint64_t end = whole_blocks(place.position + bytes);
  runs_->written_bytes += bytes;
  if (runs_->allocated_segment == place.segment && runs_->allocated_bytes >= end) return;
  const std::uint64_t ahead =
      std::min({kMostAllocatedAhead, kGrowth * runs_->written_bytes, options.run_space_bytes / pool_.logs_with_runs()});
  const std::uint64_t wanted = std::max(end, whole_blocks(std::min(options.segment_bytes, end + ahead)));
  if (!file.allocate(wanted)) return;
  runs_->allocated_segment = place.segment;
  runs_->allocated_bytes = wanted;
}

}  // namespace sluice::storage
