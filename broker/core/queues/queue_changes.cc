#include "broker/core/queues/queue_changes.h"

#include <fmt/format.h>

#include <cstring>
#include <limits>

#include "broker/core/queues/spool_id.h"

namespace sluice::broker {
namespace {

enum class QueueChange : std::uint8_t { queue = 1, put, erase, next, count, note, spool, runs };
enum JobFlag : std::uint8_t {
  kJobWasDue = 1,
  kJobUnreadable = 2,
  kJobHasPlace = 4,
  kJobHasKey = 8,
  kJobHasReason = 16
};

template <class... Numbers>
void write_varints(ByteWriter& out, Numbers... numbers) {
  (out.varint64(static_cast<std::uint64_t>(numbers)), ...);
}

void write_sized(ByteWriter& out, std::string_view text) {
  out.varint64(text.size());
  out.raw(as_bytes(text));
}

/// Reads the changes, and checks the range of each value.
class QueueChangeReader {
 public:
  QueueChangeReader(std::string_view changes, ChangedQueues& queues) : in_(as_bytes(changes)), queues_(queues) {}

  Result<void> apply_all() {
    while (in_.remaining() != 0) {
      const std::size_t position = in_.position();
      apply_one();
      if (in_.failed())
        return fail(Errc::malformed, fmt::format("the change of a queue at byte {} can't be read", position));
    }
    return {};
  }

 private:
  static constexpr std::int64_t kLargest = std::numeric_limits<std::int64_t>::max();

  template <class Number>
  Number up_to(Number most) {
    const std::uint64_t number = in_.varint64();
    if (number <= static_cast<std::uint64_t>(most)) return static_cast<Number>(number);
    in_.fail();
    return most;
  }
  Offset offset() { return Offset(up_to(kLargest)); }
  std::int64_t time_ms() { return static_cast<std::int64_t>(in_.varint64()); }
  OffsetRange range() {
    const Offset from = offset(), to = from.plus(up_to(kLargest - from.value));
    if (from == to) in_.fail();
    return {from, to};
  }
  JobReason reason() {
    const std::string_view text = as_text(in_.take(up_to(kMostReasonBytes)));
    return text.empty() ? nullptr : std::make_shared<const std::string>(text);
  }
  bool applies() const { return queue_ != nullptr && !in_.failed(); }

  void put() {
    const OffsetRange jobs = range();
    OpenJob job{.state = up_to(JobState::dead)};
    const unsigned flags = up_to(2U * kJobHasReason - 1);
    job.was_due = (flags & kJobWasDue) != 0;
    job.unreadable = (flags & kJobUnreadable) != 0;
    job.attempts = in_.varint32();
    job.time_ms = time_ms();
    if (flags & kJobHasPlace) job.place = offset();
    if (flags & kJobHasKey) {
      job.key = in_.le<std::uint64_t>();
      job.line = in_.varint64();
    }
    if (flags & kJobHasReason) job.reason = reason();
    if (job.state == JobState::running)
      job.lease = std::make_shared<const JobLease>(JobLease{{Term(in_.varint64()), in_.varint64()},
                                                            WorkerId(in_.le<std::uint64_t>()),
                                                            up_to(WorkerKind::kafka),
                                                            in_.varint64(),
                                                            Millis(in_.varint32())});
    if ((flags & (kJobHasPlace | kJobHasKey)) != 0 && size_of(jobs) != 1) in_.fail();
    if (applies()) queue_->jobs.put(jobs, std::move(job));
  }

  void set_spool() {
    PartitionId spool{{}, kSpoolIndex};
    const ByteSpan id = in_.take(spool.topic.bytes.size());
    const std::uint64_t segment_bytes = in_.varint64();
    if (!applies() || queue_->spool) return;
    std::memcpy(spool.topic.bytes.data(), id.data(), id.size());
    queue_->spool = spool;
    queues_.spool_added(spool, segment_bytes);
  }

  void apply_one() {
    switch (up_to(QueueChange::runs)) {
      case QueueChange::queue: queue_ = queues_.attached_at(LogIndex(in_.varint64())); return;
      case QueueChange::put: return put();
      case QueueChange::erase:
        if (const OffsetRange jobs = range(); applies()) queue_->jobs.erase(jobs);
        return;
      case QueueChange::next:
        if (const Offset next = offset(); applies()) queue_->next = next;
        return;
      case QueueChange::count: {
        const JobEvent event = up_to(JobEvent::lost);
        if (const std::uint64_t jobs = in_.varint64(); applies()) queue_->tally(event).count += jobs;
        return;
      }
      case QueueChange::note: {
        const JobEvent event = up_to(JobEvent::lost);
        JobNote note{offset(), in_.varint32(), time_ms(), reason()};
        if (applies()) queue_->tally(event).last = std::move(note);
        return;
      }
      case QueueChange::spool: return set_spool();
      case QueueChange::runs:
        if (const ByteSpan edit = in_.take(in_.varint32()); applies() && !queue_->runs.apply(as_text(edit))) in_.fail();
        return;
    }
    in_.fail();
  }

  ByteReader in_;
  ChangedQueues& queues_;
  QueueState* queue_ = nullptr;
};

}  // namespace

QueueChanges& QueueChanges::of(const QueueHead& queue) {
  if (std::exchange(queue_, queue.attached) != queue.attached) write_varints(out_, QueueChange::queue, queue_.value);
  return *this;
}

void QueueChanges::put(const OffsetRange& range, const OpenJob& job) {
  const int flags = (job.was_due ? kJobWasDue : 0) | (job.unreadable ? kJobUnreadable : 0) |
                    (job.is_spooled() ? kJobHasPlace : 0) | (job.key != 0 ? kJobHasKey : 0) |
                    (job.reason ? kJobHasReason : 0);
  write_varints(out_, QueueChange::put, range.from.value, size_of(range), job.state, flags, job.attempts, job.time_ms);
  if (job.is_spooled()) write_varints(out_, job.place.value);
  if (job.key != 0) {
    out_.le(job.key);
    out_.varint64(job.line);
  }
  if (job.reason) write_sized(out_, *job.reason);
  if (!job.lease) return;
  write_varints(out_, job.lease->number.term.value, job.lease->number.serial);
  out_.le(job.lease->worker.value);
  write_varints(out_, job.lease->kind, job.lease->generation, job.lease->length.count());
}

void QueueChanges::erase(const OffsetRange& range) {
  write_varints(out_, QueueChange::erase, range.from.value, size_of(range));
}

void QueueChanges::set_next(Offset next) { write_varints(out_, QueueChange::next, next.value); }

void QueueChanges::count(JobEvent event, std::uint64_t jobs) { write_varints(out_, QueueChange::count, event, jobs); }

void QueueChanges::note(JobEvent event, const JobNote& note) {
  write_varints(out_, QueueChange::note, event, note.offset.value, note.attempts, note.time_ms);
  write_sized(out_, note.reason ? std::string_view(*note.reason) : std::string_view());
}

void QueueChanges::set_spool(const TopicId& spool, std::uint64_t segment_bytes) {
  write_varints(out_, QueueChange::spool);
  out_.raw(std::as_bytes(std::span(spool.bytes)));
  out_.varint64(segment_bytes);
}

void QueueChanges::edit_runs(std::string_view edit) {
  write_varints(out_, QueueChange::runs);
  write_sized(out_, edit);
}

std::string QueueChanges::take() {
  std::string changes(as_text(out_.span()));
  out_ = ByteWriter(out_.take());
  queue_ = {};
  return changes;
}

Result<void> apply_queue_changes(std::string_view changes, ChangedQueues& queues) {
  return QueueChangeReader(changes, queues).apply_all();
}

}  // namespace sluice::broker
