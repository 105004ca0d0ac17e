#include "broker/core/queues/job_progress.h"

#include <memory>
#include <string>

#include "protocol/base/bytes.h"

namespace sluice::broker {
namespace {
/// So a queue that finishes jobs stores nothing, and a new leader delays a warning by this time at most.
constexpr Millis kStallIsStoredAfter = std::chrono::seconds(30);
}  // namespace

void JobProgress::resume(const QueueHead& queue, SteadyTime now, WallTime wall) {
  const JobReason& stored = queue.tally(JobEvent::expired).last.reason;
  if (!stored) return;
  ByteReader in(as_bytes(*stored));
  const std::uint64_t done = in.varint64(), earlier_failures = in.varint64();
  const std::uint64_t began_ms = in.varint64(), failed_ms = in.varint64(), work_ms = in.varint64();
  const std::uint64_t failures = queue.tally(JobEvent::retried).count + queue.tally(JobEvent::dead).count;
  if (in.failed() || done != queue.tally(JobEvent::done).count || earlier_failures > failures) return;
  const auto bounded = [](std::uint64_t time_ms) {
    constexpr std::uint64_t kYearMs = 365 * 86'400'000ULL;
    return Millis(static_cast<std::int64_t>(std::min(time_ms, kYearMs)));
  };
  // The last leader's clock may have been ahead.
  const auto wall_ms = static_cast<std::uint64_t>(wall.count());
  const auto steady = [&](std::uint64_t time_ms) { return now - bounded(wall_ms - std::min(time_ms, wall_ms)); };
  done_ = done;
  failures_ = failures;
  earlier_failures_ = earlier_failures;
  last_done_ = steady(began_ms);
  first_failure_ = failed_ms == 0 ? now : steady(failed_ms);
  longest_work_ = bounded(work_ms);
  stored_ = failed_ms == 0 ? Stall::quiet : Stall::failing;
}

std::optional<SteadyTime> JobProgress::stores_at(bool has_jobs) const {
  if (stored_ == stall() || (!has_jobs && stall() == Stall::quiet)) return std::nullopt;
  return last_done_ + kStallIsStoredAfter;
}

JobReason JobProgress::store(SteadyTime now, WallTime wall) {
  stored_ = stall();
  ByteWriter out;
  out.varint64(done_);
  out.varint64(earlier_failures_);
  for (const Millis time :
       {wall - idle_for(now), stored_ == Stall::failing ? wall - failing_for(now) : Millis(0), longest_work_})
    out.varint64(static_cast<std::uint64_t>(time.count()));
  return std::make_shared<const std::string>(as_text(out.span()));
}

}  // namespace sluice::broker
