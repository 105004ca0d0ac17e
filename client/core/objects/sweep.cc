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
  struct Owner {
    bool is_open = false;                                       ///< its row may get more extents
    std::map<std::uint32_t, std::uint32_t> first_by_last = {};  ///< the chunk numbers of its extents
  };
  enum class Verdict { listed, undecided, stray };

  Verdict judge(ChunkKey chunk) const {
    const auto owner = uploads.find(chunk.upload);
    if (owner == uploads.end()) return is_complete ? Verdict::stray : Verdict::undecided;
    const auto extent = owner->second.first_by_last.lower_bound(chunk.number);
    if (extent != owner->second.first_by_last.end() && extent->second <= chunk.number) return Verdict::listed;
    return owner->second.is_open ? Verdict::undecided : Verdict::stray;
  }

  std::map<std::string, Owner, std::less<>> uploads;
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
      if (!row || listed.uploads.contains(row->upload)) return true;
      ListedChunks::Owner& owner = listed.uploads[row->upload];
      owner.is_open = kind == kUploadRows;
      for (const ObjectExtent& one : row->extents) {
        listed.extents.push_back({row->partition, one.offset, one.last_offset, row->chunks_of(one)});
        owner.first_by_last[one.first_chunk + row->chunks_of(one) - 1] = one.first_chunk;
      }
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
        gaps_(gaps_between(explained_spans(std::move(listed_.extents)), state)),
        reached_{state.topic_id} {
    for (std::size_t at = 0; at < state.partitions.size(); ++at)
      reached_.by_partition[static_cast<std::int32_t>(at)] = listed_.is_complete ? state.partitions[at].end_offset : 0;
  }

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
  const SweptOffsets& reached() const { return reached_; }

 private:
  using Verdict = ListedChunks::Verdict;
  struct Suspect {
    std::int64_t offset = 0;
    std::size_t bytes = 0;
  };

  void note(const Record& record) {
    const std::optional<ChunkKey> chunk = parse_chunk_key(record.key.value_or(""));
    const Verdict verdict = chunk ? listed_.judge(*chunk) : Verdict::listed;
    if (verdict == Verdict::listed) return;
    const std::pair place(record.partition, std::string(*record.key));
    if (!record.value) {
      if (suspects_.erase(place) != 0) swept_.dirty.insert(record.partition);
    } else if (verdict == Verdict::stray && suspects_.size() < kMostStrays) {
      suspects_[place] = {record.offset, record.value->size()};
    } else {
      leave_to_next_sweep(record.partition, record.offset);
    }
  }

  void leave_to_next_sweep(std::int32_t partition, std::int64_t offset) {
    std::int64_t& reached = reached_.by_partition[partition];
    reached = std::min(reached, offset);
  }

  void erase_strays(const Done<void>& done) {
    listed_ = listed_chunks(bucket_->index);
    std::vector<Tombstone> tombstones;
    for (const auto& [place, suspect] : suspects_) {
      if (listed_.judge(*parse_chunk_key(place.second)) != Verdict::stray) {
        leave_to_next_sweep(place.first, suspect.offset);
        continue;
      }
      tombstones.push_back({place.first, place.second});
      ++swept_.chunks;
      swept_.bytes += suspect.bytes;
      swept_.dirty.insert(place.first);
    }
    bucket_->data.erase(tombstones, done);
  }

  const BucketPtr bucket_;
  ListedChunks listed_;
  const std::vector<OffsetSpan> gaps_;
  SweptOffsets reached_;
  std::size_t gap_ = 0;
  std::optional<DataCursor> cursor_;
  std::map<std::pair<std::int32_t, std::string>, Suspect> suspects_;  ///< by partition and key
  Swept swept_;
};

}  // namespace

void sweep_chunks(const BucketPtr& bucket, const Done<Swept>& done) {
  const auto run = [bucket, done](BucketState state) {
    for (const auto& [partition, offset] : bucket->swept.by_partition)
      if (bucket->swept.topic_id == state.topic_id && partition < std::ssize(state.partitions))
        state.partitions[static_cast<std::size_t>(partition)].start_offset = offset;
    const auto sweep = std::make_shared<Sweep>(bucket, state);
    sweep->run(or_fail(done, [bucket, sweep, done] {
      bucket->swept = sweep->reached();
      done(sweep->swept());
    }));
  };
  bucket->survey(false, or_fail(done, run));
}

}  // namespace sluice::objects
