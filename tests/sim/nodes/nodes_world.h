// A cluster of whole nodes, with their services and links, and with different numbers of shards. Clients ask any node,
// while a nemesis kills nodes, stops them, pauses them and cuts them off. All follows from a seed.
//
// In a first storm one node grows to three. In a second one, a machine may be rebuilt, replaced by a fourth, drained,
// or restored from an old copy, or all get a newer release. In the calm after each storm, all replicas must be equal, and
// all nodes must agree on topics, leaders and settings. One node is alive and wrong for a while (nodes_faults.cc).
// Then the controller's node dies. The other two must have new leaders in time, and everything that was acknowledged.
// In some seeds a second node is lost, and the survivor is recovered.
//
// The clients of transactions take part in every eighth seed, and so do those of queues. Both also have a short plot of their
// own (nodes_short_plots.cc).
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "tests/sim/nodes/machine.h"
#include "tests/sim/stage/shared_workload.h"

namespace sluice::broker::sim {

class Users;

class NodesWorld {
 public:
  enum class Plot : std::uint8_t { general, transactions, queues };
  explicit NodesWorld(std::uint64_t seed, Plot plot = Plot::general);
  ~NodesWorld();

  /// Returns what was violated; empty: nothing.
  std::string run();
  std::string summary();

  SimScheduler& scheduler() { return scheduler_; }
  Random& random() { return random_; }
  WallTime true_time() const {
    return sluice::sim::SimClockOptions().wall_start + std::chrono::duration_cast<Millis>(scheduler_.now());
  }
  void violate(const std::string& what);
  /// The services of some shard of a node. nullptr: the node does not serve.
  ShardServices* api_of(NodeId node);
  ShardServices* any_api() { return api_of(any_machine().id()); }
  /// The machines that run a node.
  std::vector<Machine*> running() const;

  struct Counts {
    std::uint64_t deaths = 0, copies = 0, answers = 0, replaced = 0, locks = 0;
    Nanos failover{0};  ///< from the last death until both other nodes know a leader of each group
  };
  Counts& counts() { return counts_; }
  const Stage& stage() const { return shared_->stage(); }

 private:
  bool ok() const { return violation_.empty(); }
  Nanos up_to(Millis most) { return Nanos(1 + random_.below(static_cast<std::uint64_t>(Nanos(most).count()))); }
  Machine& any_machine() { return *machines_[random_.below(machines_.size())]; }
  std::vector<NodeLife*> serving() const;
  void play_all();
  std::vector<HostPort> invitation() const;
  void add_machine();
  void die(Machine& machine);
  void step();
  void run_for(Nanos time);
  void storm();
  void trouble();
  void begin_maintenance();
  void end_maintenance();
  void ask_for_change();
  /// Runs until `missing()` returns an empty text. After `limit`, that text is the violation.
  void run_until(Nanos limit, const std::function<std::string()>& missing);
  std::string health_of_all();
  std::string inequality();
  std::string disagreement();
  std::string leaderless();
  void fail_over();

  // nodes_faults.cc
  void make_one_wrong();
  void set_wrong_clock(Machine& victim);
  void stall_disk(Machine& victim);
  void fill_disk(Machine& victim);
  void damage_segment(const PartitionId& partition, RaftGroupId group);
  void break_link(Machine& one, Machine& other);
  void start_old_copy(Machine& first);
  void expect_service();
  void expect_fault(const Machine& victim, std::string_view code);
  std::string unnamed(NodeId node, std::string_view code) const;
  void kill_when_allowed();
  bool may_one_die() const;
  void kill_whenever_allowed();
  void recover_survivor();

  // nodes_short_plots.cc
  bool has_queues() const { return plot_ == Plot::queues || (plot_ == Plot::general && seed_ % 8 == 4); }
  void add_shared_workload();
  void play_short_plot();
  void make_whole();
  void end_shared_workload();
  void check_shared_workload();
  void hit_weak_moment();
  void isolate(Machine& leader);
  void squall();
  void spoil_machine();
  void miss_purge();
  void miss_moves();
  void switch_off(Machine& machine);
  void outrun_journals(const Address& address);
  void return_and_lead(Machine& absent, const Address& address);
  void interrupt_copy(Machine& follower, const Address& address);

  const std::uint64_t seed_;
  const Plot plot_;
  SeededRandom random_;
  SimScheduler scheduler_;
  sluice::sim::SimNetwork network_;
  Settings settings_;
  std::unique_ptr<SharedWorkload> shared_;
  std::vector<std::unique_ptr<Machine>> machines_;
  std::unique_ptr<Users> users_;
  NodeId to_remove_, to_drain_;  ///< the operator asks for these again and again
  Machine* to_restore_ = nullptr;
  bool upgrades_ = false;
  bool revives_ = false;  ///< machines that are off are switched on
  std::string violation_;
  Counts counts_;
};

}  // namespace sluice::broker::sim
