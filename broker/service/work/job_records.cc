#include "broker/service/work/job_records.h"

#include <algorithm>
#include <set>

#include "broker/group/replica.h"
#include "broker/service/records/batch_filters.h"
#include "broker/service/spool/spool.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostJobLoads = 16;
constexpr std::size_t kLittleJobReadBytes = 32U << 10;
constexpr Nanos kUnusedWindowStays = std::chrono::seconds(10);

bool has_offset(const OffsetRange& range, Offset offset) { return range.from <= offset && offset < range.to; }

/// The memory beside the stored batch.
std::size_t opened_bytes(const JobBatch& batch, const JobBatch::Part& part) {
  if (!part.records) return 0;
  const std::size_t bytes = sizeof(SplitBatch) + part.records->memory_bytes();
  return part.range == batch.range ? bytes - std::min(bytes, batch.stored.size()) : bytes;
}

void copy_job_batches(std::vector<JobBatch>& batches, std::size_t bytes) {
  std::vector<std::byte> buffer;
  buffer.reserve(bytes);
  for (const JobBatch& batch : batches)
    buffer.insert(buffer.end(), batch.stored.span().begin(), batch.stored.span().end());
  const SharedBytes all = SharedBytes::take(std::move(buffer));
  std::size_t position = 0;
  for (JobBatch& batch : batches) {
    batch.stored = all.slice(position, batch.stored.size());
    position += batch.stored.size();
  }
}

/// Returns an opened batch with the first records from `from` on; nullopt: none fits.
std::optional<JobBatch> piece_of(const JobBatch& batch, Offset from, std::size_t most_bytes) {
  const SplitBatch* const records = batch.part.records.get();
  if (records == nullptr || records->records().size() < 2) return std::nullopt;
  const std::size_t count = most_bytes / (records->memory_bytes() / records->records().size());
  auto piece = cut_jobs(batch.stored, *records, {from, batch.part.range.to}, static_cast<std::int64_t>(count));
  auto opened = piece ? SplitBatch::open(piece->batch) : std::nullopt;
  if (!opened) return std::nullopt;
  return JobBatch{piece->batch,
                  piece->range,
                  batch.aborted,
                  {piece->range, std::make_shared<const SplitBatch>(std::move(*opened))}};
}

}  // namespace

// ---- The shard's memory and loads ----

JobCache::~JobCache() {
  if (sweep_timer_ != 0) context_.clock.cancel(sweep_timer_);
  if (load_timer_ != 0) context_.clock.cancel(load_timer_);
}

void JobCache::touch(Place window) {
  window->used = context_.clock.steady();
  windows_.splice(windows_.end(), windows_, window);
  if (sweep_timer_ == 0) sweep_timer_ = context_.clock.call_after(kUnusedWindowStays, [this] { sweep(); });
}

void JobCache::resize(Place window, std::size_t bytes) {
  const std::size_t limit = context_.options.queues.cache_bytes;
  const bool grows_much = bytes >= window->bytes + kLittleJobReadBytes;
  bytes_ += bytes - std::exchange(window->bytes, bytes);
  // Partitions take turns, so each would drop the batch that the next one needs. Large windows first shrink to a fair share.
  if (grows_much && bytes_ > limit) {
    const std::size_t share = limit / (2 * std::max<std::size_t>(holders_, 1));
    for (auto next = windows_.begin(); next != windows_.end() && bytes_ > limit - limit / 8;)
      if (const auto other = next++;
          other != window && !other->opening && !other->spooled && other->bytes > share + share / 2)
        other->owner->shrink(other, share);
  }
  for (auto next = windows_.begin(); next != windows_.end() && bytes_ > limit;)
    if (const auto oldest = next++; oldest != window && !oldest->opening) drop(oldest);
}

void JobCache::drop(Place window) {
  bytes_ -= window->bytes;
  window->owner->windows_[window->spooled ? 1 : 0].erase(window->batches.back().range.to);
  if (!window->spooled && window->owner->windows_[0].empty()) --holders_;
  windows_.erase(window);
}

void JobCache::sweep() {
  for (auto next = windows_.begin();
       next != windows_.end() && next->used + kUnusedWindowStays <= context_.clock.steady();)
    if (const auto oldest = next++; !oldest->opening) drop(oldest);
  sweep_timer_ = windows_.empty() ? 0 : context_.clock.call_after(kUnusedWindowStays, [this] { sweep(); });
}

/// A leader may load only in a later step. So each turn wakes as many leaders as there are free loads.
void JobCache::wake_waiting() {
  if (waiting_.empty() || loads_ >= kMostJobLoads || load_timer_ != 0) return;
  load_timer_ = context_.clock.call_after(Nanos(0), [this] {
    load_timer_ = 0;
    for (std::size_t woken = loads_; woken < kMostJobLoads && !waiting_.empty(); ++woken) {
      const auto next = waiting_.front().lock();
      waiting_.pop_front();
      if (!next) continue;
      next->waits_ = false;
      next->loaded_();
    }
    wake_waiting();
  });
}

// ---- The records of one leader ----

JobRecords::JobRecords(JobCache& cache, SpoolHost& leader, UniqueFunction<void()> loaded)
    : cache_(cache), leader_(leader), loaded_(std::move(loaded)) {
  ++cache_.readers_;
}

JobRecords::~JobRecords() {
  --cache_.readers_;
  for (auto& windows : windows_)
    while (!windows.empty()) cache_.drop(windows.begin()->second);
  if (loading_) --cache_.loads_;
  cache_.wake_waiting();
}

void JobRecords::clear() {
  discards_ = loading_;
  while (!windows_[0].empty()) cache_.drop(windows_[0].begin()->second);
}

void JobRecords::passed(Offset end) {
  if (const auto found = windows_[0].find(end); found != windows_[0].end() && !found->second->opening)
    cache_.drop(found->second);
}

std::optional<JobCache::Place> JobRecords::window_of(Offset offset) const {
  const auto found = windows_[0].upper_bound(offset);
  if (found == windows_[0].end() || found->second->batches.front().range.from > offset) return std::nullopt;
  return found->second;
}

const JobBatch* JobRecords::find(Offset offset, Load load) {
  const QueueState& state = leader_.board().state();
  auto window = window_of(offset);
  // The reader must find the same aborts as the scan, because the difference counts as lost.
  if (window && !(*window)->knows_aborts && state.next <= offset && offset < state.scanned().end) {
    if (load == Load::nothing || is_loading()) return nullptr;
    cache_.drop(*std::exchange(window, std::nullopt));
  }
  if (!window && load != Load::nothing && begin_load(false)) {
    read(offset, load);
    window = window_of(offset);
  }
  if (!window) return nullptr;
  cache_.touch(*window);
  (*window)->asked = offset;
  JobBatch& batch =
      *std::ranges::upper_bound((*window)->batches, offset, {}, [](const JobBatch& one) { return one.range.to; });
  if (has_offset(batch.other.range, offset) && !has_offset(batch.part.range, offset))
    std::swap(batch.part, batch.other);
  // A job that is open stays one, also if a later isolation would have skipped its record.
  const bool is_skipped = batch.aborted && state.rules.isolation == Isolation::read_committed && offset >= state.next;
  if (is_skipped) batch.part = {{offset, batch.range.to}};
  if (!has_offset(batch.part.range, offset) && begin_load(false)) open(*window, batch, offset);
  return has_offset(batch.part.range, offset) ? &batch : nullptr;
}

std::optional<SharedBytes> JobRecords::take_spooled(Offset job, std::size_t most_bytes) {
  const auto found = windows_[1].find(job.next());
  if (found == windows_[1].end() || found->second->batches[0].stored.size() > most_bytes) return std::nullopt;
  SharedBytes batch = found->second->batches[0].stored;
  cache_.drop(found->second);
  return batch;
}

// ---- Loads ----

bool JobRecords::begin_load(bool spooled) {
  if (is_loading() || error(spooled)) return false;
  waits_ = cache_.loads_ >= kMostJobLoads;
  if (waits_) cache_.waiting_.push_back(weak_from_this());
  return !waits_;
}

template <class Start, class Take>
void JobRecords::load(Start start, Take take) {
  ++cache_.loads_;
  loading_ = starting_ = true;
  start([this, weak = weak_from_this(), take](auto result) {
    if (weak.expired()) return;
    loading_ = false;
    --cache_.loads_;
    cache_.wake_waiting();
    if (!std::exchange(discards_, false) && leader_.replica() != nullptr) take(std::move(result));
    if (!starting_) loaded_();
  });
  starting_ = false;
}

void JobRecords::read(Offset offset, Load how_much) {
  const QueueOptions& options = cache_.context_.options.queues;
  const QueueState& state = leader_.board().state();
  const std::size_t share = how_much == Load::much ? options.cache_bytes / (2 * cache_.readers_) : 0;
  const std::size_t bytes = std::min(std::max(share, kLittleJobReadBytes), options.read_bytes);
  // An open job may lie behind the last stable offset. Such a read does not know which unread batches are aborted.
  const bool is_open = offset < state.next;
  // A scan counts aborted records as empty with either isolation, so that its count outlasts a change of that setting.
  const PartitionState& topic = leader_.replica()->find(state.partition)->state;
  const bool is_counted = offset < state.scanned().end ||
                          (topic.settings().compacts() && offset < topic.end_for(Isolation::read_committed));
  const Isolation isolation = is_open      ? Isolation::read_uncommitted
                              : is_counted ? Isolation::read_committed
                                           : state.rules.isolation;
  load([&](auto done) { leader_.replica()->read(state.partition, offset, bytes, std::move(done), isolation); },
       [this, offset, isolation, until = is_open ? state.next : Offset(INT64_MAX)](const Result<ReadResult>& read) {
         if (read && !read->batches.empty()) return add_read(offset, until, isolation, *read);
         if (offset < leader_.replica()->find(leader_.board().state().partition)->state.start_offset()) return;
         errors_[0] = read ? Error{Errc::corrupt, "the log has no batch at offset " + std::to_string(offset.value)}
                           : read.error();
       });
}

void JobRecords::add_read(Offset offset, Offset until, Isolation isolation, const ReadResult& read) {
  // Compaction may have changed the batches since a neighbour was read, so the first and the last one are cut to the gap.
  const auto later = windows_[0].upper_bound(offset);
  const Offset gap_end = later == windows_[0].end() ? Offset(INT64_MAX) : later->second->batches.front().range.from;
  Offset from = std::min(offset, parse_batch_header(read.batches.front())->base_offset);
  if (later != windows_[0].begin()) from = std::max(from, std::prev(later)->first);
  std::vector<JobBatch> batches;
  batches.reserve(read.batches.size());
  std::size_t bytes = 0;
  bool has_transactions = false;
  for (const SharedBytes& stored : read.batches) {
    if (from >= std::min(until, gap_end)) break;
    const BatchHeader header = *parse_batch_header(stored);
    const OffsetRange range{from, std::min(header.next_offset(), gap_end)};
    batches.push_back({stored, range, is_aborted(header, read.aborted)});
    if (header.control() || header.filler()) batches.back().part = {range};
    has_transactions |= header.transactional();
    from = range.to;
    bytes += stored.size();
  }
  // A read that ends inside its call comes from the journal's buffers. One from the disk has a buffer of its own.
  const SharedBytes& first = batches.front().stored;
  if (starting_ || first.owner() != batches.back().stored.owner() || bytes < first.charge() / 4)
    copy_job_batches(batches, bytes);
  const std::size_t charge = first.charge();
  add_window(false, std::move(batches), charge);
  windows_[0].at(from)->knows_aborts = isolation == Isolation::read_committed || !has_transactions;
}

void JobRecords::load_spooled(Spool& spool, std::vector<Offset> places) {
  if (!begin_load(true)) return;
  load([&](auto done) { spool.read(std::move(places), std::move(done)); },
       [this](const Result<std::vector<SharedBytes>>& read) {
         // `not_ready` means that a job has moved, so the next load finds it.
         if (!read && (starting_ || read.error().code != Errc::not_ready)) errors_[1] = read.error();
         // The first job is needed first, so the others must not displace it.
         for (std::size_t nth = read ? read->size() : 0; nth-- > 0;) {
           const SharedBytes& stored = (*read)[nth];
           const Offset job = parse_batch_header(stored)->base_offset;
           if (!has_spooled(job)) add_window(true, {{stored, range_of(job)}}, stored.size());
         }
       });
}

void JobRecords::add_window(bool spooled, std::vector<JobBatch> batches, std::size_t bytes) {
  bytes += 2 * sizeof(JobCache::Window) + batches.capacity() * sizeof(JobBatch);
  const auto window = cache_.windows_.insert(cache_.windows_.end(), {this, spooled, std::move(batches)});
  if (!spooled && windows_[0].empty()) ++cache_.holders_;
  windows_[spooled ? 1 : 0][window->batches.back().range.to] = window;
  cache_.touch(window);
  cache_.resize(window, bytes);
}

/// Keeps only a copy of the records that the workers need next, or drops the window if they are not unpacked.
void JobRecords::shrink(JobCache::Place window, std::size_t most_bytes) {
  const std::set<Offset>& fresh = leader_.board().index().fresh;
  const auto ready = fresh.lower_bound(window->batches.front().range.from);
  const Offset from = ready == fresh.end() ? window->asked : std::min(*ready, window->asked);
  const auto batch =
      std::ranges::find_if(window->batches, [from](const JobBatch& one) { return has_offset(one.part.range, from); });
  std::optional<JobBatch> piece = batch == window->batches.end() ? std::nullopt : piece_of(*batch, from, most_bytes);
  if (!piece) return cache_.drop(window);
  windows_[0].erase(window->batches.back().range.to);
  windows_[0][piece->range.to] = window;
  const std::size_t bytes =
      2 * sizeof(JobCache::Window) + sizeof(JobBatch) + piece->stored.size() + opened_bytes(*piece, piece->part);
  cache_.bytes_ += bytes - std::exchange(window->bytes, bytes);
  window->batches = std::vector{std::move(*piece)};
}

void JobRecords::open(JobCache::Place window, JobBatch& batch, Offset offset) {
  window->opening = true;
  if (const std::size_t bytes = opened_bytes(batch, batch.part); bytes > cache_.context_.options.queues.cache_bytes) {
    batch.part = {};
    cache_.resize(window, window->bytes - bytes);
  }
  load([&](auto done) { open_batch(cache_.context_, batch.stored, offset, std::move(done), LoneValue::dropped); },
       [this, window, &batch, offset](Result<OpenedBatch> opened) {
         window->opening = false;
         JobBatch::Part part{{starting_ ? batch.range.from : offset, batch.range.to}};
         if (opened) {
           part.range.to = std::min(part.range.to, (*opened)->end());
           part.records = std::move(*opened);
         } else {
           part.unreadable = job_reason(opened.error().message);
         }
         const std::size_t bytes = window->bytes + opened_bytes(batch, part) - opened_bytes(batch, batch.other);
         batch.other = std::exchange(batch.part, std::move(part));
         cache_.resize(window, bytes);
       });
}

}  // namespace sluice::broker
