#include "broker/service/spool/spool_opener.h"

#include <algorithm>
#include <set>

namespace sluice::broker {
namespace {

constexpr std::size_t kLeastWantedJobs = 512;
constexpr std::size_t kSpoolCacheBytes = 4U << 20;

std::size_t cached_size_of(const SharedBytes& batch) {
  constexpr std::size_t kBesideBatchBytes = 160;
  return batch.size() + kBesideBatchBytes;
}

SharedBytes batch_for_worker(const SpoolSite& site, const SpooledJob& job) {
  return job.packed.empty() ? site.batch_of(job.record, job.epoch) : SharedBytes::copy_of(job.packed);
}

}  // namespace

SpoolOpener::~SpoolOpener() {
  for (std::size_t age = 0; age < cached_.size(); ++age) age_cache();
}

// ---- When ----

/// It grows with the workers, so that a queue without any holds little memory.
std::size_t SpoolOpener::wanted_jobs() const {
  return std::min<std::size_t>(site_.options().opened_jobs,
                               kLeastWantedJobs + 2 * site_.board().index().count(JobState::running));
}

bool SpoolOpener::is_wanted() const {
  return (site_.state().runs.first_due() || has_due_keys()) && !rests_ && site_.walks == 0 &&
         !site_.state().rules.paused && 2 * site_.board().index().spooled_ready_jobs < wanted_jobs();
}

/// A few jobs may exceed the limits. Otherwise open jobs that wait for a full spool would keep it full.
std::size_t SpoolOpener::room() const {
  const std::size_t least = site_.context.options.queues.least_open_jobs;
  return std::max<std::size_t>(site_.host.room(), least - std::min(least, site_.board().index().places.size()));
}

std::int64_t SpoolOpener::lead_ms() const {
  const JobIndex& index = site_.board().index();
  const bool has_memory = index.places.size() < site_.options().opened_jobs + index.count(JobState::running) &&
                          site_.host.room() >= 2 * wanted_jobs();
  return has_memory ? site_.options().open_ahead.count() : 0;
}

std::optional<std::int64_t> SpoolOpener::next_round_ms() const {
  if (busy_ || !is_wanted()) return std::nullopt;
  if (has_due_keys()) return 0;
  return std::max<std::int64_t>(site_.state().runs.first_due()->first, 0) - lead_ms() / 2;
}

void SpoolOpener::poke() {
  if (busy_) return;
  const std::optional<std::int64_t> round_ms = next_round_ms();
  const bool is_due = round_ms && *round_ms <= site_.now_ms();
  if (is_due && room() > 0) {
    busy_ = true;
    return ticket_.ask([this] { site_.defer([this] { begin_round(); }); });
  }
  if (std::exchange(lacks_room_, is_due) != is_due) site_.host.wake();
}

void SpoolOpener::tick() {
  rests_ = false;
  if (!site_.state().runs.first_due() && !has_due_keys()) error_.reset();
  age_cache();
}

// ---- A round ----

void SpoolOpener::begin_round() {
  const std::int64_t until_ms = site_.now_ms() + lead_ms();
  Round round{site_.state().runs.earliest(false, until_ms, kRunsOfRound + 1), until_ms};
  lines_have_turn_ = has_due_keys() && (round.runs.empty() || !lines_have_turn_);
  if (lines_have_turn_) return begin_round_of_lines();
  const std::size_t most_jobs = std::min(wanted_jobs(), room());
  std::vector<PageRange> heads;
  for (std::size_t jobs = 0; jobs < most_jobs && heads.size() < std::min(round.runs.size(), kRunsOfRound);) {
    const SpoolRun& run = round.runs[heads.size()];
    const bool is_mixed = heads.size() + 1 < round.runs.size() &&
                          round.runs[heads.size() + 1].order() < DueOrder(run.last_due_ms, run.highest);
    const std::size_t part =
        is_mixed && site_.state().rules.per_key != 0 ? most_jobs / round.runs.size() : most_jobs - jobs;
    const std::size_t due = std::clamp<std::size_t>(part, 1, run.due_jobs(until_ms));
    const std::size_t bytes = std::min(due * (run.bytes / run.jobs), kMostHeadBytes) + site_.options().batch_bytes;
    heads.push_back({run.next(), std::min(run.last, run.next().plus(static_cast<std::int64_t>(2 * due + 8))), bytes});
    jobs += due;
  }
  read_heads(std::move(heads),
             [this, round = std::move(round)](const std::vector<SpoolPage>& pages) { open(round, pages); });
}

void SpoolOpener::read_heads(std::vector<PageRange> heads,
                             UniqueFunction<void(const std::vector<SpoolPage>&)> open_jobs) {
  if (heads.empty()) return end_round();
  read_pages(site_, std::move(heads),
             [this, open_jobs = std::move(open_jobs)](const Result<std::vector<SpoolPage>>& pages) mutable {
               error_ = pages || pages.error().code == Errc::not_ready ? std::nullopt : std::optional(pages.error());
               rests_ = !pages;
               if (!pages || site_.walks != 0) return end_round();
               open_jobs(*pages);
               read_to_ = site_.state().next;
               lacks_room_ = false;
               ticket_.give_back();
               site_.commit([this] { end_round(); });
             });
}

/// Merges the pages, and returns how many jobs each one gives.
std::vector<std::size_t> SpoolOpener::choose(const Round& round, const std::vector<SpoolPage>& pages) const {
  const bool is_strict = site_.state().rules.per_key != 0;
  const DueOrder bound = is_strict && pages.size() < round.runs.size() ? round.runs[pages.size()].order()
                                                                       : DueOrder(round.until_ms, Offset(INT64_MAX));
  std::vector<std::size_t> taken(pages.size());
  std::set<std::pair<DueOrder, std::size_t>> heads;
  const auto offer = [&](std::size_t nth) {
    heads.emplace(pages[nth].jobs[taken[nth]].within(round.runs[nth]).order(), nth);
  };
  for (std::size_t nth = 0; nth < pages.size(); ++nth)
    if (site_.state().runs.contains(round.runs[nth])) offer(nth);
  std::size_t bytes = pages.size() * sizeof(SpoolRun);
  const std::size_t most_bytes = site_.step_bytes();
  for (std::size_t left = std::min(wanted_jobs(), room()); left > 0 && !heads.empty() && heads.begin()->first <= bound;
       --left) {
    const std::size_t nth = heads.extract(heads.begin()).value().second;
    bytes += kOpenedJobChangeBytes + pages[nth].jobs[taken[nth]++].reason.size();
    const bool page_ends = taken[nth] == pages[nth].jobs.size();
    if (bytes >= most_bytes || (is_strict && page_ends && taken[nth] < round.runs[nth].jobs)) break;
    if (!page_ends) offer(nth);
  }
  return taken;
}

void SpoolOpener::open(const Round& round, const std::vector<SpoolPage>& pages) {
  const std::vector<std::size_t> taken = choose(round, pages);
  std::vector<SpoolRun> edit;
  for (std::size_t nth = 0; nth < pages.size(); ++nth) {
    const SpoolRun& run = round.runs[nth];
    if (!site_.state().runs.contains(run)) continue;
    for (const SpooledJob& job : std::span(pages[nth].jobs).first(taken[nth])) {
      site_.board().put(range_of(job.record.offset), site_.opened(job, run));
      cache(job);
    }
    if (const SpoolRun rest = run_behind(run, pages[nth].jobs, taken[nth]); rest != run) edit.push_back(rest);
  }
  site_.board().edit_runs(encode_runs(edit));
}

void SpoolOpener::end_round() {
  ticket_.give_back();
  busy_ = false;
  site_.host.wake();
}

// ---- The records of open jobs ----

void SpoolOpener::cache(const SpooledJob& job) {
  site_.note_size(job.place, job.bytes);
  if (site_.share.cached_bytes + job.bytes > kSpoolCacheBytes) return;
  const auto [entry, is_new] = cached_.front().emplace(job.place, batch_for_worker(site_, job));
  if (is_new) site_.share.cached_bytes += cached_size_of(entry->second);
}

SharedBytes SpoolOpener::take_cached(Offset place) {
  for (auto& of_second : cached_)
    if (auto entry = of_second.extract(place)) {
      site_.share.cached_bytes -= cached_size_of(entry.mapped());
      return std::move(entry.mapped());
    }
  return {};
}

void SpoolOpener::age_cache() {
  for (const auto& [place, batch] : cached_.back()) site_.share.cached_bytes -= cached_size_of(batch);
  cached_.back().clear();
  std::ranges::rotate(cached_, cached_.end() - 1);
}

void SpoolOpener::read(std::vector<Offset> places, UniqueFunction<void(Result<std::vector<SharedBytes>>)> done) {
  std::vector<SharedBytes> cached;
  for (const Offset place : places) {
    SharedBytes batch = take_cached(place);
    if (batch.empty()) break;
    cached.push_back(std::move(batch));
  }
  if (!cached.empty() || places.empty()) return done(std::move(cached));

  // Places that follow each other share a page, also if jobs of other runs come between them.
  std::vector<PageRange> ranges;
  std::vector<std::size_t> page_of;
  for (const Offset place : places) {
    auto range = std::ranges::find(ranges, place.plus(-1), &PageRange::last);
    if (range == ranges.end() && ranges.size() == kRunsOfRound) break;
    if (range == ranges.end()) range = ranges.insert(range, {place, place, 0});
    range->last = place;
    range->bytes = std::min(range->bytes + site_.options().batch_bytes, kMostHeadBytes);
    page_of.push_back(static_cast<std::size_t>(range - ranges.begin()));
  }
  read_pages(site_, std::move(ranges),
             [this, places = std::move(places), page_of = std::move(page_of),
              done = std::move(done)](const Result<std::vector<SpoolPage>>& pages) mutable {
               if (!pages) return done(fail(pages.error()));
               std::vector<SharedBytes> batches;
               for (const std::size_t page : page_of) {
                 const SpooledJob* const job =
                     page < pages->size() ? (*pages)[page].find(places[batches.size()]) : nullptr;
                 if (job == nullptr) break;
                 batches.push_back(batch_for_worker(site_, *job));
               }
               done(std::move(batches));
             });
}

}  // namespace sluice::broker
