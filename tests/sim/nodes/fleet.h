// The machines of a simulated cluster, with their network and their clients. It runs the time, and keeps the first violation.
// A world derives from it, and adds a plot. Owner: a test. Thread safety: one thread.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "tests/sim/nodes/machine.h"
#include "tests/sim/stage/shared_workload.h"

namespace sluice::broker::sim {

class Users;

class Fleet {
 public:
  virtual ~Fleet();

  SimScheduler& scheduler() { return scheduler_; }
  Random& random() { return random_; }
  WallTime true_time() const {
    return sluice::sim::SimClockOptions().wall_start + std::chrono::duration_cast<Millis>(scheduler_.now());
  }
  void violate(const std::string& what);
  /// The same for a promise to the Users, which a loss of acknowledged records voids.
  void blame_for_user(const std::string& what) {
    if (!excuses_users_) violate(what);
  }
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

 protected:
  static constexpr Nanos kStep = Millis(10), kEndsWithin = std::chrono::seconds(15);

  /// A client pauses for up to `pace` between two requests.
  Fleet(std::uint64_t seed, Millis pace);

  bool ok() const { return violation_.empty(); }
  Nanos up_to(Millis most) { return Nanos(1 + random_.below(static_cast<std::uint64_t>(Nanos(most).count()))); }
  Machine& any_machine() { return *machines_[random_.below(machines_.size())]; }
  std::vector<NodeLife*> serving() const;

  void step();
  void run_for(Nanos time);
  /// Runs until `missing()` returns an empty text. After `limit`, that text is the violation.
  void run_until(Nanos limit, const std::function<std::string()>& missing);
  /// Asks `has_come` after each event. Returns false if the time has run out.
  bool run_to_event(Nanos limit, const std::function<bool()>& has_come);

  std::vector<HostPort> invitation() const;
  /// The new machine is off.
  Machine& add_machine();
  void die(Machine& machine);
  void switch_off(Machine& machine);
  /// Kills, stops, pauses or cuts off some node. Pauses and cuts end within two seconds.
  void trouble();

  void add_shared_workload(bool of_queues, Millis pace);
  void end_shared_workload();
  void check_shared_workload();

  /// Compares the replicas that have applied the same entries. Names a group whose replicas have not, or are on other nodes than its row says.
  std::string inequality();
  /// Names the first thing that differs between any two replicas, or between the views of any two threads.
  std::string disagreement();
  std::string leaderless();

  const std::uint64_t seed_;
  SeededRandom random_;
  SimScheduler scheduler_;
  sluice::sim::SimNetwork network_;
  Settings settings_;
  std::unique_ptr<SharedWorkload> shared_;
  std::vector<std::unique_ptr<Machine>> machines_;
  std::unique_ptr<Users> users_;
  std::string violation_;
  Counts counts_;
  bool excuses_users_ = false;
  bool has_lost_records_ = false;  ///< so the shared workload is only a load from now on
  std::function<void(NodeLife&, SimStore&)> on_boot_;

 private:
  void look();
  virtual void after_step() = 0;
};

}  // namespace sluice::broker::sim
