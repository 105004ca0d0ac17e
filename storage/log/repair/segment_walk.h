// Goes through a segment's file, and divides its offsets into sound batches and holes. It goes on behind damage.
//
// A record's value may look like a batch, so a header behind a hole needs proof. Either the damaged batch's own header
// leads to it, or the following headers lead to an index entry or to the segment's end.
// Invariants: batches and holes follow each other without a gap. It does not use the log after open(), and does not
// check leader epochs. Owner: its user, on one shard's thread.
#pragma once

#include <optional>
#include <vector>

#include "storage/log/compaction/steps.h"
#include "storage/log/offset_index.h"
#include "storage/log/repair/block_reader.h"
#include "storage/log/segment.h"

namespace sluice::storage {

/// The offsets [from, to), whose batches a segment has lost.
struct Hole {
  Offset from, to;
  /// The aborts whose markers it had; nullopt: the index does not tell.
  std::optional<std::vector<AbortedTransaction>> aborts = {};
};

class SegmentWalk {
 public:
  enum class Found : std::uint8_t { nothing_yet, waits, batch, hole, end };

  /// It begins at `from`, or a little earlier. Errors: as BlockReader::open().
  static Result<SegmentWalk> open(const PassContext& context, const StoredSegment& segment, Offset from);
  /// The same without a log.
  static Result<SegmentWalk> open(Disk& disk, const std::string& directory, const std::function<void()>& wake,
                                  const StoredSegment& segment, Offset from);

  /// One short step. `waits`: the context's `wake` follows.
  Found step();
  /// Of the last batch, and the last hole.
  const BatchHeader& header() const { return header_; }
  const Hole& hole() const { return hole_; }
  /// The last batch. It may be read anew, so check its CRC again. nullopt: call again after `wake`.
  std::optional<ByteSpan> batch();
  std::uint64_t batch_position() const { return at_.position - header_.size_bytes; }

  const StoredSegment& segment() const { return segment_; }
  const std::string& path() const { return view_.path; }
  /// The offset behind the last batch or hole.
  Offset position() const { return at_.expected; }
  std::uint64_t read_bytes() const { return file_.read_bytes() + index_file_.read_bytes(); }
  bool is_file_short() const { return file_.size() < view_.size_bytes; }
  /// Whether the index's file covers the whole segment.
  bool is_indexed() const { return index_.cursor().covered_to == view_.size_bytes; }

 private:
  enum class Stage : std::uint8_t { index, header, body, neighbour, search, chain };
  SegmentWalk(const StoredSegment& segment, Offset from);
  Found take_index_block();
  Found take_header();
  Found take_body();
  Found try_neighbour();
  Found search_from(std::uint64_t position);
  Found search();
  Found follow_chain();
  Found end_hole(const BatchCheck& behind);

  StoredSegment segment_;
  SegmentView view_;
  Offset from_;
  BlockReader file_, index_file_;
  SegmentIndex index_;
  Stage stage_ = Stage::index;
  BatchCheck at_;
  BatchHeader header_;
  Hole hole_;
  std::uint64_t cursor_ = 0;  ///< of the CRC, or of the search
  std::uint32_t crc_ = 0;
  BatchCheck candidate_, link_;  ///< a possible end of the hole, and the next header of its chain
};

}  // namespace sluice::storage
