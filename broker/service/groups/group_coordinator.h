// The coordinator of the groups in one partition of `__consumer_offsets`, on the node that leads the partition.
//
// The partition's latest records hold the groups and their positions (group_rows.h, consumer_group_rows.h). A group with
// members also has an object, which is built from its records when the coordinator begins. A group is of the classic
// protocol or of the new one, as its members are. It changes when a member of the new protocol joins, and when the last
// one has left. The coordinator answers when the records that an answer depends on are applied.
//
// Invariants: a group without an object has no members. After stop() nothing is written. Owner: GroupService.
// Thread safety: the shard's thread.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "broker/api/group_api.h"
#include "broker/core/groups/classic_group.h"
#include "broker/core/groups/consumer_group.h"
#include "broker/core/groups/member_history.h"
#include "broker/core/groups/position_senders.h"
#include "broker/core/partition/latest_records.h"
#include "broker/group/replica.h"
#include "broker/service/groups/group_lags.h"
#include "broker/service/groups/group_losses.h"
#include "broker/service/groups/group_time.h"
#include "broker/service/groups/row_writer.h"
#include "broker/service/requests/deadline_queue.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

class ShareGroups;

/// All coordinators of a shard share this.
struct GroupsOfShard {
  ServiceContext& context;
  const GroupOptions& options;
  GroupTime& time;
  std::size_t groups = 0;                          ///< that have an object
  std::size_t consumers = 0;                       ///< members whose partitions the broker assigns
  std::vector<const LatestRecords*> records = {};  ///< of the partitions that are coordinated here
  std::size_t offsets() const;
  std::size_t offset_bytes() const;
  /// Errors: group_full.
  Result<void> check_memory_for_members() const;
  /// Tells the status. `refused` must be a literal.
  void note_limit(std::string_view refused) const;
};

class GroupCoordinator final : private GroupHost {
 public:
  GroupCoordinator(GroupsOfShard& shard, Replica& replica, const Partition& partition);
  ~GroupCoordinator();

  /// Answers everybody who waits. This node does not coordinate these groups any more.
  void stop(const Error& why);
  RaftGroupId raft_group() const { return raft_group_; }

  // As in GroupApi.
  void join(const std::string& group, JoinRequest request, UniqueFunction<void(JoinReply)> done);
  void sync(const std::string& group, SyncRequest request, UniqueFunction<void(SyncReply)> done);
  Result<void> heartbeat(const std::string& group, const MemberName& member, std::int32_t generation,
                         const ConnectionWatch& connection = {});
  std::vector<Result<void>> leave(const std::string& group, const std::vector<MemberName>& members);
  void beat(const std::string& group, ConsumerBeat request, UniqueFunction<void(ConsumerBeatReply)> done);
  void commit(const CommitRequest& request, UniqueFunction<void(CommitReply)> done, std::string_view client_id = {},
              const ConnectionWatch& connection = {});
  void commit_in_transaction(const Caller& caller, const CommitRequest& request, Verification verified,
                             UniqueFunction<void(CommitReply)> done);
  /// A transaction with this partition is being aborted.
  void note_abort(ProducerId writer);
  OffsetsReply offsets(const OffsetsRequest& request);
  std::vector<ListedGroup> list() const;
  /// The topics for which lags() needs the ranges.
  TopicsRead topics_read() const;
  GroupLags lags(const LogRanges& ranges);
  std::vector<GroupStanding> standings(std::string_view only);  ///< empty: of all groups
  GroupDescription describe(const std::string& group);
  ConsumerGroupDescription describe_consumers(const std::string& group);
  void change(const GroupChange& change, UniqueFunction<void(Result<void>)> done);
  void remove(const std::string& group, UniqueFunction<void(Result<void>)> done);
  void remove_offsets(const std::string& group, const std::vector<OffsetsRequest::Part>& parts,
                      UniqueFunction<void(CommitReply)> done);

  /// The queues whose names belong here.
  ShareGroups& shares() { return *shares_; }

  /// The topic gets `count` more partitions. Each group that reads it or has positions there gets position 0 in them. Otherwise a
  /// consumer that begins at the end would skip the records that arrive before it sees the partitions.
  void start_new_partitions(const std::string& topic, std::size_t first, std::size_t count);
  /// Deletes positions that have expired, and groups without members and positions. A few at a time; returns whether
  /// there is more to look at.
  bool expire_some();

 private:
  /// One of the two kinds.
  struct Group {
    std::unique_ptr<ClassicGroup> classic;
    std::unique_ptr<ConsumerGroup> consumer;
    std::size_t consumers = 0;           ///< that GroupsOfShard counts
    std::size_t writes = 0;              ///< of its records that are under way
    SteadyTime due = SteadyTime::max();  ///< of its entry in deadlines_

    std::size_t member_count() const { return classic ? classic->member_count() : consumer->member_count(); }
    bool idle() const { return writes == 0 && (classic ? classic->idle() : consumer->member_count() == 0); }
    /// Whether a member reads the topic. Subscriptions that can't be read may name every topic.
    bool reads(std::string_view topic) const;
    /// Whether its positions expire while it has members: not while it rebalances, nor if it is of another type.
    bool lets_expire() const;
    std::int64_t empty_ms() const { return classic ? classic->state_ms() : consumer->empty_ms(); }
    GroupDescription describe() const;
    void expel(const std::vector<std::string>& ids, MemberChange why, UniqueFunction<void(Result<void>)> done) const;
  };
  struct Deadline {
    std::string group;
    SteadyTime due;
  };
  /// An operator has moved a position forward, past the records that a member may still work on.
  struct Skip {
    Offset to;
    std::uint64_t topic_mark = 0;
    SteadyTime until{0};
  };
  /// The clients of classic members that a move has removed, until a member joins.
  struct Expelled {
    std::set<std::string, std::less<>> client_ids;
    SteadyTime until{0};
  };
  /// A series of commits without a membership.
  struct SelfAssigned {
    ConnectionWatch connection;  ///< of the last one
    std::int64_t first_ms = 0;
    SteadyTime last{0}, until{0};
  };
  using Groups = std::map<std::string, Group, std::less<>>;

  // GroupHost
  SteadyTime now() const override { return shard_.time.now(); }
  std::int64_t wall_ms() const override { return shard_.context.cluster_time().count(); }
  std::string new_member_id(std::string_view beginning) override;
  Millis beat_interval() const override;
  const ClusterView& topics() const override { return shard_.context.view; }
  const AuthView& auth() const override { return shard_.context.auth; }
  void write(std::string_view group, std::vector<MembersRow> rows, UniqueFunction<void(Result<void>)> done) override;
  void note(std::string_view group, MemberEvent event) override;
  GroupHost& host() { return *this; }

  /// Builds the groups that have members, because their clocks have to run, and reads the losses.
  void load();
  void load_recent_commits();
  /// nullptr: it does not exist, or has only positions.
  Group* find(std::string_view group);
  std::unique_ptr<ConsumerGroup> load_consumer_group(std::string_view group);
  /// A new one. Errors: group_full (the node has too many).
  Result<Group*> add(const std::string& group);
  void forget(Groups::iterator group);
  void to_new_protocol(const std::string& id, Group& group);
  void to_classic(const std::string& id, Group& group);
  /// To be called after whatever may have changed the group.
  void touch(std::string_view group);

  // The changes of operators.
  void move_positions(const GroupChange& change, UniqueFunction<void(Result<void>)> done);
  void remove_member(const GroupChange& change, UniqueFunction<void(Result<void>)> done);
  void mute(const std::string& group, bool muted, UniqueFunction<void(Result<void>)> done);
  void remember_expelled(const std::string& id, const Group& group, const std::vector<std::string>& members);
  bool is_expelled(std::string_view group, std::string_view client_id) const;
  void remember_skips(const GroupChange& change);
  /// Whether this commit would take back a skip. Any later position, and any commit of a tool, ends that protection.
  bool undoes_skip(const CommitRequest& request, const CommitPart& part);
  /// Whether all nodes know the formats of kLevelOfGroupWarnings.
  bool stores_warnings() const;
  GroupFacts facts(std::string_view group, bool with_history) const;
  GroupSigns signs(const std::string& group, const LogRanges& ranges) const;

  static Error not_empty(std::string_view group);
  static Error no_group(std::string_view group);
  std::vector<std::string> groups_with_offsets() const;
  /// The id of the topic, if it has this partition. Errors: unknown_topic.
  Result<TopicId> topic_with(std::string_view name, PartitionIndex partition) const;
  /// Whether a consumer group has this name, or will have it after the writes under way.
  bool has_name(std::string_view group);
  bool has_offsets(std::string_view group) const;
  std::optional<Error> may_commit(const CommitRequest& request);
  void note_self_assigned(const CommitRequest& request, const ConnectionWatch& connection);
  std::optional<GroupLosses::Advance> advance_of(std::string_view topic, PartitionIndex partition, Offset from,
                                                 Offset to) const;
  void check_for_losses(const CommitRequest& request);
  void store_losses(const std::string& group, std::optional<std::string> value);
  std::optional<CommittedOffset> committed(std::string_view group, std::string_view topic,
                                           PartitionIndex partition) const;
  /// Whether a position belongs to the topic that has this name now.
  bool is_current(std::string_view topic, const CommittedOffset& offset) const;
  /// The row of a part; nullopt: nothing has to be written.
  Result<std::optional<CoordinatorRow>> row_of(const CommitRequest& request, const CommitPart& part);
  void write_positions(const CommitRequest& request, UniqueFunction<void(CommitReply)> done,
                       std::optional<RowWriter::Within> transaction = std::nullopt);
  /// The keys of the group's positions in open transactions, including those that are being written.
  std::set<std::string, std::less<>> unstable_keys(std::string_view group) const;
  /// Whether the writer's open transaction has these positions already, so that even a late request does no harm.
  bool repeats_pending(const CommitRequest& request) const;
  PendingCommits pending_commits(std::string_view group) const;
  void mark_unstable(const OffsetsRequest& request, OffsetsReply& reply) const;
  bool has_expired(const OffsetKey& key, const LatestRecord& record, std::int64_t now_ms);
  /// Deletes the group's record if nothing is left of it.
  void expire_group(const std::string& group, std::string_view key, std::int64_t now_ms,
                    std::vector<CoordinatorRow>& rows);

  GroupsOfShard& shard_;
  const RaftGroupId raft_group_;  ///< its replica may be destroyed a step before this object
  const std::shared_ptr<const LatestRecords> records_;
  RowWriter writer_;
  PositionSenders senders_;
  Groups groups_;
  MemberHistory history_;
  const std::shared_ptr<GroupLosses> losses_;
  std::map<std::string, Expelled, std::less<>> expelled_;           ///< by group
  std::map<std::string, Skip> skips_;                               ///< by the keys of their positions
  std::map<std::string, SelfAssigned, std::less<>> self_assigned_;  ///< by group; see GroupFacts
  DeadlineQueue<Deadline> deadlines_;
  std::unique_ptr<ShareGroups> shares_;
  std::string expired_to_;  ///< the key that expire_some() looked at last
  bool stopped_ = false;
};

}  // namespace sluice::broker
