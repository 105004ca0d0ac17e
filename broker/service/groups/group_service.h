// Consumer groups: brings each request to the coordinator of its group, and the answer back.
//
// A group belongs to a partition of `__consumer_offsets`, and its coordinator is where that partition is led. The topic is
// made when a client first looks for a coordinator. Every shard has this service; those that lead such partitions also
// have their coordinators. Owner: ShardServices. Thread safety: the shard's thread.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "broker/api/group_api.h"
#include "broker/service/groups/group_coordinator.h"
#include "broker/service/groups/waiting_times.h"
#include "broker/service/service_context.h"
#include "broker/service/topics/coordinator_lookup.h"

namespace sluice::broker {

struct ShareBeatReply;

class GroupService final : public GroupApi {
 public:
  static constexpr ServiceName kName = ServiceName::groups;

  GroupService(ServiceContext& context, const GroupOptions& options);
  ~GroupService() override;

  /// A Raft group of this shard has got or lost its leader here.
  void leadership_changed(RaftGroupId group, bool ready);
  /// The row of a topic has changed.
  void topic_changed(std::string_view name);
  /// Answers everybody who waits for other members. Their clients look for the coordinator again.
  void drain();
  /// How far all groups are behind, for operators.
  void lags(UniqueFunction<void(GroupLags)> done);
  /// The groups of one partition of `__consumer_offsets`, which this node leads.
  void standings(PartitionIndex partition, std::string only, UniqueFunction<void(GroupStandings)> done);
  /// The coordinator of a partition that is led here. Errors: not_leader, not_ready.
  Result<GroupCoordinator*> coordinator(PartitionIndex partition);

  // These bring the calls of QueueApi to the coordinators.
  void share_beat(std::string queue, ConsumerBeat request, UniqueFunction<void(ShareBeatReply)> done);
  void describe_shares(std::vector<std::string> queues,
                       UniqueFunction<void(std::vector<ConsumerGroupDescription>)> done);
  void list_shares(UniqueFunction<void(GroupList)> done) { list_kind(true, std::move(done)); }

  // GroupApi
  void find_coordinators(const CallerPtr&, std::vector<std::string> groups, Millis timeout,
                         UniqueFunction<void(std::vector<Result<void>>)> done) override;
  void join(const CallerPtr&, std::string group, JoinRequest request, UniqueFunction<void(JoinReply)> done) override;
  void sync(const CallerPtr&, std::string group, SyncRequest request, UniqueFunction<void(SyncReply)> done) override;
  void heartbeat(const CallerPtr&, std::string group, MemberName member, std::int32_t generation,
                 UniqueFunction<void(Result<void>)> done) override;
  void leave(const CallerPtr&, std::string group, std::vector<MemberName> members,
             UniqueFunction<void(std::vector<Result<void>>)> done) override;
  void beat(const CallerPtr&, std::string group, ConsumerBeat request,
            UniqueFunction<void(ConsumerBeatReply)> done) override;
  void commit(const CallerPtr&, CommitRequest request, UniqueFunction<void(CommitReply)> done) override;
  void offsets(const CallerPtr&, OffsetsRequest request, UniqueFunction<void(OffsetsReply)> done) override;
  void list(const CallerPtr&, UniqueFunction<void(GroupList)> done) override { list_kind(false, std::move(done)); }
  void describe(const CallerPtr&, std::vector<std::string> groups,
                UniqueFunction<void(std::vector<GroupDescription>)> done) override;
  void describe_consumers(const CallerPtr&, std::vector<std::string> groups,
                          UniqueFunction<void(std::vector<ConsumerGroupDescription>)> done) override;
  void change(const CallerPtr& caller, GroupChange change, UniqueFunction<void(Result<void>)> done) override;
  void remove(const CallerPtr&, std::vector<std::string> groups,
              UniqueFunction<void(std::vector<Result<void>>)> done) override;
  void remove_offsets(const CallerPtr&, std::string group, std::vector<OffsetsRequest::Part> parts,
                      UniqueFunction<void(CommitReply)> done) override;

 private:
  /// Calls `work(coordinator, answer)` where the group is coordinated, and `done` with the answer here. An answer to a
  /// request that can't get there has the reason.
  template <class Answer, class Work>
  void ask(std::string_view group, Work work, UniqueFunction<void(Answer)> done);
  /// The same for a member. Only consumers that are no members may have a group without a name.
  template <class Answer, class Work>
  void ask_as_member(std::string_view group, Work work, UniqueFunction<void(Answer)> done);
  template <class Answer, class Work>
  void ask_partition(PartitionIndex partition, Work work, UniqueFunction<void(Answer)> done);
  template <class Answer>
  static Answer refusal(const Error& why);
  template <class Description, class Describe>
  void describe_each(std::vector<std::string> groups, Describe describe,
                     UniqueFunction<void(std::vector<Description>)> done);

  void list_kind(bool shares, UniqueFunction<void(GroupList)> done);
  void load(RaftGroupId group);
  void commit_verified(const CallerPtr& caller, CommitRequest request, Verification verified,
                       UniqueFunction<void(CommitReply)> done);
  void arm_expiry();
  void expire(PartitionIndex from);

  ServiceContext& context_;
  const GroupOptions options_;
  GroupTime time_;
  GroupsOfShard shard_;
  CoordinatorLookup lookup_;
  std::map<PartitionIndex, std::unique_ptr<GroupCoordinator>> coordinators_;
  WaitingTimes waiting_times_{context_};
  Clock::TimerId expiry_timer_ = 0;
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);  ///< callbacks hold it weakly
};

}  // namespace sluice::broker
