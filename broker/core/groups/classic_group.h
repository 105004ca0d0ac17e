// One consumer group of Kafka's classic protocol, on the node that coordinates it. Its members assign the partitions:
// all of them join, the broker picks one as the leader, the leader assigns, and all get their part when they sync.
//
//   empty --(first join)--> preparing --(all joined, or time is over)--> completing --(the leader's sync)--> stable
//                              ^------------(a member joins, leaves, or falls silent)-----------'--------------'
//                              '--(nobody is left)--> empty
//
// Invariants: the generation never goes back. A request is answered once. A member that waits for the others is not
// silent. The group is written (GroupHost::write) before its members learn their assignments. Pure: the host has the
// clock. Owner: GroupCoordinator. The rules are those of Kafka's coordinator.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/groups/group_host.h"
#include "broker/core/groups/group_members.h"
#include "broker/core/groups/group_rows.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

class ClassicGroup {
 public:
  enum class State : std::uint8_t { empty, preparing, completing, stable };
  using Joined = UniqueFunction<void(JoinReply)>;
  using Synced = UniqueFunction<void(SyncReply)>;

  ClassicGroup(std::string id, GroupHost& host, const GroupLimits& limits);
  /// A group that another leader coordinated. Its members have a full session from this moment.
  ClassicGroup(std::string id, const StoredGroup& row, GroupHost& host, const GroupLimits& limits);
  ~ClassicGroup();
  ClassicGroup(const ClassicGroup&) = delete;
  ClassicGroup& operator=(const ClassicGroup&) = delete;

  // ---- Members' requests ----
  /// Errors: invalid_session_timeout, group_full, inconsistent_protocol, unknown_member, fenced_instance,
  /// member_id_required (the answer has the id).
  void join(JoinRequest request, Joined done);
  /// Errors: unknown_member, fenced_instance, illegal_generation, inconsistent_protocol, rebalance_in_progress.
  void sync(SyncRequest request, Synced done);
  /// Errors: as sync(). The member's session begins anew also with rebalance_in_progress.
  Result<void> heartbeat(const MemberName& name, std::int32_t generation, const ConnectionWatch& connection = {});
  /// Errors: unknown_member, fenced_instance.
  std::vector<Result<void>> leave(const std::vector<MemberName>& names);
  /// Whether a member may commit positions. Errors: as sync().
  Result<void> may_commit(const MemberName& name, std::int32_t generation);

  // ---- Operators ----
  /// The ids of the members that may still read one of these partitions, which are in ascending order.
  std::vector<std::string> readers_of(const std::vector<PartitionId>& partitions) const;
  /// Removes members of the group, so their commits fail from now on. `done` is called when that is durable.
  void expel(const std::vector<std::string>& ids, MemberChange why, UniqueFunction<void(Result<void>)> done);
  /// The members whose connections have ended without a word.
  std::size_t disconnected_count() const;
  /// The topics that members name, and that don't exist.
  std::set<std::string> missing_topics() const;

  // ---- Time ----
  /// When on_time() is due; SteadyTime::max(): never.
  SteadyTime next_deadline() const;
  void on_time();

  // ---- The coordinator ----
  /// This node does not coordinate the group any more. Answers everybody who waits.
  void stop(const Error& why);
  const std::string& id() const { return id_; }
  State state() const { return state_; }
  /// Kafka's name for it.
  std::string_view state_name() const;
  const std::string& protocol_type() const { return protocol_type_; }
  std::int32_t generation() const { return generation_; }
  std::size_t member_count() const { return members_.size(); }
  /// Whether nothing has to be remembered of it but its row.
  bool idle() const { return members_.empty() && issued_.empty() && state_ == State::empty; }
  GroupDescription describe() const;
  StoredGroup row() const;
  /// A member with all that it said when it joined. The chosen protocol comes first.
  struct Seat {
    MemberName name;
    std::string client_id, client_host;
    Millis session_timeout{0}, rebalance_timeout{0};
    std::vector<GroupProtocol> protocols;
    std::string assignment;
  };
  std::vector<Seat> seats() const;
  /// When it got into its state, in ms since 1970.
  std::int64_t state_ms() const { return state_ms_; }
  /// The subscriptions of all members for the protocol that the group has chosen.
  std::vector<std::string_view> subscriptions() const;

 private:
  struct Member {
    std::string id;
    std::optional<std::string> instance;
    std::string client_id, client_host;
    Millis session_timeout{0}, rebalance_timeout{0};
    std::vector<GroupProtocol> protocols;
    std::string assignment;
    std::uint64_t order = 0;  ///< in which they joined
    SteadyTime last_heard{0};
    /// Set until the member learns its id. Without the id it cannot come back on another connection.
    ConnectionWatch first_join;
    ConnectionWatch connection;  ///< of its last join or heartbeat
    Joined joining;              ///< a join that waits for the others
    Synced syncing;              ///< a sync that waits for the leader's
    bool synced = false;         ///< in this generation
  };
  using Members = std::map<std::string, Member, std::less<>>;

  std::optional<Error> check_join(const JoinRequest& request) const;
  void join_with_instance(JoinRequest request, Joined done);
  void add(std::string id, JoinRequest request, Joined done);
  void rejoin(Member& member, JoinRequest request, Joined done);
  void restart(Member& old, JoinRequest request, Joined done);
  void update(Member& member, JoinRequest& request);
  void wait_for_others(Member& member, Joined done);
  JoinReply reply_to(const Member& member) const;
  Result<Member*> find(const MemberName& name);
  void remove(const std::string& id, MemberChange change);
  void after_removals();
  void heard(Member& member);

  void count_protocols(const Member& member, int change);
  std::string choose_protocol() const;
  std::string metadata_of(const Member& member) const;
  void enter(State state);
  void rebalance();
  void write_row(UniqueFunction<void(Result<void>)> done);
  void try_to_complete();
  void complete_join();
  void become_empty();
  void assign(const SyncRequest& request);
  void assigned(std::int32_t generation, const Result<void>& written);
  void answer_restarted(const std::string& member, const std::string& old_leader, std::int32_t generation,
                        const Result<void>& written, Joined done);
  void answer_syncs(const std::optional<Error>& error);
  Millis longest_rebalance() const;

  const std::string id_;
  GroupHost& host_;
  const GroupLimits& limits_;
  State state_ = State::empty;
  std::int64_t state_ms_ = -1;
  std::string protocol_type_;
  std::string protocol_;  ///< the chosen one
  std::int32_t generation_ = 0;
  bool skip_generation_ = false;  ///< an earlier leader may have told members of the next one, without a trace
  std::string leader_;
  Members members_;
  std::map<std::string, std::string, std::less<>> instances_;   ///< member ids
  std::map<std::string, std::size_t, std::less<>> supporters_;  ///< of each protocol: the number of members
  std::map<std::string, SteadyTime, std::less<>> issued_;       ///< ids without a member yet, and when they were made
  std::size_t joining_ = 0;                                     ///< members whose join waits
  std::size_t member_bytes_ = 0;                                ///< of their subscriptions
  std::uint64_t joined_ever_ = 0;
  SteadyTime begun_{0};        ///< the rebalance
  SteadyTime delay_until_{0};  ///< the first rebalance does not end before
  SteadyTime deadline_{0};     ///< of the rebalance, or of the members' syncs
  /// No session ends before. Renewing one leaves this alone, so the sessions are seldom looked through.
  SteadyTime next_session_ = SteadyTime::max();
  std::int32_t assigning_ = -1;                                  ///< the generation whose assignments are being written
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);  ///< callbacks hold it weakly
};

}  // namespace sluice::broker
