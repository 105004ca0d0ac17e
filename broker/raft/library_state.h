// libraft's `struct raft`. This is the only file that reads or writes its fields, which are no interface of the library.
// Their meaning is that of the release 0.22.1; library_check.h tests the loaded library. Owner: RaftGroup::Core.
#pragma once

#include <span>
#include <utility>

#include "broker/raft/raft_group.h"
#include "broker/raft/raft_library.h"
#include "protocol/base/check.h"

namespace sluice::broker {

/// The capacity of each event. It disables the library's own check of disk space.
inline constexpr unsigned short kRaftCapacity = 65535;

class RaftLibraryState {
 public:
  RaftLibraryState(NodeId self, const char* address) {
    const auto abi = sluice_raft_abi();
    CHECK(abi.raft_size == sizeof(raft) && abi.event_size == sizeof(raft_event) &&
              abi.update_size == sizeof(raft_update) && abi.message_size == sizeof(raft_message) &&
              abi.trail_offset == offsetof(raft, trail),
          "C and C++ see the same structs");
    CHECK(self.value > 0);
    const int code = raft_init(&raft_, nullptr, nullptr, static_cast<raft_id>(self.value), address);
    CHECK(code == 0, "raft_init() fails for want of memory alone");
    raft_.tracer = nullptr;  // the default one formats every message into one static buffer for all threads
  }
  ~RaftLibraryState() { raft_close(&raft_, nullptr); }
  RaftLibraryState(const RaftLibraryState&) = delete;
  RaftLibraryState& operator=(const RaftLibraryState&) = delete;

  /// For the library's functions.
  raft* get() { return &raft_; }
  const raft* get() const { return &raft_; }

  RaftRole role() const {
    switch (raft_.state) {
      case RAFT_LEADER: return RaftRole::leader;
      case RAFT_CANDIDATE: return RaftRole::candidate;
      default: return RaftRole::follower;
    }
  }
  Term term() const { return Term(raft_.current_term); }
  NodeId vote() const { return NodeId(static_cast<std::int32_t>(raft_.voted_for)); }
  /// Only for a candidate.
  bool in_pre_vote() const { return raft_.candidate_state.in_pre_vote; }
  /// These two are only for a follower.
  NodeId leader() const { return NodeId(static_cast<std::int32_t>(raft_.follower_state.current_leader.id)); }
  void forget_leader() { raft_.follower_state.current_leader.id = 0; }

  unsigned election_timeout_ms() const { return raft_.election_timeout; }
  /// Unlike raft_set_election_timeout(), this does not prolong the current election.
  void set_next_election_timeout(unsigned timeout_ms) { raft_.election_timeout = timeout_ms; }
  Millis election_timer_start() const { return Millis(static_cast<Millis::rep>(raft_.election_timer_start)); }
  void start_election_timer(Millis at) { raft_.election_timer_start = static_cast<raft_time>(at.count()); }

  std::span<const raft_server> servers() const { return {raft_.configuration.servers, raft_.configuration.n}; }
  void swap_configuration(raft_configuration& other) { std::swap(raft_.configuration, other); }
  /// 0: no change of members is under way.
  LogIndex uncommitted_change() const { return LogIndex(raft_.configuration_uncommitted_index); }

  LogIndex commit_index() const { return LogIndex(raft_.commit_index); }
  LogIndex last_stored() const { return LogIndex(raft_.last_stored); }
  /// The log begins after this entry.
  LogIndex last_forgotten() const { return LogIndex(raft_.trail.offset); }
  LogIndex snapshot_index() const { return LogIndex(raft_.trail.snapshot.index); }
  Term snapshot_term() const { return Term(raft_.trail.snapshot.term); }
  LogIndex last_index() const {
    const raft_trail& trail = raft_.trail;
    if (trail.front == trail.back) return snapshot_index();
    return LogIndex(trail.records[(trail.back + trail.size - 1) % trail.size].index);
  }
  /// The term of an entry in the log, or of the last entry in the snapshot; 0: it is neither.
  Term term_at(LogIndex index) const {
    const raft_trail& trail = raft_.trail;
    const unsigned count = trail.front <= trail.back ? trail.back - trail.front : trail.size - trail.front + trail.back;
    // A record has the last index of its term. So the first record from the left that reaches `index` has its term.
    raft_term found = 0;
    if (index > last_forgotten()) {
      for (unsigned i = count; i > 0; --i) {
        const auto& record = trail.records[(trail.front + i - 1) % trail.size];
        if (record.index < index.value) break;
        found = record.term;
      }
    }
    return found == 0 && index == snapshot_index() ? snapshot_term() : Term(found);
  }

 private:
  raft raft_{};
};

}  // namespace sluice::broker
