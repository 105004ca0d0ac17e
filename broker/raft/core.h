// The inside of RaftGroup: the state around libraft's core, the input of raft_step()
// and its output. core.cc has the events, core_receive.cc the messages among them,
// core_effects.cc the effects, core_hand_over.cc the change of the leader,
// and recovery.cc the checks of a start. Owner: RaftGroup.
//
// Invariants: `applied_ <= given_ <= commit_`. configurations_ has every change in the core's log, and the one in
// force before it. No entries are cut from the log while some of the log is still being written (see must_wait()).
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "broker/raft/configuration.h"
#include "broker/raft/hard_state_gate.h"
#include "broker/raft/library_state.h"
#include "broker/raft/messages.h"
#include "broker/raft/raft_group.h"
#include "broker/raft/uncommitted_tail.h"

namespace sluice::broker {

/// Checks that a recovery is possible: terms in order, entries that
/// reach the snapshot, readable configurations. Errors: corrupt.
Result<void> check_recovery(RaftGroupId group, const RaftRecovery& recovery);
/// The membership at the end of the log; nullopt: none.
std::optional<ConfigurationLog::Item> last_configuration(const RaftRecovery& recovery);
/// All changes in the log, and the checkpoint's configuration. `recovery` must have passed check_recovery().
std::vector<ConfigurationLog::Item> recovered_changes(const RaftRecovery& recovery);
/// The highest term of an entry or the snapshot.
Term last_log_term(const RaftRecovery& recovery);

class RaftGroup::Core {
 public:
  Core(RaftGroupId group, NodeId self, std::string address, RaftOptions options, Random& random, RaftOutput& output);
  Core(const Core&) = delete;
  Core& operator=(const Core&) = delete;

  Result<void> start(const RaftRecovery& recovery, Millis now);
  Result<LogIndex> submit(std::span<const SharedBytes> commands, Millis now);
  bool can_submit(std::size_t bytes) const;
  Result<LogIndex> submit_configuration(const RaftConfiguration& configuration, Millis now);
  void hard_state_persisted(const HardState& state, Millis now);
  void entries_persisted(LogIndex last, Term last_term, Millis now);
  void applied(LogIndex index, Millis now);
  void snapshot_taken(LogIndex last_index, std::uint32_t trailing, Millis now);
  void receive(RaftMessage message, Millis now);
  void tick(Millis now);
  Millis next_timeout() const;
  Result<void> transfer_leadership(NodeId to, Millis now);

  std::optional<RaftMessage> heartbeat(NodeId server, Millis now);
  std::optional<LogIndex> acknowledged_by(NodeId server) const;

  bool set_leader_timeout(Millis timeout, Millis now);
  bool is_term_planned() const { return planned_term_ == term(); }
  std::optional<Millis> resumed_at() const { return resumed_at_; }

  RaftRole role() const { return failed_ ? RaftRole::follower : raft_.role(); }
  bool ready() const;
  bool failed() const { return failed_; }
  Term term() const { return raft_.term(); }
  NodeId leader() const;
  LogIndex last_index() const { return raft_.last_index(); }
  LogIndex first_index() const { return raft_.last_forgotten().next(); }
  LogIndex commit_index() const { return commit_; }
  Term term_at(LogIndex index) const { return raft_.term_at(index); }
  bool has_entry(LogIndex index, Term term) const { return index <= commit_ || term_at(index) == term; }
  const std::optional<SnapshotMeta>& checkpoint() const { return snapshot_; }
  const RaftConfiguration& configuration() const;
  LogIndex configuration_index() const;
  const RaftConfiguration& newest_configuration() const {
    const auto* const latest = configurations_.latest();
    return latest == nullptr ? configuration() : latest->configuration;
  }
  LogIndex newest_configuration_index() const {
    return configurations_.latest() == nullptr ? LogIndex() : configurations_.latest()->index;
  }
  std::optional<LogIndex> only_voter_since() const {
    return sole_voter() ? std::optional(configurations_.latest()->index) : std::nullopt;
  }
  RaftGroupId group() const { return group_; }

 private:
  /// The data that came with an event, for the event's effects.
  struct Event {
    LogIndex first;                  ///< of `entries`
    std::span<const Entry> entries;  ///< submitted or received
    bool outdated = false;           ///< the event is a request of an older term than ours
  };
  /// A hand-over that waits for its successor. It counts only in its term.
  struct HandOver {
    NodeId to;
    Term term;
    Millis began{0};
  };
  struct Standing {
    RaftRole role = RaftRole::follower;
    Term term;
    NodeId leader;
    bool operator==(const Standing&) const = default;
  };

  bool running() const { return started_ && !failed_; }
  bool writing() const { return raft_.last_stored() < last_index(); }
  raft_event event(raft_event_type type, Millis now);
  /// Makes one raft_step() with all its effects, and returns libraft's code.
  int step(raft_event& event, const Event& brought);
  /// The same for a step whose failure stops the group.
  void must_step(raft_event& event, const Event& brought, const char* doing);
  void fail_group(const char* doing, int code);

  // Effects (core_effects.cc).
  void publish(const raft_update& update, const Event& brought);
  void publish_standing();
  void publish_entries(const raft_update& update, const Event& brought);
  void publish_messages(const raft_update& update, const Event& brought);
  void publish_committed();
  void write_hard_state();
  void split_append(RaftMessage message);
  void send_append(RaftMessage message);
  void release_appends();
  LogIndex unwritten_change() const;
  void send(RaftMessage message);

  // Events (core.cc, core_receive.cc).
  void deliver(const RaftMessage& message, Millis now);
  void take_offer(RaftMessage& message);
  bool must_wait(const RaftMessage& message) const;
  void skip_snapshotted(RaftMessage& message) const;
  void discount_late_refusal(RaftMessage& message) const;
  bool votes() const;
  void vote_as_asked(const RaftMessage& message, Millis now);
  void settle_earlier_change(const RaftMessage& message, Millis now);
  void apply_configuration(LogIndex index, const RaftConfiguration& configuration, Millis now);
  void notice_pause(Millis now);
  bool sole_voter() const;
  void claim_next_term(Millis now);
  Result<LogIndex> append(std::span<const Entry> entries, Millis now);
  Result<void> may_submit() const;
  bool prepare_next_election();

  // core_hand_over.cc
  bool hands_over() const { return hand_over_.term == term() || raft_transferee(raft_.get()) != 0; }
  void continue_hand_over(Millis now);

  const RaftGroupId group_;
  const NodeId self_;
  const RaftOptions options_;
  RaftOutput& output_;
  RaftLibraryState raft_;

  bool started_ = false, failed_ = false, stepping_ = false;
  Millis now_{0};
  Millis last_tick_{-1};
  std::uint32_t leader_timeout_ms_ = options_.election_timeout_ms;
  std::optional<Millis> resumed_at_;
  Standing standing_;
  HandOver hand_over_;
  HardStateGate gate_;
  UncommittedTail tail_;
  ConfigurationLog configurations_;
  std::optional<SnapshotMeta> snapshot_;    ///< the newest local one
  std::optional<RaftMessage> waiting_;      ///< see must_wait()
  std::vector<RaftMessage> behind_change_;  ///< appends that wait until unwritten_change() is durable
  Millis leader_heard_{0};
  Term leader_term_;  ///< of the last leader whose message the core took
  LogIndex commit_, given_, applied_;
  Term barrier_term_, claimed_term_, planned_term_;
  LogIndex barrier_index_;
  std::vector<raft_entry> scratch_;
};

}  // namespace sluice::broker
