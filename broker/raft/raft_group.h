// One replica of one Raft group: libraft's raft_step() core behind plain C++. It has no I/O, clock or threads.
// Events go in through the methods, and effects come out through RaftOutput. Only this folder includes <raft.h>.
//
// RaftGroup adds the following to the core. The numbers are those of the rules in the project's Raft notes.
// - Messages wait until the term and vote that they depend on are durable. All messages of a group stay in order (4).
// - A rejected pre-vote carries the replier's real term (2).
// - Persisted indexes are reported monotonically, and never for entries that were truncated since (5).
// - Entries may be applied up to min(commit index, last stored) (6).
// - The uncommitted tail is bounded by entries and bytes (3).
// - A sole voter starts in a new term with a durable vote for itself (10, see start_state()).
// - Every new leader submits a barrier of its own, and is `ready()` once that is applied (11).
// - Outgoing entries are split so that a configuration change is always the first in its message (11).
// - A hand-over waits until the successor has the whole log, for two election timeouts at most (13).
// - The election timeout doubles after each failed election, and returns with a leader.
//
// It also closes these gaps, which the simulation (tests/sim/raft) and reading found:
// - The refusal of an older term's request acknowledges nothing, because the core leaves its index uninitialised.
// - A refusal that is older than an acknowledgement does not stop a follower's replication for good.
// - Entries are never cut while they are being written. A late beginning of the log is not appended at its end.
// - A sole voter that another leader made leads a later term than that leader, with a durable vote.
// - The candidate decides who may vote, a change is sent only when it is durable here, and a leader
//   keeps its own vote. Otherwise a group between one and two voters can stay without a leader for good.
// - The first of two changes stays when the second is taken back.
// - A leader that stood still for an election timeout steps down before it counts a late answer.
// - The core never installs a snapshot, because it would neither vote nor take entries meanwhile.
//
// Nothing above this folder knows how many voters there are.
//
// Owner: GroupLog (broker/group). Invariants: first_index() <= applied + 1; indexes are dense. Thread safety: one
// shard's thread. RaftOutput's methods are called inside this class's methods, and must not call back into it.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "protocol/base/bytes.h"
#include "protocol/base/clock.h"
#include "protocol/base/error.h"
#include "protocol/base/ids.h"
#include "protocol/base/random.h"

namespace sluice::broker {

enum class EntryType : std::uint8_t { command = 1, barrier = 2, change = 3 };

struct Entry {
  Term term;
  EntryType type = EntryType::command;
  SharedBytes payload;  ///< of a change: an encoded RaftConfiguration; of a barrier: empty
};

enum class ServerRole : std::uint8_t { standby = 0, voter = 1, spare = 2 };
struct RaftServer {
  NodeId id;
  std::string address;
  ServerRole role = ServerRole::voter;
  friend bool operator==(const RaftServer&, const RaftServer&) = default;
};
using RaftConfiguration = std::vector<RaftServer>;
/// libraft's own encoding, as entries of type change have it. Errors: malformed.
std::vector<std::byte> encode_configuration(const RaftConfiguration& configuration);
Result<RaftConfiguration> decode_configuration(ByteSpan bytes);

struct HardState {
  Term term;
  NodeId vote;  ///< 0 = none
  friend bool operator==(const HardState&, const HardState&) = default;
};

/// A checkpoint's (snapshot's) facts about the log before it.
struct SnapshotMeta {
  LogIndex last_index;
  Term last_term;
  RaftConfiguration configuration;
  LogIndex configuration_index;
};

/// The state that a start found on disk.
struct RaftRecovery {
  HardState hard_state;
  std::optional<SnapshotMeta> snapshot;
  LogIndex first_index;        ///< of `entries`; snapshot.last_index + 1, or 1
  std::vector<Entry> entries;  ///< payloads are needed for changes only
};

enum class RaftRole : std::uint8_t { follower, candidate, leader };

/// A message to or from another replica of the group. Plain data. The core keeps no
/// payloads, so the sender's owner attaches them (`attach`) when the message is sent.
struct RaftMessage {
  enum class Kind : std::uint8_t {
    append = 1,
    append_result,
    vote,
    vote_result,
    install_snapshot,
    timeout_now
  } kind = Kind::append;
  NodeId from, to;
  Term term;
  // append: entries [prev_index + 1, prev_index + entry_count]
  LogIndex prev_index;
  Term prev_term;
  LogIndex leader_commit;
  bool acknowledged = false;  ///< the receiver has acknowledged `prev_index` in this term: see heartbeat()
  std::uint32_t entry_count = 0;
  std::vector<Entry> entries;  ///< the owner fills in entry_count entries before it sends the message
  // append_result
  LogIndex rejected, last_log_index;
  // vote, vote_result, timeout_now (last_log_index above is shared)
  Term last_log_term;
  bool disrupt_leader = false, pre_vote = false, granted = false;
  std::uint16_t features = 0, capacity = 0;
  // install_snapshot
  std::optional<SnapshotMeta> snapshot;
  // All kinds. The owner sets and reads these, to find old copies.
  LogIndex configuration;
  bool only_voter = false;
};

class RaftOutput {
 public:
  virtual ~RaftOutput() = default;
  /// Make `state` durable, then call hard_state_persisted(). At most one newer state may be passed before that.
  virtual void persist_hard_state(const HardState& state) = 0;
  /// Make entries durable at first, first + 1, ..., and replace everything that was
  /// at `first` and after it. Then call entries_persisted(). For entries that this
  /// replica submitted itself, the payload is the slice that was given to submit().
  virtual void persist_entries(LogIndex first, std::span<const Entry> entries) = 0;
  virtual void send(RaftMessage message) = 0;
  /// Entries up to `upto` may be applied, in order; then call applied().
  virtual void committed(LogIndex upto) = 0;
  /// The role, the term or the known leader (0 = none) has changed.
  /// From leader to any other role: all speculation is void.
  virtual void role_changed(RaftRole role, Term term, NodeId leader) = 0;
  /// The log lacks entries that `leader` no longer has. The owner copies a checkpoint, and starts a new RaftGroup behind
  /// it. Until then this one goes on voting. The leader repeats its offer, so a known one must cost nothing.
  virtual void checkpoint_offered(NodeId leader, const SnapshotMeta& checkpoint) = 0;
};

struct RaftOptions {
  std::uint32_t election_timeout_ms = 300;
  std::uint32_t heartbeat_ms = 50;
  std::uint32_t max_uncommitted_entries = 256;
  std::uint64_t max_uncommitted_bytes = 16U << 20;
  std::uint32_t install_snapshot_timeout_ms = 500;  ///< after this the leader repeats its offer of a checkpoint
  bool empty_replica_votes = false;                 ///< unsafe (12); a test sets it to show that its checks can fail
};

class RaftGroup {
 public:
  RaftGroup(RaftGroupId group, NodeId self, std::string address, RaftOptions options, Random& random,
            RaftOutput& output);
  ~RaftGroup();
  RaftGroup(const RaftGroup&) = delete;
  RaftGroup& operator=(const RaftGroup&) = delete;

  /// The hard state that must be durable before start(). For a sole voter it is
  /// the next term with a vote for itself. Otherwise it is the recovered state, or the term of a copied checkpoint.
  static HardState start_state(NodeId self, const RaftRecovery& recovery);
  /// Starts with the state on disk. `recovery.hard_state` is start_state(), and durable. The group may become leader
  /// at once, and ask for its barrier to be persisted. Errors: corrupt (the recovery contradicts itself), internal.
  Result<void> start(const RaftRecovery& recovery, Millis now);

  /// Leader only: appends commands to the log, in order. The output gets persist_entries() before this
  /// returns. The indexes are last_index() + 1 and so on. Errors: not_leader (also while leadership is being
  /// handed over); not_ready (its barrier is not applied yet); busy (the uncommitted tail is full: wait for
  /// commits); too_large (more than may ever be uncommitted); internal. On an error nothing has happened.
  Result<LogIndex> submit(std::span<const SharedBytes> commands, Millis now);
  /// Whether submit() would accept `bytes` more now.
  bool can_submit(std::size_t bytes) const;
  /// Leader only: changes one server of the membership. A new server joins as standby or
  /// spare, never as voter. The leader keeps its own vote (hand over leadership first).
  /// Errors: as submit(); busy while another change is under way,
  /// or if the server to promote lags behind; invalid_argument.
  Result<LogIndex> submit_configuration(const RaftConfiguration& configuration, Millis now);

  /// `state`, which persist_hard_state() was given, and all states before it are durable.
  void hard_state_persisted(const HardState& state, Millis now);
  /// Entries up to `last` are durable. `last_term` is the term that the entry at `last` had when it was written.
  void entries_persisted(LogIndex last, Term last_term, Millis now);
  /// Entries up to `index` were applied.
  void applied(LogIndex index, Millis now);
  /// A checkpoint at `last_index` is durable. The core forgets the entries up to it, except the last `trailing` ones.
  void snapshot_taken(LogIndex last_index, std::uint32_t trailing, Millis now);
  /// Takes a message from a peer. A malformed or stale message is dropped.
  void receive(RaftMessage message, Millis now);
  /// Call this when `next_timeout()` is reached.
  void tick(Millis now);
  Millis next_timeout() const;  ///< at most an hour ahead; changes with every call of a method above
  /// Leader only: an append without entries at the index that `server` has acknowledged, or at 0 if the term of that
  /// index is not known any more. Returns nothing if `server` is no other member, or if no message may be sent now.
  std::optional<RaftMessage> heartbeat(NodeId server, Millis now);
  /// Begins to hand leadership to `to` (0 = the best follower). Errors:
  /// not_leader, busy, invalid_argument (`to` is no other voter).
  Result<void> transfer_leadership(NodeId to, Millis now);

  /// Sets the election timeout for the times in which a leader is known. Elections keep that of the options, which is also
  /// the least. Returns whether next_timeout() may have changed.
  bool set_leader_timeout(Millis timeout, Millis now);
  /// Whether a hand-over has begun the present term, as far as this replica took part in it.
  bool is_term_planned() const;
  /// The last time at which this replica, as a leader, found that it had stood still for several heartbeats.
  std::optional<Millis> resumed_at() const;

  RaftRole role() const;
  /// Whether this replica leads, and its own barrier is applied.
  bool ready() const;
  /// Whether the group has stopped, because the core met an impossible state (a
  /// committed entry that its leader contradicts). The log says so. The group takes and
  /// sends nothing any more. If it led, role_changed(follower) has reported the end.
  bool failed() const;
  Term term() const;
  NodeId leader() const;  ///< 0 = unknown
  LogIndex last_index() const;
  LogIndex first_index() const;  ///< the first that the core still has: last snapshot + 1 (minus trailing)
  LogIndex commit_index() const;
  /// The last index that `server` has acknowledged in this term. Nothing unless this replica leads, and it is a member.
  /// RaftOutput may call this.
  std::optional<LogIndex> acknowledged_by(NodeId server) const;
  /// The term of an entry that the core still has; 0 for any other.
  Term term_at(LogIndex index) const;
  /// Whether the log has this entry of a present leader, or has committed its index. A copied checkpoint that ends with such an
  /// entry must not replace the log: later entries may have been acknowledged.
  bool has_entry(LogIndex index, Term term) const;
  /// The newest checkpoint that start() or snapshot_taken() named.
  const std::optional<SnapshotMeta>& checkpoint() const;
  const RaftConfiguration& configuration() const;  ///< the latest committed one, as of applied(); checkpoints hold it
  LogIndex configuration_index() const;
  /// The last configuration in the log, which may not be committed. Its index is 0 if there is none.
  const RaftConfiguration& newest_configuration() const;
  LogIndex newest_configuration_index() const;
  /// The index of the newest configuration, if this replica is its only voter.
  std::optional<LogIndex> only_voter_since() const;
  RaftGroupId group() const;

 private:
  class Core;
  std::unique_ptr<Core> core_;
};

}  // namespace sluice::broker
