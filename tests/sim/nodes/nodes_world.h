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

#include <string>

#include "tests/sim/nodes/fleet.h"

namespace sluice::broker::sim {

class NodesWorld final : public Fleet {
 public:
  enum class Plot : std::uint8_t { general, transactions, queues };
  explicit NodesWorld(std::uint64_t seed, Plot plot = Plot::general);

  /// Returns what was violated; empty: nothing.
  std::string run();
  std::string summary();

 private:
  void play_all();
  void after_step() override;
  void storm();
  void begin_maintenance();
  void end_maintenance();
  void ask_for_change();
  std::string health_of_all();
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
  void play_short_plot();
  void make_whole();
  void hit_weak_moment();
  void isolate(Machine& leader);
  void squall();
  void spoil_machine();
  void miss_purge();
  void miss_moves();
  void outrun_journals(const Address& address);
  void return_and_lead(Machine& absent, const Address& address);
  void interrupt_copy(Machine& follower, const Address& address);

  const Plot plot_;
  NodeId to_remove_, to_drain_;  ///< the operator asks for these again and again
  Machine* to_restore_ = nullptr;
  bool upgrades_ = false;
  bool revives_ = false;  ///< machines that are off are switched on
};

}  // namespace sluice::broker::sim
