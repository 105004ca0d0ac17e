#include "broker/core/queues/open_jobs.h"

#include <tuple>

#include "protocol/base/check.h"
#include "protocol/base/utf8.h"

namespace sluice::broker {

JobReason job_reason(std::string_view text) {
  if (text.empty()) return nullptr;
  constexpr std::size_t kLongestCharacter = 4;
  std::string_view head = text.substr(0, kMostReasonBytes + kLongestCharacter);
  const std::string valid = to_utf8(head);
  head = std::string_view(valid).substr(0, kMostReasonBytes);
  while (!is_utf8(head)) head.remove_suffix(1);
  return std::make_shared<const std::string>(head);
}

bool operator==(const OpenJob& one, const OpenJob& other) {
  const auto plain = [](const OpenJob& job) {
    return std::tie(job.state, job.time_ms, job.attempts, job.was_due, job.unreadable, job.place, job.key, job.line,
                    job.orphaned, job.lease_ends);
  };
  return plain(one) == plain(other) && one.reason_text() == other.reason_text() &&
         (one.lease == other.lease || (one.lease && other.lease && *one.lease == *other.lease));
}

std::size_t memory_of(const OpenJob& job) {
  constexpr std::size_t kBesideReasonBytes = 112;
  constexpr std::size_t kLeaseBytes = 208;  // both copies, and a second index
  return kJobRangeBytes + (job.lease ? kLeaseBytes : 0) +
         (job.reason ? 2 * (kBesideReasonBytes + job.reason->size()) : 0);
}

OpenJobs::Map::const_iterator OpenJobs::from(Offset offset) const {
  const auto next = ranges_.upper_bound(offset);
  return next != ranges_.begin() && std::prev(next)->second.to > offset ? std::prev(next) : next;
}

const OpenJob* OpenJobs::find(Offset offset) const {
  const auto found = from(offset);
  return found != ranges_.end() && found->first <= offset ? &found->second.job : nullptr;
}

void OpenJobs::put(OffsetRange range, OpenJob job) {
  const bool is_alone = job.key != 0 || job.is_spooled();
  CHECK(range.from < range.to && (!is_alone || size_of(range) == 1));
  CHECK(job.state <= JobState::dead && (job.state == JobState::running) == (job.lease != nullptr));
  auto next = cut_out(range);
  if (!is_alone && next != ranges_.end() && next->first == range.to && next->second.job == job) {
    range.to = next->second.to;
    next = remove(next);
  }
  if (!is_alone && next != ranges_.begin()) {
    if (const auto before = std::prev(next); before->second.to == range.from && before->second.job == job) {
      range.from = before->first;
      remove(before);
    }
  }
  add(next, range.from, {range.to, std::move(job)});
}

std::uint64_t OpenJobs::erase(OffsetRange range) {
  const std::uint64_t before = size_;
  if (range.from < range.to) cut_out(range);
  return before - size_;
}

/// Returns the first range behind the gap.
OpenJobs::Map::const_iterator OpenJobs::cut_out(const OffsetRange& range) {
  auto next = from(range.from);
  while (next != ranges_.end() && next->first < range.to) {
    const Offset first = next->first;
    if (first >= range.from && next->second.to <= range.to) {
      next = remove(next);
      continue;
    }
    JobRange rest = next->second;
    next = remove(next);
    if (first < range.from) add(next, first, {range.from, rest.job});
    if (rest.to > range.to) return add(next, range.to, std::move(rest));
  }
  return next;
}

OpenJobs::Map::const_iterator OpenJobs::add(Map::const_iterator before, Offset from, JobRange range) {
  if (watcher_ != nullptr) watcher_->adding(from, range);
  size_ += size_of({from, range.to});
  memory_bytes_ += memory_of(range.job);
  return ranges_.emplace_hint(before, from, std::move(range));
}

OpenJobs::Map::const_iterator OpenJobs::remove(Map::const_iterator range) {
  if (watcher_ != nullptr) watcher_->removing(range->first, range->second);
  size_ -= size_of({range->first, range->second.to});
  memory_bytes_ -= memory_of(range->second.job);
  return ranges_.erase(range);
}

}  // namespace sluice::broker
