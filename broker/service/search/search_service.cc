#include "broker/service/search/search_service.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>

namespace sluice::broker {
namespace {

constexpr Millis kSearchAwaitsLeader{5'000}, kSearchAgainAfter{50};

bool is_change_of_leader(const Error& error) {
  return error.code == Errc::not_leader || error.code == Errc::leadership_lost || error.code == Errc::not_ready ||
         error.code == Errc::offset_not_available;
}

/// The step gets the first record of the range.
void read_first(const SearchJobPtr& job, ScanRange range, UniqueFunction<void()> then) {
  scan_for(
      job, {range}, SteadyTime::max(), [] { return false; },
      [then = std::move(then)](const ScanEnd&) mutable { then(); });
}

/// The step gets the last record of the range. A log is read forwards, so this is a bisection that begins at `guess`.
void read_last(const SearchJobPtr& job, ScanRange range, std::int64_t guess, UniqueFunction<void()> then) {
  if (range.from >= range.to) return then();
  read_first(job, {range.partition, guess, range.to}, [job, range, guess, then = std::move(then)]() mutable {
    std::vector<FoundRecord>& found = job->step.records;
    if (found.size() > 1) found.erase(found.begin());
    if (!found.empty() && found.back().offset >= guess)
      range.from = found.back().offset + 1;
    else
      range.to = guess;
    read_last(job, range, std::midpoint(range.from, range.to), std::move(then));
  });
}

auto no_record(const SearchJob& job, std::string_view why) {
  return fail(Errc::not_found, fmt::format("partition {} of '{}' has no record at offset {}; {}",
                                           job.partitions.front(), job.request.topic, job.request.offset, why));
}

void read_one_of(const SearchJobPtr& job, const ScanRange& log, std::shared_ptr<const void> turn) {
  const std::int64_t offset = job->request.offset;
  if (log.from == log.to) return job->finish(no_record(*job, "it is empty"));
  if (offset < log.from || offset >= log.to)
    return job->finish(no_record(*job, fmt::format("its offsets are {} to {}", log.from, log.to - 1)));
  auto then = [job, turn = std::move(turn)] {
    if (!job->step.records.empty()) return job->finish();
    job->finish(no_record(*job, "a transaction ends there, or compaction has removed the record"));
  };
  using Instead = SearchRequest::Instead;
  if (job->request.instead == Instead::previous)
    return read_last(job, {log.partition, log.from, offset + 1}, offset, std::move(then));
  read_first(job, {log.partition, offset, job->request.instead == Instead::next ? log.to : offset + 1},
             std::move(then));
}

void read_one(const SearchJobPtr& job) {
  job->await_turn([job](std::shared_ptr<const void> turn) {
    const std::int32_t partition = job->partitions.front();
    look_up(job, {{partition, OffsetQuery::earliest}, {partition, OffsetQuery::latest}},
            [job, partition, turn = std::move(turn)](const std::vector<std::int64_t>& ends) {
              read_one_of(job, {partition, ends[0], ends[1]}, turn);
            });
  });
}

}  // namespace

Result<SearchJobPtr> SearchService::job_for(SearchRequest request) {
  if (waiting_.size() >= kMostWaiting || jobs_ >= kMostJobs)
    return fail(Errc::busy, "many searches wait already; retry in a second");
  const auto route = context_.route({request.topic, {}}, PartitionIndex(request.partition.value_or(0)));
  if (!route) return fail(route.error());
  auto filter = RecordFilter::parse(request.text, request.where, request.ignore_case);
  if (!filter) return fail(filter.error());
  std::vector<std::int32_t> partitions(request.partition ? 1 : route->topic->partitions.size());
  std::iota(partitions.begin(), partitions.end(), request.partition.value_or(0));
  return std::make_shared<SearchJob>(SearchJob{thread_,
                                               std::move(request),
                                               std::move(*filter),
                                               route->id.topic,
                                               std::move(partitions),
                                               {},
                                               [this](UniqueFunction<void(Turn)> work) {
                                                 waiting_.push_back(std::move(work));
                                                 next_turn();
                                               }});
}

void SearchService::search(SearchRequest request, UniqueFunction<void(Result<SearchStep>)> done) {
  attempt(std::move(request), SteadyTime::max(), std::move(done));
}

void SearchService::attempt(SearchRequest request, SteadyTime until, UniqueFunction<void(Result<SearchStep>)> done) {
  const auto made = job_for(request);
  if (!made) return done(fail(made.error()));
  const SearchJobPtr& job = *made;
  ++jobs_;
  job->done = [this, request = std::move(request), until, done = std::move(done)](Result<SearchStep> step) mutable {
    const SteadyTime now = context_.clock.steady();
    if (step || !is_change_of_leader(step.error()) || now >= until) {
      --jobs_;
      return done(std::move(step));
    }
    until = std::min<SteadyTime>(until, now + kSearchAwaitsLeader);
    auto again = [this, request = std::move(request), until, done = std::move(done)]() mutable {
      --jobs_;
      attempt(std::move(request), until, std::move(done));
    };
    context_.clock.call_after(kSearchAgainAfter, thread_.while_alive(std::move(again)));
  };
  switch (job->request.kind) {
    case SearchRequest::Kind::back: return search_back(job);
    case SearchRequest::Kind::live: return follow_live(job);
    case SearchRequest::Kind::one: return read_one(job);
  }
}

void SearchService::next_turn() {
  if (waiting_.empty() || std::exchange(is_reading_, true)) return;
  auto work = std::move(waiting_.front());
  waiting_.pop_front();
  work(Turn(nullptr, thread_.while_alive([this](const void*) {
    context_.clock.call_after(Nanos(0), thread_.while_alive([this] {
      is_reading_ = false;
      next_turn();
    }));
  })));
}

}  // namespace sluice::broker
