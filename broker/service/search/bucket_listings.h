// The listings of the buckets that somebody looks at. The first question reads a bucket's index from its start, and later
// ones read only what is new. A listing is forgotten after a minute without a question, long before a tombstone is purged.
//
// Invariants: one question reads at a time. All listings together keep kMostBytes, and the one in use displaces the others.
// Owner: SearchService. Thread safety: its thread.
#pragma once

#include <deque>
#include <map>

#include "broker/core/console/bucket_listing.h"
#include "broker/service/records/scan.h"

namespace sluice::broker {

class BucketListings {
 public:
  static constexpr std::size_t kMostBytes = 64U << 20, kMostWaiting = 64;

  explicit BucketListings(SearchThread thread) : thread_(std::move(thread)) {}
  /// The page has all rows that were written before the call, unless it says otherwise.
  /// Errors: busy, unknown_topic, and those of a partition without a leader.
  void ask(ListingQuery query, UniqueFunction<void(Result<ListingPage>)> done);

 private:
  struct Kept {
    BucketListing listing;
    std::int64_t next = 0;
    SteadyTime asked{0};
  };
  struct Question {
    ListingQuery query;
    UniqueFunction<void(Result<ListingPage>)> done;
    SteadyTime reads_until;
  };

  void find_end();
  void read_index(const TopicId& index, std::int64_t end);
  /// Returns false if this listing alone is too large.
  bool make_room_for(const Kept& kept);
  void answer(Result<ListingPage> page);

  const SearchThread thread_;
  std::map<TopicId, Kept> kept_;
  std::size_t others_bytes_ = 0;    ///< of the listings besides the one that is being read
  std::deque<Question> questions_;  ///< the first one is under way
  Clock::TimerId forget_timer_ = 0;
};

}  // namespace sluice::broker
