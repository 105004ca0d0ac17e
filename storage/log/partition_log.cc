#include "storage/log/partition_log.h"

#include <algorithm>
#include <utility>

#include "protocol/base/check.h"
#include "storage/log/read/reads.h"
#include "storage/log/write/run_write.h"
#include "storage/log/write/syncer.h"

namespace sluice::storage {

class PartitionLog::Impl : public LogParts {
 public:
  Impl(std::shared_ptr<FilePool> files, std::string path, LogOptions given)
      : LogParts{std::move(given), {std::move(files), std::move(path)}} {}

  LogWriter writer{*this};
  Spiller spiller{*this, writer};
  Syncer syncer{*this, spiller};
};

PartitionLog::PartitionLog(std::shared_ptr<FilePool> files, std::string directory, LogOptions options)
    : impl_(std::make_shared<Impl>(std::move(files), std::move(directory), std::move(options))) {
  impl_->options.index_interval_bytes = std::max<std::uint64_t>(impl_->options.index_interval_bytes, 1);
  impl_->directory.set_owner(impl_);
}

PartitionLog::~PartitionLog() {
  impl_->directory.close();
  impl_->syncer.drop_waiters();
  impl_->spiller.drop_waiters();
  impl_->writer.drop_waiters();
  for (const Segment& segment : impl_->segments.live()) impl_->indexes.drop(segment.id);
}

void PartitionLog::create(Offset start) { open({.start_offset = start, .end_offset = start, .segments = {}}); }

void PartitionLog::open(const LogState& state) {
  CHECK(impl_->segments.empty() && impl_->tail.batches().size() == 0 && !impl_->first_use.has_begun(),
        "a log is opened once");
  impl_->segments.open(state);
  impl_->tail.open(state);
  impl_->spiller.open(state);
}

void PartitionLog::append(SharedBytes batch, std::int64_t group_time_ms) {
  impl_->runs.appended();
  impl_->tail.append(std::move(batch), group_time_ms);
}

const std::string& PartitionLog::directory() const { return impl_->directory.path(); }
const LogOptions& PartitionLog::options() const { return impl_->options; }

void PartitionLog::set_segment_limits(std::uint64_t segment_bytes, std::int64_t segment_ms) {
  impl_->options.segment_bytes = segment_bytes;
  impl_->options.segment_ms = segment_ms;
}

// ---- Runs ----

bool PartitionLog::announce(const SharedBytes& batch, LogIndex entry, std::int64_t group_time_ms) {
  const auto header = parse_batch_header(batch);
  if (!header || header->last_offset_delta < 0 || impl_->directory.abandoned() ||
      impl_->segments.spill_generation() > 0)
    return false;
  if (header->base_offset != announced_end()) return false;
  impl_->runs.announce({batch, header->base_offset, header->next_offset(), entry, group_time_ms});
  return true;
}

Offset PartitionLog::announced_end() const {
  return impl_->runs.has_announced() ? impl_->runs.announced().back().next : end_offset();
}

void PartitionLog::write_run(Offset upto, std::size_t most_bytes, IoDone done) {
  write_next_run(*impl_, impl_->writer, upto, most_bytes, std::move(done));
}

RunPlace PartitionLog::place_of(Offset base) const {
  CHECK(base >= impl_->tail.end() && base < impl_->runs_end());
  return impl_->runs.place_of(base);
}

void PartitionLog::expect_run(const Run& run) {
  if (run.next > impl_->segments.end()) impl_->runs.add(run);
}

Result<void> PartitionLog::append_run(const RunPlace& place, std::span<const BatchHeader> headers,
                                      std::int64_t group_time_ms) {
  return impl_->writer.append_run(place, headers, group_time_ms);
}

Offset PartitionLog::runs_end() const { return impl_->runs_end(); }
void PartitionLog::cancel_runs(LogIndex from) { impl_->writer.cancel_runs(from); }
std::vector<Run> PartitionLog::runs() const { return impl_->runs.all(); }
void PartitionLog::leave_runs() { impl_->writer.leave_runs(); }
bool PartitionLog::end_runs() { return impl_->writer.end_runs(); }

// ---- Offsets and sizes ----

Offset PartitionLog::start_offset() const { return impl_->segments.start(); }
Offset PartitionLog::end_offset() const { return impl_->tail.end(); }
std::uint64_t PartitionLog::size_bytes() const { return impl_->segments.live_bytes() + unspilled_bytes(); }
std::size_t PartitionLog::unspilled_bytes() const { return impl_->tail.batches().unspilled_bytes(); }
std::size_t PartitionLog::unspilled_batches() const { return impl_->tail.unspilled_count(); }
std::int64_t PartitionLog::unspilled_since_ms() const { return impl_->tail.unspilled(0).group_ms; }
std::size_t PartitionLog::memory_charge() const { return impl_->tail.memory_charge(); }

std::vector<PartitionLog::SegmentInfo> PartitionLog::segments() const {
  std::vector<SegmentInfo> infos;
  for (std::size_t i = 0; i < impl_->segments.size(); ++i) {
    const Segment& segment = impl_->segments[i];
    infos.push_back({segment.base, impl_->segments.end_of(i), segment.size_bytes, segment.counted_ms});
  }
  if (infos.empty() && impl_->tail.batches().has_unspilled())
    infos.push_back({impl_->segments.end(), impl_->segments.end(), 0, -1});
  // The records in memory will probably go to the active segment.
  if (infos.empty()) return infos;
  SegmentInfo& active = infos.back();
  active.next = impl_->tail.end();
  active.size_bytes += impl_->tail.batches().unspilled_bytes();
  for (std::size_t i = 0; i < unspilled_batches(); ++i) {
    active.max_timestamp_ms = std::max(active.max_timestamp_ms, impl_->tail.unspilled(i).counted_ms);
  }
  return infos;
}

// ---- Reads ----

void PartitionLog::read(Offset offset, std::size_t max_bytes, Offset limit, ReadCallback done) {
  read_batches(*impl_, {offset, max_bytes, limit}, std::move(done));
}

void PartitionLog::read_committed(Offset offset, std::size_t max_bytes, Offset limit, ReadCallback done) {
  read_committed_batches(*impl_, {offset, max_bytes, limit}, std::move(done));
}

void PartitionLog::read_heads(Offset offset, std::size_t max_bytes, Offset limit, ReadCallback done) {
  read_committed_batches(*impl_, {offset, max_bytes, limit, ReadRequest::Extent::heads}, std::move(done));
}

void PartitionLog::find_time(std::int64_t timestamp_ms, Offset from, Offset limit, BatchCallback done) {
  search_time(*impl_, timestamp_ms, from, limit, std::move(done));
}

void PartitionLog::find_max_time(Offset limit, BatchesCallback done) {
  search_max_time(*impl_, limit, std::move(done));
}

// ---- Spills and syncs ----

void PartitionLog::spill(IoDone done) { impl_->spiller.spill(Spiller::Kind::all, std::move(done)); }
void PartitionLog::spill_hurriedly(IoDone done) { impl_->spiller.spill(Spiller::Kind::hurried, std::move(done)); }
void PartitionLog::spill_oldest(IoDone done) { impl_->spiller.spill(Spiller::Kind::oldest, std::move(done)); }
bool PartitionLog::spilled_once() const { return impl_->spiller.spilled_once(); }
bool PartitionLog::spilling() const { return impl_->writer.spilling(); }
bool PartitionLog::busy() const { return impl_->directory.busy(); }
void PartitionLog::sync(Syncer::Synced done) { impl_->syncer.sync(std::move(done)); }
bool PartitionLog::needs_sync() const { return impl_->syncer.needs_sync(); }
LogState PartitionLog::spilled_state() const { return impl_->segments.state(); }

void PartitionLog::mark() {
  impl_->segments.drop_mark();
  impl_->writer.collect_garbage();  // includes segments that a start found below the log's start
  impl_->segments.mark(end_offset(), unspilled_batches() == 0);
}

void PartitionLog::drop_tail() {
  impl_->tail.let_tail_go();
  impl_->indexes.write_pending();
}

// ---- Deletion ----

void PartitionLog::advance_start(Offset start) { impl_->writer.advance_start(start); }
bool PartitionLog::has_garbage() const { return !impl_->segments.garbage().empty(); }
std::uint64_t PartitionLog::garbage_bytes() const { return impl_->segments.garbage_bytes(); }
PartitionLog::Files PartitionLog::files() const { return impl_->segments.files(); }
void PartitionLog::remove_garbage(IoDone done) { impl_->segments.remove_garbage(std::move(done)); }
void PartitionLog::abandon() { impl_->writer.abandon(); }

void PartitionLog::skip_to(Offset offset) {
  CHECK(!impl_->syncer.syncing());
  impl_->writer.skip_to(offset);
}

void PartitionLog::remove_deleted(IoDone done) {
  impl_->segments.drop_mark();  // of a checkpoint that has failed
  impl_->writer.collect_garbage();
  impl_->segments.remove_deleted(start_offset() == end_offset(), std::move(done));
}

void PartitionLog::remove_all(IoDone done) {
  abandon();
  impl_->directory.remove_all(std::move(done));
}

// ---- Compaction ----

const CompactionState& PartitionLog::compaction() const { return impl_->segments.compaction(); }
void PartitionLog::set_compaction(CompactionState state) { impl_->segments.compaction() = std::move(state); }
void PartitionLog::replace(const SegmentState& segment, Offset next) { impl_->writer.replace(segment, next); }
void PartitionLog::discard(Offset base, std::uint32_t generation) { impl_->writer.discard(base, generation); }

void PartitionLog::roll() {
  if (impl_->tail.batches().has_unspilled())
    impl_->segments.roll_at(impl_->tail.end());
  else if (!impl_->segments.empty())
    impl_->segments.active().closed = true;
}

Offset PartitionLog::sealed_end() const {
  if (impl_->segments.empty() || (impl_->segments.active().closed && !spilling() && !impl_->runs.more_to_come()))
    return impl_->segments.end();
  return impl_->segments.active().base;
}

std::optional<std::int64_t> PartitionLog::unsealed_since_ms() const {
  if (!impl_->segments.empty() && !impl_->segments.active().closed) return impl_->segments.active().opened_ms;
  if (impl_->tail.batches().has_unspilled()) return impl_->tail.unspilled(0).group_ms;
  return std::nullopt;
}

void PartitionLog::remove_leftovers() {
  impl_->first_use.prepare([](const Result<void>&) {});  // the next use of the files reports an error
}

/// The files that a crash left are removed first, because they may have this generation.
void PartitionLog::new_generation(UniqueFunction<void(Result<std::uint32_t>)> done) {
  impl_->first_use.prepare([log = impl_, done = std::move(done)](const Result<void>& prepared) mutable {
    done(prepared.map([&log] { return log->segments.new_generation(); }));
  });
}

void PartitionLog::begin_anew() {
  CHECK(!impl_->syncer.syncing());
  impl_->writer.begin_anew();
}

// ---- Damage. The folder `repair` has the readers of damaged files ----

std::optional<StoredSegment> PartitionLog::segment_at(Offset offset) const {
  return impl_->segments.segment_at(offset);
}

bool PartitionLog::has_segment(const SegmentState& segment) const {
  const auto found = segment_at(segment.base);
  return found && found->state.base == segment.base && found->state.generation == segment.generation;
}

void PartitionLog::suspect(Offset offset) {
  if (const std::size_t number = impl_->segments.number_of(offset); number < impl_->segments.size())
    impl_->segments[number].suspect = true;
}

bool PartitionLog::has_suspects() const { return std::ranges::any_of(impl_->segments.live(), &Segment::suspect); }

std::vector<Offset> PartitionLog::take_suspects() {
  std::vector<Offset> bases;
  for (Segment& segment : impl_->segments.live())
    if (std::exchange(segment.suspect, false)) bases.push_back(segment.base);
  return bases;
}

void PartitionLog::renew_index(Offset offset) {
  impl_->first_use.prepare([log = impl_, offset](const Result<void>& prepared) {
    const std::size_t number = log->segments.number_of(offset);
    if (!prepared || number == log->segments.size()) return;
    log->indexes.drop(log->segments[number].id);
    log->indexes.with_index(log->segments.view(number), [](const std::shared_ptr<SegmentIndex>&) {});
  });
}

void PartitionLog::flush_index() { impl_->indexes.flush(); }

Result<void> PartitionLog::restore_directory() {
  impl_->directory.note_lost();
  return impl_->directory.make();
}

}  // namespace sluice::storage
