#include "storage/journal/journal_writer.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>

#include "protocol/base/check.h"

namespace sluice::storage {
namespace {

constexpr std::uint64_t kGroundAhead = 64U << 10;
constexpr std::uint64_t kGroundStretches = 4, kGroundStretchesInLockstep = 32;
/// One huge page. A virtual disk took three times as long to write the same bytes from small pages.
constexpr std::size_t kZeroBytes = kGroundStretchesInLockstep * kGroundAhead;

}  // namespace

JournalWriter::JournalWriter(const JournalOptions& options, JournalFiles& files, JournalIndex& index,
                             JournalObserver& observer, const Clock* clock)
    : options_(options),
      files_(files),
      index_(index),
      observer_(observer),
      clock_(clock),
      buffers_(options.flush_bytes, options.buffer_bytes, files.disk().warmer()) {}

void JournalWriter::begin(std::uint64_t sequence) {
  last_sequence_ = durable_sequence_ = sequence;
  durable_end_ = {files_.current()->number, 0};
  // The first flush proves that this file was in use. If its header rots
  // later, the file is not mistaken for one that was never written.
  mark_idle();
}

Result<void> JournalWriter::make_room(std::size_t payload_bytes) {
  CHECK(files_.started(), "start() comes before append");
  reserved_ = 0;
  if (broken_) return fail(Errc::io_error, "the journal has failed");
  if (payload_bytes > options_.max_entry_bytes) {
    return fail(Errc::too_large,
                fmt::format("an entry of {} bytes, the journal takes {}", payload_bytes, options_.max_entry_bytes));
  }
  if (files_.blocked() || !space_error_.empty()) return fail(Errc::no_space, space_error());
  const std::size_t need = record_span(payload_bytes);
  if (filling_ && filling_->capacity - filling_->used >= need) return {};
  forget_empty();
  if (filling_) seal();
  return open_flush(flush_span(need));
}

/// Drops a flush that was opened for a reservation that was then dropped.
void JournalWriter::forget_empty() {
  if (!filling_ || filling_->records > 0) return;
  reserved_ = 0;
  buffers_.abandon();
  filling_ = nullptr;
}

/// Opens a flush of at least `least` bytes, at the end of the current file or at the beginning of the next.
Result<void> JournalWriter::open_flush(std::size_t least) {
  // The last block of a file is reserved for a marker.
  const auto room = [&](const JournalFile& file) {
    const std::uint64_t limit = options_.file_bytes - kJournalBlock;
    if (file.end == file.header_bytes) return std::max<std::uint64_t>(limit > file.end ? limit - file.end : 0, least);
    return limit > file.end ? limit - file.end : 0;
  };
  files_.end_early(last_record_);
  if (room(*files_.current()) < least) {
    if (auto advanced = files_.advance(last_record_); !advanced) return advanced;
  }
  const JournalFilePtr& file = files_.current();
  const std::size_t wanted = std::max(least, std::min<std::size_t>(options_.flush_bytes, room(*file)));
  auto region = buffers_.acquire(least, wanted);
  if (!region) return fail(std::move(region.error()));
  filling_ = std::make_shared<Flush>();
  filling_->file = file;
  filling_->offset = file->end;
  filling_->region = std::move(*region);
  filling_->capacity = std::min<std::size_t>(filling_->region.size, wanted);
  return {};
}

Result<Journal::Reservation> JournalWriter::reserve(std::size_t size) {
  if (auto room = make_room(size); !room) return fail(std::move(room.error()));
  std::byte* data = filling_->region.data + filling_->used + kRecordHeaderBytes;
  reserved_ = ++last_reservation_;
  reserved_bytes_ = size;
  return Journal::Reservation{
      {data, size}, SharedBytes(filling_->region.owner, {data, size}, filling_->region.charge), reserved_};
}

Result<Journal::Reservation> JournalWriter::borrow(std::size_t size) {
  if (broken_) return fail(Errc::io_error, "the journal has failed");
  auto region = buffers_.lend(size, options_.buffer_bytes / 4);
  if (!region) return fail(std::move(region.error()));
  const MutableByteSpan bytes(region->data, region->size);
  return Journal::Reservation{bytes, SharedBytes(region->owner, bytes, region->charge)};
}

/// Writes the record's header behind the previous record. Returns the place of its payload. Call make_room() first.
std::byte* JournalWriter::append_record(const JournalRecord& record) {
  std::byte* at = filling_->region.data + filling_->used;
  encode_record(record, at);
  const std::size_t unpadded = kRecordHeaderBytes + record.payload_bytes;
  const std::size_t span = record_span(record.payload_bytes);
  std::memset(at + unpadded, 0, span - unpadded);
  filling_->used += span;
  ++filling_->records;
  return at + kRecordHeaderBytes;
}

JournalPosition JournalWriter::next_position(std::size_t payload_bytes, std::uint8_t type) const {
  return {.file = filling_->file->number,
          .offset = filling_->offset,
          .payload_offset = static_cast<std::uint32_t>(filling_->used + kRecordHeaderBytes),
          .payload_bytes = static_cast<std::uint32_t>(payload_bytes),
          .entry_type = type};
}

Result<Journal::Appended> JournalWriter::append_entry(const JournalEntry& entry, const SharedBytes& payload,
                                                      ReservationId reserved) {
  CHECK(entry.index.value > 0 && index_.follows(entry.group, entry.index), "an entry behind a gap");
  const bool in_place = reserved != 0 && reserved == reserved_;
  if (in_place) {
    CHECK(payload.size() <= reserved_bytes_);
    CHECK(payload.empty() || payload.data() == filling_->region.data + filling_->used + kRecordHeaderBytes);
    reserved_ = 0;
    if (broken_) return fail(Errc::io_error, "the journal has failed");
  } else if (auto room = make_room(payload.size()); !room) {
    return fail(std::move(room.error()));
  }
  const JournalPosition position = next_position(payload.size(), entry.type);
  entry_bytes_ += record_span(payload.size());
  std::byte* at = append_record(
      {JournalRecordKind::entry, entry.type, entry.group, entry.index, entry.term, NodeId(), position.payload_bytes});
  if (!in_place && !payload.empty()) std::memcpy(at, payload.data(), payload.size());
  filling_->last_record = ++last_record_;
  filling_->entries.emplace_back(entry.group, entry.index);
  index_.put(entry.group, entry.index, position, last_record_);
  return Journal::Appended{last_record_,
                           SharedBytes(filling_->region.owner, {at, payload.size()}, filling_->region.charge)};
}

Result<std::uint64_t> JournalWriter::append_carried(ByteSpan original, bool is_last) {
  JournalRecord record = decode_record(original.data());
  record.kind = is_last ? JournalRecordKind::last_carried : JournalRecordKind::carried;
  if (auto room = make_room(record.payload_bytes); !room) return fail(std::move(room.error()));
  filling_->last_record = ++last_record_;
  filling_->entries.emplace_back(record.group, record.index);
  index_.put_carried(next_position(record.payload_bytes, record.type), last_record_);
  std::ranges::copy(original.subspan(kRecordHeaderBytes), append_record(record));
  return last_record_;
}

Result<std::uint64_t> JournalWriter::append_vote(const JournalVote& vote) {
  if (auto room = make_room(0); !room) return fail(std::move(room.error()));
  append_record({JournalRecordKind::vote, 0, vote.group, LogIndex(), vote.term, vote.vote, 0});
  filling_->last_record = ++last_record_;
  filling_->file->last_vote = last_record_;
  index_.put_vote(vote);
  return last_record_;
}

void JournalWriter::flush() {
  if (!broken_) pump();
}

/// Fixes the place and sequence of the flush that is being filled. Later records go into another flush.
void JournalWriter::seal() {
  const FlushPtr flush = std::exchange(filling_, nullptr);
  JournalFile& file = *flush->file;
  CHECK(flush->records > 0 && flush->offset == file.end);
  const std::size_t span = span_of(*flush);
  if (reserved_ != 0) {
    // Somebody may still write to the reservation. So the memory
    // behind it is not used again, and the reservation is dropped.
    buffers_.abandon();
    reserved_ = 0;
  } else {
    buffers_.use(span);
  }
  std::memset(flush->region.data + flush->used, 0, span - flush->used);
  flush->sequence = ++last_sequence_;
  if (file.first_sequence == 0) file.first_sequence = flush->sequence;
  file.end += span;
  ++file.flushes_pending;
  for (const auto& [group, index] : flush->entries) {
    index_.set_flush_bytes(group, index, file.number, flush->offset, static_cast<std::uint32_t>(span));
  }
  flush->entries = {};
  remember(file.number, flush->offset, {flush->region.owner, flush->region.data, flush->region.charge});
  last_was_marker_ = flush->marker;
  sealed_.push_back(flush);
  // A refusal for lack of space is ignored here: the next flush asks again, at the latest when the file is needed.
  if (file.end > options_.file_bytes / 2) static_cast<void>(files_.prepare_next(last_record_));
}

void JournalWriter::pump() {
  while (!broken_ && in_flight_.size() < options_.flushes_in_flight) {
    if (sealed_.empty()) {
      if (!filling_ || filling_->records == 0 || !filling_->file->ready) return;
      // A second write would only wait in the disk's queue, and here it can still grow.
      if (!in_flight_.empty() && congestion_.holds() && filling_->used > kJournalBlock) return;
      seal();
    }
    const FlushPtr flush = sealed_.front();
    if (!flush->file->ready || flush->file->zeroing.meets(flush->offset, flush->offset + span_of(*flush))) return;
    sealed_.pop_front();
    in_flight_.push_back(flush);
    start_write(flush);
  }
}

void JournalWriter::start_write(const FlushPtr& flush) {
  if (clock_ != nullptr) flush->started = clock_->steady();
  buffers_.free_unused(flush->started);
  const bool alone =
      in_flight_.size() == 1 && flush->records == 1 && span_of(*flush) == kJournalBlock && !flush->marker;
  lockstep_.began(flush->started, alone);
  recent_flush_bytes_ = std::max(span_of(*flush), recent_flush_bytes_ - recent_flush_bytes_ / 8);
  JournalFlushHeader header;
  header.salt = flush->file->salt;
  header.number = flush->file->number;
  header.sequence = flush->sequence;
  header.synced_through = durable_sequence_;
  header.first_sequence = flush->file->first_sequence;
  header.payload_bytes = flush->payload_bytes();
  header.records = flush->records;
  header.payload_crc = journal_payload_crc(header.salt, {flush->region.data + kFlushHeaderBytes, header.payload_bytes});
  encode_flush_header(header, flush->region.data);
  const std::uint64_t end = flush->offset + span_of(*flush);
  const bool recycled = end <= flush->file->written_bytes;
  const bool written_before = recycled || flush->file->preallocated.holds(flush->offset, end);
  if (wants_zeros(*flush))
    preallocate(flush->file, 1, lockstep_.holds() ? kGroundStretchesInLockstep : kGroundStretches);
  const bool dsync = options_.sync == JournalSync::dsync || (options_.sync == JournalSync::automatic && written_before);
  if (dsync) {
    write_dsync(flush);
  } else {
    write_then_sync(flush);
  }
}

bool JournalWriter::wants_zeros(const Flush& flush) const {
  return options_.sync == JournalSync::automatic && span_of(flush) <= preallocation_bytes() &&
         flush.offset + span_of(flush) >= flush.file->written_bytes;
}

/// Writes zeros ahead of small flushes, `more` stretches if only `least` are left. Without them, each flush
/// beyond the written part costs a sync and changes the file's length, and direct
/// writes that do so wait for each other. Large flushes would only be written twice.
void JournalWriter::preallocate(const JournalFilePtr& file, std::uint64_t least, std::uint64_t more) {
  if (file->zeroing.to != 0 || file->cannot_preallocate || files_.is_tight()) return;
  const std::uint64_t ahead = preallocation_bytes();
  JournalFile::Range range = file->preallocated;
  if (range.to > file->end + least * ahead) return;  // enough zeros are left
  range.from = range.to > file->end ? range.to : journal_round_up(file->end, kJournalBlock) + ahead;
  range.to = std::min(range.from + more * ahead, options_.file_bytes);
  if (range.from >= range.to || range.from < file->written_bytes) return;
  if (!zeros_) zeros_ = std::make_shared<const AlignedBuffer>(kZeroBytes);
  file->zeroing = range;
  file->file->write(range.from, zeros_->span().first(range.to - range.from), WriteSync::none,
                    [this, life = life_, file, zeros = zeros_](Result<void> written) {
                      const auto alive = life.lock();
                      if (!alive) return;
                      if (!written) return preallocation_done(file, written);
                      file->file->sync([this, life, file](Result<void> synced) {
                        const auto still_alive = life.lock();
                        if (!still_alive) return;
                        if (!synced) return failed(failed_sync(std::move(synced.error())));
                        preallocation_done(file, {});
                      });
                    });
}

void JournalWriter::preallocation_done(const JournalFilePtr& file, const Result<void>& result) {
  const JournalFile::Range range = std::exchange(file->zeroing, {});
  if (!result && result.error().code != Errc::no_space) return failed(result.error());
  file->cannot_preallocate = !result;
  if (result && range.from != file->preallocated.to) file->preallocated.from = range.from;
  if (result) file->preallocated.to = range.to;
  pump();
}

std::uint64_t JournalWriter::preallocation_bytes() const {
  return std::min<std::uint64_t>(kGroundAhead, options_.file_bytes / 16 / kJournalBlock * kJournalBlock);
}

void JournalWriter::trim_memory() {
  forget_empty();
  zeros_.reset();
  if (!filling_) buffers_.trim();  // otherwise a flush lies in the buffer that trim() would drop
}

/// If the system refuses dsync writes, the engine makes each a write and a sync.
void JournalWriter::write_dsync(const FlushPtr& flush) {
  flush->file->file->write(flush->offset, {flush->region.data, span_of(*flush)}, WriteSync::dsync,
                           [this, life = life_, flush](Result<void> written) {
                             auto alive = life.lock();
                             if (!alive) return;
                             if (!written) return write_failed(flush, written.error(), true);
                             completed(flush);
                           });
}

void JournalWriter::write_then_sync(const FlushPtr& flush) {
  flush->file->file->write(flush->offset, {flush->region.data, span_of(*flush)}, WriteSync::none,
                           [this, life = life_, flush](Result<void> written) {
                             auto alive = life.lock();
                             if (!alive) return;
                             if (!written) return write_failed(flush, written.error(), false);
                             if (broken_) return;
                             flush->file->file->sync([this, life, flush](Result<void> synced) {
                               auto still_alive = life.lock();
                               if (!still_alive) return;
                               if (!synced) return failed(synced.error());
                               completed(flush);
                             });
                           });
}

/// A flush that was refused for lack of space stays in flight, and is written again as a
/// whole: nothing in it was acknowledged. A failed sync is always fatal, even for lack of
/// space: the kernel may have dropped pages of other flushes, and reports that only once.
/// A write that also syncs can fail like that only if there is a page cache below it.
void JournalWriter::write_failed(const FlushPtr& flush, const Error& error, bool synced) {
  if (broken_) return;
  if (error.code != Errc::no_space || (synced && !flush->file->file->direct())) return failed(error);
  space_error_ = error.message;
  refused_.push_back(flush);
}

void JournalWriter::retry() {
  if (broken_) return;
  files_.retry(last_record_);
  // The owner may have freed some space, and another program may be about to take it.
  if (!refused_.empty()) files_.allocate(*refused_.back()->file, options_.ahead_bytes / 8);
  for (const FlushPtr& flush : std::exchange(refused_, {})) start_write(flush);
}

void JournalWriter::maintain() {
  if (broken_ || waits_for_space()) return;
  files_.make_start_file();
  files_.allocate_ahead();
  forget_empty();
  const bool idle = in_flight_.empty() && sealed_.empty() && !filling_;
  if (!idle || !files_.shrink(last_record_)) return;
  last_was_marker_ = false;  // the new file has none
  mark_idle();
}

void JournalWriter::completed(const FlushPtr& flush) {
  if (broken_) return;
  if (refused_.empty()) space_error_.clear();
  flush->durable = true;
  ++stats_.flushes;
  stats_.bytes += span_of(*flush);
  if (clock_ != nullptr) {
    stats_.write_ns.record(static_cast<std::uint64_t>((clock_->steady() - flush->started).count()));
    congestion_.wrote(clock_->steady() - flush->started);
    lockstep_.ended(clock_->steady());
  }
  std::uint64_t reported = 0;
  while (!in_flight_.empty() && in_flight_.front()->durable) {
    const Flush& done = *in_flight_.front();
    durable_sequence_ = done.sequence;
    durable_end_ = {done.file->number, done.offset + span_of(done)};
    if (done.last_record != 0) reported = done.last_record;
    done.file->written_bytes = std::max<std::uint64_t>(done.file->written_bytes, done.offset + span_of(done));
    --done.file->flushes_pending;
    in_flight_.pop_front();
  }
  pump();  // start the next write before the observer does its work
  // If the flushes leave pauses, a short stretch of zeros in the next pause delays none of them.
  if (in_flight_.empty() && lockstep_.paused() && !flush->marker && flush->file == files_.current() &&
      wants_zeros(*flush))
    preallocate(flush->file, kGroundStretches, 1);
  if (reported != 0) {
    durable_record_ = reported;
    index_.durable(reported);
    observer_.journal_durable(reported);
  }
}

/// The marker always goes into the current file: data flushes leave one block free for it.
void JournalWriter::mark_idle() {
  forget_empty();
  const bool idle = in_flight_.empty() && sealed_.empty() && !filling_;
  if (broken_ || !idle || last_was_marker_ || !files_.current()->ready) return;
  auto region = buffers_.acquire(kJournalBlock, options_.flush_bytes);
  if (!region) return;  // the next flush will carry the same information
  filling_ = std::make_shared<Flush>();
  filling_->file = files_.current();
  filling_->offset = filling_->file->end;
  filling_->region = std::move(*region);
  filling_->capacity = kJournalBlock;
  filling_->marker = true;
  JournalRecord record;
  record.kind = JournalRecordKind::marker;
  append_record(record);
  seal();
  pump();
}

void JournalWriter::failed(const Error& error) {
  if (broken_) return;
  broken_ = true;
  observer_.journal_failed(error);
}

std::optional<JournalWriter::Memory> JournalWriter::in_memory(std::uint64_t file, std::uint64_t offset) const {
  if (filling_ && filling_->file->number == file && filling_->offset == offset) {
    return Memory{filling_->region.owner, filling_->region.data, filling_->region.charge};
  }
  const auto found = known_.find({file, offset});
  if (found == known_.end()) return std::nullopt;
  auto owner = found->second.owner.lock();
  if (!owner) return std::nullopt;
  return Memory{std::move(owner), found->second.data, found->second.charge};
}

void JournalWriter::remember(std::uint64_t file, std::uint64_t offset, const Memory& memory) {
  if (known_.size() >= prune_at_) {
    std::erase_if(known_, [](const auto& flush) { return flush.second.owner.expired(); });
    prune_at_ = std::max<std::size_t>(64, 2 * known_.size());
  }
  known_.insert_or_assign({file, offset}, Known{memory.owner, memory.data, memory.charge});
}

}  // namespace sluice::storage
