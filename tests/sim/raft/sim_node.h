// A node of the simulation: a RaftGroup, its log in memory, and a disk that keeps only synced data after a crash. The
// state machine is a hash. With Sabotage the node breaks its contract on purpose, to test that the checkers find it.
//
// Invariants: no output of the RaftGroup calls the group directly: its effects go through the cluster's queue. After a
// crash, the earlier effects in the queue are ignored (epoch_).
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "broker/raft/raft_group.h"
#include "protocol/base/random.h"
#include "tests/sim/raft/checker.h"
#include "tests/sim/raft/event_queue.h"

namespace sluice::broker::sim {

enum class Sabotage {
  none,
  report_entries_early,     ///< reports 'durable' when the write begins
  report_hard_state_early,  ///< the same for term and vote
  forget_vote,              ///< a restart only knows the term
  keep_cut_entries,         ///< a write in the middle of the log keeps the entries after it
  reopen_early,             ///< starts behind a copied checkpoint that is not durable
  checkpoint_ahead,         ///< a checkpoint has more entries than it reports
};

class SimCluster;

class SimNode final : public RaftOutput {
 public:
  SimNode(SimCluster& cluster, NodeId id);

  NodeId id() const { return id_; }
  bool up() const { return group_ != nullptr; }
  RaftGroup& group() { return *group_; }
  const AppliedState& state() const { return state_; }

  /// Sets the content of the disk before the first start. Without it, the node is one that joins later.
  void format(const RaftConfiguration& first);
  void boot();
  void crash();
  void receive(RaftMessage message);
  /// Submits one command if it can.
  bool submit(std::uint64_t value);
  void change(const RaftConfiguration& configuration);
  void transfer(NodeId to);
  void take_checkpoint();
  /// As text, for a report.
  std::string uncommitted_change() const;

  void persist_hard_state(const HardState& state) override;
  void persist_entries(LogIndex first, std::span<const Entry> entries) override;
  void send(RaftMessage message) override;
  void committed(LogIndex upto) override;
  void role_changed(RaftRole role, Term term, NodeId leader) override;
  void checkpoint_offered(NodeId leader, const SnapshotMeta& checkpoint) override;

 private:
  struct Checkpoint {
    SnapshotMeta meta;
    AppliedState state;
  };
  struct EntryWrite {
    LogIndex first;
    std::vector<Entry> entries;
  };
  using Write = std::variant<HardState, EntryWrite>;
  struct Log {
    LogIndex first{1};
    std::vector<Entry> entries;
    LogIndex end() const { return first.plus(entries.size()); }
    void replace(LogIndex from, std::span<const Entry> with, bool keep_behind);
    void trim(LogIndex first_kept);
  };
  struct Disk {
    HardState hard_state;
    Log log;
    std::optional<Checkpoint> checkpoint;
  };

  Millis now() const;
  Random& random() const;
  /// Runs `run` after the delay, unless the node crashes before.
  void later(Micros delay, std::function<void()> run);
  void start_write(Write write);
  void finish_write();
  void land(const Write& write);
  void report(const Write& write);
  void apply_committed();
  void fetch_checkpoint();
  void reopen_behind(const Checkpoint& checkpoint);
  void arm_timer();

  SimCluster& cluster_;
  const NodeId id_;
  Disk disk_;

  // A crash loses the following members.
  std::unique_ptr<RaftGroup> group_;
  std::uint64_t epoch_ = 0;
  Log log_;
  std::deque<Write> writes_;
  Micros last_write_done_ = 0;
  AppliedState state_;
  LogIndex commit_;
  bool apply_armed_ = false, checkpoint_armed_ = false;
  std::optional<SnapshotMeta> wanted_;
  std::map<LogIndex, Entry> unacknowledged_;
  Micros timer_at_ = 0;
  bool timer_armed_ = false;
};

}  // namespace sluice::broker::sim
