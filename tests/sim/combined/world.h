// One world runs all features together, with whole nodes and the real library. A seed draws the kinds of three topics
// and their readers. In each of two rounds it draws a fault and some actions of an operator. The world has four checks:
//
// 1. Each acknowledged job is accounted for (queue_reader.h), and each view equals its topic (readers.h).
// 2. Reads of configuration, discovery and locks are linearizable (table_users.h).
// 3. Waiting work moves unless the status warns, and a planned restart raises no alert (world_checks.cc).
// 4. The commands that the status advises succeed (advice.h).
//
// Owner: the test. Thread safety: one thread.
#pragma once

#include <sluice/inspection.h>

#include <deque>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "tests/sim/combined/queue_reader.h"
#include "tests/sim/combined/table_users.h"
#include "tests/sim/nodes/lock_users.h"

namespace sluice::client::sim::combined {

class World {
 public:
  explicit World(std::uint64_t seed) : seed_(seed), scene_(seed) {}
  ~World();

  /// Returns what was violated; empty: nothing.
  std::string run();
  std::string summary();
  const std::map<std::string, std::uint64_t>& counts() const { return scene_.events; }

 private:
  void add_users();
  void add_topic(const std::string& name);
  void step();
  void play_round();
  void act();
  void revoke_right(Topic& topic);
  void await_cluster();

  // world_faults.cc
  void pause_controller();
  void slow_down_look_ups();
  void fill_disks();
  void shrink_disks();
  void run_neighbours();
  void write_bulk(std::uint64_t bytes);
  void free_disks();

  // world_checks.cc
  std::vector<ClusterProblem> problems();
  std::string waiting_work();
  void settle();
  void neglect(QueueReader& queue);
  void restart_as_planned();

  const std::uint64_t seed_;
  Scene scene_;
  broker::sim::TableUsers tables_{scene_};
  broker::sim::LockUsers locks_{scene_};
  std::deque<Topic> topics_;
  std::vector<std::unique_ptr<Reader>> readers_;
  std::vector<QueueReader*> queues_;  ///< among the readers
  SteadyTime storm_until_{0};
  SteadyTime boots_from_{0};  ///< machines stay off until then
  bool has_bad_network_ = false;
};

}  // namespace sluice::client::sim::combined
