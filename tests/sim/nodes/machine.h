// A simulated machine of a cluster, over all its lives. It takes the steps that the process takes on its main thread:
// it asks to join, starts, announces itself, invites, and hands over before it stops.
// Owner: Fleet, which calls look() often. Thread safety: one thread.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "broker/peer/newcomer.h"
#include "broker/service/search/search_service.h"
#include "tests/sim/node/node_life.h"

namespace sluice::broker::sim {

inline constexpr int kSimNativePort = 4150;

struct MachineSeams {
  SimScheduler& scheduler;
  sluice::sim::SimNetwork& network;
  Random& random;
  const Settings& settings;
  std::function<void(const std::string&)> violate;
  std::function<void(NodeLife&, SimStore&)> on_boot = {};
};

class Machine {
 public:
  /// With an empty `invitation` it is the first node.
  Machine(MachineSeams seams, std::string host, std::vector<HostPort> invitation);
  ~Machine() { die(false); }

  void boot();
  /// Lets the first node accept others, once it serves.
  void invite() { invites_ = true; }
  bool accepts_nodes() const { return connected_; }
  void look();
  /// A machine without power loses what it has not synced.
  void die(bool without_power);
  /// Hands over, drains, and ends.
  void stop();
  void pause(Nanos time);
  /// Gives a machine that is off a new disk, and a new invitation.
  void rebuild(std::vector<HostPort> invitation);
  /// Copies the disk, as a snapshot of a running machine does.
  void back_up() { backup_ = store_->clone(); }
  /// Puts that copy into a machine that is off.
  void restore() { store_ = std::move(backup_); }
  /// Whether there is a copy of the disk from the time when this node was the only voter.
  bool has_early_copy() const { return early_copy_ && id_ == NodeId(1); }
  /// Exchanges the disk of a machine that is off with that copy. No client uses the copy, and it may end by itself.
  void swap_early_copy();
  /// Sets the error of the wall clock, also for later lives.
  void set_wall_skew(Millis skew);
  SimStore& store() { return *store_; }
  /// These two read the data directory.
  NodeIdentity identity();
  std::vector<std::string> data_entries();
  /// Removes a file of a machine that is off.
  void remove_file(const std::string& path);
  /// Makes a single node of a machine that is off. The power fails during some attempts.
  void recover();
  /// A restore has filled the new disk.
  void take_restored_disk();
  /// The next start runs a program of this level.
  void install(std::uint32_t level) { settings_.level = level; }
  /// Call these two before the first start.
  void set_shards(std::uint32_t shards);
  void set_zone(std::string zone) { settings_.cluster_zone = std::move(zone); }
  /// Removes a replica from a machine that is off, and from the list in its `node.json`.
  void lose_replica(RaftGroupId group);

  const std::string& zone() const { return settings_.cluster_zone; }
  NodeId id() const { return id_; }
  const std::string& host() const { return host_; }
  /// Call this while the machine is off. Its old name leads nowhere afterwards.
  void rename(std::string host) { host_ = std::move(host); }
  bool is_on() const { return life_ || joining_; }
  bool dismissed() const { return dismissed_; }
  OwnerId owner() const { return life_ ? life_->owner() : joining_->clock.owner(); }
  NodeLife* life() const { return life_.get(); }
  /// The process has this service on its thread of long requests. Here it is on shard 0, and ends with the life.
  SearchService& search() { return search_ ? *search_ : search_.emplace(life_->api(0).context()); }
  /// It may be paused.
  bool listens() const { return life_ && phase_ == Phase::serving; }
  bool serves() const { return listens() && seams_.scheduler.now() >= paused_until_; }
  /// Writes the state of each replica into the log.
  void log_state() const;
  std::uint64_t copies() const { return copies_; }

 private:
  enum class Phase : std::uint8_t { starting, announcing, serving, handing_over, draining };
  struct Joining {
    explicit Joining(SimScheduler& scheduler) : clock(scheduler, scheduler.new_owner()) {}
    SimClock clock;
    std::unique_ptr<Newcomer> newcomer;
    std::optional<pb::Joined> answer;
  };
  NodeInfo row() const;
  /// Runs blocking calls, as the process does before its shards start.
  void with_disk(const std::function<void(storage::Disk&)>& work);
  void ask_to_join();
  void store_identity(const NodeIdentity& identity);
  void announce();
  void end_life();

  const MachineSeams seams_;
  std::string host_;
  std::vector<HostPort> invitation_;
  Settings settings_;
  std::unique_ptr<SimStore> store_, backup_, early_copy_;
  Millis wall_skew_{0};
  bool runs_early_copy_ = false;
  std::uint32_t shards_ = 1;
  std::string instance_;
  NodeId id_;
  std::unique_ptr<Joining> joining_;
  std::unique_ptr<NodeLife> life_;
  std::optional<SearchService> search_;
  Phase phase_ = Phase::starting;
  std::uint32_t handed_over_ = 0;  ///< shards
  SteadyTime paused_until_{0};
  std::uint64_t copies_ = 0;
  bool formatted_ = false, invites_ = false, dismissed_ = false;
  bool announced_ = false, marks_ = false, marked_ = false, connected_ = false;  ///< in this life
};

}  // namespace sluice::broker::sim
