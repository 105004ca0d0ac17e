#include "storage/log/segment_indexes.h"

#include <algorithm>
#include <utility>

#include "storage/log/segment_scan.h"

namespace sluice::storage {
namespace {

constexpr std::size_t kIndexRead = 64U << 10;
constexpr std::size_t kIndexWrite = 256U << 10;

}  // namespace

class SegmentIndexes::Load : public std::enable_shared_from_this<Load> {
 public:
  Load(SegmentIndexes& indexes, SegmentView segment)
      : hold_(indexes.directory_.hold()), indexes_(indexes), segment_(std::move(segment)) {}
  std::uint64_t segment_id() const { return segment_.id; }
  void add_waiter(WithIndex then) { waiters_.push_back(std::move(then)); }

  void begin() {
    index_ = std::make_shared<SegmentIndex>(segment_.base, indexes_.options_.index_interval_bytes);
    from_file_ = 0;
    const Segment* segment = indexes_.segments_.find(segment_.id);
    if (segment == nullptr || segment->index_distrusted) return complete();
    indexes_.directory_.acquire(indexes_.directory_.index_path_of(*segment), false,
                                [this, self = shared_from_this()](Result<FilePool::Lease> file) {
                                  if (!file) return complete();  // a missing or unusable file means an empty index
                                  file_ = std::move(*file);
                                  read_file();
                                });
  }

 private:
  void read_file() {
    buffer_.resize(kIndexRead);
    file_.file().read(index_->file_bytes, buffer_, [this, self = shared_from_this()](Result<std::size_t> count) {
      if (count && take_blocks(*count)) return read_file();
      file_.release();
      buffer_ = {};
      from_file_ = index_->cursor().covered_to;
      complete();
    });
  }

  /// Returns whether the file may hold more blocks.
  bool take_blocks(std::size_t count) {
    const ByteSpan bytes = ByteSpan(buffer_).first(count);
    std::size_t at = 0;
    while (at < count) {
      const std::size_t size = index_block_size(bytes.subspan(at));
      if (size == 0 || size > count - at) break;
      const auto block = decode_index_block(bytes.subspan(at));
      if (!block || !index_->add_block(*block, segment_.size_bytes, segment_.next)) return false;
      at += size;
      index_->file_bytes += size;
    }
    return at > 0 && count == buffer_.size();
  }

  void complete() {
    catch_up_with_writer();
    const IndexCursor& cursor = index_->cursor();
    if (cursor.covered_to >= segment_.size_bytes) return end({});
    indexes_.directory_.acquire(segment_.path, false, [this, self = shared_from_this()](Result<FilePool::Lease> file) {
      if (!file) return end(fail(std::move(file.error())));
      const BatchCheck start{index_->cursor().covered_to, index_->cursor().next, std::nullopt};
      SegmentScan::run(
          std::move(*file), segment_, start, segment_.size_bytes,
          [this, self = shared_from_this()](const BatchHeader& header, ByteSpan marker) {
            index_->add({header.base_offset, header.next_offset(), header.size_bytes, header.max_timestamp_ms,
                         abort_of(header, marker)});
            return true;
          },
          [this, self](Result<void> result) { end(std::move(result)); });
    });
  }

  void end(Result<void> result) {
    Segment* segment = indexes_.segments_.find(segment_.id);
    if (!result && result.error().code == Errc::corrupt && from_file_ > 0 && segment != nullptr) {
      // The index file may have led to a wrong position. Try once more without it.
      segment->index_distrusted = true;
      return begin();
    }
    if (!result && segment != nullptr) segment->suspect = true;
    SegmentIndex& index = *index_;
    const IndexWriter* const writer = indexes_.writer_of(segment_);
    if (result) catch_up_with_writer();
    const std::uint64_t covered = index.cursor().covered_to;
    if (segment != nullptr && result) {
      if (covered == segment->size_bytes) segment->max_ms = index.cursor().max_ms;
      if (writer == nullptr && covered > from_file_) indexes_.persist(*segment, index, from_file_);
    }
    // An index that lags behind its writer would never catch up. The next use loads it again.
    const bool lags = writer != nullptr && covered != writer->cursor().covered_to;
    const bool unread = !result && result.error().code != Errc::corrupt;
    if (segment != nullptr && !lags && !unread) indexes_.cache().put(segment_.id, index_);
    std::erase_if(indexes_.loads_, [&](const auto& load) { return load.expired() || load.lock().get() == this; });
    if (indexes_.loads_.empty()) indexes_.loads_ = {};
    for (WithIndex& waiter : std::exchange(waiters_, {})) {
      if (indexes_.directory_.alive()) waiter(index_);
    }
  }

  /// Adds the entries that the active segment's writer has not written yet, if they continue the index.
  void catch_up_with_writer() {
    const IndexWriter* const writer = indexes_.writer_of(segment_);
    if (writer != nullptr && writer->written_to() == index_->cursor().covered_to) index_->add_pending(*writer);
  }

  const LogDirectory::Hold hold_;
  SegmentIndexes& indexes_;
  const SegmentView segment_;
  std::shared_ptr<SegmentIndex> index_;
  std::vector<WithIndex> waiters_;
  FilePool::Lease file_;
  std::vector<std::byte> buffer_;
  std::uint64_t from_file_ = 0;  ///< the part of the segment that the index file covered
};

void SegmentIndexes::with_index(const SegmentView& segment, WithIndex then) {
  if (auto index = cache().find(segment.id)) return then(std::move(index));
  for (const auto& one : loads_)
    if (const auto load = one.lock(); load && load->segment_id() == segment.id)
      return load->add_waiter(std::move(then));
  const auto load = std::make_shared<Load>(*this, segment);
  load->add_waiter(std::move(then));
  loads_.push_back(load);
  load->begin();
}

void SegmentIndexes::distrust(std::uint64_t id) {
  if (Segment* segment = segments_.find(id)) segment->index_distrusted = true;
  cache().erase(id);
}

void SegmentIndexes::begin_active() {
  writer_ = std::make_unique<IndexWriter>(segments_.active().base, options_.index_interval_bytes);
  writer_given_up_ = false;
}

void SegmentIndexes::continue_active(UniqueFunction<void()> then) {
  if (segments_.empty() || segments_.active().closed || writer_ || writer_given_up_) return then();
  const SegmentView active = segments_.view(segments_.size() - 1);
  with_index(active, [this, size = active.size_bytes,
                      then = std::move(then)](const std::shared_ptr<SegmentIndex>& index) mutable {
    if (index->cursor().covered_to == size)
      writer_ = std::make_unique<IndexWriter>(*index);
    else
      writer_given_up_ = true;
    then();
  });
}

std::shared_ptr<SegmentIndex> SegmentIndexes::to_extend() {
  const Segment& active = segments_.active();
  auto index = cache().peek(active.id);
  return index && index->cursor().covered_to == active.size_bytes ? index : nullptr;
}

void SegmentIndexes::grown(const SegmentIndex* loaded) {
  if (loaded != nullptr) cache().grown(segments_.active().id);
  if (writer_ && writer_->worth_writing()) write_pending();
}

void SegmentIndexes::write_pending() {
  if (writer_ && writer_->has_pending()) flush();
}

void SegmentIndexes::flush() {
  if (writer_ && writer_->written_to() != writer_->cursor().covered_to) write_active();
}

void SegmentIndexes::seal_active() {
  if (writer_) write_active();
}

void SegmentIndexes::forget_active() {
  writer_ = nullptr;
  writer_given_up_ = false;
}

void SegmentIndexes::persist(const Segment& segment, SegmentIndex& index, std::uint64_t from) {
  for (bool cut = true; from < index.cursor().covered_to; cut = false) {
    ByteWriter out;
    from = index.encode_from(from, kIndexWrite, out);
    const std::uint64_t position = std::exchange(index.file_bytes, index.file_bytes + out.size());
    write(segment, position, out.take(), cut);
  }
}

void SegmentIndexes::write_active() {
  // After a start, the writer's first write cuts the invalid rest that a crash left behind the valid blocks.
  const bool cut = writer_->continues_file();
  IndexWriter::Write pending = writer_->take();
  write(segments_.active(), pending.file_position, std::move(pending.bytes), cut);
}

void SegmentIndexes::write(const Segment& segment, std::uint64_t position, std::vector<std::byte> bytes, bool cut) {
  if (bytes.empty() || directory_.abandoned()) return;
  const auto content = std::make_shared<std::vector<std::byte>>(std::move(bytes));
  const auto busy = std::make_shared<LogDirectory::Busy>(directory_);
  directory_.acquire(directory_.index_path_of(segment), true,
                     [this, busy, id = segment.id, position, content, cut](Result<FilePool::Lease> file) {
                       const bool gone = directory_.abandoned() || segments_.find(id) == nullptr;
                       if (!file) return;
                       if (gone || (cut && !file->file().truncate(position))) return file->release();
                       File& target = file->file();
                       target.write(
                           position, *content, WriteSync::none,
                           [busy, content, lease = std::move(*file)](Result<void>) mutable { lease.release(); });
                     });
}

}  // namespace sluice::storage
