// One step of the live view: the newest records behind the cursor, and the number of those that it leaves out.
// The cursor has offsets and no time, because records of a clock that is behind would never appear.
#include <fmt/format.h>

#include <algorithm>

#include "broker/service/search/cursors.h"
#include "broker/service/search/search_job.h"

namespace sluice::broker {
namespace {

constexpr Millis kMostLiveWait{1'000}, kLookForNewEvery{250};
constexpr std::int64_t kMostLiveRecords = 100;
/// The numbers of records that one step reads, of all partitions together.
constexpr std::int64_t kReadWithoutFilter = 2'000, kReadWithFilter = 20'000;

void keep_newest(SearchJob& job) {
  job.sort();
  std::vector<FoundRecord>& records = job.step.records;
  auto end = records.begin();
  for (job.found_bytes = 0; end != records.end() && end - records.begin() < kMostLiveRecords && !job.is_full(); ++end)
    job.found_bytes += end->shown_bytes();
  job.step.skipped += static_cast<std::uint64_t>(records.end() - end);
  records.erase(end, records.end());
}

void read_newest(const SearchJobPtr& job, std::vector<ScanRange> ranges) {
  const std::int64_t share = job->filter.takes_all()
                                 ? std::min(kReadWithoutFilter / std::ssize(ranges), kMostLiveRecords)
                                 : kReadWithFilter / std::ssize(ranges);
  for (ScanRange& range : ranges) {
    const std::int64_t from = std::max(range.from, range.to - share);
    job->step.skipped += static_cast<std::uint64_t>(from - std::exchange(range.from, from));
  }
  job->await_turn([job, ranges = std::move(ranges)](std::shared_ptr<const void> turn) mutable {
    const auto wants_more = [job] {
      if (std::ssize(job->step.records) >= 10 * kMostLiveRecords || job->found_bytes >= 4 * SearchJob::kMostFoundBytes)
        keep_newest(*job);
      return true;
    };
    scan_for(job, std::move(ranges), job->clock().steady() + SearchJob::kStepTime, wants_more,
             [job, turn = std::move(turn)](const ScanEnd& end) {
               for (const ScanRange& range : end.rest)
                 job->step.skipped += static_cast<std::uint64_t>(range.to - range.from);
               keep_newest(*job);
               // The first step shows the last records of a topic. The older ones did not arrive while somebody watched.
               if (job->request.cursor.empty()) job->step.skipped = 0;
               job->finish();
             });
  });
}

void look_for_new(const SearchJobPtr& job, LiveCursor seen, SteadyTime until) {
  std::vector<SearchJob::Question> questions;
  for (const std::int32_t partition : job->partitions) {
    questions.push_back({partition, OffsetQuery::earliest});
    questions.push_back({partition, OffsetQuery::latest});
  }
  look_up(job, questions, [job, seen = std::move(seen), until](const std::vector<std::int64_t>& offsets) mutable {
    std::vector<ScanRange> ranges;
    for (std::size_t nth = 0; nth < job->partitions.size(); ++nth) {
      const ScanRange range{job->partitions[nth], std::max(seen.ends[nth], offsets[2 * nth]), offsets[2 * nth + 1]};
      if (range.from < range.to) ranges.push_back(range);
      seen.ends[nth] = std::max(seen.ends[nth], range.to);
    }
    job->step.cursor = cursor_text(seen);
    if (!ranges.empty()) return read_newest(job, std::move(ranges));
    if (job->request.cursor.empty() || job->clock().steady() >= until) return job->finish();
    job->clock().call_after(kLookForNewEvery, job->thread.while_alive([job, seen = std::move(seen), until]() mutable {
      look_for_new(job, std::move(seen), until);
    }));
  });
}

}  // namespace

void follow_live(const SearchJobPtr& job) {
  if (job->partitions.size() > LiveCursor::kMostPartitions)
    return job->finish(
        fail(Errc::invalid_argument,
             fmt::format("the live view follows at most {} partitions; choose one", LiveCursor::kMostPartitions)));
  auto seen = job->request.cursor.empty() ? LiveCursor{job->topic} : parse_live_cursor(job->request.cursor);
  if (!seen) return job->finish(fail(seen.error()));
  if (seen->topic != job->topic)
    return job->finish(
        fail(Errc::conflict, "the cursor is of another topic, or this one was created again; begin without it"));
  seen->ends.resize(job->partitions.size());  // the topic may have grown
  look_for_new(job, std::move(*seen), job->clock().steady() + kMostLiveWait);
}

}  // namespace sluice::broker
