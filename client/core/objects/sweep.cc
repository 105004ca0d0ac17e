#include "client/core/objects/sweep.h"

#include "client/core/objects/data_cursor.h"

namespace sluice::objects {

namespace {

constexpr std::size_t kMostStrays = 100'000;  ///< of one sweep
constexpr const char* kBarrierKey = "sweep";

/// Some offsets of a partition, and the number of chunks that rows list there.
struct OffsetSpan {
  std::int32_t partition = 0;
  std::int64_t first = 0, last = 0, chunks = 0;
  auto operator<=>(const OffsetSpan&) const = default;
};

struct ListedChunks {
  std::set<std::string, std::less<>> uploads;
  std::vector<OffsetSpan> extents;
  bool is_complete = true;
};

ListedChunks listed_chunks(const BucketIndex& index) {
  ListedChunks listed;
  listed.is_complete = index.is_loaded();
  for (const std::string_view kind : {kUploadRows, kObjectRows, kTrashRows})
    index.scan(kind, {}, [&](const KeyValueEntry& entry) {
      const std::optional<ObjectRow> row = row_of(entry);
      listed.is_complete &= row.has_value();
      if (row && listed.uploads.insert(row->upload).second)
        for (const ObjectExtent& one : row->extents)
          listed.extents.push_back({row->partition, one.offset, one.last_offset, row->chunks_of(one)});
      return true;
    });
  return listed;
}

/// Joins overlapping extents, and returns the spans that have no other records.
std::vector<OffsetSpan> explained_spans(std::vector<OffsetSpan> extents) {
  std::ranges::sort(extents);
  std::vector<OffsetSpan> spans;
  for (const OffsetSpan& extent : extents) {
    if (spans.empty() || spans.back().partition != extent.partition || spans.back().last < extent.first)
      spans.push_back({extent.partition, extent.first});
    spans.back().last = std::max(spans.back().last, extent.last);
    spans.back().chunks += extent.chunks;
  }
  std::erase_if(spans, [](const OffsetSpan& span) { return span.chunks != span.last - span.first + 1; });
  return spans;
}

/// A partition without a leader is described as empty, and is left to the next sweep.
std::vector<OffsetSpan> gaps_between(const std::vector<OffsetSpan>& spans, const BucketState& state) {
  std::vector<OffsetSpan> gaps;
  auto span = spans.begin();
  for (std::int32_t index = 0; index < std::ssize(state.partitions); ++index) {
    const PartitionDescription& partition = state.partitions[static_cast<std::size_t>(index)];
    std::int64_t first = partition.start_offset;
    for (; span != spans.end() && span->partition == index; ++span) {
      gaps.push_back({index, first, std::min(span->first, partition.end_offset) - 1});
      first = std::max(first, span->last + 1);
    }
    gaps.push_back({index, first, partition.end_offset - 1});
  }
  std::erase_if(gaps, [](const OffsetSpan& gap) { return gap.last < gap.first; });
  return gaps;
}

/// Each `done` keeps it alive.
class Sweep {
 public:
  Sweep(BucketPtr bucket, const BucketState& state)
      : bucket_(std::move(bucket)),
        listed_(listed_chunks(bucket_->index)),
        gaps_(gaps_between(explained_spans(std::move(listed_.extents)), state)) {}

  void run(const Done<void>& done) {
    for (; gap_ < gaps_.size(); ++gap_, cursor_.reset()) {
      const OffsetSpan& gap = gaps_[gap_];
      if (!cursor_) cursor_.emplace(*bucket_, gap.partition, gap.last).skip_to(gap.first);
      while (const Record* const record = cursor_->take())
        if (record->offset <= gap.last) note(*record);
      if (cursor_->position() <= gap.last) return cursor_->fetch(or_fail(done, [this, done] { run(done); }));
    }
    if (suspects_.empty()) return done({});
    bucket_->index.write({{.key = kBarrierKey}}, or_fail(done, [this, done](std::int64_t) { erase_strays(done); }));
  }
  const Swept& swept() const { return swept_; }

 private:
  void note(const Record& record) {
    const std::optional<ChunkKey> chunk = parse_chunk_key(record.key.value_or(""));
    if (!chunk || listed_.uploads.contains(chunk->upload)) return;
    const std::pair place(record.partition, std::string(*record.key));
    if (record.value && suspects_.size() < kMostStrays) suspects_[place] = record.value->size();
    if (!record.value && suspects_.erase(place) != 0) swept_.dirty.insert(record.partition);
  }

  void erase_strays(const Done<void>& done) {
    listed_ = listed_chunks(bucket_->index);
    std::vector<Tombstone> tombstones;
    for (const auto& [place, bytes] : suspects_) {
      if (!listed_.is_complete || listed_.uploads.contains(parse_chunk_key(place.second)->upload)) continue;
      tombstones.push_back({place.first, place.second});
      ++swept_.chunks;
      swept_.bytes += bytes;
      swept_.dirty.insert(place.first);
    }
    bucket_->data.erase(tombstones, done);
  }

  const BucketPtr bucket_;
  ListedChunks listed_;
  const std::vector<OffsetSpan> gaps_;
  std::size_t gap_ = 0;
  std::optional<DataCursor> cursor_;
  std::map<std::pair<std::int32_t, std::string>, std::size_t> suspects_;  ///< sizes, by partition and key
  Swept swept_;
};

}  // namespace

void sweep_chunks(const BucketPtr& bucket, const Done<Swept>& done) {
  bucket->survey(false, or_fail(done, [bucket, done](const BucketState& state) {
                   const auto sweep = std::make_shared<Sweep>(bucket, state);
                   sweep->run(or_fail(done, [sweep, done] { done(sweep->swept()); }));
                 }));
}

}  // namespace sluice::objects
