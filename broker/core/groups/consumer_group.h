// One consumer group whose partitions the broker assigns (KIP-848), on the node that coordinates it.
//
// Any change of members, subscriptions or topics raises the group's epoch. The next heartbeat then has the partitions
// shared anew, which gives each member a target. A member gets there in two steps, each with a heartbeat of its own: 1.
// it is told to give up the partitions that its target lacks, and keeps its epoch until it has; 2. it gets the group's
// epoch, and those partitions of its target that nobody else has; the others as they are given up.
//
// Members of the classic protocol can be in the group, too. They are told their partitions when they join and sync, and
// a heartbeat tells them to join again when there is a next step for them.
//
// Invariants: a partition has one owner, from the moment at which a member is told of it until the member has given it
// up or is gone. Epochs never go back. A member learns of a new epoch or assignment when that is durable. Pure: the
// host has the clock. Owner: GroupCoordinator.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "broker/core/groups/classic_group.h"
#include "broker/core/groups/consumer_group_rows.h"
#include "broker/core/groups/topic_expression.h"

namespace sluice::broker {

class ConsumerGroup {
 public:
  using Beaten = UniqueFunction<void(ConsumerBeatReply)>;
  using Joined = ClassicGroup::Joined;
  using Synced = ClassicGroup::Synced;

  /// `created_ms`: now, or 0 if the group has positions already.
  ConsumerGroup(std::string id, std::int64_t created_ms, GroupHost& host, const GroupLimits& limits);
  /// A group that another leader coordinated. Its members have a full session from this moment.
  ConsumerGroup(std::string id, const StoredConsumerGroup& row, std::vector<StoredConsumer> members, GroupHost& host,
                const GroupLimits& limits);
  /// A group of the classic protocol that a member of the new one joins. The members keep their partitions.
  /// nullptr: a member's subscription can't be read, or the group is no consumers'.
  static std::unique_ptr<ConsumerGroup> converted(const ClassicGroup& from, GroupHost& host, const GroupLimits& limits);
  ~ConsumerGroup();
  ConsumerGroup(const ConsumerGroup&) = delete;
  ConsumerGroup& operator=(const ConsumerGroup&) = delete;

  /// Errors: invalid_argument, unknown_member, fenced_member_epoch, unreleased_instance, fenced_instance, group_full,
  /// unsupported_assignor, invalid_pattern.
  void beat(ConsumerBeat request, Beaten done);

  // ---- Members of the classic protocol; errors as in ClassicGroup ----
  void join(JoinRequest request, Joined done);
  void sync(const SyncRequest& request, Synced done);
  Result<void> heartbeat(const MemberName& name, std::int32_t generation, const ConnectionWatch& connection = {});
  std::vector<Result<void>> leave(const std::vector<MemberName>& names);

  /// Whether a member may commit the positions of these partitions. Errors: unknown_member, fenced_instance,
  /// stale_member_epoch; of classic members also illegal_generation and rebalance_in_progress.
  Result<void> may_commit(const MemberName& name, std::int32_t epoch, const Partitions& partitions);
  /// Whether a member may ask for positions. Errors: unknown_member, fenced_instance, stale_member_epoch.
  Result<void> may_fetch(const MemberName& name, std::int32_t epoch);
  /// Whether the group has this member, and the broker assigns its partitions.
  bool assigns_to(std::string_view member) const;

  // ---- Operators ----
  /// The ids of the members that may still read one of these partitions, which are in ascending order.
  std::vector<std::string> readers_of(const std::vector<PartitionId>& partitions) const;
  /// Removes members of the group, so their commits fail from now on. `done` is called when that is durable.
  void expel(const std::vector<std::string>& ids, MemberChange why, UniqueFunction<void(Result<void>)> done);
  /// The members whose connections have ended without a word.
  std::size_t disconnected_count() const;
  /// The topics that members name, and that don't exist.
  std::set<std::string> missing_topics() const;

  SteadyTime next_deadline() const { return next_session_; }
  void on_time();
  /// This node does not coordinate the group any more.
  void stop(const Error& why);

  const std::string& id() const { return id_; }
  std::size_t member_count() const { return members_.size(); }
  /// Members of the new protocol.
  std::size_t new_member_count() const;
  /// Kafka's name for it.
  std::string_view state_name() const;
  std::int32_t epoch() const { return epoch_; }
  /// When the last member was gone, in ms since 1970; -1: it never had one.
  std::int64_t empty_ms() const { return empty_ms_; }
  /// Some answers wait for the disk.
  bool writing() const { return writes_ > 0; }
  ConsumerGroupDescription describe() const;
  /// Whether only classic members are left, and all are at one epoch. A member that is behind would have a wrong
  /// generation in a classic group, and would lose its partitions without a commit.
  bool may_become_classic() const;
  /// The group as one of the classic protocol, for its last members.
  StoredGroup as_classic() const;
  /// Deletes all records of the group.
  std::vector<MembersRow> tombstones() const;
  /// Writes all records of a group that was just converted, and these rows with them.
  void write_all(std::vector<MembersRow> with);
  /// Whether a member reads this topic.
  bool reads(std::string_view topic) const;

 private:
  struct Member : StoredConsumer {
    SteadyTime last_heard{0};
    SteadyTime step_by = SteadyTime::max();               ///< it has to take its next step until then
    std::unordered_map<PartitionId, std::int32_t> since;  ///< the epoch at which it got a partition
    bool waits = false;                                   ///< for partitions that others have not given up
    ConnectionWatch connection;                           ///< of its last heartbeat
    SteadyTime check_at = SteadyTime::max();              ///< when `connection` is checked next
    SteadyTime reconnect_by = SteadyTime::max();
    bool is_new = false;  ///< the history lacks its join, because its names are not set yet
    bool is_classic() const { return !protocols.empty(); }
  };
  using Members = std::map<std::string, Member, std::less<>>;

  Result<Member*> member_for(const ConsumerBeat& request);
  Result<Member*> join_by_beat(const ConsumerBeat& request);
  Result<Member*> find(const MemberName& name);
  Error unknown(std::string_view member) const;
  static std::vector<std::string> sorted(std::vector<std::string> names);
  Member& add(std::string id, const std::optional<std::string>& instance);
  /// `id`: that of the next process; empty: it gets one.
  Member& restart(Member& old, std::string id);
  void remove(Member& member, MemberChange change);
  ConsumerBeatReply leave_by_beat(const ConsumerBeat& request);
  /// Whether a subscription of this size fits beside those of the other members.
  bool has_room(const MemberName& name, std::size_t bytes) const;
  void watch_connection(Member& member, bool reconnects, Millis interval);
  void subscribe(Member& member, const ConsumerBeat& request);
  /// The member has sent a join or a heartbeat on this connection.
  void connected(Member& member, const ConnectionWatch& connection);
  void raise_epoch();
  void heard(Member& member);
  bool has_step(const Member& member) const;

  void look_at_topics();
  std::vector<TopicId> topics_of(const Member& member) const;
  void share_anew();
  void advance(Member& member, const std::optional<Partitions>& owned);
  void give(Member& member, const Partitions& partitions);
  void release(Member& member, const Partitions& partitions);
  SyncReply assignment_of(const Member& member) const;
  NamedPartitions named(const Partitions& partitions) const;

  std::vector<MembersRow> with_next_;  ///< go into every write of the group until one succeeds
  void changed(const Member& member) { changed_.insert(member.id); }
  /// Writes what has changed, and then calls `then`. Without changes it is called at once, unless earlier ones are not
  /// durable.
  void after_write(UniqueFunction<void(Result<void>)> then);

  const std::string id_;
  GroupHost& host_;
  const GroupLimits& limits_;
  std::int32_t epoch_ = 0, target_epoch_ = 0;
  std::int64_t empty_ms_ = -1, created_ms_ = 0;
  Members members_;
  std::map<std::string, std::string, std::less<>> instances_;  ///< member ids
  std::set<std::string, std::less<>> issued_;                  ///< ids for classic members that will join with them
  std::unordered_map<PartitionId, const Member*> owners_;
  struct Topic {
    TopicId id;
    std::int32_t partitions = 0;
    friend bool operator==(const Topic&, const Topic&) = default;
  };
  std::map<std::string, Topic, std::less<>> topics_;  ///< that members read, and that exist
  std::map<std::string, TopicExpression, std::less<>> expressions_;
  std::uint64_t topics_seen_ = 0;  ///< revision of topics and rules when they were looked at; 0: look again
  std::size_t hidden_topics_ = 0;  ///< a hash of which topics are hidden from which users
  std::optional<SteadyTime> shared_at_;
  SteadyTime next_session_ = SteadyTime::max();  ///< no member is due before
  std::set<std::string, std::less<>> changed_;   ///< members whose records have to be written
  bool group_changed_ = false;
  std::size_t writes_ = 0;
  std::vector<UniqueFunction<void(Result<void>)>> waiting_;      ///< until all writes are durable
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);  ///< callbacks hold it weakly
};

}  // namespace sluice::broker
