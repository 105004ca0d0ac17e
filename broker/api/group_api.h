// Consumer groups, as listeners see them. Calls and callbacks are on the shard of the connection. Every callback is called
// exactly once, and never inside the call itself. A join or a sync may wait for the other members for minutes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/api/caller.h"
#include "broker/core/groups/group_members.h"
#include "broker/core/groups/group_rows.h"
#include "broker/core/transactions/transaction_types.h"
#include "protocol/base/clock.h"
#include "protocol/base/error.h"
#include "protocol/base/ids.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

struct CommitPart {
  std::string topic;
  PartitionIndex partition;
  Offset offset;
  LeaderEpoch leader_epoch{-1};
  std::string metadata;
  std::optional<TopicId> topic_id = {};  ///< the offset means nothing in another topic with the same name
};
struct CommitRequest {
  std::string group;
  MemberName name;
  std::int32_t generation = -1;  ///< -1: the caller is no member
  Millis retention{-1};          ///< -1: as the broker's settings say
  std::vector<CommitPart> parts;
  bool knows_epochs = true;  ///< false: an older request, which only members of the classic protocol may use
  std::optional<TransactionWriter> transaction = {};  ///< the positions take effect when it commits
};
struct CommitReply {
  std::optional<Error> error;                ///< of all parts
  std::vector<std::optional<Error>> errors;  ///< in the order of the parts, unless `error` is set
};

/// An operator changes a group. Exactly one of `positions`, `member` and `muted` is set.
struct GroupChange {
  std::string group;
  std::vector<CommitPart> positions = {};
  bool interrupts = false;  ///< the group may have members. Those that read these partitions have to join again
  std::string member = {};  ///< the id or the instance of a member to remove
  std::optional<bool> muted = {};
};

struct OffsetsRequest {
  std::string group;
  struct Part {
    std::string topic;
    PartitionIndex partition;
  };
  std::optional<std::vector<Part>> parts;  ///< nullopt: all that the group has committed
  MemberName name = {};
  std::int32_t epoch = -1;      ///< of a member whose partitions the broker assigns; -1: the caller is none
  bool require_stable = false;  ///< a part with a position in an open transaction gets unstable_position
};
struct OffsetsReply {
  struct Part {
    std::string topic;
    PartitionIndex partition;
    std::optional<CommittedOffset> committed;
    std::optional<Error> error = {};  ///< topic_unauthorized
  };
  std::optional<Error> error;
  std::vector<Part> parts;  ///< in the order of the request, or else by topic
};

struct ListedGroup {
  std::string id, protocol_type;
  std::string state;            ///< Kafka's name for it
  bool broker_assigns = false;  ///< its members use the new protocol (KIP-848)
  std::size_t members = 0;
};
struct GroupList {
  std::optional<Error> error;  ///< some groups are missing
  std::vector<ListedGroup> groups;
};

class GroupApi {
 public:
  virtual ~GroupApi() = default;

  /// Prepares the coordinators of these groups. After the first call the cluster has a place for groups. The results are
  /// in the order of the groups. Errors: invalid_group, not_ready (there is no coordinator yet: ask again).
  virtual void find_coordinators(const CallerPtr& caller, std::vector<std::string> groups, Millis timeout,
                                 UniqueFunction<void(std::vector<Result<void>>)> done) = 0;

  // The errors of these are in classic_group.h. All of them may also fail with invalid_group, with not_leader if this
  // node does not coordinate the group, and with not_ready.
  virtual void join(const CallerPtr& caller, std::string group, JoinRequest request,
                    UniqueFunction<void(JoinReply)> done) = 0;
  virtual void sync(const CallerPtr& caller, std::string group, SyncRequest request,
                    UniqueFunction<void(SyncReply)> done) = 0;
  virtual void heartbeat(const CallerPtr& caller, std::string group, MemberName member, std::int32_t generation,
                         UniqueFunction<void(Result<void>)> done) = 0;
  /// The results are in the order of the members.
  virtual void leave(const CallerPtr& caller, std::string group, std::vector<MemberName> members,
                     UniqueFunction<void(std::vector<Result<void>>)> done) = 0;

  /// A member whose partitions the broker assigns. Errors: those of ConsumerGroup::beat(), and unknown_group: the group is
  /// of another kind.
  virtual void beat(const CallerPtr& caller, std::string group, ConsumerBeat request,
                    UniqueFunction<void(ConsumerBeatReply)> done) = 0;

  /// Durable when `done` is called. Errors of a part: unknown_topic, metadata_too_large, limit_reached. Errors of all:
  /// unknown_group (with a generation), and those of may_commit() in classic_group.h.
  virtual void commit(const CallerPtr& caller, CommitRequest request, UniqueFunction<void(CommitReply)> done) = 0;
  /// A group that does not exist has committed nothing. Errors: unknown_member, fenced_instance, stale_member_epoch.
  virtual void offsets(const CallerPtr& caller, OffsetsRequest request, UniqueFunction<void(OffsetsReply)> done) = 0;

  virtual void list(const CallerPtr& caller, UniqueFunction<void(GroupList)> done) = 0;
  /// In the order of the groups. Errors of one: unknown_group. Groups whose partitions the broker assigns are included.
  virtual void describe(const CallerPtr& caller, std::vector<std::string> groups,
                        UniqueFunction<void(std::vector<GroupDescription>)> done) = 0;
  /// The same for groups whose partitions the broker assigns.
  virtual void describe_consumers(const CallerPtr& caller, std::vector<std::string> groups,
                                  UniqueFunction<void(std::vector<ConsumerGroupDescription>)> done) = 0;
  /// Durable when `done` is called. Errors: unknown_group, not_found (the member), group_not_empty, config (the cluster's
  /// level), and those of a part in commit(). A wrong part changes nothing.
  virtual void change(const CallerPtr& caller, GroupChange change, UniqueFunction<void(Result<void>)> done) = 0;
  /// Deletes groups with their positions. Errors: unknown_group, group_not_empty.
  virtual void remove(const CallerPtr& caller, std::vector<std::string> groups,
                      UniqueFunction<void(std::vector<Result<void>>)> done) = 0;
  /// Deletes positions. Errors of all: unknown_group. Errors of a part: subscribed.
  virtual void remove_offsets(const CallerPtr& caller, std::string group, std::vector<OffsetsRequest::Part> parts,
                              UniqueFunction<void(CommitReply)> done) = 0;
};

}  // namespace sluice::broker
