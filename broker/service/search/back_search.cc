// One step of a search back in time.
//
// The border of a window in a partition is the first record with at least that time. Borders never go down as the time
// goes up, even if the records' times do. So the windows cover each partition without a gap. Retention only moves a
// border up: a record may come twice, but none is skipped. The newest window ends at the end of the log.
//
// The first window covers 100 ms. After less than 8 MiB the next one is four times as long, and after more than 64 MiB
// half as long. A window with too many records is halved before it is read, because it is read from its oldest record on.
// A window whose whole records overflow a step is halved afterwards. So a reader of the newest ones gets no old ones first.
#include <algorithm>

#include "broker/service/search/cursors.h"
#include "broker/service/search/search_job.h"

namespace sluice::broker {
namespace {

constexpr std::int64_t kFirstWindowMs = 100;
constexpr std::uint32_t kLittleKib = 8U << 10, kMuchKib = 64U << 10;
constexpr std::int64_t kMostRecordsAWindow = 200'000;

class BackSearch : public std::enable_shared_from_this<BackSearch> {
 public:
  BackSearch(SearchJobPtr job, BackCursor cursor, std::shared_ptr<const void> turn)
      : job_(std::move(job)),
        at_(cursor),
        turn_(std::move(turn)),
        until_(job_->clock().steady() + SearchJob::kStepTime) {}

  void begin() {
    std::vector<SearchJob::Question> questions;
    for (const std::int32_t partition : job_->partitions) {
      questions.push_back({partition, OffsetQuery::earliest});
      questions.push_back({partition, OffsetQuery::latest});
      questions.push_back(
          {partition, at_.to_ms == BackCursor::kEndOfLog ? OffsetQuery::latest : OffsetQuery::at_time, at_.to_ms});
    }
    look_up(job_, questions, [self = shared_from_this()](const std::vector<std::int64_t>& offsets) {
      for (std::size_t nth = 0; nth < self->job_->partitions.size(); ++nth) {
        const std::int64_t start = offsets[3 * nth], end = offsets[3 * nth + 1], border = offsets[3 * nth + 2];
        self->unsearched_.push_back({self->job_->partitions[nth], start, border < 0 ? end : border});
      }
      self->find_borders();
    });
  }

 private:
  std::int64_t oldest_ms() const { return job_->request.from_ms.value_or(0); }
  std::int64_t length_ms() const {
    return std::max<std::int64_t>(
        (at_.to_ms == BackCursor::kEndOfLog ? job_->clock().wall().count() : at_.to_ms) - at_.from_ms, 1);
  }
  bool is_late() const { return job_->clock().steady() >= until_; }

  void find_borders() {
    std::erase_if(unsearched_, [](const ScanRange& range) { return range.from >= range.to; });
    if (unsearched_.empty()) return finish(true);
    std::vector<SearchJob::Question> questions;
    questions.reserve(unsearched_.size());
    // Records without a time lie before all others.
    for (const ScanRange& range : unsearched_)
      questions.push_back(
          {range.partition, at_.from_ms == 0 ? OffsetQuery::earliest : OffsetQuery::at_time, at_.from_ms});
    look_up(job_, questions,
            [self = shared_from_this()](const std::vector<std::int64_t>& borders) { self->take_borders(borders); });
  }

  void take_borders(const std::vector<std::int64_t>& borders) {
    std::vector<ScanRange> window = unsearched_;
    std::int64_t records = 0;
    for (std::size_t nth = 0; nth < window.size(); ++nth) {
      window[nth].from = borders[nth] < 0 ? window[nth].to : std::min(borders[nth], window[nth].to);
      records += window[nth].to - window[nth].from;
    }
    const std::int64_t most =
        job_->filter.takes_all() ? 4 * static_cast<std::int64_t>(job_->request.limit) : kMostRecordsAWindow;
    if (at_.offset < 0 && records > most && length_ms() > 1) {
      at_.from_ms += length_ms() / 2;
      was_halved_ = true;
      return is_late() ? finish(false) : find_borders();
    }
    before_window_ = {unsearched_, job_->step.records.size()};
    for (std::size_t nth = 0; nth < window.size(); ++nth) {
      unsearched_[nth].to = window[nth].from;
      if (window[nth].partition < at_.partition) window[nth].from = window[nth].to;
      if (window[nth].partition == at_.partition) window[nth].from = std::max(window[nth].from, at_.offset);
    }
    scan_for(
        job_, std::move(window), until_, [job = job_] { return !job->is_full(); },
        [self = shared_from_this()](const ScanEnd& end) { self->take_window(end); });
  }

  bool has_overflowed(const ScanEnd& end) const {
    if (!job_->shows_whole_records() || !job_->is_full() || end.rest.empty() || at_.offset >= 0) return false;
    // Halving can't separate records of one millisecond, or records whose times lie outside the window.
    const std::int64_t last_ms = job_->step.records.back().timestamp_ms;
    return length_ms() > 1 && last_ms >= at_.from_ms && last_ms - at_.from_ms < length_ms();
  }

  void retry_newer_half(const ScanEnd& end) {
    SearchStep& step = job_->step;
    step.records.resize(before_window_.records);
    step.searched_records -= end.records;
    step.searched_bytes -= end.bytes;
    at_.from_ms += length_ms() / 2;
    if (is_late() || !step.records.empty()) return finish(false);
    unsearched_ = before_window_.unsearched;
    job_->found_bytes = 0;
    was_halved_ = true;
    find_borders();
  }

  void take_window(const ScanEnd& end) {
    if (has_overflowed(end)) return retry_newer_half(end);
    at_.kib = static_cast<std::uint32_t>(std::min<std::uint64_t>(at_.kib + (end.bytes >> 10), UINT32_MAX));
    if (!end.rest.empty()) {
      at_.partition = end.rest.front().partition;
      at_.offset = end.rest.front().from;
      return finish(false);
    }
    const bool is_over = at_.from_ms <= oldest_ms() || std::ranges::all_of(unsearched_, [](const ScanRange& range) {
                           return range.from >= range.to;
                         });
    std::int64_t length = std::min(length_ms(), at_.from_ms);
    if (at_.kib > kMuchKib)
      length = (length + 1) / 2;
    else if (at_.kib < kLittleKib && !std::exchange(was_halved_, false))
      length = std::min(length, at_.from_ms / 4 + 1) * 4;
    at_ = {at_.topic, std::clamp(at_.from_ms - length, std::min(oldest_ms(), at_.from_ms), at_.from_ms), at_.from_ms};
    if (is_over || is_late() || job_->is_full() || job_->step.records.size() >= job_->request.limit)
      return finish(is_over);
    find_borders();
  }

  void finish(bool is_over) {
    if (!is_over) job_->step.cursor = cursor_text(at_);
    if (at_.to_ms != BackCursor::kEndOfLog) job_->step.searched_from_ms = at_.to_ms;
    job_->finish();
  }

  const SearchJobPtr job_;
  BackCursor at_;
  const std::shared_ptr<const void> turn_;
  const SteadyTime until_;
  std::vector<ScanRange> unsearched_;  ///< from the start of each partition to the upper border of the window
  struct {
    std::vector<ScanRange> unsearched;
    std::size_t records = 0;
  } before_window_;
  bool was_halved_ = false;
};

BackCursor first_window(const SearchJob& job) {
  const std::int64_t to_ms = job.request.to_ms.value_or(BackCursor::kEndOfLog);
  const std::int64_t from_ms = std::min(to_ms, job.clock().wall().count()) - kFirstWindowMs;
  return {job.topic, std::min(std::max(from_ms, job.request.from_ms.value_or(0)), to_ms), to_ms};
}

}  // namespace

void search_back(const SearchJobPtr& job) {
  const auto cursor = job->request.cursor.empty() ? first_window(*job) : parse_back_cursor(job->request.cursor);
  if (!cursor) return job->finish(fail(cursor.error()));
  if (cursor->topic != job->topic)
    return job->finish(
        fail(Errc::conflict, "the cursor is of another topic, or this one was created again; begin without it"));
  job->await_turn([job, at = *cursor](std::shared_ptr<const void> turn) {
    std::make_shared<BackSearch>(job, at, std::move(turn))->begin();
  });
}

}  // namespace sluice::broker
