// Indexes of segments: taken from the cache or read from their file, and then completed or rebuilt by reading
// the segment's batch headers. Writes of indexes are best effort: a failed one costs only such a rebuild later.
// Thread safety: one shard's thread. Owner: LogParts.
#pragma once

#include <memory>
#include <vector>

#include "storage/log/segment_set.h"

namespace sluice::storage {

class SegmentIndexes {
 public:
  using WithIndex = UniqueFunction<void(std::shared_ptr<SegmentIndex>)>;

  SegmentIndexes(const LogOptions& options, LogDirectory& directory, SegmentSet& segments)
      : options_(options), directory_(directory), segments_(segments) {}

  /// Passes on the segment's index: the loaded one, or one read from
  /// its file, or one rebuilt as far as the segment can be read.
  void with_index(const SegmentView& segment, WithIndex then);
  /// The next use loads the index again.
  void drop(std::uint64_t id) { cache().erase(id); }
  /// The same, but without its file.
  void distrust(std::uint64_t id);

  // ---- The index of the active segment ----
  /// For a segment that has just begun.
  void begin_active();
  /// Continues the index of a segment from before the start, unless that was tried. If it fails, only the index is lost.
  void continue_active(UniqueFunction<void()> then);
  /// The active segment's index if it is loaded and covers the whole segment; otherwise nullptr.
  std::shared_ptr<SegmentIndex> to_extend();
  /// `loaded` is the result of to_extend() before the first of a series of batches. grown() ends the series.
  void add(const IndexedBatch& batch, SegmentIndex* loaded) {
    if (writer_) writer_->add(batch);
    if (loaded != nullptr) loaded->add(batch);
  }
  void grown(const SegmentIndex* loaded);
  /// Writes the entries that the file lacks, if there are some.
  void write_pending();
  /// Writes the index up to the last spilled batch.
  void flush();
  /// Another segment is about to begin.
  void seal_active();
  void forget_active();

 private:
  class Load;
  IndexCache& cache() { return directory_.pool().indexes(); }
  /// nullptr, unless this is the active segment.
  const IndexWriter* writer_of(const SegmentView& segment) const {
    return writer_ && segments_.active().id == segment.id ? writer_.get() : nullptr;
  }
  void persist(const Segment& segment, SegmentIndex& index, std::uint64_t from);
  void write_active();
  void write(const Segment& segment, std::uint64_t position, std::vector<std::byte> bytes, bool cut);

  const LogOptions& options_;
  LogDirectory& directory_;
  SegmentSet& segments_;
  std::vector<std::weak_ptr<Load>> loads_;
  std::unique_ptr<IndexWriter> writer_;  ///< nullptr: not known yet, or given up
  bool writer_given_up_ = false;
};

}  // namespace sluice::storage
