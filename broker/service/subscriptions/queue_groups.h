// Queue groups: subscribers on any shard that share the records they read. Each batch goes to one of them.
//
// A group lives on one shard, its home. Its name and the topics that it reads decide which. There the group is one
// subscription, whose sink shares the records out (queue_group.h). On a member's own shard, a Membership takes the
// place of the subscription. It passes credit on, and reports when its connection has taken its records.
// Invariants: a member gets records while its credit is above zero and less than kWindow bytes
// are on their way to it. A group ends when its last member unsubscribes. If that member claims
// records and only its connection has ended, the group waits kRemembered for it. The number of
// such groups is bounded, and they end early when subscriptions need their room. The members of a
// shard are bounded together with its subscriptions. Owner: ShardServices. Thread: the shard's.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "broker/service/subscriptions/queue_notes.h"
#include "broker/service/subscriptions/subscription_service.h"

namespace sluice::broker {

/// A member, as its group's home knows it.
struct MemberKey {
  ShardId shard;
  std::uint64_t number = 0;  ///< on that shard
  friend bool operator<(const MemberKey& a, const MemberKey& b) {
    return std::tie(a.shard.value, a.number) < std::tie(b.shard.value, b.number);
  }
};

class QueueGroups {
 public:
  static constexpr ServiceName kName = ServiceName::queue_groups;

  static constexpr std::int64_t kWindow = 128 << 10;
  static constexpr Nanos kRemembered = std::chrono::seconds(60);

  QueueGroups(ServiceContext& context, SubscriptionService& subscriptions);
  ~QueueGroups();

  /// Like SubscriptionService::subscribe(), for a request with a group.
  void subscribe(SubscribeRequest request, UniqueFunction<void(Result<SubscribeResult>)> done);

  // On the home shard, called by members.
  void join(const MemberKey& member, const std::string& group, SubscribeRequest request);
  struct Gift {
    std::int64_t records = 0, bytes = 0;  ///< new credit
    std::int64_t taken = 0;               ///< bytes that its connection has taken
    bool begins = false;                  ///< it can get batches from now on
  };
  void give(const MemberKey& member, const Gift& gift);
  void claim(const MemberKey& member, const std::vector<RecordRange>& records);
  /// `by_itself`: the member has unsubscribed, and not only lost its connection.
  void leave(const MemberKey& member, bool by_itself, const std::vector<RecordRange>& unclaimed);
  /// Ends all groups without members.
  void forget_waiting();

  // On a member's shard, called by its group's home.
  void joined(std::uint64_t number, Result<std::vector<SubscribedPartition>> partitions);
  void take(std::uint64_t number, std::vector<Delivery> deliveries);
  void tell(std::uint64_t number, UniqueFunction<void(SubscriptionSink&)> event);

  std::size_t groups() const { return groups_.size(); }
  std::size_t members() const { return memberships_.size(); }

 private:
  static constexpr std::size_t kMostSplitBytes = 32U << 20;  ///< of batches that are being split, in all groups
  class Group;
  class Membership;
  struct Joining {
    std::unique_ptr<Membership> membership;
    UniqueFunction<void(Result<SubscribeResult>)> done;
  };
  void at_home(ShardId home, UniqueFunction<void(QueueGroups&)> work);
  void at_member(const MemberKey& member, UniqueFunction<void(QueueGroups&)> work);
  /// Calls `then` on this shard, unless the group has ended. A single node calls it at once.
  void with_notes(const std::shared_ptr<Group>& group, const std::string& lineage,
                  UniqueFunction<void(const std::shared_ptr<Group>&, std::vector<QueueNote>)> then);
  void subscribe_group(const std::shared_ptr<Group>& group, SubscribeRequest request, std::vector<QueueNote> notes);
  void wait_for_members(const std::shared_ptr<Group>& group);
  void end(const std::string& group);

  ServiceContext& context_;
  SubscriptionService& subscriptions_;
  QueueNotes notes_{context_};
  std::size_t split_bytes_ = 0;                           ///< of batches that are being split
  std::map<std::string, std::shared_ptr<Group>> groups_;  ///< at home
  std::map<MemberKey, std::shared_ptr<Group>> group_of_;  ///< at home
  std::map<std::string, Clock::TimerId> waiting_;         ///< groups without members, and the timers that end them
  std::map<std::uint64_t, Membership*> memberships_;      ///< of this shard's connections
  std::map<std::uint64_t, Joining> joining_;              ///< those of them that have no answer yet
  std::uint64_t next_number_ = 1;
};

}  // namespace sluice::broker
