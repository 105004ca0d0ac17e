#include "broker/service/search/search_service.h"

#include <fmt/core.h>

#include <algorithm>
#include <numeric>

namespace sluice::broker {
namespace {

constexpr Millis kSearchAwaitsLeader{5'000}, kSearchAgainAfter{50};

bool is_change_of_leader(const Error& error) {
  return error.code == Errc::not_leader || error.code == Errc::leadership_lost || error.code == Errc::not_ready ||
         error.code == Errc::offset_not_available;
}

void read_one(const SearchJobPtr& job) {
  job->await_turn([job](std::shared_ptr<const void> turn) {
    look_up(job, {{job->partitions.front(), OffsetQuery::earliest}, {job->partitions.front(), OffsetQuery::latest}},
            [job, turn = std::move(turn)](const std::vector<std::int64_t>& ends) {
              const std::int64_t offset = job->request.offset;
              const auto no_record =
                  fail(Errc::not_found,
                       fmt::format("partition {} of '{}' has no record at offset {}; {}", job->partitions.front(),
                                   job->request.topic, offset,
                                   ends[0] == ends[1] ? "it is empty"
                                                      : fmt::format("its offsets are {} to {}", ends[0], ends[1] - 1)));
              if (offset < ends[0] || offset >= ends[1]) return job->finish(no_record);
              scan_for(
                  job, {{job->partitions.front(), offset, offset + 1}}, SteadyTime::max(), [] { return false; },
                  [job, turn, no_record](const ScanEnd&) {
                    job->finish(job->step.records.empty() ? Result<void>(no_record) : Result<void>());
                  });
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
