#include "broker/core/queues/job_intake.h"

#include <algorithm>
#include <charconv>

namespace sluice::broker {
namespace {

/// A step's changes go into one command.
constexpr std::size_t kMostRangesOfIntake = 256;
/// A step goes so far beyond what the workers want, while memory is plentiful.
constexpr std::size_t kRangesReadAhead = 64;
/// The records of a range share the time of the first one.
constexpr std::int64_t kRangeSpansMs = 1000;

std::uint64_t room_below(std::uint64_t limit, std::uint64_t used) { return limit - std::min(limit, used); }

/// A job that is due already must not pass the delayed jobs of its key that are late.
bool has_earlier_job(const JobBoard& board, const DueOrder& job) {
  const std::set<DueOrder>& delayed = board.index().delayed;
  return (!delayed.empty() && *delayed.begin() < job) || board.state().runs.first_due().value_or(job) < job;
}

}  // namespace

JobRoom room_of(const JobBoard& board, const QueueOptions& options) {
  const JobMemory& memory = board.index().memory;
  const std::uint64_t open = board.jobs().size();
  JobRoom room{room_below(options.most_open_jobs, open)};
  const std::uint64_t reserved = board.index().reserved_bytes();
  const auto bound = [&](std::uint64_t bytes, JobLimit limit) {
    const std::uint64_t jobs =
        std::max(std::max(bytes, reserved) / kJobRangeBytes, room_below(options.least_open_jobs, open));
    if (jobs < room.jobs) room = {jobs, limit};
  };
  bound(room_below(memory.common_bytes(), memory.used_bytes), JobLimit::memory);
  if (!board.index().blocked.empty())
    bound(room_below(memory.share_bytes / 2, memory.blocked_bytes), JobLimit::blocked_memory);
  return room;
}

bool fresh_jobs_lack_memory(const JobBoard& board, const QueueOptions& options) {
  const JobIndex& index = board.index();
  // These ranges go only after a take, so they must not prevent it.
  const std::size_t untaken = index.fresh.size() + index.blocked.size();
  if (index.fresh.empty() || index.memory.used_bytes <= index.limit_bytes() + untaken * kJobRangeBytes ||
      board.jobs().ranges().size() < untaken + options.least_open_jobs)
    return false;
  const Offset first = *index.fresh.begin();
  return board.jobs().from(first)->second.to > first.next();
}

bool may_read_ahead(const JobBoard& board) {
  const JobMemory& memory = board.index().memory;
  return memory.used_bytes - memory.blocked_bytes < memory.share_bytes / 4 ||
         2 * board.index().reserved_bytes() * memory.queues.size() > memory.reserve_bytes();
}

std::optional<std::int64_t> due_time_of(const RecordView& record) {
  // Later times are in the year 10000, and count as its start.
  constexpr std::uint64_t kLatestMs = 253'402'300'800'000;
  // Earlier times are before 1974. They are durations of up to three years, or seconds since 1970.
  constexpr std::uint64_t kEarliestMs = 100'000'000'000;
  ByteReader in(record.headers);
  const auto field = [&] { return as_text(in.take(static_cast<std::size_t>(std::max(in.zigzag32(), 0)))); };
  std::optional<std::string_view> text;
  for (std::int32_t nth = 0; nth < record.header_count; ++nth)
    if (const std::string_view name = field(), value = field(); name == kDueHeader) text = value;
  if (!text) return 0;
  std::uint64_t due_ms = 0;
  const char* const begin = std::to_address(text->begin());
  const auto [end, error] = std::from_chars(begin, begin + text->size(), due_ms);
  if (error != std::errc() || end != begin + text->size() || due_ms > INT64_MAX) return std::nullopt;
  if (due_ms != 0 && due_ms < kEarliestMs) return std::nullopt;
  return std::min(due_ms, kLatestMs);
}

JobIntake::JobIntake(JobBoard& board, JobLeases& leases, const QueueOptions& options, std::uint64_t wanted,
                     const JobTime& now)
    : board_(board), leases_(leases), options_(options), wanted_(wanted), now_(now), next_(board.state().next) {}

bool JobIntake::is_over() const {
  const std::size_t ahead = may_read_ahead(board_) ? kRangesReadAhead : 1;
  return stopped_ || ranges_ >= kMostRangesOfIntake || (ranges_ >= ahead && has_enough());
}

void JobIntake::add(std::span<const RecordView> records, Offset end) {
  auto record = std::ranges::lower_bound(records, next_, {}, &RecordView::offset);
  const bool has_time = record != records.end() && record->timestamp_ms > 0;
  const std::int64_t since_ms = has_time ? std::min(record->timestamp_ms, now_.wall_ms) : now_.wall_ms;
  if (since_ms > plain_since_ms_ + kRangeSpansMs) put_plain();
  while (record != records.end() && add_record(*record, since_ms)) ++record;
  stopped_ = record != records.end();
  next_ = stopped_ ? record->offset : end;
}

bool JobIntake::add_record(const RecordView& record, std::int64_t since_ms) {
  const std::optional<std::int64_t> due_ms = record.header_count == 0 ? 0 : due_time_of(record);
  if (record.offset < doomed_below_ && due_ms <= now_.wall_ms) {
    ++skipped_;
    return true;
  }
  const std::uint64_t key = board_.state().rules.per_key != 0 && record.key ? job_key_of(*record.key) : 0;
  const bool is_plain = key == 0 && due_ms && *due_ms <= now_.wall_ms;
  if (is_plain && plain_.to == record.offset && plain_.from < plain_.to && open_jobs() < most_open_) {
    plain_.to = record.offset.next();
    return true;
  }
  put_plain();
  if (is_over() || room_of(board_, options_).jobs == 0) return false;
  ++ranges_;
  OpenJob job{.time_ms = std::max(since_ms, due_ms.value_or(0)), .key = key};
  if (is_plain) {
    plain_ = range_of(record.offset);
    plain_since_ms_ = job.time_ms;
    // Leases and outcomes may split the range into single jobs.
    most_open_ = board_.jobs().size() + room_of(board_, options_).jobs;
  } else if (!due_ms) {
    job.reason = job_reason(
        "the header sluice-due is malformed: it must have the milliseconds since 1970 in decimal, not seconds or a "
        "duration");
    leases_.bury(range_of(record.offset), std::move(job), now_);
  } else if (*due_ms > now_.wall_ms || (*due_ms > 0 && has_earlier_job(board_, {*due_ms, record.offset}))) {
    job.time_ms = *due_ms;
    job.state = JobState::waiting;
    board_.put(range_of(record.offset), std::move(job));
  } else {
    board_.line_up(range_of(record.offset), std::move(job));
  }
  return true;
}

void JobIntake::add_unreadable(Offset end, std::string_view why) {
  put_plain();
  stopped_ = true;
  if (room_of(board_, options_).jobs == 0) return;
  leases_.bury(range_of(std::exchange(next_, end)), {.unreadable = true, .reason = job_reason(why)}, now_);
}

void JobIntake::put_plain() {
  if (plain_.from < plain_.to) board_.put(std::exchange(plain_, {}), {.time_ms = plain_since_ms_});
}

void JobIntake::finish() {
  put_plain();
  board_.set_next(next_);
}

}  // namespace sluice::broker
