// Reads batches from memory if they are there. Otherwise one read of the segment starts at the index
// entry before the requested offset. A batch is returned only if it is followed by a valid header or
// by the segment's end, so that a damaged length is noticed. Its CRC must hold, too.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "storage/log/read/reads.h"

namespace sluice::storage {
namespace {

constexpr std::uint64_t kLeastRead = 4U << 10;
constexpr std::size_t kCopyOutBelow = 8;  // copy results smaller than an eighth of the buffer

/// Returns uninitialised memory that slices can share.
std::shared_ptr<std::byte[]> make_buffer(std::size_t size) { return std::make_shared_for_overwrite<std::byte[]>(size); }

/// Copies a small result, so that it does not keep a large buffer alive.
void copy_out(LogRead& read, std::size_t buffer_bytes) {
  if (read.bytes >= buffer_bytes / kCopyOutBelow) return;
  const auto copy = make_buffer(read.bytes);
  std::size_t at = 0;
  for (SharedBytes& batch : read.batches) {
    std::copy(batch.span().begin(), batch.span().end(), copy.get() + at);
    batch = SharedBytes(copy, {copy.get() + at, batch.size()}, read.bytes);
    at += batch.size();
  }
}

/// Shortens a read that would end within a large batch, because nobody gets those bytes. Each batch that ends an
/// interval or more behind an entry ends at the next entry.
std::uint64_t useful_end(const SegmentIndex& index, std::size_t floor, std::uint64_t end) {
  std::size_t beyond = index.entry_count();
  while (floor + 1 < beyond) {
    const std::size_t middle = floor + (beyond - floor) / 2;
    (index.entry(middle).position + kBatchHeaderSize <= end ? floor : beyond) = middle;
  }
  if (beyond == index.entry_count()) return end;
  return std::min(end, index.entry(floor).position + index.cursor().interval_bytes + kBatchHeaderSize);
}

/// Whether a reader that ends at `limit` gets the batch [base, next). It gets a part of a filler.
bool is_visible(Offset base, Offset next, bool filler, Offset limit) { return filler ? base < limit : next <= limit; }

/// Cuts the fillers at both ends of a result to [from, limit).
void cut_fillers(LogRead& read, Offset from, Offset limit) {
  if (read.batches.empty()) return;
  for (SharedBytes* batch : {&read.batches.front(), &read.batches.back()}) {
    if (batch->size() != kBatchHeaderSize) continue;
    const BatchHeader header = *parse_batch_header(*batch);
    if (!header.filler() || (header.base_offset >= from && header.next_offset() <= limit)) continue;
    const auto cut =
        encode_filler(std::max(header.base_offset, from), std::min(header.next_offset(), limit), header.leader_epoch);
    *batch = SharedBytes::copy_of(cut);
  }
}

LogRead read_tail(const TailCache& tail, std::size_t first, const ReadRequest& request) {
  LogRead read;
  for (std::size_t i = first;
       i < tail.size() && is_visible(tail[i].base, tail[i].next, tail[i].filler(), request.limit); ++i) {
    const std::size_t bytes = read.bytes + tail[i].bytes.size();
    if (i > first && bytes > request.max_bytes) break;
    read.batches.push_back(tail[i].bytes);
    read.bytes = bytes;
  }
  cut_fillers(read, request.offset, request.limit);
  return read;
}

class BatchRead : public std::enable_shared_from_this<BatchRead> {
 public:
  BatchRead(LogParts& log, const ReadRequest& request, ReadCallback done)
      : log_(log), request_(request), done_(std::move(done)) {}

  void begin() {
    log_.first_use.prepare([this, self = shared_from_this()](Result<void> result) {
      result ? locate() : end(fail(std::move(result.error())));
    });
  }

 private:
  void locate() {
    if (request_.offset < log_.segments.start()) {
      return end(fail(Errc::offset_out_of_range,
                      fmt::format("offset {} was cut off log {}, which starts at {}", request_.offset.value,
                                  log_.directory.path(), log_.segments.start().value)));
    }
    const std::size_t number = log_.segments.number_of(request_.offset);
    if (number == log_.segments.size()) {
      return end(fail(Errc::corrupt, fmt::format("log {} has no segment for offset {}", log_.directory.path(),
                                                 request_.offset.value)));
    }
    segment_ = log_.segments.view(number);
    log_.indexes.with_index(segment_, [this, self = shared_from_this()](const std::shared_ptr<SegmentIndex>& index) {
      const std::size_t floor = index->floor(request_.offset);
      at_ = {index->entry(floor).position, index->entry(floor).offset, std::nullopt};
      guided_ = floor > 0;
      if (request_.extent == ReadRequest::Extent::whole) {
        const std::uint64_t wanted = std::clamp(request_.max_bytes, kLeastRead, kMostReadBytes) +
                                     index->cursor().interval_bytes + kBatchHeaderSize;
        most_bytes_ = useful_end(*index, floor, at_.position + std::min(wanted, kMostReadBytes)) - at_.position;
      }
      log_.directory.acquire(segment_.path, false, [this, self](Result<FilePool::Lease> file) {
        if (!file) return failed(std::move(file.error()));
        file_ = std::move(*file);
        read_chunk(0);
      });
    });
  }

  void read_chunk(std::uint64_t at_least) {
    // The index has an entry behind each large batch, so a head usually needs no allowance for the way to it.
    const bool at_head = request_.extent == ReadRequest::Extent::heads && at_.expected == request_.offset;
    const std::uint64_t wanted =
        std::max<std::uint64_t>(request_.max_bytes, kLeastRead) + (at_head ? 0 : log_.options.index_interval_bytes);
    const std::uint64_t most = std::exchange(most_bytes_, kMostReadBytes);
    const std::uint64_t size = std::min(std::max(at_least, std::min(wanted + kBatchHeaderSize, most)),
                                        segment_.size_bytes - std::min(at_.position, segment_.size_bytes));
    if (size == 0) {
      return failed({Errc::corrupt, fmt::format("segment {} ends at {} without offset {}", segment_.path,
                                                segment_.size_bytes, request_.offset.value)});
    }
    buffer_bytes_ = size;
    buffer_ = make_buffer(size);
    file_.file().read(at_.position, {buffer_.get(), size},
                      [this, self = shared_from_this()](Result<std::size_t> count) {
                        if (!count) return failed(std::move(count.error()));
                        take(*count);
                      });
  }

  void take(std::size_t count) {
    const SegmentView& segment = segment_;
    ++log_.directory.pool().counted().segment_reads;
    log_.directory.pool().counted().segment_bytes += count;
    if (count < buffer_bytes_) {
      return failed({Errc::corrupt, fmt::format("segment {} ends at {}, and should at {}", segment.path,
                                                at_.position + count, segment.size_bytes)});
    }
    const ByteSpan bytes(buffer_.get(), buffer_bytes_);
    const std::uint64_t start = at_.position;
    LogRead read;
    std::optional<Error> bad;
    while (true) {
      const ByteSpan rest = bytes.subspan(std::min<std::uint64_t>(at_.position - start, bytes.size()));
      const bool to_the_end = at_.position + rest.size() >= segment.size_bytes;
      if (rest.empty() || (rest.size() < kBatchHeaderSize && !to_the_end)) break;
      const auto header = at_.check(segment, rest);
      if (!header) {
        bad = header.error();
        break;
      }
      started_ = true;
      if (header->next_offset() <= request_.offset) {
        at_.advance(*header);
        continue;
      }
      if (!is_visible(header->base_offset, header->next_offset(), header->filler(), request_.limit))
        return end(std::move(read));
      if (!read.batches.empty() && read.bytes + header->size_bytes > request_.max_bytes) break;
      BatchCheck next = at_;
      next.advance(*header);
      if (next.position < segment.size_bytes) {
        const bool here = rest.size() >= header->size_bytes + std::min<std::uint64_t>(
                                                                  kBatchHeaderSize, segment.size_bytes - next.position);
        if (!here && read.batches.empty()) return read_large(*header, rest);
        if (!here) break;
        if (auto following = next.check(segment, rest.subspan(header->size_bytes)); !following) {
          bad = following.error();
          break;
        }
      } else if (rest.size() < header->size_bytes) {
        if (read.batches.empty()) return read_large(*header, rest);
        break;
      }
      if (!batch_crc_holds(rest.first(header->size_bytes))) {
        bad = {Errc::corrupt, fmt::format("segment {} at {}: the batch of offset {} has a wrong CRC", segment.path,
                                          at_.position, header->base_offset.value)};
        break;
      }
      read.batches.emplace_back(buffer_, rest.first(header->size_bytes), buffer_bytes_);
      read.bytes += header->size_bytes;
      at_ = next;
    }
    if (!read.batches.empty()) {  // an error behind these batches fails the read that asks for those
      copy_out(read, buffer_bytes_);
      return end(std::move(read));
    }
    if (bad) return failed(std::move(*bad));
    read_chunk(0);  // the offset is further on
  }

  /// The requested batch is larger than the read. Read it again from its start, with its full size. A
  /// damaged length may claim much memory, so the data behind the batch has to confirm the length first.
  void read_large(const BatchHeader& header, ByteSpan head) {
    if (request_.extent == ReadRequest::Extent::heads && header.record_count == 1 && header.codec() == Codec::none &&
        head.size() >= kLeastRead && head.size() < header.size_bytes)
      return end(LogRead{{SharedBytes(buffer_, head, buffer_bytes_)}, head.size()});
    BatchCheck next = at_;
    next.advance(header);
    const std::uint64_t whole =
        header.size_bytes + std::min<std::uint64_t>(kBatchHeaderSize, segment_.size_bytes - next.position);
    if (whole <= kMostReadBytes || next.position == segment_.size_bytes) return read_chunk(whole);
    const std::size_t size = std::min<std::uint64_t>(sizeof probe_, segment_.size_bytes - next.position);
    file_.file().read(next.position, {probe_, size},
                      [this, self = shared_from_this(), next, size, whole](Result<std::size_t> count) {
                        if (!count) return failed(std::move(count.error()));
                        const auto ok = next.check(segment_, ByteSpan(probe_, std::min(*count, size)));
                        if (!ok) return failed(ok.error());
                        read_chunk(whole);
                      });
  }

  void failed(Error error) {
    file_.release();
    buffer_ = nullptr;
    Segment* const segment = log_.segments.find(segment_.id);
    if (error.code == Errc::not_found) {
      if (log_.directory.abandoned()) return end(fail(partition_deleted()));
      if (segment != nullptr)
        error.code = Errc::corrupt;  // somebody else removed its file
      else
        error.code = Errc::offset_out_of_range;
    }
    // The index may have given a wrong position. It is rebuilt without its file, once for each segment.
    if (log_.directory.alive() && error.code == Errc::corrupt && guided_ && !started_ && segment != nullptr &&
        !segment->index_distrusted) {
      log_.indexes.distrust(segment_.id);
      return locate();
    }
    if (segment != nullptr) segment->suspect = true;
    end(fail(std::move(error)));
  }

  void end(Result<LogRead> result) {
    file_.release();
    buffer_ = nullptr;
    if (!log_.directory.alive()) return;
    if (replacements_ != log_.segments.replacements()) return read_batches(log_, request_, std::move(done_));
    if (result) cut_fillers(*result, request_.offset, request_.limit);
    done_(std::move(result));
  }

  LogParts& log_;
  const LogDirectory::Hold hold_ = log_.directory.hold();
  const std::uint64_t replacements_ = log_.segments.replacements();
  const ReadRequest request_;
  ReadCallback done_;
  SegmentView segment_;
  BatchCheck at_;  ///< where the next read starts
  FilePool::Lease file_;
  std::shared_ptr<std::byte[]> buffer_;
  std::size_t buffer_bytes_ = 0;
  std::uint64_t most_bytes_ = kMostReadBytes;  ///< of the next read, unless one batch is larger
  std::byte probe_[kBatchHeaderSize] = {};
  bool guided_ = false;   ///< an index entry gave the position
  bool started_ = false;  ///< a valid batch header was found
};

}  // namespace

void read_batches(LogParts& log, const ReadRequest& request, ReadCallback done) {
  const Offset offset = request.offset;
  if (log.directory.abandoned()) return done(fail(partition_deleted()));
  if (log.segments.spill_generation() > 0)
    return done(fail(Errc::not_ready, "this replica is being copied anew; ask the leader"));
  if (offset < log.segments.start() || offset > log.tail.end()) {
    return done(fail(Errc::offset_out_of_range,
                     fmt::format("offset {} is outside {} to {} of log {}", offset.value, log.segments.start().value,
                                 log.tail.end().value, log.directory.path())));
  }
  if (offset >= std::min(request.limit, log.tail.end())) return done(LogRead{});
  const TailCache& tail = log.tail.batches();
  if (const std::size_t first = tail.find(offset); first < tail.size()) return done(read_tail(tail, first, request));
  std::make_shared<BatchRead>(log, request, std::move(done))->begin();
}

}  // namespace sluice::storage
