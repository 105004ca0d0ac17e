#include "broker/service/spool/spool_move.h"

#include <algorithm>

#include "broker/core/queues/job_intake.h"
#include "broker/service/cluster/stored_formats.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostPiecesOfRun = 64;
constexpr std::size_t kShownBytesOfPackedJob = 4096;

/// A job that fits an entry only if it is compressed.
struct LargeJob {
  SpooledJob job;     ///< its record lies in `opened`, and its reason in the plan
  std::uint64_t key;  ///< for the RunWriter
  SharedBytes batch;  ///< the topic's batch, and after pack() one with only this job
  OpenedBatch opened;

  /// It keeps the producer's codec, which the workers must know anyway.
  void pack() {
    RecordView& record = job.record;
    if (const BatchHeader header = *parse_batch_header(batch); header.last_offset_delta != 0) {
      BatchBuilder builder({.codec = header.codec()});
      builder.add(record.timestamp_ms, record.key, record.value,
                  parse_record_headers(record).value_or(std::vector<RecordHeader>()));
      std::vector<std::byte> bytes = builder.build();
      stamp_batch(bytes, record.offset, job.epoch);
      if (header.log_append_time()) stamp_append_time(bytes, header.max_timestamp_ms);
      batch = SharedBytes::take(std::move(bytes));
    }
    job.packed = batch.span();
    job.packed_key = record.key ? job_key_of(*record.key) : 0;
    for (std::optional<ByteSpan>* const part : {&record.key, &record.value})
      if (*part) *part = (*part)->first(std::min((*part)->size(), kShownBytesOfPackedJob));
    record.headers = {};
    record.header_count = 0;
  }
};

class SpoolMove : public std::enable_shared_from_this<SpoolMove> {
 public:
  SpoolMove(SpoolSite& site, MovePlan plan, UniqueFunction<void(Result<Moved>)> done)
      : site_(site), plan_(std::move(plan)), done_(std::move(done)) {}

  void begin() {
    if (plan_.jobs.empty()) return copy_run(0);
    const auto order = [](const SeenJob& seen) { return std::pair(seen.job.place, seen.offset); };
    std::ranges::sort(plan_.jobs, {}, order);
    read_records(
        site_, plan_.jobs, site_.options().move_read_bytes,
        [this](const SeenJob& seen, const JobsRecord& found) { return copy_job(seen, found); },
        [self = shared_from_this()](const Result<void>& read) {
          if (!read) return self->end(fail(read.error()));
          self->large_ ? self->pack_large_job() : self->append();
        });
  }

 private:
  // ---- Copying ----

  bool copy_job(const SeenJob& seen, const JobsRecord& found) {
    if (!is_unchanged(seen)) return true;
    if (found.compacted) {
      site_.board().count_lost(site_.board().erase(range_of(seen.offset)), seen.offset, site_.now_ms());
      site_.may_end_command();
      ++moved_.compacted;
      return true;
    }
    const bool is_blocked = plan_.kind == RunKind::blocked;
    const std::int64_t due_ms = is_blocked                          ? static_cast<std::int64_t>(seen.job.line)
                                : seen.job.state == JobState::ready ? std::min(seen.job.time_ms, site_.now_ms())
                                                                    : seen.job.time_ms;
    SpooledJob job{found.record != nullptr ? *found.record : RecordView(),
                   found.epoch,
                   due_ms,
                   seen.job.attempts,
                   seen.job.reason_text(),
                   seen.job.place};
    job.record.offset = seen.offset;
    if (found.spooled != nullptr) {
      job.packed = found.spooled->packed;
      job.packed_key = found.spooled->packed_key;
    }
    const std::uint64_t key = plan_.kind ? seen.job.key_of_line() : 0;
    if (found.stored != nullptr && !fits_entry(job)) {
      large_ = LargeJob{job, key, *found.stored, *found.opened};
      return false;
    }
    if ((found.record == nullptr && !seen.job.unreadable) || !fits_entry(job))
      moved_.unmovable.push_back(seen.offset);
    else if (plan_.in_place)
      put_back(job, key);
    else
      writer_.add(job, key);
    return writer_.bytes() < plan_.most_bytes;
  }

  bool fits_entry(const SpooledJob& job) const {
    return RunWriter::most_bytes_of(job) <= site_.replica().most_batch_bytes();
  }

  /// Below level 3 the job stays as it is, and so fits no entry.
  void pack_large_job() {
    allow_formats(site_.context, kSpoolFormats, Errc::unsupported, "such large jobs in spools",
                  site_.guarded([self = shared_from_this()](const Result<void>& allowed) {
                    if (allowed) return self->pack_on_other_thread();
                    allowed.error().code == Errc::unsupported ? self->append_large_job()
                                                              : self->end(fail(allowed.error()));
                  }));
  }

  /// The thread of long requests follows the shards. It alone uses `large_` until it answers.
  void pack_on_other_thread() {
    ServiceContext& context = site_.context;
    const ShardId other = context.peers.size() > context.shard_count ? ShardId(context.shard_count) : context.id;
    UniqueFunction<void()> packed = site_.guarded([self = shared_from_this()] { self->append_large_job(); });
    context.post(other,
                 [&large = *large_, origin = context.id, packed = std::move(packed)](ServiceContext& there) mutable {
                   large.pack();
                   there.post(origin, [packed = std::move(packed)](ServiceContext&) mutable { packed(); });
                 });
  }

  void append_large_job() {
    if (fits_entry(large_->job))
      writer_.add(large_->job, large_->key);
    else
      moved_.unmovable.push_back(large_->job.record.offset);
    large_.reset();
    append();
  }

  void put_back(const SpooledJob& job, std::uint64_t key) {
    if (site_.walks != 0 || moved_.jobs == plan_.spare_runs) return;
    const RunEntry entry{job.order(), job.place, static_cast<std::uint32_t>(RunWriter::most_bytes_of(job)), key};
    SpoolRun run = run_of({&entry, 1}, *plan_.kind);
    run.amended = true;
    run.attempts = job.attempts;
    site_.board().edit_runs(encode_runs({&run, 1}));
    site_.board().erase(range_of(job.record.offset));
    site_.may_end_command();
    ++moved_.jobs;
  }

  void copy_run(std::size_t nth) {
    if (nth == plan_.runs.size()) return append();
    read_whole_run(site_, plan_.runs[nth], [self = shared_from_this(), nth](const Result<SpoolPage>& page) {
      if (!page) return self->end(fail(page.error()));
      const SpoolRun& run = self->plan_.runs[nth];
      for (const SpooledJob& job : page->jobs) self->writer_.add(job.within(run), run.key);
      self->copy_run(nth + 1);
    });
  }

  void append() {
    if (writer_.empty()) return commit();
    site_.move_begins_at = site_.spool()->state.next_offset();
    written_ = std::exchange(writer_, {}).finish(*site_.move_begins_at, site_.options().batch_bytes);
    appending_ = written_.batches.size();
    for (const SharedBytes& batch : std::exchange(written_.batches, {})) {
      auto appended = [self = shared_from_this()](const Result<AppendResult>& result) {
        if (!result && !self->refusal_) self->refusal_ = result.error();
        if (--self->appending_ == 0) self->site_.defer([self] { self->change_board(); });
      };
      site_.replica().produce({.partition = *site_.state().spool,
                               .header = *parse_batch_header(batch),
                               .batch = batch,
                               .done = site_.guarded(std::move(appended)),
                               .keeps_offset = true});
    }
  }

  // ---- Comparing ----

  /// A new place needs only the same record.
  bool is_unchanged(const SeenJob& seen) const {
    const OpenJob* const job = site_.board().jobs().find(seen.offset);
    return job != nullptr && (!plan_.kind && seen.job.is_spooled() ? job->place == seen.job.place : *job == seen.job);
  }

  /// Whether a run on the board is a part of one that was copied, and was not redriven since.
  bool was_copied(const SpoolRun& run) const {
    const SpoolRun& copied = *std::ranges::lower_bound(plan_.runs, run.last, {}, &SpoolRun::last);
    return run.kind == copied.kind && (run.kind != RunKind::redriven || run.last_due_ms == copied.last_due_ms);
  }

  bool is_still_valid(std::size_t nth) const {
    const Offset former = written_.former_places[nth];
    if (plan_.jobs.empty()) {
      const SpoolRun* const run = site_.state().runs.at(former);
      return run != nullptr && was_copied(*run);
    }
    const auto order = [](const SeenJob& seen) { return std::pair(seen.job.place, seen.offset); };
    return is_unchanged(
        *std::ranges::lower_bound(plan_.jobs, std::pair(former, written_.entries[nth].order.second), {}, order));
  }

  // ---- Changing the board ----

  void change_board() {
    if (refusal_) return end(fail(*refusal_));
    std::vector<RunEntry> valid;
    for (std::size_t nth = 0; nth < written_.entries.size() && site_.walks == 0; ++nth)
      if (is_still_valid(nth)) valid.push_back(written_.entries[nth]);
    if (!plan_.kind)
      set_places(valid);
    else if (valid.empty() || !make_runs(valid))
      return commit();
    moved_.jobs = valid.size();
    commit();
  }

  void set_places(const std::vector<RunEntry>& entries) {
    for (const RunEntry& entry : entries) {
      OpenJob job = *site_.board().jobs().find(entry.order.second);
      job.place = entry.place;
      site_.note_size(entry.place, entry.bytes);
      site_.board().put(range_of(entry.order.second), std::move(job));
      site_.may_end_command();
    }
  }

  /// Returns false if the run has fallen into too many pieces.
  bool make_runs(std::span<const RunEntry> entries) {
    std::vector<SpoolRun> edit;
    const RunSet& runs = site_.state().runs;
    for (const SpoolRun& copied : plan_.runs)
      for (const SpoolRun* run = runs.from(copied.next()); run != nullptr && run->last <= copied.last;
           run = runs.from(run->last.next()))
        if (was_copied(*run)) edit.push_back(run->removed());
    const std::size_t most_pieces = kMostPiecesOfRun + (entries.back().key != 0 ? kMostMovedLines : 0);
    const std::size_t most_edits = edit.size() + std::min(most_pieces, edit.size() + plan_.spare_runs);
    for (std::size_t first = 0, end = 1; end <= entries.size(); ++end) {
      if (end < entries.size() && entries[end].place == entries[end - 1].place.next() &&
          entries[end].key == entries[first].key)
        continue;
      edit.push_back(run_of(entries.subspan(first, end - first), *plan_.kind));
      first = end;
    }
    if (edit.size() > most_edits) return false;
    site_.board().edit_runs(encode_runs(edit));
    if (plan_.runs.empty()) erase_open(entries);
    return true;
  }

  void erase_open(std::span<const RunEntry> entries) {
    std::vector<Offset> jobs;
    for (const RunEntry& entry : entries) jobs.push_back(entry.order.second);
    std::ranges::sort(jobs);
    for (std::size_t first = 0, end = 1; end <= jobs.size(); ++end)
      if (end == jobs.size() || jobs[end] != jobs[end - 1].next())
        site_.board().erase({jobs[std::exchange(first, end)], jobs[end - 1].next()});
  }

  void commit() {
    site_.commit([self = shared_from_this()] { self->end(std::move(self->moved_)); });
  }

  void end(Result<Moved> result) {
    site_.move_begins_at.reset();
    done_(std::move(result));
  }

  SpoolSite& site_;
  MovePlan plan_;  ///< its jobs and runs are sorted by their places
  UniqueFunction<void(Result<Moved>)> done_;
  std::optional<LargeJob> large_;  ///< the last job of the move
  RunWriter writer_;
  RunWriter::Written written_;
  std::size_t appending_ = 0;
  std::optional<Error> refusal_;
  Moved moved_;
};

}  // namespace

void move_jobs(SpoolSite& site, MovePlan plan, UniqueFunction<void(Result<Moved>)> done) {
  std::make_shared<SpoolMove>(site, std::move(plan), std::move(done))->begin();
}

}  // namespace sluice::broker
