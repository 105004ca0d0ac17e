#include "broker/service/spool/spool_reads.h"

#include <algorithm>

#include "broker/service/spool/lost_places.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kPagesAtOnce = 8;
constexpr std::size_t kMostPagesBytes = 2U << 20;
/// A read of the topic gets so many bytes for each wanted job among the next offsets.
constexpr std::size_t kBytesForNearJob = 4096;
constexpr std::int64_t kNearOffsets = 256;

void read_log_of(SpoolSite& site, const PartitionId& log, Offset from, std::size_t bytes, Isolation isolation,
                 UniqueFunction<void(Result<ReadResult>)> done) {
  auto took = [&site, done = std::move(done)](Result<ReadResult> read) mutable {
    if (read ? read->batches.empty() : read.error().code == Errc::offset_out_of_range)
      read = fail(Errc::not_ready, "the jobs have moved while they were read; retry");
    site.defer([read = std::move(read), done = std::move(done)]() mutable { done(std::move(read)); });
  };
  site.replica().read(log, from, bytes, site.guarded(std::move(took)), isolation);
}

/// A restore writes fillers in place of lost batches, and the runs still name their places.
std::optional<OffsetRange> places_of_filler(const SharedBytes& batch) {
  const auto header = parse_batch_header(batch);
  return header && header->filler() ? std::optional(OffsetRange{header->base_offset, header->next_offset()})
                                    : std::nullopt;
}

Result<void> add_to_page(SpoolPage& page, const std::vector<SharedBytes>& batches, const PageRange& range) {
  Offset next = range.first;
  for (const SharedBytes& batch : batches) {
    if (places_of_filler(batch)) break;
    const auto jobs = read_spool_batch(batch);
    if (!jobs) return fail(jobs.error());
    // No checksum covers a batch's offset.
    if (next < jobs->front().place || next > jobs->back().place)
      return fail(Errc::corrupt, "the queue's spool has no batch at offset " + std::to_string(next.value));
    page.batches.push_back(batch);
    for (const SpooledJob& job : *jobs)
      if (job.place >= next && job.place <= range.last) page.jobs.push_back(job);
    if (jobs->back().place >= range.last) break;
    next = jobs->back().place.next();
  }
  return {};
}

void fill_page(SpoolSite& site, SpoolPage page, PageRange range, bool wholly, PageRead done) {
  read_log_of(
      site, *site.state().spool, range.first, range.bytes, Isolation::read_uncommitted,
      [&site, page = std::move(page), range, wholly, done = std::move(done)](const Result<ReadResult>& read) mutable {
        if (!read) return done(fail(read.error()));
        if (const auto lost = places_of_filler(read->batches.front())) {
          give_up_places(site, *lost);
          return site.commit([done = std::move(done)]() mutable {
            done(fail(Errc::not_ready, "the queue has given up lost jobs meanwhile; retry"));
          });
        }
        if (auto added = add_to_page(page, read->batches, range); !added) return done(fail(added.error()));
        range.first = page.jobs.back().place.next();
        if (!wholly || range.first > range.last) return done(std::move(page));
        fill_page(site, std::move(page), range, wholly, std::move(done));
      });
}

struct PagesReading {
  SpoolSite& site;
  std::vector<PageRange> ranges;
  UniqueFunction<void(Result<std::vector<SpoolPage>>)> done;
  std::vector<SpoolPage> pages = {};
  std::size_t under_way = 0, bytes = 0;
  std::optional<Error> error = {};
};

/// Only a large job makes a run much larger than a move.
bool may_be_large_at(const SpoolSite& site, Offset place) {
  const SpoolRun* const run = site.state().runs.at(place);
  return run != nullptr ? run->bytes > 2 * site.options().move_bytes : site.may_be_large(place);
}

/// The first page goes alone, because it shows the usual size. A page that may be large waits for those before it.
void read_more_pages(const std::shared_ptr<PagesReading>& all) {
  while (all->under_way < (all->bytes == 0 ? 1 : kPagesAtOnce) && all->pages.size() < all->ranges.size() &&
         all->bytes < kMostPagesBytes && !all->error) {
    const std::size_t nth = all->pages.size();
    if (all->under_way != 0 && may_be_large_at(all->site, all->ranges[nth].first)) return;
    all->pages.emplace_back();
    ++all->under_way;
    read_page(all->site, all->ranges[nth], [all, nth](Result<SpoolPage> page) {
      --all->under_way;
      if (page)
        all->pages[nth] = std::move(*page);
      else
        all->error = page.error();
      for (const SharedBytes& batch : all->pages[nth].batches) all->bytes += batch.size();
      read_more_pages(all);
    });
  }
  if (all->under_way != 0) return;
  all->error ? all->done(fail(*all->error)) : all->done(std::move(all->pages));
}

class RecordsReading : public std::enable_shared_from_this<RecordsReading> {
 public:
  RecordsReading(SpoolSite& site, std::span<const SeenJob> jobs, std::size_t most_bytes,
                 UniqueFunction<bool(const SeenJob&, const JobsRecord&)> visit, UniqueFunction<void(Result<void>)> done)
      : site_(site), jobs_(jobs), most_bytes_(most_bytes), visit_(std::move(visit)), done_(std::move(done)) {}

  void go_on() {
    for (; next_ < jobs_.size(); ++next_) {
      const SeenJob& seen = jobs_[next_];
      const std::optional<JobsRecord> found = at_hand(seen);
      if (found && visit_(seen, *found)) continue;
      if (found || (next_ > 0 && bytes_ >= most_bytes_)) break;
      return seen.job.is_spooled() ? fetch_page(seen.job.place) : fetch_batch(seen.offset);
    }
    done_({});
  }

 private:
  std::optional<JobsRecord> at_hand(const SeenJob& seen) const {
    if (seen.job.unreadable) return JobsRecord();
    if (seen.job.is_spooled()) {
      const SpooledJob* const job = page_.find(seen.job.place);
      return job == nullptr ? std::nullopt : std::optional(JobsRecord{&job->record, job->epoch, false, job});
    }
    if (seen.offset < site_.partition().start_offset()) return JobsRecord();
    if (seen.offset < covered_.from || seen.offset >= covered_.to) return std::nullopt;
    if (!opened_) return JobsRecord();
    const RecordView* const record = opened_->find(seen.offset);
    return JobsRecord{record, opened_->epoch(), record == nullptr, nullptr, &batches_[next_batch_], &opened_};
  }

  void fetch_page(Offset place) {
    read_page(site_, {place, Offset(INT64_MAX)}, [self = shared_from_this()](Result<SpoolPage> page) {
      if (!page) return self->done_(fail(page.error()));
      self->page_ = std::move(*page);
      self->bytes_ += self->page_.batches.front().size();
      self->go_on();
    });
  }

  void fetch_batch(Offset offset) {
    for (; next_batch_ < batches_.size(); ++next_batch_) {
      const BatchHeader header = *parse_batch_header(batches_[next_batch_]);
      if (header.base_offset <= offset && offset < header.next_offset()) return open({offset, header.next_offset()});
    }
    std::size_t bytes = 0;
    for (const SeenJob& seen : jobs_.subspan(next_)) {
      if (seen.offset < offset || seen.offset >= offset.plus(kNearOffsets)) break;
      bytes += kBytesForNearJob;
    }
    read_topic(site_, offset, bytes, Isolation::read_uncommitted,
               [self = shared_from_this(), offset](Result<ReadResult> read) {
                 if (!read) return self->done_(fail(read.error()));
                 self->batches_ = std::move(read->batches);
                 self->next_batch_ = 0;
                 self->bytes_ += read->bytes;
                 self->open({offset, parse_batch_header(self->batches_.front())->next_offset()});
               });
  }

  void open(const OffsetRange& rest) {
    const SharedBytes& batch = batches_[next_batch_];
    opened_ = nullptr;
    auto took = [self = shared_from_this(), rest, packed = batch.size()](const Result<OpenedBatch>& opened) {
      self->opened_ = opened.value_or(nullptr);
      self->covered_ = {rest.from, opened ? (*opened)->end() : rest.to};
      if (opened) self->bytes_ += std::max((*opened)->memory_bytes(), packed) - packed;
      self->site_.defer([self] { self->go_on(); });
    };
    open_batch(site_.context, batch, rest.from, site_.guarded(std::move(took)));
  }

  SpoolSite& site_;
  const std::span<const SeenJob> jobs_;
  const std::size_t most_bytes_;
  UniqueFunction<bool(const SeenJob&, const JobsRecord&)> visit_;
  UniqueFunction<void(Result<void>)> done_;
  std::size_t next_ = 0, bytes_ = 0;
  SpoolPage page_;
  std::vector<SharedBytes> batches_;
  std::size_t next_batch_ = 0;
  OpenedBatch opened_;  ///< nullptr: the offsets of `covered_` are unreadable
  OffsetRange covered_;
};

}  // namespace

const SpooledJob* SpoolPage::find(Offset place) const {
  if (jobs.empty() || place < jobs.front().place || place > jobs.back().place) return nullptr;
  return &jobs[static_cast<std::size_t>(place.value - jobs.front().place.value)];
}

void read_page(SpoolSite& site, const PageRange& range, PageRead done) {
  fill_page(site, {}, range, false, std::move(done));
}

void read_whole_run(SpoolSite& site, const SpoolRun& run, PageRead done) {
  fill_page(site, {}, {run.next(), run.last, run.bytes + site.options().batch_bytes}, true, std::move(done));
}

void read_pages(SpoolSite& site, std::vector<PageRange> ranges,
                UniqueFunction<void(Result<std::vector<SpoolPage>>)> done) {
  read_more_pages(std::make_shared<PagesReading>(PagesReading{site, std::move(ranges), std::move(done)}));
}

void read_topic(SpoolSite& site, Offset from, std::size_t bytes, Isolation isolation,
                UniqueFunction<void(Result<ReadResult>)> done) {
  read_log_of(site, site.state().partition, from, bytes, isolation, std::move(done));
}

void read_records(SpoolSite& site, std::span<const SeenJob> jobs, std::size_t most_bytes,
                  UniqueFunction<bool(const SeenJob&, const JobsRecord&)> visit,
                  UniqueFunction<void(Result<void>)> done) {
  site.defer([reading = std::make_shared<RecordsReading>(site, jobs, most_bytes, std::move(visit), std::move(done))] {
    reading->go_on();
  });
}

}  // namespace sluice::broker
