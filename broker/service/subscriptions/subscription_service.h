// The subscriptions of one shard's connections.
//
// A subscription has a cursor for each partition. A cursor asks the shard that owns its partition for
// the records at its offset (PartitionFeeds). A cursor at the end of its log asks for a few bytes, so
// that a new record comes in one message. A cursor that is behind waits for its turn, and reserves a
// part of the credit for its read. Records beyond the credit or the connection's room are dropped,
// and read again later. So a slow subscriber costs memory for its cursors, but not for records.
//
// Invariants: the credit is above zero whenever a batch is delivered, and all of that batch is
// subtracted. The batches of a partition are delivered without gaps, except those that reset() reports.
// Fillers stand for markers and aborted batches (batch_filters.h).
// The cursors, names and patterns of a shard are bounded, and so are the bytes that its cursors read at
// a time when they are behind. Owner: ShardServices. Thread safety: the shard's thread.
#pragma once

#include <tsl/robin_map.h>

#include <deque>
#include <memory>
#include <string>
#include <unordered_set>
#include <vector>

#include "broker/api/subscription_api.h"
#include "broker/service/subscriptions/partition_feeds.h"

namespace sluice::broker {

class ActiveSubscription;

class SubscriptionService {
 public:
  static constexpr ServiceName kName = ServiceName::subscriptions;

  explicit SubscriptionService(ServiceContext& context) : context_(context) { context.offer(*this); }
  ~SubscriptionService();

  /// See BrokerApi::subscribe().
  void subscribe(SubscribeRequest request, UniqueFunction<void(Result<SubscribeResult>)> done);

  /// A topic's row has changed: topics and partitions join, or are gone.
  void topic_changed(const std::string& name);
  /// Checks that a request names the groups that this node leads. Only groups with partitions of the request count.
  /// Errors: not_leader.
  Result<void> check_groups(const SubscribeRequest& request) const;
  /// This node of a cluster has gained or lost the lead of a group.
  void leader_moved(RaftGroupId group);
  /// Reviews the rights of all subscriptions, some in each turn.
  void rules_changed();
  /// Takes an answer from the owner of a partition.
  void take_answer(SubscriptionId id, std::uint32_t handle, std::uint32_t round, FeedAnswer answer);
  std::size_t count() const { return subscriptions_.size(); }
  /// Checks that `more` partitions, names and patterns may be held. Errors: limit_reached.
  Result<void> may_hold(std::size_t more) const;
  /// The partitions of workers count towards the same limit.
  void hold(std::size_t partitions) { held_ += partitions; }
  void let_go(std::size_t partitions) { held_ -= partitions; }
  std::size_t cursor_count() const { return cursors_; }
  /// Whether more than half of the limit is in use.
  bool crowded() const { return (cursors_ + held_) * 2 > context_.options.max_subscribed_partitions; }

 private:
  friend class ActiveSubscription;
  void forget(SubscriptionId id);
  /// Makes cursors that could not be served try again.
  void retry_soon();
  /// Whether a cursor that is behind may read. If not, its subscription goes on when others have read.
  bool may_read(SubscriptionId id);
  /// Reads of `bytes` have ended. Subscriptions that wait for that go on in a later step.
  void read_ended(std::size_t bytes);
  void go_on();
  void review_some();

  ServiceContext& context_;
  SubscriptionId next_id_ = 1;
  tsl::robin_map<SubscriptionId, std::shared_ptr<ActiveSubscription>> subscriptions_;
  std::size_t cursors_ = 0;
  std::size_t held_ = 0;      ///< subscriptions, with their names and patterns
  std::size_t reserved_ = 0;  ///< the most bytes that current reads may return
  std::deque<SubscriptionId> waiting_to_read_;
  std::unordered_set<SubscriptionId> waits_;
  bool going_on_ = false;
  std::vector<SubscriptionId> to_review_;  ///< the last one first
  bool review_again_ = false;
  Clock::TimerId review_timer_ = 0;
  Clock::TimerId retry_timer_ = 0;
};

}  // namespace sluice::broker
