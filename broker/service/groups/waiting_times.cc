#include "broker/service/groups/waiting_times.h"

#include <algorithm>
#include <functional>
#include <vector>

#include "broker/service/records/batch_reads.h"

namespace sluice::broker {

void WaitingTimes::correct(GroupLags lags, UniqueFunction<void(GroupLags)> done) {
  constexpr std::size_t kMostReads = 32;
  constexpr Millis kReadWithin{500}, kWorthARead{1'000};
  std::vector<TopicLag::Unmoved> unknown;
  for (const TopicLag& lag : lags.topics)
    for (const TopicLag::Unmoved& one : lag.unmoved)
      if (one.ms >= kWorthARead.count() && !times_.contains({one.partition, one.position})) unknown.push_back(one);
  if (unknown.empty()) return done(corrected(std::move(lags)));
  std::ranges::sort(unknown, std::greater(), &TopicLag::Unmoved::ms);
  // The records beyond the limit count from now on.
  for (; unknown.size() > kMostReads; unknown.pop_back())
    times_[{unknown.back().partition, unknown.back().position}] = context_.clock.wall().count();
  std::vector<BatchRead> reads;
  reads.reserve(unknown.size());
  for (const TopicLag::Unmoved& one : unknown)
    reads.push_back({{{}, one.partition.topic}, one.partition.index, one.position});
  read_batches(context_, std::move(reads), kReadWithin,
               [this, alive = std::weak_ptr(alive_), unknown = std::move(unknown), lags = std::move(lags),
                done = std::move(done)](const std::vector<BatchesRead>& read) mutable {
                 if (alive.expired()) return;
                 const std::int64_t now_ms = context_.clock.wall().count();
                 for (std::size_t nth = 0; nth < read.size(); ++nth)
                   if (const auto time = time_of_record(read[nth].batches, unknown[nth].position.value))
                     times_[{unknown[nth].partition, unknown[nth].position}] =
                         *time < 0 ? now_ms : std::min(*time, now_ms);
                 done(corrected(std::move(lags)));
               });
}

GroupLags WaitingTimes::corrected(GroupLags lags) {
  const std::map<Place, std::int64_t> known = std::exchange(times_, {});
  const std::int64_t now_ms = context_.clock.wall().count();
  for (TopicLag& lag : lags.topics) {
    lag.unmoved_ms = 0;
    for (TopicLag::Unmoved one : std::exchange(lag.unmoved, {})) {
      if (const auto time = known.find({one.partition, one.position}); time != known.end()) {
        times_.insert(*time);
        one.ms = std::min(one.ms, now_ms - time->second);
      }
      lag.unmoved_ms = std::max(lag.unmoved_ms, one.ms);
    }
  }
  return lags;
}

}  // namespace sluice::broker
