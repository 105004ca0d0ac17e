// Searches records, and lists changes and objects. It runs on the thread of long requests, whose priority is low, and
// gets the batches from the leaders on any node. Its callers have checked the rights.
//
// Invariants: one job reads at a time, and at most kMostWaiting wait for that. Nothing is kept between two steps of a
// search. Owner: LongRequestUnit. Thread safety: its thread.
#pragma once

#include <deque>

#include "broker/service/search/bucket_listings.h"
#include "broker/service/search/change_log.h"
#include "broker/service/search/search_job.h"

namespace sluice::broker {

class SearchService {
 public:
  static constexpr ServiceName kName = ServiceName::search;
  /// Live views that wait for new records need no turn.
  static constexpr std::size_t kMostWaiting = 16, kMostJobs = 256;

  explicit SearchService(ServiceContext& context) : context_(context) { context.offer(*this); }

  /// As in ConsoleApi.
  void search(SearchRequest request, UniqueFunction<void(Result<SearchStep>)> done);
  ChangeLog& changes() { return changes_; }
  BucketListings& listings() { return listings_; }

 private:
  using Turn = std::shared_ptr<const void>;
  Result<SearchJobPtr> job_for(SearchRequest request);
  /// Repeats the step while a leader changes, but not beyond `until`.
  void attempt(SearchRequest request, SteadyTime until, UniqueFunction<void(Result<SearchStep>)> done);
  void next_turn();

  ServiceContext& context_;
  std::deque<UniqueFunction<void(Turn)>> waiting_;
  bool is_reading_ = false;
  std::size_t jobs_ = 0;
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);
  const SearchThread thread_{context_, alive_};
  ChangeLog changes_{thread_};
  BucketListings listings_{thread_};
};

}  // namespace sluice::broker
