// One subscription: its cursors, its credit, and the partitions that join and leave it. See subscription_service.h.
// Owner: SubscriptionService, by shared pointer, until the listener releases it.
#pragma once

#include <tsl/robin_map.h>

#include <algorithm>
#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "broker/service/subscriptions/subscription_service.h"

namespace sluice::broker {

/// A question to a partition's leader: which offset does a position have?
struct LocatePart {
  TopicRef topic;
  PartitionIndex partition;
  StartPosition position;
  Isolation isolation = Isolation::read_committed;
  SteadyTime deadline = SteadyTime::max();  ///< of a look-up by time
};
struct LocateResult {
  std::optional<Error> error;
  Offset offset{-1};
  Offset high_watermark{-1};
  LeaderEpoch leader_epoch{-1};
  std::vector<RecoveredEnd> recovered;
};

class ActiveSubscription final : public std::enable_shared_from_this<ActiveSubscription> {
 public:
  ActiveSubscription(SubscriptionService& service, SubscriptionId id, SubscribeRequest request);
  ~ActiveSubscription();

  /// Adds the topics and partitions that exist at this moment. Errors:
  /// unknown_topic and other errors of a name or a single partition, limit_reached.
  Result<void> resolve();
  /// Looks up the offsets at which all cursors begin. Then calls `done` once, and never inside this call.
  /// Errors: topic_unauthorized (the caller has lost a named topic meanwhile).
  void place_all(UniqueFunction<void(Result<std::vector<SubscribedPartition>>)> done);

  // These functions are those of Subscription.
  void start(SubscriptionSink& sink);
  void add_credit(std::int64_t records, std::int64_t bytes);
  void seek(std::vector<SeekPart> parts);
  void pause(std::span<const std::uint32_t> handles);
  void resume(std::span<const std::uint32_t> handles);
  /// The connection, or the shard, has room again.
  void room_grew() { pump(); }
  /// The sink is not called any more.
  void end();

  void topic_changed(const TopicInfo* topic, const std::string& name);
  /// Returns whether the caller's rules have changed. Topics have then joined or left, as if they were created or deleted.
  bool review_rights();
  /// This node has gained or lost the lead of a group. If it has subscribed partitions, the subscriber has to subscribe again.
  void leader_moved(RaftGroupId group);
  void take_answer(std::uint32_t handle, std::uint32_t round, FeedAnswer answer);
  void retry();

 private:
  struct Cursor {
    std::uint32_t handle = 0;
    PartitionId id;
    RaftGroupId group;
    bool memory = false;
    StartPosition from;
    Offset offset{-1};
    Offset told_start{0};  ///< with `watches_starts`
    std::uint32_t generation = 0;
    std::uint32_t round = 0;   ///< of its last question
    std::size_t reserved = 0;  ///< of the credit and the shard's reads, for the question under way
    bool asked = false;        ///< its feed was asked and has not answered
    std::uint32_t hungry = 0;  ///< its entry in hungry_; 0: none
    bool paused = false;
    bool announced = false;       ///< the subscriber knows of it
    bool placing = false;         ///< its position is being looked up
    std::uint32_t looked_up = 0;  ///< number of look-ups; the result of an older one is stale
  };
  struct Topic {
    std::string name;
    std::size_t joined = 0;  ///< partitions of a whole topic that have joined; 0: only single ones
    std::vector<std::uint32_t> cursors;
  };

  /// Whether the partition may be served again later, by the same leader.
  static bool passes(Errc code);

  /// The result of a look-up for a cursor.
  struct Located {
    std::uint32_t handle = 0;
    std::uint32_t looked_up = 0;
    LocateResult at;
  };
  struct Seek {
    std::vector<SeekResult> results;
    std::vector<std::size_t> places;  ///< the indexes in `results` that are looked up
    std::vector<std::uint32_t> moved;
    bool done = false;
  };

  bool names(const std::string& topic, const TopicId& id) const;
  bool wants(const std::string& topic) const;
  bool reads(RaftGroupId group) const {
    if (request_.watches_groups) return false;
    return request_.raft_groups.empty() || std::ranges::binary_search(request_.raft_groups, group);
  }
  void send_elsewhere();
  void tell_groups();
  /// Acts on the groups of the topic's partitions from `first` on, which are new to the subscription.
  void review_groups(const TopicInfo& topic, std::size_t first);
  std::size_t joined_of(const TopicInfo& topic) const;
  bool may_read(const std::string& topic) const { return rights_.allows({Resource::topic, Operation::read}, topic); }
  Error unreadable(const std::string& topic) const;
  Result<void> join_whole(const TopicInfo& topic, const StartPosition& from);
  Cursor& add_cursor(const TopicInfo& topic, PartitionIndex partition, const StartPosition& from);
  Cursor* find(std::uint32_t handle);
  void remove(std::uint32_t handle, const Error& why);
  SubscribedPartition describe(const Cursor& cursor, const LocateResult& at) const;

  /// Looks up the offsets of the cursors' new positions.
  void locate(std::vector<std::uint32_t> handles, UniqueFunction<void(std::vector<Located>)> done);
  /// Takes the result of a look-up. nullptr: another look-up has begun, or the cursor is gone.
  Cursor* settle(const Located& located);
  void place(std::vector<std::uint32_t> handles);
  void placed(const Located& located);
  void tell_sought();
  void ask(Cursor& cursor, std::size_t max_bytes);
  /// Cancels the question to the cursor's feed.
  void withdraw(Cursor& cursor);
  /// The cursor has reached the end, or does not know whether it has. Asks its feed for new records.
  void listen(Cursor& cursor);
  void become_hungry(Cursor& cursor);
  void reserve(Cursor& cursor, std::size_t bytes);
  void release(Cursor& cursor);
  void pump();
  void consume(Cursor& cursor, FeedAnswer answer);
  void hand_over(const Cursor& cursor, const FeedAnswer& answer, Delivery delivery);
  void failed(Cursor& cursor, const FeedAnswer& answer);
  Isolation isolation() const { return request_.uncommitted ? Isolation::read_uncommitted : Isolation::read_committed; }
  bool has_credit() const { return credit_records_ > 0 && credit_bytes_ > 0; }

  SubscriptionService& service_;
  ServiceContext& context_;
  const SubscriptionId id_;
  const SubscribeRequest request_;
  Access rights_;  ///< of the caller, when they were last reviewed
  SubscriptionSink* sink_ = nullptr;
  std::optional<Error> early_denial_;  ///< of a named topic, while there was no sink to tell
  bool ended_ = false, leaders_moved_ = false;
  std::set<RaftGroupId> groups_;  ///< of all subscribed partitions, also those at other nodes; it only grows
  std::size_t told_groups_ = 0;
  std::int64_t credit_records_, credit_bytes_;
  std::int64_t reserved_ = 0;
  std::size_t held_ = 0;           ///< its share of the service's held_
  double bytes_per_record_ = 256;  ///< a recent average
  std::uint32_t next_handle_ = 1;
  std::unordered_map<std::uint32_t, Cursor> cursors_;
  tsl::robin_map<PartitionId, std::uint32_t> handles_;
  tsl::robin_map<TopicId, Topic> topics_;
  tsl::robin_map<std::string, TopicId> ids_by_name_;
  std::deque<std::shared_ptr<Seek>> seeks_;
  struct Hungry {
    std::uint32_t handle = 0, entry = 0;  ///< stale if its cursor does not have this entry any more
  };
  std::deque<Hungry> hungry_;
  std::uint32_t next_entry_ = 1;
  std::vector<std::uint32_t> to_retry_;
};

}  // namespace sluice::broker
