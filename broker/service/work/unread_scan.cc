#include "broker/service/work/unread_scan.h"

#include <algorithm>
#include <span>

#include "broker/core/queues/job_intake.h"

namespace sluice::broker {
namespace {

/// A round covers only the records that were there a round earlier, because workers mostly take the newer ones first.
constexpr Nanos kScanRoundsEvery = std::chrono::milliseconds(500);
constexpr std::size_t kScannedBytesAStep = 1U << 20;

std::span<const RecordView> job_records_in(const JobBatch& batch, const OffsetRange& range) {
  if (!batch.part.records) return {};
  const std::span<const RecordView> all(batch.part.records->records());
  const auto at = [&](Offset offset) { return std::ranges::lower_bound(all, offset, {}, &RecordView::offset); };
  return {at(range.from), at(range.to)};
}

}  // namespace

std::uint64_t empty_offsets_in(const JobBatch& batch, const OffsetRange& range) {
  if (range.from >= range.to) return 0;
  if (batch.aborted) return size_of(range);
  return batch.part.unreadable ? 0 : size_of(range) - job_records_in(batch, range).size();
}

void UnreadScan::step(Offset end, const JobTime& now) {
  if (!records_ && now.leases < next_round_) return;
  ScannedRecords scanned = leader_.board().state().scanned();
  const Offset from = scanned.end;
  round_end_ = std::min(round_end_, end);
  const bool goes_on = scan(scanned, now.wall_ms);
  if (scanned.end != from) leader_.board().set_scanned(scanned);
  if (goes_on) return;
  if (scanned.end == delayed_.second && scanned.end < end) read_delayed_jobs(end);
  records_.reset();
  round_end_ = end;
  next_round_ = now.leases + kScanRoundsEvery;
}

/// Returns whether the round goes on. The leader is then woken again.
bool UnreadScan::scan(ScannedRecords& scanned, std::int64_t now_ms) {
  for (std::size_t bytes = 0; bytes < kScannedBytesAStep;) {
    if (scanned.end >= round_end_ || (scanned.end == delayed_.second && delayed_.first > now_ms)) return false;
    if (!records_) records_ = std::make_shared<JobRecords>(cache_, leader_, [this] { leader_.wake(); });
    const JobBatch* const batch = records_->find(scanned.end, JobRecords::Load::much);
    if (batch == nullptr) return records_->is_loading();
    OffsetRange range{scanned.end, batch->part.range.to};
    for (const RecordView& record : job_records_in(*batch, range)) {
      const std::int64_t due_ms = due_time_of(record).value_or(0);
      if (due_ms <= now_ms) continue;
      delayed_ = {due_ms, record.offset};
      range.to = record.offset;
      break;
    }
    scanned = {range.to, scanned.empty + empty_offsets_in(*batch, range)};
    bytes += batch->part.records ? batch->part.records->memory_bytes() : batch->stored.size();
    records_->passed(scanned.end);
  }
  leader_.wake();
  return true;
}

/// The ready jobs on the way become open, too. They get half of the room at most, and otherwise compaction waits.
void UnreadScan::read_delayed_jobs(Offset end) {
  const JobBoard& board = leader_.board();
  const std::uint64_t room = leader_.room(), ready = board.index().fresh_jobs;
  const Offset reach = board.state().next.plus(static_cast<std::int64_t>((room - std::min(room, ready)) / 2));
  if (delayed_.second < reach) leader_.read_past(std::min(reach, end).plus(-1));
}

}  // namespace sluice::broker
