// The owning side of subscriptions. On the shard of a partition's group, it
// waits for records after an offset, and sends them to the subscriber's shard.
//
// Each answer of a feed needs one question: 'send the records at this offset, up to so many bytes'. If there
// are none yet, the feed waits without polling until the partition moves. All partitions that moved in a turn
// are handled together. Invariants: a partition's waiting feeds were asked, and not answered. Some of them
// may be forgotten: at most as many as are live, and a few more. Owner: ShardServices. Thread: the shard's.
#pragma once

#include <tsl/robin_map.h>

#include <memory>
#include <utility>
#include <vector>

#include "broker/service/service_context.h"

namespace sluice::broker {

struct ReadResult;

using SubscriptionId = std::uint64_t;  ///< unique on the shard of the connection

/// The owner of a feed. A question also has a number: an answer to an older one is stale.
struct FeedKey {
  ShardId origin;
  SubscriptionId subscription = 0;
  std::uint32_t handle = 0;
  friend bool operator==(const FeedKey&, const FeedKey&) = default;
};

struct FeedQuestion {
  FeedKey key;
  std::uint32_t round = 0;
  RaftGroupId group;
  PartitionId partition;
  Offset offset;
  std::size_t max_bytes = 0;  ///< 0: the answer only says that there are records
  bool reserved = false;      ///< the subscriber has reserved these bytes; if not, only a few such reads run at a time
  Isolation isolation = Isolation::read_committed;
  Offset known_start{INT64_MAX};  ///< a later start of the log is answered without waiting for records
};

struct FeedAnswer {
  std::optional<Error> error = {};
  /// Also with offset_out_of_range. For a committed reader, the second is the last stable offset.
  Offset log_start_offset{-1}, high_watermark{-1};
  LeaderEpoch leader_epoch{-1};
  std::vector<SharedBytes> batches = {};  ///< empty: the question asked for no bytes, or only the start has moved
  Offset purged_below{0};
};

class PartitionFeeds {
 public:
  static constexpr ServiceName kName = ServiceName::feeds;

  explicit PartitionFeeds(ServiceContext& context) : context_(context) { context.offer(*this); }

  /// Answers by SubscriptionService::take_answer() on the origin's shard.
  void ask(FeedQuestion question);
  /// The feed does not wait any more.
  void forget(const FeedKey& key);

  void partition_changed(const PartitionId& partition);

  std::size_t waiting() const { return waiting_by_key_.size(); }

 private:
  struct Waiting {
    FeedQuestion question;
    bool forgotten = false;
  };
  struct Partition {
    std::vector<std::shared_ptr<Waiting>> feeds;
    std::size_t forgotten = 0;
    bool moved = false;  ///< it is in moved_
  };
  struct KeyHash {
    std::size_t operator()(const FeedKey& key) const noexcept {
      return spread_hash(spread_hash(key.subscription << 10 ^ key.origin.value) + key.handle);
    }
  };
  /// Counts a read whose bytes nobody has reserved. The read may be dropped without an answer.
  class Unreserved {
   public:
    Unreserved(PartitionFeeds& feeds, std::size_t bytes) : feeds_(&feeds), bytes_(bytes) { feeds.unreserved_ += bytes; }
    Unreserved(Unreserved&& other) noexcept : feeds_(other.feeds_), bytes_(std::exchange(other.bytes_, 0)) {}
    Unreserved& operator=(Unreserved&&) = delete;
    ~Unreserved() { feeds_->unreserved_ -= bytes_; }

   private:
    PartitionFeeds* feeds_;
    std::size_t bytes_;
  };
  void wait(FeedQuestion question);
  void look_at_moved();
  void answer_with(const FeedQuestion& question, ReadResult read);
  void answer(const FeedQuestion& question, FeedAnswer answer);

  ServiceContext& context_;
  tsl::robin_map<PartitionId, Partition> waiting_;
  tsl::robin_map<FeedKey, std::shared_ptr<Waiting>, KeyHash> waiting_by_key_;
  std::vector<PartitionId> moved_;
  std::size_t unreserved_ = 0;  ///< of reads under way
};

}  // namespace sluice::broker
